package audience

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const giftPath = "/staff/gift-cards"

// giftCardsPage sums up the gift cards, finds one, and gives one away.
type giftCardsPage struct {
	ID         string // of the form
	Sums       []codes.Cards
	Newest     []*codes.Code
	Currencies []string
}

// comingCurrencies returns the currencies of the coming events.
func comingCurrencies(v *frame.Visit) (all []string, err error) {
	events, err := v.Catalog.Coming(v.R.Context())
	if err != nil {
		return nil, err
	}

	for _, e := range events {
		if !slices.Contains(all, e.Currency) {
			all = append(all, e.Currency)
		}
	}
	return all, nil
}

func showGiftCards(v *frame.Visit, currencies []string) (err error) {
	const shown = 50
	p := &giftCardsPage{ID: rand.Text(), Currencies: currencies}
	if p.Sums, err = v.Codes.SumCards(v.R.Context()); err != nil {
		return err
	}
	if p.Newest, err = v.Codes.NewestCards(v.R.Context(), shown); err != nil {
		return err
	}
	return v.Show("gift-cards", "Gift cards", p)
}

// findGiftCard leads to the card with a typed code. The code is in no address, since addresses are logged.
func findGiftCard(v *frame.Visit) error {
	c, err := v.Sale.LookUpCode(v.R.Context(), v.R.FormValue("code"))
	if err != nil {
		return err
	}
	if c == nil || c.Kind != codes.GiftCard {
		return frame.InvalidAt("code", "No gift card has this code.")
	}
	return v.GoTo(giftPath + "/" + c.ID)
}

// giveGiftCard makes a gift card that nobody pays for, such as a prize.
func giveGiftCard(v *frame.Visit, currencies []string) (err error) {
	c := &codes.Code{Kind: codes.GiftCard, Batch: v.R.FormValue("id"), Who: v.Me.Key, Currency: v.R.FormValue("currency")}
	if !isFormID(c.Batch) || !slices.Contains(currencies, c.Currency) {
		return frame.ErrIncomplete
	}
	if c.Amount, err = v.AmountField("amount", "The amount", c.Currency); err != nil {
		return err
	}
	if c.Amount <= 0 {
		return frame.InvalidAt("amount", "A gift card must be worth something.")
	}
	if err := v.Codes.MakeMany(v.R.Context(), c, 1); err != nil {
		return err
	}
	if c, err = v.Codes.FirstOf(v.R.Context(), c.Batch); err != nil {
		return err
	}
	if c.Kind != codes.GiftCard { // the form has the id of a promo code's form
		return frame.ErrIncomplete
	}
	return showNewCode(v, c, v.T("The gift card is made."))
}

// showNewCode answers the form that has made a gift card's code. No address shows a code, but a form that comes twice
// does, since a browser shows only the second answer. A card that was bought is printed from its order.
func showNewCode(v *frame.Visit, c *codes.Code, note string) error {
	isOwn, err := v.Sale.HasMadeCode(v.R.Context(), v.Me.Key, c)
	switch {
	case err != nil:
		return err
	case !isOwn:
		return v.GoTo(giftPath + "/" + c.ID)
	case c.Purchase != "":
		return v.Done(giftPath+"/"+c.ID, "%s", note)
	}

	v.Note = note
	return v.ShowWithStatus(http.StatusOK, "gift-code", v.T("Gift card %s", c.Name), c)
}

func readGiftCard(v *frame.Visit) (*codes.Code, error) {
	c, err := v.Sale.FindCode(v.R.Context(), v.R.PathValue("card"))
	if err == nil && (c == nil || c.Kind != codes.GiftCard) {
		err = frame.Refuse(http.StatusNotFound, "No gift card has this code.")
	}
	return c, err
}

// giftCardPage is a gift card without its code, what it has paid, and what was done with it.
type giftCardPage struct {
	*codes.Code
	Payments sale.Payments
	History  []codes.Action
	CanPrint bool
}

func showGiftCard(v *frame.Visit, c *codes.Code) error {
	payments, err := v.Sale.PaidByCard(v.R.Context(), c.ID)
	if err != nil {
		return err
	}

	history, err := v.Codes.History(v.R.Context(), c)
	if err != nil {
		return err
	}

	canPrint, err := v.Sale.HasMadeCode(v.R.Context(), v.Me.Key, c)
	if err != nil {
		return err
	}

	c.Text = ""
	return v.ShowTitled("gift-card", v.T("Gift card %s", c.Name), &giftCardPage{c, payments, history, canPrint})
}

// endGiftCard replaces or blocks a gift card, as the form's reason says.
func endGiftCard(v *frame.Visit, c *codes.Code) (err error) {
	switch why := v.Field("why"); why {
	case codes.Lost:
		err = replaceGiftCard(v, c)
	case codes.Fraud, "":
		err = blockGiftCard(v, c, why)
	default:
		return frame.ErrIncomplete
	}
	if errors.Is(err, codes.ErrChanged) {
		return frame.Refuse(http.StatusConflict, "This gift card was replaced, returned or blocked for fraud. Open it again.")
	}
	return err
}

func replaceGiftCard(v *frame.Visit, c *codes.Code) error {
	if c.Successor != "" { // the form has come twice
		successor, err := v.Sale.FindCode(v.R.Context(), c.Successor)
		if err != nil {
			return err
		}
		if successor == nil {
			return codes.ErrChanged
		}
		return showNewCode(v, successor, v.T("The gift card has a new code."))
	}

	if !v.IsSure() {
		effects := []string{
			v.T("The old code stops working. A new code gets its %s, and all later refunds.", v.Money(c.Balance, c.Currency)),
		}
		if c.Purchase != "" {
			effects = append(effects,
				v.T("The new code goes to the order’s email address. If that address is wrong, correct it on the order instead."))
		}
		if c.HasEnded() {
			effects = append(effects,
				v.T("If the customer has got another card for it already, do not replace it: the balance would count twice."))
		}
		return v.Ask(v.T("Replace the gift card %s?", c.Name), v.T("Give it a new code"), effects...)
	}

	by, err := v.CardAuthor()
	if err != nil {
		return err
	}

	successor, err := v.Sale.ReplaceLostCard(v.R.Context(), c, by)
	if err != nil {
		return err
	}
	return showNewCode(v, successor, v.T("The gift card has a new code."))
}

func blockGiftCard(v *frame.Visit, c *codes.Code, why string) error {
	if !v.IsSure() {
		refunds := v.T("Its refunds become open items until you say whether it is lost or fraud.")
		if why == codes.Fraud {
			refunds = v.T("Tickets that it has paid for stay valid, and their refunds are blocked. This cannot be undone.")
		}
		return v.Ask(v.T("Block the gift card %s?", c.Name), v.T("Block it"),
			v.T("Nobody can spend its %s any more.", v.Money(c.Balance, c.Currency)), refunds)
	}

	by, err := v.CardAuthor()
	if err != nil {
		return err
	}

	if err := v.Sale.BlockCard(v.R.Context(), c, why, by); err != nil {
		return err
	}
	return v.Done(giftPath+"/"+c.ID, "The gift card is blocked.")
}
