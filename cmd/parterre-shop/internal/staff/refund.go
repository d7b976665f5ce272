package staff

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// refund cancels tickets and gives their money back, after a question that names the amount.
func (v *Visit) refund(o *ticket.Order) error {
	tickets, action, err := v.chosen(o, "Refund: %s")
	if err != nil {
		return err
	}
	if !v.isSure() {
		return v.askForRefund(o, tickets)
	}
	if err := v.Sale.Refund(v.R.Context(), o.ID, tickets, action); err != nil {
		return err
	}
	after, err := v.Sale.Find(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	return v.Done("/staff/orders/"+o.ID, v.refunded(o.Purchase, after))
}

func (v *Visit) askForRefund(o *ticket.Order, tickets []string) error {
	amount, err := v.worth(o, tickets)
	if err != nil {
		return err
	}
	money := v.Money(amount, o.Currency)
	var effect string
	switch {
	case amount == 0:
		effect = v.T("No money goes back.")
	case o.Payer != "":
		effect = v.T("%s go back to the person who paid.", money)
	case o.Captured == 0:
		effect = v.T("%s are to be given back in the way in which they were paid.", money)
	default:
		effect = v.T("%s go back to where the buyer paid from.", money)
	}
	return v.ask(v.T("Refund %s?", v.Count(len(tickets), "ticket")), v.T("Yes, refund"),
		titlesOf(o, tickets), effect, v.T("The codes end, and others can buy the places. This cannot be undone."))
}

// worth returns the money that goes back for some tickets: their prices and fees, and the fee of an order that loses
// its last ticket. The fee stays while tickets that were passed on are valid.
func (v *Visit) worth(o *ticket.Order, tickets []string) (amount int64, err error) {
	if o.Payer == "" { // an invoice may be open, or the bank may have taken money back
		return v.Sale.Worth(v.R.Context(), o.Purchase, tickets)
	}
	const query = `select t.ticket, t.price + t.fees, case when exists (select 1 from orders x join tickets y
			on y.event = x.event and y.order_id = x.order_id and y.cancelled_at is null
			where x.event = o.event and x.reference = o.reference and x.order_id != o.order_id) then 0 else o.fees end
		from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
		where t.event = $1 and t.order_id = $2 and t.cancelled_at is null`
	for _, part := range o.Parts() {
		orderFee, isEmptied := int64(0), true
		for scan := range v.store().Rows(v.R.Context(), query, part.Event, part.Hold) {
			var name string
			var price int64
			if err := scan(&name, &price, &orderFee); err != nil {
				return 0, err
			}
			if slices.Contains(tickets, name) {
				amount += price
			} else {
				isEmptied = false
			}
		}
		if isEmptied {
			amount += orderFee
		}
	}
	return amount, nil
}

// titlesOf returns what some tickets of an order are called.
func titlesOf(o *ticket.Order, tickets []string) string {
	var titles []string
	for i := range o.Tickets {
		if t := &o.Tickets[i]; slices.Contains(tickets, t.Name) {
			titles = append(titles, t.Title)
		}
	}
	return strings.Join(titles, ", ")
}

// refunded returns the outcome of a refund in words.
func (v *Visit) refunded(before, after *sale.Purchase) string {
	money := v.Money(after.GivenBack()-before.GivenBack(), after.Currency)
	switch {
	case after.Reason == client.CodeAlreadyInside && !v.Has(gate):
		return "Not refunded: a ticket holder is inside. Somebody with the role gate has to check them out first."
	case after.Reason == client.CodeAlreadyInside:
		return "Not refunded: a ticket holder is inside. Check them out first."
	case after.Payer != "":
		return "The tickets are returned. The money goes back to the person who paid."
	case after.Taken() == 0:
		return "The tickets are returned. Nothing was paid for them."
	case after.Owed > before.Owed || after.Unfunded > before.Unfunded:
		return "The tickets are returned, but the money has not gone back. The page Money says what to do."
	case after.ChargedBack > 0 && after.Refunded == before.Refunded:
		return "The tickets are returned. The buyer’s bank has taken the money back already."
	case after.ToGiveBack() > 0 && usualMeans(after) == sale.Bank:
		return v.T("Transfer %s back to the buyer, and then book it here.", v.Money(after.ToGiveBack(), after.Currency))
	case after.ToGiveBack() > 0:
		return v.T("Give %s back at the till.", v.Money(after.ToGiveBack(), after.Currency))
	case after.GivenBack() == before.GivenBack() && after.Outstanding < before.Outstanding:
		return "The tickets are returned. No money goes back: the buyer owes less now."
	case after.GivenBack() == before.GivenBack():
		return "The refund is under way."
	}
	return v.T("%s go back to where the buyer paid from.", money)
}
