package cart

import (
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// cartCodes are the code and the gift card of a cart; nil = it has none.
type cartCodes struct {
	Coded, Card *codes.Code
	BuysCard    bool  // so Card pays nothing
	IsOffline   bool  // nothing can be paid online
	MinPayment  int64 // the smallest sum that can be paid online
}

func readCartCodes(v *site.Visit, p *sale.Purchase) (c cartCodes, err error) {
	c.MinPayment = v.Sale.MinPayment(p.Currency)
	c.IsOffline = !v.Sale.IsOnline() && p.Step == sale.Cart

	if c.Coded, err = v.Sale.FindCode(v.R.Context(), p.Code); err != nil {
		return c, err
	}
	if c.Card, err = v.Sale.FindCode(v.R.Context(), p.GiftCard); err != nil {
		return c, err
	}
	if c.Card != nil {
		c.BuysCard, err = v.Sale.BuysGiftCard(p)
	}
	return c, err
}

// CodeNote returns why the cart's code does not count for all places, or "".
func (p *cartPage) CodeNote() string {
	c, places := p.Coded, int64(p.PlaceCount())
	switch {
	case !slices.ContainsFunc(p.Lines, func(l *sale.Line) bool { return l.IsCoded }) && c.IsValid():
		return p.Note("code_elsewhere")
	case p.CodeUses >= places || !c.Reduces():
		return ""
	case p.CodeLimit >= 0 || c.PerBuyer > 0 && p.CodeUses == c.PerBuyer:
		return p.T("code_per_buyer", c.PerBuyer)
	case p.CodeUses > 0:
		return ""
	case !c.IsValid():
		return p.Note("code_ended")
	case c.Uses > 0:
		return p.Note("code_used_up")
	}
	return ""
}

// IsPartlyCoded reports whether the cart's code counts for some of its places only.
func (p *cartPage) IsPartlyCoded() bool { return p.CodeUses < int64(p.PlaceCount()) }

// GiftShare returns how much the cart's gift card has paid, or would pay now.
func (p *cartPage) GiftShare() int64 {
	share := p.Payments.By(sale.Gift) // the buyer has come back from the payment page
	return min(share+sale.GiftShare(p.cardBalance(), p.ToPay(), p.MinPayment), p.Purchase.Amount-p.Credit)
}

// cardBalance returns the money that the cart's gift card has for the checkout.
func (p *cartPage) cardBalance() int64 {
	if p.Step != sale.Cart || p.Card == nil || !p.Card.IsValid() || p.BuysCard {
		return 0
	}
	return p.Card.Balance
}

// MinPaymentNote says how the smallest sum that can be paid online affects the cart, or returns "".
func (p *cartPage) MinPaymentNote() string {
	switch left, minPayment := p.LeftToPay(), p.Money(p.MinPayment, p.Currency); {
	case p.IsReserved():
		return p.Note("at_box_office")
	case left > 0 && p.IsOffline:
		return p.Note("offline")
	case left > 0 && left < p.MinPayment:
		return p.T("least_sum", minPayment)
	case left > 0 && p.ToPay()-p.cardBalance() < left:
		return p.T("least_gift", minPayment)
	}
	return ""
}

// CardName returns the name of the cart's gift card, or "" if staff have taken a card at the till.
func (p *cartPage) CardName() string {
	if p.Card == nil {
		return ""
	}
	return p.Card.Name
}

// LeftToPay returns what the buyer is to pay besides the gift card and the credit of an exchange.
func (p *cartPage) LeftToPay() int64 { return p.Purchase.Amount - p.Credit - p.GiftShare() }

// useCode gives a cart the code or gift card that the buyer has typed, or removes one of them.
func useCode(v *site.Visit, p *sale.Purchase) error {
	kind := v.R.FormValue("remove")
	id := ""
	if kind != codes.Plain && kind != codes.GiftCard {
		c, wrong, err := readCartCode(v, p)
		if err != nil {
			return site.BackTo(v, p, err)
		}
		if wrong != "" {
			return v.GoTo(v.Tickets.PathOf(p) + "?note=" + wrong)
		}
		if c == nil {
			return site.BackTo(v, p, nil)
		}
		kind = c.Kind
		id = c.ID
	}

	if kind == codes.GiftCard {
		site.KeepCode(v, kind, id)
		err := v.Sale.UseGiftCard(p.ID, id)
		return site.BackTo(v, p, err)
	}

	err := v.Sale.UseCode(v.R.Context(), p, id)
	if errors.Is(err, sale.ErrCodeNeeded) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=code_needed")
	}
	site.KeepCode(v, kind, id)
	return site.BackTo(v, p, err)
}

// readCartCode works like site.ReadCode for a cart's field. It returns nothing if the field is empty, or if the cart
// has the code already.
func readCartCode(v *site.Visit, p *sale.Purchase) (c *codes.Code, wrong string, err error) {
	text := v.R.FormValue("code")
	if codes.Plainest(text) == "" {
		return nil, "", nil
	}
	if p.CodeUses > 0 {
		c, err := v.Sale.LookUpCode(v.R.Context(), text)
		if err != nil {
			return nil, "", err
		}
		if c != nil && c.ID == p.Code {
			return nil, "", nil
		}
	}

	c, wrong, err = site.ReadCode(v, text, nil, p)
	if err != nil {
		return c, wrong, err
	}
	if wrong != "" {
		return c, wrong, nil
	}

	wrong = "code_elsewhere"
	for _, l := range p.Chosen() {
		event, err := v.Catalog.Event(v.R.Context(), l.Event)
		switch {
		case err != nil:
			return nil, "", err
		case c.Kind == codes.GiftCard && event.Show.Kind == shows.GiftCard:
			return c, "gift_for_gift", nil
		case site.Covers(v, c, event) && (c.Kind == codes.GiftCard || !l.IsSeason()):
			wrong = ""
		}
	}
	return c, wrong, nil
}
