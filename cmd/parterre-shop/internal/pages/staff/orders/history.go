package orders

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// historyOf returns what buyer, shop and staff did with an order, and what became of its tickets.
func historyOf(v *desk.Visit, o *ticket.Order) ([]orderhistory.Action, error) {
	done, err := v.Sale.History().Of(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	mails, err := v.Letters.Post.History(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	ended, err := endedTickets(v, o)
	all := slices.Concat(done, mails, ended)
	slices.SortStableFunc(all, func(a, b orderhistory.Action) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

// whyEnded says in words why an order does not have a ticket any more.
var whyEnded = map[string]i18n.Label{
	"cancelled": "%s was returned or cancelled", "changed": "%s was given up for another place",
	"split": "%s has another owner",
}

func endedTickets(v *desk.Visit, of *ticket.Order) (all []orderhistory.Action, err error) {
	for _, part := range of.Parts() {
		if part.Hold == "" {
			continue
		}
		o, err := v.Core.Order(v.R.Context(), part.Event, part.Hold)
		switch client.CodeOf(err) {
		case client.CodeUnknownOrder: // it was not sold
			continue
		case client.CodeUnknownEvent:
			o, err = v.Sale.CopyOf(v.R.Context(), of.Purchase, part)
		}
		if err != nil {
			return nil, err
		}
		if !of.Owns(o) {
			continue
		}
		e := of.EventOf(part.Event)
		for i := range o.Removed {
			r := &o.Removed[i]
			if of.IsReissued(part.Event, r.Order) { // the buyer still has the place
				continue
			}
			place := e.PlaceName(v.Words, r.Seat+r.Table+r.Area, r.Area != "").Name
			all = append(all, orderhistory.Action{At: r.At.UnixMilli(), What: whyEnded[r.Why], Values: []any{place}})
		}
	}
	return all, nil
}

// mailTrouble returns a sentence on why mails do not reach an address; "" = the shop knows of no reason.
func mailTrouble(v *desk.Visit, address string) (string, error) {
	if address == "" {
		return "", nil
	}
	refusal, err := v.Letters.Post.Refusal(v.R.Context(), address)
	if refusal != nil {
		return explainRefusal(v, refusal), err
	}
	if why := v.Letters.Post.Server.Trouble(); why != nil {
		return v.T("No emails go out at the moment (%s). They wait, and are sent as soon as the mail server takes them. "+
			"If this lasts, tell the shop’s operator.", why), err
	}
	return "", err
}

func explainRefusal(v *desk.Visit, r *mailer.Refusal) string {
	text := "The last email to this address was put off on %s (%s). The shop tries each email for five days. If the " +
		"customer cannot wait, enter another address under “Resend” in the order."
	if r.IsOfAddress() {
		text = "The last email to this address was refused on %s (%s). Ask the customer for the right address, and enter " +
			"it under “Resend” in the order."
	} else if r.ForGood {
		text = "The last email to this address was refused on %s (%s). The address itself was accepted. Try once more, " +
			"or enter another one, under “Resend” in the order."
	}
	return v.T(text, v.When(r.At), r.Answer)
}
