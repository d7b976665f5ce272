package checkin

import (
	"context"
	"crypto/ed25519"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// scannedLength is a length that only a scanner types.
const scannedLength = 120

// PublicKey returns the key that checks the signatures of codes.
func (g *Gates) PublicKey() ed25519.PublicKey {
	return g.Store.TicketSigner.Public().(ed25519.PublicKey)
}

// readCode finds the ticket in what was scanned or typed, or says what is wrong with it.
func (g *Gates) readCode(ctx context.Context, event string, s *Scan) error {
	_, s.Ticket.Ticket = scancode.Typed(s.Code)
	if s.Ticket.Ticket != "" {
		return nil
	}
	readings := scancode.Readings(s.Code)
	var ours []scancode.Reading
	for _, r := range readings {
		if _, err := ticket.Read(g.PublicKey(), event, r.Code); err == nil {
			s.Ticket.Ticket, s.isGenuine = r.Ticket, true
			return nil
		}
		s.Marks = append(s.Marks, r.Mark)
		if r.Mark == ticket.Mark(event) {
			ours = append(ours, r)
		}
	}
	switch {
	case len(ours) > 0 && readings[0].IsPlain:
		s.Result = Forged
	case len(ours) > 0:
		return g.readGarbled(ctx, event, s, ours)
	case len(readings) > 0:
		s.Result = OtherEvent
	case len(s.Code) > scannedLength && !strings.Contains(s.Code, "://"):
		s.Result = Garbled
	case strings.Contains(s.Code, "/"):
		s.Result = Forged
	default:
		s.Result = client.CodeUnknownTicket
	}
	return nil
}

// readGarbled reads a code whose signature a keyboard has spoilt, as keys for accents do. If too little of the
// signature is left, the code is a typed name, provided that the event has exactly one of the tickets that it may name.
func (g *Gates) readGarbled(ctx context.Context, event string, s *Scan, readings []scancode.Reading) error {
	var names []string
	for _, r := range readings {
		if g.hasPartOfSignature(event, r) {
			s.Ticket.Ticket, s.isGenuine = r.Ticket, true
			return nil
		}
		names = append(names, r.Ticket)
	}
	var known []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		order, _, _ := strings.Cut(name, "-")
		found, err := g.Store.Texts(ctx,
			`select ticket from tickets where event = $1 and order_id = $2 and ticket = $3`, event, order, name)
		if err != nil {
			return err
		}
		known = append(known, found...)
	}
	if len(known) == 1 {
		s.Ticket.Ticket = known[0]
	} else {
		s.Result = Garbled
	}
	return nil
}

// hasPartOfSignature reports whether a code has too much of its ticket's signature to be a guess.
func (g *Gates) hasPartOfSignature(event string, r scancode.Reading) bool {
	const enough = 12 // characters in a row, which are 64 bits
	printed := ticket.Code(g.Store.TicketSigner, event, r.Ticket)
	signature := strings.TrimPrefix(printed, r.Ticket+"/"+r.Mark+"/")
	for from := 0; from+enough <= len(signature); from++ {
		if strings.Contains(r.Code, signature[from:from+enough]) {
			return true
		}
	}
	return false
}

// checkPurchase stops a ticket of the shop whose invoice is not paid, or that comes without its signature: the names
// of an order's tickets differ only in their last digits. Other sellers' tickets have nothing but their names.
func (g *Gates) checkPurchase(ctx context.Context, event string, s *Scan) {
	if s.Result != "" || s.Offline || s.Out {
		return
	}
	order, _, _ := strings.Cut(s.Ticket.Ticket, "-")
	billing, err := g.Store.Texts(ctx, `select case p.purchase when o.buyer then p.billing else '' end
		from orders o join purchases p on p.purchase in (o.buyer, o.reference)
		where o.event = $1 and o.order_id = $2`, event, order)
	if err != nil { // the gate goes on without the database
		g.Log.Warn("the gate cannot tell whether a ticket is paid", "error", err)
	}
	mayHaveSignature := len(billing) > 0 || err != nil
	switch {
	case slices.Contains(billing, sale.Withheld):
		s.Result = Unpaid
	case mayHaveSignature && !s.isGenuine && !s.Confirmed:
		s.Result = Unverified
	}
}

// findElsewhere looks in the books for the event of a typed name that this event lacks.
func (g *Gates) findElsewhere(ctx context.Context, event string, s *Scan) error {
	order, _, _ := strings.Cut(s.Ticket.Ticket, "-")
	events, err := g.Store.Texts(ctx, `select o.event from orders o
		join tickets t on t.event = o.event and t.order_id = o.order_id
		where o.order_id = $1 and t.ticket = $2 and o.event != $3`, order, s.Ticket.Ticket, event)
	if err != nil {
		return err
	}

	if len(events) > 0 {
		s.Result = OtherEvent
		s.Marks = []string{ticket.Mark(events[0])}
	}
	return nil
}
