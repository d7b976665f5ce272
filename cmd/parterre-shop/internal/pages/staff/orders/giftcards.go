package orders

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// keepOwnGiftCodes leaves an order only those codes of gift cards that the user has just made. It refuses an order that
// has nothing else to print.
func keepOwnGiftCodes(v *desk.Visit, o *ticket.Order) error {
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
		return desk.Refuse(http.StatusForbidden, "A gift card is printed only by the person who has just made its code. "+
			"Send it by email, or open the card and give it a new code.")
	}
	return nil
}

// sendGiftCards sends an order with gift cards. The sale replaces their codes if another mailbox had them. The first
// address of an order could be the user's own, too, so that also needs new codes, unless the user has just made them.
func sendGiftCards(v *desk.Visit, o *ticket.Order, former, address string, action *orderhistory.Action) error {
	var others []*codes.Code
	if former == "" {
		var err error
		if others, err = cardsOfOthers(v, o); err != nil {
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

// cardsOfOthers returns the valid gift cards of an order whose codes the user has not just made.
func cardsOfOthers(v *desk.Visit, o *ticket.Order) (others []*codes.Code, _ error) {
	cards, err := v.Codes.BoughtBy(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}

	for _, card := range cards {
		isOwn, err := v.Sale.HasMadeCode(v.R.Context(), v.Me.Key, card)
		if err != nil {
			return nil, err
		}
		if !isOwn && !card.HasEnded() {
			others = append(others, card)
		}
	}

	return others, nil
}
