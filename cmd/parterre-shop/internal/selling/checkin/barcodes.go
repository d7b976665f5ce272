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
	for i := range scans {
		s := &scans[i]
		if isInUse && err == nil {
			err = g.readBarcode(ctx, event, s)
		}
		if err != nil && s.Ticket.Ticket == "" { // a phone then decides by its list
			s.Result = Undecided
		}
	}
	if err != nil {
		g.Log.Warn("the gate cannot read the barcodes of imported tickets", "error", err)
	}
}

func (g *Gates) readBarcode(ctx context.Context, event string, s *Scan) (err error) {
	var found []barcodes.Found
	if s.isGenuine { // a shop with the same keys may have exported it
		found, err = g.barcodes().Find(ctx, ticket.Code(g.Store.TicketSigner, event, s.Ticket.Ticket))
	} else {
		found, err = g.barcodes().FindScanned(ctx, s.Code)
	}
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
		s.Ticket.Ticket, s.Result = "", sale.WhyCancelled
	case len(names) == 1 && slices.ContainsFunc(found, isSure):
		s.Ticket.Ticket, s.Result, s.isGenuine = names[0], "", true
	case len(names) > 0:
		s.Ticket.Ticket, s.Result = "", Garbled
	case len(marks) > 0 && s.Ticket.Ticket == "":
		s.Result, s.Marks = OtherEvent, marks
	}
	return err
}

// BarcodeDigests returns the names of an event's imported tickets by the digests of their barcodes.
func (g *Gates) BarcodeDigests(ctx context.Context, event string) (map[string]string, error) {
	byTicket, err := g.barcodes().At(ctx, event)
	names := map[string]string{}
	for name, codes := range byTicket {
		for _, code := range codes {
			names[barcodes.Digest(event, code)] = name
		}
	}
	return names, err
}
