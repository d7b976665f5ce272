package saletest

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// mishap runs a request on a shop to which something happens between two orders. It reports whether that has happened.
type mishap func(w *witness, carryOut func(*sale.Sale) error) bool

// interrupted returns a deed in which staff change all seats of a purchase, and meet a mishap.
func interrupted(kind sale.ChangeKind, meet mishap) func(*Storm, *sale.Purchase) bool {
	return func(m *Storm, p *sale.Purchase) (hasHappened bool) {
		m.Copy()
		w, request := m.watch(p.ID, ""), sale.ChangeRequest{Kind: kind, ByStaff: true, To: map[string]string{}}
		for _, t := range m.TicketsOf(m.T, p.ID) {
			if t.Kind == "seat" && kind == sale.ToOtherSeats {
				request.To[t.Name] = m.otherFor(t, kind)
			} else if t.Kind == "seat" {
				request.Tickets = append(request.Tickets, t.Name)
			}
		}
		pl, err := m.Sale.Plan(m.Ctx, m.Purchase(m.T, p.ID), request)
		must(m.T, err)
		w.run = func(do func(*sale.Sale) error) { hasHappened = meet(w, do) }
		isDone := w.accept(pl)
		return isDone && hasHappened
	}
}

func (w *witness) withKill(carryOut func(*sale.Sale) error) bool {
	return w.Interrupt(w.T, Kill, carryOut)
}

func (w *witness) withOutage(carryOut func(*sale.Sale) error) bool {
	return w.WithOutage(w.T, carryOut)
}

// withScan lets a guest of the second order in for as long as the request takes.
func (w *witness) withScan(carryOut func(*sale.Sale) error) bool {
	isScanned := w.Interrupt(w.T, func(event, order string) {
		o, err := w.Sale.Core.Order(w.Ctx, event, order)
		must(w.T, err)
		w.scanned = pick(w.Storm, o.Places...).Ticket
		_, err = w.Sale.Core.CheckIn(w.Ctx, event, w.scanned, client.Scan{})
		must(w.T, err)
	}, carryOut)
	if isScanned {
		_, err := w.Sale.Core.CheckOut(w.Ctx, w.before.tickets[w.scanned].event, w.scanned, client.Scan{})
		must(w.T, err)
		w.Copy()
	}
	return isScanned
}

// settleUnfinished checks that an open item names the ticket that was scanned, and that no other change is unfinished.
func (w *witness) settleUnfinished() {
	var got, want []string
	if t, has := w.before.tickets[w.scanned]; has {
		want = []string{w.involved[0], t.event, t.place}
	}
	for _, c := range w.CasesOf(sale.CaseUnfinished, 0) {
		_, places := c.Unfinished()
		got = append(got, c.Purchase, c.Event, places)
		must(w.T, w.Sale.SettleCase(w.Ctx, c, Clerk))
	}
	if !slices.Equal(got, want) {
		w.T.Fatalf("the open items name %q, want %q", strings.Join(got, " "), strings.Join(want, " "))
	}
}
