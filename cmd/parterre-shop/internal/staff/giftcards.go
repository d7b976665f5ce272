package staff

import (
	"crypto/rand"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

const giftPath = "/staff/gift-cards"

// giftCardsPage sums up the gift cards, finds one, and gives one away.
type giftCardsPage struct {
	ID         string // of the form
	Sums       []codes.Cards
	Newest     []*codes.Code
	Currencies []string
}

// currencies returns the currencies of the coming events.
func (v *Visit) currencies() (all []string, err error) {
	events, err := v.Catalog.Coming(v.R.Context())
	for _, e := range events {
		if !slices.Contains(all, e.Currency) {
			all = append(all, e.Currency)
		}
	}
	return all, err
}

func (v *Visit) showGiftCards() (err error) {
	const shown = 50
	p := &giftCardsPage{ID: rand.Text()}
	if p.Sums, err = v.Codes.SumCards(v.R.Context()); err != nil {
		return err
	}
	if p.Newest, err = v.Codes.NewestCards(v.R.Context(), shown); err != nil {
		return err
	}
	if p.Currencies, err = v.currencies(); err != nil {
		return err
	}
	return v.Show("gift-cards", "Gift cards", p)
}

// findGiftCard leads to the card with a typed code. The code is in no address, since addresses are logged.
func (v *Visit) findGiftCard() error {
	c, err := v.Sale.FindCode(v.R.Context(), v.Sale.CodeID(v.R.FormValue("code")))
	if err != nil {
		return err
	}
	if c == nil || c.Kind != codes.GiftCard {
		return invalidAt("code", "No gift card has this code.")
	}
	http.Redirect(v.W, v.R, giftPath+"/"+c.ID, http.StatusSeeOther)
	return nil
}

// giveGiftCard makes a gift card that nobody pays for, such as a prize.
func (v *Visit) giveGiftCard() error {
	c := &codes.Code{Kind: codes.GiftCard, Batch: v.R.FormValue("id"), Who: v.Me.Key, Currency: v.R.FormValue("currency")}
	currencies, err := v.currencies()
	if err != nil {
		return err
	}
	if !isFormID(c.Batch) || !slices.Contains(currencies, c.Currency) {
		return errIncomplete
	}
	if c.Amount, err = words.ReadAmount(v.text("amount"), c.Currency); err != nil {
		return invalidAt("amount", "%s %s.", phrase("The amount"), err)
	}
	if c.Amount <= 0 {
		return invalidAt("amount", "A gift card must be worth something.")
	}
	if err := v.Codes.MakeMany(v.R.Context(), c, 1); err != nil {
		return err
	}
	if c, err = v.Codes.FirstOf(v.R.Context(), c.Batch); err != nil {
		return err
	}
	return v.Done(giftPath+"/"+c.ID, "The gift card is made.")
}

func (v *Visit) readGiftCard() (*codes.Code, error) {
	c, err := v.Sale.FindCode(v.R.Context(), v.R.PathValue("card"))
	if err == nil && (c == nil || c.Kind != codes.GiftCard) {
		err = &refusal{http.StatusNotFound, "No gift card has this code."}
	}
	return c, err
}

// giftCardPage is a gift card, and what it has paid.
type giftCardPage struct {
	*codes.Code
	Payments sale.Payments
}

func (v *Visit) showGiftCard(c *codes.Code) error {
	payments, err := v.Sale.PaidByCard(v.R.Context(), c.ID)
	if err != nil {
		return err
	}
	return v.showAs("gift-card", v.T("Gift card %s", c.Name), &giftCardPage{c, payments})
}

func (v *Visit) blockGiftCard(c *codes.Code) error {
	if !v.isSure() {
		return v.ask(v.T("Block the gift card %s?", c.Name), v.T("Block it"),
			v.T("Nobody can spend its %s any more. This cannot be undone.", v.Money(c.Balance, c.Currency)))
	}
	if err := v.Codes.End(c.ID); err != nil {
		return err
	}
	return v.Done(giftPath+"/"+c.ID, "The gift card is blocked.")
}
