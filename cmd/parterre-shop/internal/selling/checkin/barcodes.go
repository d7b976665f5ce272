package checkin

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

func (g *Gates) barcodes() barcodes.Table { return barcodes.Table{Store: g.Store} }

// readBarcodes finds the tickets of scans that have another system's barcode. It overrules readCode, since such a
// barcode may look like a forged code, or like a ticket's name.
func (g *Gates) readBarcodes(ctx context.Context, event string, scans []Scan) {
	if len(scans) == 0 {
		return
	}

	isInUse, err := g.barcodes().IsInUse(ctx)
	if err != nil {
		g.leaveUndecided(scans, err)
		return
	}
	if !isInUse {
		return
	}

	for i := range scans {
		if err := g.readBarcode(ctx, event, &scans[i]); err != nil {
			g.leaveUndecided(scans[i:], err)
			return
		}
	}
}

// leaveUndecided marks the scans that name no ticket, after the barcodes could not be read. A phone then decides by
// its list.
func (g *Gates) leaveUndecided(scans []Scan, why error) {
	for i := range scans {
		if s := &scans[i]; s.Ticket.Ticket == "" {
			s.Result = Undecided
		}
	}
	g.Log.Warn("the gate cannot read the barcodes of imported tickets", "error", why)
}

// findBarcode returns the imported tickets that have a scan's code.
func (g *Gates) findBarcode(ctx context.Context, event string, s *Scan) ([]barcodes.Found, error) {
	if s.isGenuine { // a shop with the same keys may have exported it
		return g.barcodes().Find(ctx, ticket.Code(g.Store.TicketSigner, event, s.Ticket.Ticket))
	}
	return g.barcodes().FindScanned(ctx, s.Code)
}

func (g *Gates) readBarcode(ctx context.Context, event string, s *Scan) error {
	// Partial result: a ticket that was found before the error still counts.
	found, err := g.findBarcode(ctx, event, s)
	var names, marks []string
	for _, f := range found {
		if f.Event != event {
			marks = append(marks, ticket.Mark(f.Event))
		} else if !slices.Contains(names, f.Ticket) {
			names = append(names, f.Ticket)
		}
	}

	isSure := func(f barcodes.Found) bool { return f.Event == event && !f.IsDoubtful }
	hasEnded := func(f barcodes.Found) bool { return isSure(f) && f.HasEnded }
	switch {
	case len(names) == 1 && slices.ContainsFunc(found, hasEnded):
		s.Ticket.Ticket = ""
		s.Result = sale.WhyCancelled
	case len(names) == 1 && slices.ContainsFunc(found, isSure):
		s.Ticket.Ticket = names[0]
		s.Result = ""
		s.isGenuine = true
	case len(names) > 0:
		s.Ticket.Ticket = ""
		s.Result = Garbled
	case len(marks) > 0 && s.Ticket.Ticket == "":
		s.Result = OtherEvent
		s.Marks = marks
	}
	return err
}

// BarcodeDigests returns the names of an event's imported tickets by the digests of their barcodes.
func (g *Gates) BarcodeDigests(ctx context.Context, event string) (map[string]string, error) {
	byTicket, err := g.barcodes().At(ctx, event)
	if err != nil {
		return nil, err
	}

	names := map[string]string{}
	for name, codes := range byTicket {
		for _, code := range codes {
			names[barcodes.Digest(event, code)] = name
		}
	}
	return names, nil
}
