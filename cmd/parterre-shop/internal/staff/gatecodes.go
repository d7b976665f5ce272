package staff

import (
	"cmp"
	"crypto/ed25519"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/scanner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// scannedLength is a length that only a scanner types.
const scannedLength = 120

// readCode finds the ticket in what was scanned or typed, or says what is wrong with it.
func (v *Visit) readCode(event string, s *scan) error {
	if _, s.ticket.Ticket = scanner.Typed(s.Code); s.ticket.Ticket != "" {
		return nil
	}
	public := v.store().TicketSigner.Public().(ed25519.PublicKey)
	readings := scanner.Readings(s.Code)
	var ours []string
	for _, r := range readings {
		if _, err := ticket.Read(public, event, r.Code); err == nil {
			s.ticket.Ticket = r.Ticket
			return nil
		}
		if s.marks = append(s.marks, r.Mark); r.Mark == ticket.Mark(event) {
			ours = append(ours, r.Ticket)
		}
	}
	switch {
	case len(ours) > 0 && readings[0].IsPlain:
		s.result = scanForged
	case len(ours) > 0:
		return v.readGarbled(event, s, ours)
	case len(readings) > 0:
		s.result = scanOther
	case len(s.Code) > scannedLength && !strings.Contains(s.Code, "://"):
		s.result = scanGarbled
	case strings.Contains(s.Code, "/"):
		s.result = scanForged
	default:
		s.result = client.CodeUnknownTicket
	}
	return nil
}

// readGarbled treats a code as a typed name if a keyboard has spoilt its signature, as keys for accents do. The code
// counts if the event has exactly one of the tickets that it may name.
func (v *Visit) readGarbled(event string, s *scan, names []string) error {
	var known []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		order, _, _ := strings.Cut(name, "-")
		found, err := v.store().Texts(v.R.Context(),
			`select ticket from tickets where event = $1 and order_id = $2 and ticket = $3`, event, order, name)
		if err != nil {
			return err
		}
		known = append(known, found...)
	}
	if len(known) == 1 {
		s.ticket.Ticket = known[0]
	} else {
		s.result = scanGarbled
	}
	return nil
}

// refuseUnpaid refuses a ticket whose code is withheld until its invoice is paid. Its name can be typed all the same.
func (v *Visit) refuseUnpaid(event string, s *scan) {
	if s.result != "" || s.Offline || s.Out {
		return
	}
	order, _, _ := strings.Cut(s.ticket.Ticket, "-")
	unpaid, err := v.store().Texts(v.R.Context(), `select p.purchase from orders o join purchases p on p.purchase = o.buyer
		where o.event = $1 and o.order_id = $2 and p.billing = $3`, event, order, sale.Withheld)
	if err != nil { // the gate goes on without the database
		v.Log.Warn("the gate cannot tell whether a ticket is paid", "error", err)
	}
	if len(unpaid) > 0 {
		s.result = scanUnpaid
	}
}

// nameOthers finds the events of the tickets that belong to other events. A code has a mark of its event, and the books
// know the event of a typed name.
func (v *Visit) nameOthers(event string, scans []scan) (err error) {
	var titles map[string]string
	for i := range scans {
		s := &scans[i]
		if s.result == client.CodeUnknownTicket && s.ticket.Ticket != "" {
			if err := v.findElsewhere(event, s); err != nil {
				return err
			}
		}
		if s.result != scanOther {
			continue
		}
		if titles == nil {
			if titles, err = v.eventMarks(); err != nil {
				return err
			}
		}
		for _, mark := range s.marks {
			s.other = cmp.Or(s.other, titles[mark])
		}
		s.other = cmp.Or(s.other, v.T("another day"))
	}
	return nil
}

func (v *Visit) findElsewhere(event string, s *scan) error {
	order, _, _ := strings.Cut(s.ticket.Ticket, "-")
	events, err := v.store().Texts(v.R.Context(), `select o.event from orders o
		join tickets t on t.event = o.event and t.order_id = o.order_id
		where o.order_id = $1 and t.ticket = $2 and o.event != $3`, order, s.ticket.Ticket, event)
	if len(events) > 0 {
		s.result, s.marks = scanOther, []string{ticket.Mark(events[0])}
	}
	return err
}

// eventMarks returns title and date of events by the marks that their codes have.
func (v *Visit) eventMarks() (map[string]string, error) {
	events, err := v.Catalog.Coming(v.R.Context())
	marks, inShop := map[string]string{}, v.At(nil)
	for _, e := range events {
		marks[ticket.Mark(e.Key())] = strings.TrimSuffix(e.Title()+", "+inShop.Date(e.StartsAt), ", ")
	}
	return marks, err
}
