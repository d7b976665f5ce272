package orders

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// keepOwnGiftCodes leaves an order only those codes of gift cards that the user has just made. It refuses an order that
// has nothing else to print.
func keepOwnGiftCodes(v *frame.Visit, o *ticket.Order) error {
	hasHidden := false
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Gift == nil {
			continue
		}

		isOwn, err := v.Sale.HasMadeCode(v.R.Context(), v.Me.Key, t.Gift)
		if err != nil {
			return err
		}
		if !isOwn {
			t.HideGiftCode()
			hasHidden = true
		}
	}

	if hasHidden && !o.HasCodes() {
		return frame.Refuse(http.StatusForbidden, "A gift card is printed only by the person who has just made its code. "+
			"Send it by email, or open the card and give it a new code.")
	}
	return nil
}

// printNote returns what the button Print does with an order's gift cards; "" = it has none to print.
func printNote(v *frame.Visit, o *ticket.Order) (string, error) {
	note := ""
	for i := range o.Tickets {
		card := o.Tickets[i].Gift
		if card == nil {
			continue
		}

		isOwn, err := v.Sale.HasMadeCode(v.R.Context(), v.Me.Key, card)
		if err != nil {
			return "", err
		}
		if !isOwn {
			return v.T("Print leaves out gift cards whose codes you have not just made. Send them by email, or open a " +
				"card and give it a new code."), nil
		}
		note = v.T("Print a gift card within 15 minutes. After that, Print leaves it out.")
	}

	return note, nil
}

// sendGiftCards sends an order with gift cards. The sale replaces their codes if another mailbox had them. The first
// address of an order could be the user's own, too, so that also needs new codes, unless the user has just made them.
func sendGiftCards(v *frame.Visit, o *ticket.Order, former, address string, action *orderhistory.Action) error {
	var others []*codes.Code
	if former == "" {
		var err error
		if others, err = v.Sale.CardsOfOthers(v.R.Context(), v.Me.Key, o.ID); err != nil {
			return err
		}
	}

	if len(others) > 0 && !v.IsSure() {
		return v.Ask(v.T("Send the tickets to %s?", address), v.T("Yes, send them"),
			v.T("The order’s gift cards get new codes. The printed cards stop working."))
	}

	by, err := v.CardAuthor()
	if err != nil {
		return err
	}

	for _, card := range others {
		if _, err := v.Sale.ReplaceLostCard(v.R.Context(), card, by); err != nil {
			return err
		}
	}

	return send(v, o, address, action, by)
}
