package saletest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// requests returns a deed that plans a change of some tickets, and accepts the plan.
func requests(kind sale.ChangeKind) func(*Storm, *sale.Purchase) bool {
	return func(m *Storm, p *sale.Purchase) bool {
		return m.watch(p.ID, "").accept(m.plan(p.ID, kind))
	}
}

// plan returns the plan for some tickets of a purchase: one, those of a date, or all but the add-ons.
func (m *Storm) plan(id string, kind sale.ChangeKind) *sale.Plan {
	p, tickets := m.Purchase(m.T, id), m.TicketsOf(m.T, id)
	isReplacing := kind == sale.ToOtherSeats || kind == sale.ToTicketType
	request := sale.ChangeRequest{
		Kind: kind, ByStaff: !m.oneIn(3) || isReplacing, AllTheSame: m.oneIn(3), To: map[string]string{},
	}
	one, dice := pick(m, tickets...), m.IntN(4)
	for _, t := range tickets {
		if t.Name == one.Name || dice == 0 && t.Event == one.Event || dice == 1 && t.Kind == "seat" {
			request.Tickets = append(request.Tickets, t.Name)
			if isReplacing {
				request.To[t.Name] = m.otherFor(t, kind)
			}
		} else if t.Event == shoptest.Parking && m.oneIn(4) {
			request.Keep = append(request.Keep, t.Name)
		}
	}
	pl, err := m.Sale.Plan(m.Ctx, p, request)
	must(m.T, err)
	for _, t := range tickets {
		keepsItsSeat := kind == sale.ToOtherSeats && request.To[t.Name] == t.Place
		mustChange := slices.Contains(request.Tickets, t.Name) && !keepsItsSeat
		mayFollow := t.Event == shoptest.Parking && !slices.Contains(request.Keep, t.Name) ||
			kind == sale.ToRefund && !request.ByStaff && p.LineOf(t.Name).IsSeason()
		if pl.Err() == nil && pl.Has(t.Name) != mustChange && (mustChange || !mayFollow) {
			m.T.Fatalf("%s: the plan for %+v has %v", id, request, pl.Names())
		}
	}
	return pl
}

// otherFor returns another ticket type, or a seat that may be taken.
func (m *Storm) otherFor(t sale.Ticket, kind sale.ChangeKind) string {
	switch {
	case kind == sale.ToOtherSeats:
		return fmt.Sprintf("A-%d-%d", pick(m, 1, 37, 38, 39, 40), 1+m.IntN(RowSeats))
	case t.Type == "child":
		return "adult"
	}
	return "child"
}

// accept sends a fresh plan. If that has shown no refusal, only a seat that is taken may stop it.
func (w *witness) accept(pl *sale.Plan) bool {
	isDone, refusal := w.send(pl)
	isTaken := pl.Request.Kind == sale.ToOtherSeats && client.CodeOf(refusal) == client.CodeSeatUnavailable
	if pl.Err() == nil && refusal != nil && !isTaken {
		w.T.Fatalf("%s: the good plan for %+v is refused: %v", w.involved[0], pl.Request, refusal)
	}
	return isDone
}

// acceptOutdated sends a plan whose tickets have changed since it was shown.
func (w *witness) acceptOutdated(pl *sale.Plan) bool {
	isDone, _ := w.send(pl)
	return isDone
}

// send sends a plan's form, also if the plan is refused, and checks that all of it happens or nothing does.
func (w *witness) send(pl *sale.Plan) (isDone bool, refusal error) {
	p := w.Purchase(w.T, w.involved[0])
	consent := sale.Consent{Digest: pl.Digest(), Action: ByOlga, NewID: w.newID(), NewOwner: Ann}
	var result *sale.Result
	w.run(func(s *sale.Sale) error {
		result, refusal = s.Accept(AfterThePlan(w.Ctx), p, pl.Request, consent)
		if result == nil && !sale.IsRefusal(refusal) {
			return refusal
		}
		return nil
	})
	w.work()
	wasKilled := result == nil && refusal == nil
	if wasKilled || result != nil && result.IsUnderWay {
		w.settle()
	}
	got := w.outcome()
	w.settleUnfinished()
	if pl.Err() != nil || refusal != nil || wasKilled && got.ended == nil {
		w.confirm("plan refused", got, outcome{})
		w.note(map[string]bool{"plan outdated": errors.Is(refusal, sale.ErrPlanChanged)})
		return false, refusal
	}
	want := w.promiseOf(pl, consent.NewID)
	if want.back.byHand < 0 { // the open item may be a refund that has failed
		got.back.byHand, got.back.online = got.back.byHand+got.back.online, 0
	}
	w.confirm("plan for "+string(pl.Request.Kind), got, want)
	w.confirmDebt(pl)
	if !wasKilled && !result.IsUnderWay &&
		(len(result.Done) != len(got.ended) || result.Back.Total()+result.Waiting != pl.Back.Total()) {
		w.T.Fatalf("%s: the result is %+v, and others say %+v", p.ID, result, got)
	}
	w.note(map[string]bool{
		"add-on follows": len(pl.Followers) > 0, "payer refunded": pl.Payer != p.ID && pl.Back.Total() > 0,
		"dearer type": pl.ToPay > 0,
	})
	return true, nil
}

// passOn passes tickets on. A second friend then opens the same link.
func (m *Storm) passOn(p *sale.Purchase) bool {
	w, pl := m.watch(p.ID, ""), m.plan(p.ID, sale.ToTransfer)
	return w.accept(pl) && !m.watch(p.ID, "").acceptOutdated(pl)
}

// acceptLate accepts a refund's plan after one of its tickets has got another price.
func (m *Storm) acceptLate(p *sale.Purchase) bool {
	m.watch(p.ID, "")
	shown := m.plan(p.ID, sale.ToRefund)
	return shown.Err() == nil && m.changeType(p.ID, shown.Tickets[0]) && !m.watch(p.ID, "").acceptOutdated(shown)
}

// growUp turns a child's ticket into an adult's, and reports whether its buyer then has to pay.
func (m *Storm) growUp(p *sale.Purchase) bool {
	tickets := m.TicketsOf(m.T, p.ID)
	at := slices.IndexFunc(tickets, func(t sale.Ticket) bool { return t.Type == "child" })
	return at >= 0 && m.changeType(p.ID, tickets[at]) && m.Purchase(m.T, p.ID).Outstanding > 0
}

func (m *Storm) changeType(id string, t sale.Ticket) bool {
	w, to := m.watch(id, ""), map[string]string{t.Name: m.otherFor(t, sale.ToTicketType)}
	pl, err := m.Sale.Plan(m.Ctx, m.Purchase(m.T, id), sale.ChangeRequest{Kind: sale.ToTicketType, ByStaff: true, To: to})
	must(m.T, err)
	return w.accept(pl)
}

// changeInside lets a guest in after the plan was shown, and out again if it is refused. A refund must also cope with
// a scan that the copy lacks.
func (m *Storm) changeInside(p *sale.Purchase) bool {
	m.Copy()
	w, pl := m.watch(p.ID, ""), m.plan(p.ID, pick(m, sale.ToRefund, sale.ToRefund, sale.ToTransfer, sale.ToOtherSeats))
	t := pick(m, pl.Tickets...)
	if pl.Err() != nil || t.Kind != "seat" {
		return false
	}
	_, err := m.Sale.Core.CheckIn(m.Ctx, t.Event, t.Name, client.Scan{})
	if client.CodeOf(err) != client.CodeAlreadyInside { // a guest who got another seat has stayed inside
		must(m.T, err)
	}
	if pl.Request.Kind == sale.ToTransfer || m.oneIn(2) { // a running shop waits for its copy
		m.Copy()
		m.work()
	} else {
		w.run = m.actWithStuckCopy
	}
	isDone := w.acceptOutdated(pl)
	if mayEnd := pl.Request.ByStaff && pl.Request.AllTheSame; isDone && pl.Request.Kind == sale.ToRefund && !mayEnd {
		m.T.Fatalf("%s: %s is refunded, though its guest is inside; the plan had %v", p.ID, t.Name, pl.Names())
	}
	if !isDone {
		_, err = m.Sale.Core.CheckOut(m.Ctx, t.Event, t.Name, client.Scan{})
		must(m.T, err)
	}
	return true
}

// actWithStuckCopy acts on a shop that waits in vain for its copy, and may fail for that reason.
func (m *Storm) actWithStuckCopy(do func(*sale.Sale) error) {
	errStuck := errors.New("the copy is stuck")
	m.act(func(s *sale.Sale) error {
		s.Copier = salestub.CopierFunc(func(context.Context, string) error { return errStuck })
		if err := do(s); !errors.Is(err, errStuck) {
			return err
		}
		return nil
	})
}

// checkOut pays for a cart. If that is an exchange, it checks what becomes of the old tickets and their money.
func (m *Storm) checkOut(id string) (isSold bool) {
	cart := m.Purchase(m.T, id)
	if cart.Step != sale.Cart || cart.Request.Instead == "" {
		return m.pay(id)
	}
	w := m.watch(cart.Request.Instead, id)
	pl, err := m.Sale.ExchangeOf(m.Ctx, cart)
	must(m.T, err)
	if !m.pay(id) {
		w.confirm("exchange not made", w.outcome(), outcome{})
		return false
	}
	if pl == nil {
		m.T.Fatalf("%s is sold, though its exchange was refused", id)
	}
	want := w.promiseOf(pl, "")
	want.back = flowOf(pl.RefundSplitOf(pl.Worth - cart.Credit))
	w.confirm("plan for exchange", w.outcome(), want)
	w.confirmDebt(pl)
	sold := m.Purchase(m.T, id)
	paid := m.Bank.Books()[id].Captured + sold.Payments.Sum() + sold.Outstanding
	if credit := sold.Payments.By(sale.Credit); paid != cart.Amount || credit != cart.Credit {
		m.T.Fatalf("%s costs %d with a credit of %d, and its cart showed %d with %d", id, paid, credit, cart.Amount, cart.Credit)
	}
	m.note(map[string]bool{"evening exchanged": pl.Evenings > 0, "payer's credit": pl.Payer != cart.Request.Instead})
	return true
}

// CancelEvent cancels an event, and checks the sums that its page has shown. Meanwhile a payment runs out of time,
// which also puts money back on a gift card.
func (m *Storm) CancelEvent(event string) {
	unpaid := m.leavePayment()
	m.CatchUp()
	m.Copy()
	m.work()
	w := &witness{Storm: m, involved: m.Purchases(`sold_at > 0`)}
	w.carts = m.Purchases(`sold_at = 0 and step in ('pay', 'arriving')`)
	w.before = w.look()
	shown, err := m.Sale.ImpactOfCancelling(m.Ctx, event)
	must(m.T, err)
	began := time.Now()
	must(m.T, m.DB.ExecTx(`update purchases set pay_until = 1 where purchase = $1`, unpaid))
	m.cancelEvent(event)
	m.logGiftPaymentsSince(began)
	if p := m.Purchase(m.T, unpaid); p.Reason != sale.ReasonNotPaid || len(p.Payments) == 0 {
		m.T.Fatalf("%s was to run out of time with a gift card's money: %+v", unpaid, p)
	}
	got, ended := w.outcome(), map[string]int64{}
	for _, name := range got.ended {
		ended[w.before.tickets[name].event]++
	}
	if ended[event] != shown.Tickets || ended[shoptest.Parking] != shown.AddOns ||
		int64(len(got.ended)) != shown.Tickets+shown.AddOns || shown.Elsewhere != 0 {
		m.T.Fatalf("the page of %s shows %+v, and these have ended: %v", event, shown, ended)
	}
	got.ended, got.missing = nil, max(0, got.missing)
	w.confirm("plan for a cancellation", got, outcome{back: flowOf(shown.RefundSplit)})
}

// logGiftPaymentsSince logs which purchases have moved the money of gift cards, to explain a sum that differs.
func (m *Storm) logGiftPaymentsSince(began time.Time) {
	m.T.Logf("payments with gift cards: %q", m.Texts(fmt.Sprint(`select m.amount || ' by ' || p.purchase || ', step ' ||
		p.step || ', reason ' || p.reason || ', sold at ' || p.sold_at
		from payments m join purchases p on p.purchase = m.purchase where m.means = 'gift' and m.at >= `, began.UnixMilli())))
}
