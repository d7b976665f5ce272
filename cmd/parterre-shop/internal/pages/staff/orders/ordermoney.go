package orders

import (
	"crypto/rand"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// orderMoney is what was paid for an order, and what staff can do about the rest.
type orderMoney struct {
	*ticket.Order
	Rows     []paymentRow
	GiveBack *sale.Case // nil = staff have nothing to give back
	Missing  *sale.Case // nil = nothing is missing, or an invoice asks for it
	Invoices []*ticket.Invoice
	NewID    string
	InCash   inCash // of the sum that its form asks for

	TransferTo *sale.RefundAccount // for refunds; nil = the customer has named none
	Warning    string              // about that transfer
	Successors []string            // the exchanges whose tickets its money pays for
	EndedCards []*codes.Code       // that have paid for what is to be given back
}

// NumberOf returns the short number of another order.
func (*orderMoney) NumberOf(id string) string { return sale.ShortNumber(id) }

// readMoney reads an order's money, for its page.
func readMoney(v *frame.Visit, o *ticket.Order) (m *orderMoney, err error) {
	m = &orderMoney{Order: o, NewID: rand.Text()}
	if m.Rows, err = paymentRows(v, o.Payments); err != nil {
		return nil, err
	}
	slices.Reverse(m.Rows)
	if m.TransferTo, err = v.Sale.RefundAccountOf(v.R.Context(), o.ID); err != nil {
		return nil, err
	}
	if m.Warning, err = warnAboutOrder(v, o.ID); err != nil {
		return nil, err
	}
	if m.Successors, err = v.Sale.Successors(v.R.Context(), o.Purchase); err != nil {
		return nil, err
	}
	m.Invoices, err = v.Tickets.Invoices(v.R.Context(), o)
	if err != nil {
		return m, err
	}
	if o.Outstanding == 0 {
		return m, nil
	}
	cases, err := v.Sale.CasesOf(v.R.Context(), o.ID)
	if err != nil {
		return nil, err
	}
	if m.EndedCards, err = v.Sale.EndedCardsOf(v.R.Context(), o.Purchase); err != nil {
		return nil, err
	}
	due := o.Outstanding
	for i := range cases {
		if c := &cases[i]; c.Kind == sale.CaseGiveBack {
			m.GiveBack, due = c, c.Due()
		} else if c.Kind == sale.CaseMissing && !m.IsUnpaidInvoice() {
			m.Missing, due = c, c.Due()
		}
	}
	m.InCash, err = readInCash(v, o.ID, o.Currency, due)
	return m, err
}

// IsUnpaidInvoice reports whether the buyer has yet to pay an invoice.
func (m *orderMoney) IsUnpaidInvoice() bool { return m.Payment == sale.ByInvoice && m.Outstanding > 0 }

// WaitsForDebit reports whether the order is paid and settled, and its codes are still withheld.
func (m *orderMoney) WaitsForDebit() bool {
	return m.HidesCodes() && m.Outstanding <= 0 && m.Step == jobs.Done && len(m.Tickets) > 0
}

// UsualMeans returns the way in which money most likely moves for the order: as it did last.
func (m *orderMoney) UsualMeans() string { return frame.UsualMeans(m.Purchase) }

// moveMoney does what a form of an order's page asks about money.
func moveMoney(v *frame.Visit, o *ticket.Order) error {
	var err error
	done, a := "", &orderhistory.Action{Who: v.Me.Key}
	switch v.Field("do") {
	case "case":
		done, err = payCaseOf(v, o)
	case "paid":
		done, err = payInvoice(v, o)
	case "longer":
		done, err = waitLonger(v, o)
	case "codes":
		if !v.IsSure() {
			return v.Ask(v.T("Send the tickets before they are paid?"), v.T("Yes, send them"),
				v.T("%s are still owed. The seats are then never cancelled by themselves.", v.Money(o.Outstanding, o.Currency)))
		}
		a.What, done = "Tickets sent before the invoice was paid", v.T("The tickets are on their way.")
		err = v.Sale.ShowCodes(v.R.Context(), o.Purchase, a)
	default:
		err = frame.ErrIncomplete
	}
	if errors.Is(err, sale.ErrCaseChanged) || errors.Is(err, sale.ErrNotOwed) {
		return frame.ErrSumChanged
	}
	if err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), "%s", done)
}

func payCaseOf(v *frame.Visit, o *ticket.Order) (done string, err error) {
	amount, err := seenAmount(v, "amount")
	if err != nil {
		return "", err
	}
	c, err := v.Sale.OpenCase(v.R.Context(), v.Field("case"), amount)
	if err != nil {
		return "", err
	}
	if c.Purchase != o.ID || c.IsOwed() { // those need a note, on the page Money
		return "", frame.ErrIncomplete
	}
	return payCase(v, c, frame.UsualMeans(o.Purchase), "")
}

// payCase books the money of a case, by the means that the form names.
func payCase(v *frame.Visit, c *sale.Case, usual, note string) (done string, err error) {
	means, till, err := readMeans(v, usual)
	if err != nil {
		return "", err
	}
	what := i18n.Label("Given back: %s")
	if c.Kind == sale.CaseMissing {
		what = "Paid: %s"
	}
	handed, err := frame.HandedBy(v, means, c.Purchase, c.Currency, c.Due())
	if err != nil {
		return "", err
	}
	a := &orderhistory.Action{Who: v.Me.Key, What: what, Values: []any{v.Money(handed, c.Currency)}, Why: note}
	return v.Translate(a.Text()), v.Sale.PayCase(v.R.Context(), c, means, till, a)
}

func payInvoice(v *frame.Visit, o *ticket.Order) (done string, err error) {
	m := sale.Payment{ID: o.ID + "/" + v.Field("id"), Purchase: o.ID, Currency: o.Currency}
	outstanding, err := seenAmount(v, "outstanding")
	if err != nil {
		return "", err
	}
	if m.Means, m.Till, err = readMeans(v, sale.Bank); err != nil {
		return "", err
	}
	handed, err := readInvoicePayment(v, &m, outstanding)
	if err != nil {
		return "", err
	}
	money := v.Money(handed, m.Currency)
	a := &orderhistory.Action{Who: v.Me.Key, What: "Paid: %s", Values: []any{money}}
	return v.T("Paid: %s", money), v.Sale.PayInvoice(v.R.Context(), m, outstanding, a)
}
