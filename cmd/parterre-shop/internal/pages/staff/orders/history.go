package orders

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// historyOf returns what buyer, shop and staff did with an order, and what became of its tickets. The newest
// line comes first.
func historyOf(v *frame.Visit, o *ticket.Order, ended []ticket.Ended) ([]orderhistory.Action, error) {
	done, err := v.Sale.History().Of(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	mails, err := v.Letters.Post.History(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	all, err := orderhistory.WordRefunds(append(done, mails...), o.Refunded, v.Words, o.Currency)
	if err != nil {
		return nil, err
	}
	for i := range ended {
		all = append(all, endOf(o, &ended[i]))
	}
	slices.SortStableFunc(all, func(a, b orderhistory.Action) int { return cmp.Compare(a.At, b.At) })
	slices.Reverse(all)
	return all, nil
}

// whyEnded says in words why an order does not have a ticket any more.
var whyEnded = map[string]i18n.Label{
	"cancelled": "%s was returned", "changed": "%s was given up for another place",
	"split": "%s has another owner",
}

// endOf returns the line of the history that says how a ticket has ended.
func endOf(o *ticket.Order, t *ticket.Ended) orderhistory.Action {
	a := orderhistory.Action{At: t.At.UnixMilli(), What: whyEnded[t.Why], Values: []any{frame.NameTicket(o, &t.Ticket)}}
	if t.IsCancelled {
		a.What = "%s was cancelled"
	}
	if t.Successor != "" {
		a.What = "%s was exchanged, in order %s"
		a.Values = append(a.Values, sale.ShortNumber(t.Successor))
	}
	return a
}

// mailTrouble returns a sentence on why mails do not reach an address; "" = the shop knows of no reason.
func mailTrouble(v *frame.Visit, address string) (string, error) {
	if address == "" {
		return "", nil
	}

	refusal, err := v.Letters.Post.Refusal(v.R.Context(), address)
	if err != nil {
		return "", err
	}
	if refusal != nil {
		return explainRefusal(v, refusal), nil
	}

	if why := v.Letters.Post.Server.Trouble(); why != nil {
		return v.T("No emails go out at the moment (%s). They wait until the mail server takes emails again. "+
			"Some may then need another half hour. If this lasts, tell the shop’s operator.", why), nil
	}
	return "", nil
}

func explainRefusal(v *frame.Visit, r *mailer.Refusal) string {
	text := "The last email to this address was put off on %s (%s). The shop tries each email for five days. If the " +
		"customer cannot wait, enter another address under “Send by email” in the order."
	if r.IsOfAddress() {
		text = "The last email to this address was refused on %s (%s). Ask the customer for the right address, and enter " +
			"it under “Send by email” in the order."
	} else if r.ForGood {
		text = "The last email to this address was refused on %s (%s). The address itself was accepted. Try once more, " +
			"or enter another one, under “Send by email” in the order."
	}
	return v.T(text, v.When(r.At), r.Answer)
}
