package orders

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// refund cancels tickets and gives their money back, after a question that names the amount.
func refund(v *desk.Visit, o *ticket.Order) error {
	tickets, action, err := chosenTickets(v, o, "Refund: %s")
	if err != nil {
		return err
	}
	if !v.IsSure() {
		return askForRefund(v, o, tickets)
	}
	if err := v.Sale.Refund(v.R.Context(), o.ID, tickets, action); err != nil {
		return err
	}
	after, err := v.Sale.Find(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	cases, err := v.Sale.CasesOf(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	isHeld := slices.ContainsFunc(cases, func(c sale.Case) bool { return c.Kind == sale.CaseHeld })
	return v.Done("/staff/orders/"+o.ID, refundOutcome(v, o.Purchase, after, isHeld))
}

func askForRefund(v *desk.Visit, o *ticket.Order, tickets []string) error {
	amount, err := v.Sale.WorthToPayer(v.R.Context(), o.Purchase, tickets)
	if err != nil {
		return err
	}
	money := v.Money(amount, o.Currency)
	var effect string
	switch {
	case amount == 0:
		effect = v.T("No money goes back.")
	case o.Payer != "":
		effect = v.T("%s are refunded to the person who paid.", money)
	case o.Captured == 0:
		effect = v.T("%s are to be refunded in the way in which they were paid.", money)
	default:
		effect = v.T("%s are refunded to the customer’s payment method.", money)
	}
	return v.Ask(v.T("Refund %s?", v.Count(len(tickets), "ticket")), v.T("Yes, refund"),
		titlesOf(o, tickets), effect, v.T("The codes end, and others can buy the seats. This cannot be undone."))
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

// refundOutcome returns the outcome of a refund in words. isHeld means that it waits for a decision of staff.
func refundOutcome(v *desk.Visit, before, after *sale.Purchase, isHeld bool) string {
	money := v.Money(after.GivenBack()-before.GivenBack(), after.Currency)
	switch {
	case after.Reason == client.CodeAlreadyInside && !v.Has(desk.Gate):
		return "Not refunded: a ticket holder is inside. Somebody with the role gate has to check them out first."
	case after.Reason == client.CodeAlreadyInside:
		return "Not refunded: a ticket holder is inside. Check them out first."
	case after.Payer != "":
		return "The tickets are returned. The money goes back to the person who paid."
	case after.Taken() == 0:
		return "The tickets are returned. Nothing was paid for them."
	case isHeld || after.Owed > before.Owed || after.Unfunded > before.Unfunded:
		return "The tickets are returned, but the money has not gone back. The page Open items says what to do."
	case after.ChargedBack > 0 && after.Refunded == before.Refunded:
		return "The tickets are returned. The customer’s bank has taken the money back already."
	case after.ToGiveBack() > 0 && usualMeans(after) == sale.Bank:
		return v.T("Transfer %s back to the customer, and then book it here.", v.Money(after.ToGiveBack(), after.Currency))
	case after.ToGiveBack() > 0:
		return v.T("Refund %s at the till.", v.Money(after.ToGiveBack(), after.Currency))
	case after.GivenBack() == before.GivenBack() && after.Outstanding < before.Outstanding:
		return "The tickets are returned. No money goes back: the customer owes less now."
	case after.GivenBack() == before.GivenBack():
		return "The refund is under way."
	}
	return v.T("%s are refunded to the customer’s payment method.", money)
}
