package seatmap

import (
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors/pages"
)

// This file checks tickets in and out at the gate, and answers requests about single tickets. A ticket is inside while
// it is checked in.
//
// A ticket is valid as long as its order has its place. Its name is the order's id and a number, so a ticket that was
// cancelled, changed or split off is void automatically. Only the check-ins are stored. An offline scan is one that a
// scanner made without a connection, and reports later.

// TicketState is a ticket's state at the gate.
type TicketState uint8

// The states.
const (
	TicketValid  TicketState = 1 // it can be checked in
	TicketInside TicketState = 2 // it is checked in, until it is checked out
	TicketVoid   TicketState = 3 // the order does not have its place any more
)

// Ticket is a ticket as the gate sees it.
type Ticket struct {
	Place Place // without a price
	State TicketState
	Why   Removal // why a void ticket is void
	// AtMillis is the log time of the check-in, and Gate is where it happened. In the answer to a scan, they describe
	// that scan, which is a check-out if CheckedOut is set. Otherwise AtMillis is 0 for a ticket that is not inside.
	AtMillis   int64
	CheckedOut bool
	Gate       string
	// Conflict is the refusal that an offline scan would have got online.
	Conflict Code
}

// checkIn is the record of a ticket that is inside. An unused record has atMillis 0. The ticket's number is enough to
// name it, since no two valid tickets of an event have the same number.
type checkIn struct {
	atMillis int64
	ticket   uint32
	gate     text
}

// checkIns are the tickets that are inside. The number of a record in the slab is not part of the state hash, so it may
// differ between replicas.
type checkIns struct {
	records slab[checkIn]
	tickets pages.Index // finds a record by its ticket; derived from the records
}

// used reports whether any ticket is inside.
func (c *checkIns) used() bool { return c.records.live() > 0 }

func hashTicket(ticket uint32) uint64 { return finish(uint64(ticket)) }

func (m *Map) checkInHash(number uint32) uint64 {
	return hashTicket(m.inside.records.at(number).ticket)
}

// eachCheckIn calls visit with the number of each check-in's record, and with its hash in the index.
func (m *Map) eachCheckIn(visit func(hash uint64, number uint32)) {
	for number := range m.inside.records.high {
		if m.inside.records.at(number).atMillis != 0 {
			visit(m.checkInHash(number), number)
		}
	}
}

func (m *Map) findCheckIn(ticket uint32) (number uint32, ok bool) {
	if !m.inside.used() {
		return none, false
	}
	// The index yields candidates by hash, so each is compared.
	for at := m.inside.tickets.Start(hashTicket(ticket)); ; {
		number, ok = m.inside.tickets.Next(&at)
		if !ok || m.inside.records.at(number).ticket == ticket {
			return number, ok
		}
	}
}

// letIn notes that a ticket is inside.
func (m *Map) letIn(ticket uint32, gate string, now int64) {
	number := m.inside.records.take()
	*m.inside.records.edit(number) = checkIn{atMillis: now, ticket: ticket, gate: m.text.put(gate)}
	m.sum += m.checkInElement(number)
	m.inside.tickets.Insert(hashTicket(ticket), number, m.eachCheckIn) // eachCheckIn refills the index if it must grow
}

// letOut removes a ticket's check-in, and reports whether it had one.
func (m *Map) letOut(ticket uint32) bool {
	number, inside := m.findCheckIn(ticket)
	if !inside {
		return false
	}

	m.sum -= m.checkInElement(number)
	m.inside.tickets.Remove(hashTicket(ticket), number, m.checkInHash)
	record := m.inside.records.edit(number)
	m.text.drop(record.gate)
	*record = checkIn{}
	m.inside.records.give(number)
	return true
}

// findTicket finds the order of the ticket that a request is about. If the ticket has left the order, voided is the
// number of its cancelledTicket record, else none.
func (m *Map) findTicket(r *Request) (order, voided uint32, ok bool) {
	order, ok = m.findNamed(r)
	if !ok || len(r.Tickets) != 1 || !m.holds.at(order).ordered() {
		return none, none, false
	}

	h := m.holds.at(order)
	if m.hasTicket(order, h, r.Tickets[0]) {
		return order, none, true
	}

	// Search the order's history from its newest record back. A repriced ticket has a record there, too, but has not
	// left.
	for voided = h.lastCancelled(); voided != none; voided = m.cancelled.at(voided).before {
		if c := m.cancelled.at(voided); c.ticket == r.Tickets[0] && c.why != RemovedRepriced {
			return order, voided, true
		}
	}
	return none, none, false
}

// checkIn decides OpCheckIn. After an offline scan the guest is inside already, so the scan succeeds, and reports the
// refusal that it would have got as a conflict. Of two scans of one ticket, the first in the log is the check-in.
func (m *Map) checkIn(d *decision) Code {
	order, voided, ok := m.findTicket(d.req)
	if !ok {
		return CodeUnknownTicket
	}

	scan := d.req.boxOffice()
	code := m.entry(d, voided)
	if code != CodeOK && !scan.Offline {
		return m.refuseEntry(d, code, voided)
	}

	if code == CodeOK {
		m.letIn(d.req.Tickets[0], scan.Gate, d.now)
	}
	d.hold = order
	d.changed = true
	d.conflict = code
	m.noteTicket(order, d.req.Tickets[0])
	return CodeOK
}

// entry returns CodeOK if a ticket can be checked in now, or else the code of the refusal. voided is from findTicket.
func (m *Map) entry(d *decision, voided uint32) Code {
	_, inside := m.findCheckIn(d.req.Tickets[0])
	switch {
	case voided != none:
		return CodeTicketVoid
	case m.config.State == SaleCancelled:
		return CodeEventCancelled
	case inside:
		return CodeAlreadyInside
	case d.now < m.config.DoorsOpenMillis && !d.req.Overrides():
		return CodeDoorsClosed
	}
	return CodeOK
}

// refuseEntry refuses a check-in with the details that the staff at the gate need. For CodeAlreadyInside, the answer's
// Labels name no places: they are the log time of the check-in in Unix milliseconds, and its gate.
func (m *Map) refuseEntry(d *decision, code Code, voided uint32) Code {
	switch code {
	case CodeTicketVoid:
		return d.refuse(code, ticketWords[m.cancelled.at(voided).why])
	case CodeAlreadyInside:
		number, _ := m.findCheckIn(d.req.Tickets[0])
		record := m.inside.records.at(number)
		d.ans.Labels = append(d.ans.Labels, strconv.FormatInt(record.atMillis, 10), m.text.get(record.gate))
	}
	return code
}

// ticketWords say why a ticket is void.
var ticketWords = [...]string{
	RemovedCancelled: "The ticket was cancelled.",
	RemovedChanged:   "The order was changed: it has other tickets now.",
	RemovedSplit:     "The place was passed on or its ticket replaced: another ticket is good now.",
	RemovedReplaced:  "The ticket was moved to another seat: another ticket is good now.",
}

// checkOut decides OpCheckOut: the ticket can be checked in again.
func (m *Map) checkOut(d *decision) Code {
	order, voided, ok := m.findTicket(d.req)
	switch {
	case !ok:
		return CodeUnknownTicket
	case voided != none:
		return m.refuseEntry(d, CodeTicketVoid, voided)
	}

	d.hold = order
	d.changed = m.letOut(d.req.Tickets[0])
	if d.changed {
		m.noteTicket(order, d.req.Tickets[0])
	}
	return CodeOK
}

// getTicket decides OpGetTicket.
func (m *Map) getTicket(d *decision) Code {
	order, _, ok := m.findTicket(d.req)
	if !ok {
		return CodeUnknownTicket
	}
	d.hold = order
	return CodeOK
}

// noteTicket adds a ticket's place to the journal's record of a scan. The place stays sold.
func (m *Map) noteTicket(order, ticket uint32) {
	if m.recorder == nil {
		return
	}

	h := m.holds.at(order)
	if number := m.claimWithTicket(h, ticket); number != none {
		c := *m.claims.at(number)
		c.ticket = ticket
		c.quantity = 1
		m.noteMove(c.move(StatusSold, StatusSold))
	} else if slot := m.slotWithTicket(order, h, ticket); slot != none {
		m.noteMove(m.slotMove(slot, StatusSold, StatusSold))
	}
}

// checkOutside refuses to remove tickets that are checked in. It checks the named tickets, or all tickets of the order.
func (m *Map) checkOutside(d *decision, h *hold, tickets []uint32) Code {
	if !m.inside.used() || d.req.Overrides() || m.config.State == SaleCancelled {
		return CodeOK
	}

	m.eachTicket(h, func(place, ticket uint32) {
		if len(tickets) > 0 && !slices.Contains(tickets, ticket) {
			return
		}
		if _, inside := m.findCheckIn(ticket); inside {
			p := Place{}
			m.describePlace(&p, place, h.book, 0) // only the label is needed, so any fare will do
			d.ans.Labels = append(d.ans.Labels, p.Label)
		}
	})

	if len(d.ans.Labels) > 0 {
		return d.refuse(CodeAlreadyInside, "Somebody came in with the ticket. Check it out first.")
	}
	return CodeOK
}

// eachTicket calls show with each place of an order and its ticket.
func (m *Map) eachTicket(h *hold, show func(place, ticket uint32)) {
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		show(slot, m.ticketOf(slot))
	}
	for number := h.firstClaim; number != none; number = m.claims.at(number).next {
		c := m.claims.at(number)
		for i := range uint32(c.quantity) {
			show(c.place, c.ticket+i)
		}
	}
}

// ticketState returns the current state of the ticket that a request is about, and why it is void. The reason is 0 if
// the ticket is not void, or is unknown.
func (m *Map) ticketState(r *Request) (TicketState, Removal) {
	_, voided, ok := m.findTicket(r)
	if voided != none {
		return TicketVoid, m.cancelled.at(voided).why
	}
	if _, inside := m.findCheckIn(r.Tickets[0]); inside {
		return TicketInside, 0
	}
	if !ok {
		return TicketVoid, 0 // the order or the ticket is unknown
	}
	return TicketValid, 0
}

// answerTicket builds the answer to a request about a ticket. The outcome of a scan is repeated unchanged; only the
// state is current.
func (m *Map) answerTicket(r *receipt, req *Request, ans *Answer) {
	ans.Code = r.code
	ans.Created = r.created
	ans.Revision = r.revision
	if r.code != CodeOK {
		return
	}

	h := m.holds.at(r.hold)
	number := req.Tickets[0]
	_, voided, _ := m.findTicket(req) // the receipt is a success, so the ticket is known
	ans.ID = h.id
	ans.State = h.state

	// The receipt of a scan keeps the conflict in extensionsLeft, for which an order has no use.
	t := &Ticket{State: TicketValid, Conflict: Code(r.extensionsLeft), Place: Place{Quantity: 1, Ticket: number}}
	var place uint32
	var fare uint16
	switch claim := m.claimWithTicket(h, number); {
	case voided != none:
		c := m.cancelled.at(voided)
		t.State = TicketVoid
		t.Why = c.why
		place = c.place
		fare = c.fare
	case claim != none:
		c := m.claims.at(claim)
		place = c.place
		fare = c.fare
	default:
		place = m.slotWithTicket(r.hold, h, number)
		fare = m.fareAt(place)
	}
	m.describePlace(&t.Place, place, h.book, fare)
	t.Place.Price = 0 // the staff at the gate need not know it

	// A place that was passed on keeps its number. Its check-in belongs to the ticket of the order that has it now.
	if record, inside := m.findCheckIn(number); inside && voided == none {
		c := m.inside.records.at(record)
		t.State = TicketInside
		t.AtMillis = c.atMillis
		t.Gate = m.text.get(c.gate)
	}
	if req.Op.scans() {
		t.AtMillis = r.atMillis
		t.Gate = req.boxOffice().Gate
		t.CheckedOut = req.Op == OpCheckOut
	} else if req.Op == OpTicketMetadata { // a retry gets the same answer, whatever is scanned meanwhile
		t.AtMillis = 0
		t.Gate = ""
	}

	ans.Ticket = t
	ans.Metadata = metadataWith(m.metadataOf(r.hold), req.Tickets)
}

// checkInElement returns what a check-in adds to the state hash. fold and finish are the steps of the hash function
// (hash.go).
func (m *Map) checkInElement(number uint32) uint64 {
	c := m.inside.records.at(number)
	x := fold(fold(seedCheckIn, uint64(c.ticket)), uint64(c.atMillis))
	return finish(fold(x, hashText(m.text.get(c.gate))))
}

func (m *Map) recomputeSumOfCheckIns() (sum uint64) {
	m.eachCheckIn(func(_ uint64, number uint32) { sum += m.checkInElement(number) })
	return sum
}

// checkCheckIns checks that every check-in has a valid ticket.
func (m *Map) checkCheckIns() error {
	good := map[uint32]bool{}
	if m.inside.used() {
		for number := range m.holds.high {
			if h := m.holds.at(number); h.state == HoldConfirmed {
				m.eachTicket(h, func(_, ticket uint32) { good[ticket] = true })
			}
		}
	}

	var found uint32
	var err error
	m.eachCheckIn(func(_ uint64, number uint32) {
		found++
		if ticket := m.inside.records.at(number).ticket; !good[ticket] {
			err = broken("ticket %d is inside and not good", ticket)
		}
	})
	if found != m.inside.records.live() {
		return broken("%d tickets are inside, counted %d", found, m.inside.records.live())
	}
	return err
}
