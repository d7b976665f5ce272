package orders

import (
	"crypto/rand"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// orderMoney is what was paid for an order, and what staff can do about the rest.
type orderMoney struct {
	*ticket.Order
	Rows     []paymentRow
	GiveBack *sale.Case // nil = staff have nothing to give back
	Missing  *sale.Case // nil = nothing is missing, or an invoice asks for it
	Invoices []*ticket.Invoice
	NewID    string
}

// readMoney reads an order's money, for its page.
func readMoney(v *desk.Visit, o *ticket.Order) (m *orderMoney, err error) {
	m = &orderMoney{Order: o, NewID: rand.Text()}
	if m.Rows, err = paymentRows(v, o.Payments); err != nil {
		return nil, err
	}
	slices.Reverse(m.Rows)
	if m.Invoices, err = v.Tickets.Invoices(v.R.Context(), o); err != nil || o.Outstanding == 0 {
		return m, err
	}
	cases, err := v.Sale.CasesOf(v.R.Context(), o.ID)
	for i := range cases {
		if c := &cases[i]; c.Kind == sale.CaseGiveBack {
			m.GiveBack = c
		} else if c.Kind == sale.CaseMissing && !m.IsUnpaidInvoice() {
			m.Missing = c
		}
	}
	return m, err
}

// IsUnpaidInvoice reports whether the buyer has yet to pay an invoice.
func (m *orderMoney) IsUnpaidInvoice() bool { return m.Payment == sale.ByInvoice && m.Outstanding > 0 }

// UsualMeans returns the way in which money most likely moves for the order: as it did last.
func (m *orderMoney) UsualMeans() string { return usualMeans(m.Purchase) }

func usualMeans(p *sale.Purchase) string {
	for _, m := range slices.Backward(p.Payments.Valid()) {
		if m.Means == sale.Cash || m.Means == sale.Terminal || m.Means == sale.Bank {
			return m.Means
		}
	}
	if p.Billing != "" {
		return sale.Bank
	}
	return sale.Cash
}

// moveMoney does what a form of an order's page asks about money.
func moveMoney(v *desk.Visit, o *ticket.Order) error {
	var err error
	done, a := "", &sale.Action{Who: v.Me.Key}
	switch v.Field("do") {
	case "case":
		done, err = payCaseOf(v, o)
	case "paid":
		done, err = payInvoice(v, o)
	case "longer":
		a.What, done = "More time for paying", v.T("The customer has more time.")
		err = v.Sale.WaitLonger(v.R.Context(), o.Purchase, a)
	case "codes":
		if !v.IsSure() {
			return v.Ask(v.T("Send the tickets before they are paid?"), v.T("Yes, send them"),
				v.T("%s are still owed. The seats are then never cancelled by themselves.", v.Money(o.Outstanding, o.Currency)))
		}
		a.What, done = "Tickets sent before the invoice was paid", v.T("The tickets are on their way.")
		err = v.Sale.ShowCodes(v.R.Context(), o.Purchase, a)
	default:
		err = desk.ErrIncomplete
	}
	if errors.Is(err, sale.ErrCaseChanged) || errors.Is(err, sale.ErrNotOwed) {
		return errSumChanged
	}
	if err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), "%s", done)
}

func payCaseOf(v *desk.Visit, o *ticket.Order) (done string, err error) {
	amount, err := seenAmount(v, "amount")
	if err != nil {
		return "", err
	}
	c, err := v.Sale.OpenCase(v.R.Context(), v.Field("case"), amount)
	if err != nil {
		return "", err
	}
	if c.Purchase != o.ID || c.IsOwed() { // those need a note, on the page Money
		return "", desk.ErrIncomplete
	}
	return payCase(v, c, usualMeans(o.Purchase), "")
}

// payCase books the money of a case, by the means that the form names.
func payCase(v *desk.Visit, c *sale.Case, usual, note string) (done string, err error) {
	means, till, err := readMeans(v, usual)
	if err != nil {
		return "", err
	}
	what := words.Label("Given back: %s")
	if c.Kind == sale.CaseMissing {
		what = "Paid: %s"
	}
	money := v.Money(c.Amount, c.Currency)
	a := &sale.Action{Who: v.Me.Key, What: what, Values: []any{money}, Why: note}
	return v.Translate(a.Text()), v.Sale.PayCase(v.R.Context(), c, means, till, a)
}

func payInvoice(v *desk.Visit, o *ticket.Order) (done string, err error) {
	m := sale.Payment{ID: o.ID + "/" + v.Field("id"), Purchase: o.ID, Currency: o.Currency}
	outstanding, err := seenAmount(v, "outstanding")
	if err != nil {
		return "", err
	}
	if m.Means, m.Till, err = readMeans(v, sale.Bank); err != nil {
		return "", err
	}
	if m.Amount, err = readAmount(v, "amount", "“Amount”", o.Currency); err != nil {
		return "", err
	}
	if m.Amount == 0 {
		return "", desk.InvalidAt("amount", "“Amount” must be more than 0.")
	}
	money := v.Money(m.Amount, m.Currency)
	a := &sale.Action{Who: v.Me.Key, What: "Paid: %s", Values: []any{money}}
	return v.T("Paid: %s", money), v.Sale.PayInvoice(v.R.Context(), m, outstanding, a)
}
