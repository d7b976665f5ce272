// Package ordersearch finds purchases and tickets for staff: by name, mail address, place or number. It also lists
// the newest orders. It only reads.
package ordersearch

import (
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// MaxFound is how many purchases a search in all events finds at most.
const MaxFound = 50

// Query is what a staff member looks for, in the office or at a gate.
type Query struct {
	// Text is a name, a mail address, a place, a ticket's code or name, the number of an order or an invoice, or the
	// link to an order.
	Text string
	// Event is the only one whose names and places count; nil = names of all events, and no places.
	Event *catalog.Event
	// Events are those whose buyers and holders count, if there is no Event.
	Events scope.Names
	// People allows names and mail addresses.
	People bool
	// Holders allows the names on tickets. People does that, too.
	Holders bool
}

// Hit is a ticket, an order, or all that a purchase has.
type Hit struct {
	Owner         string // the purchase, or whom the core names as the buyer of what was sold elsewhere
	Order, Ticket string // "" = all
	IsVoid        bool   // the ticket had the place once
}

// Search returns the purchases that a text finds in some events, or else in all.
func Search(ctx context.Context, s *sale.Sale, text string, events ...string) (ids []string, err error) {
	hits, err := LookUp(ctx, s, &Query{Text: text, Events: events, People: true})
	if err != nil {
		return nil, err
	}
	return OwnersOf(hits), nil
}

// OwnersOf returns the owners of the hits, each once.
func OwnersOf(hits []Hit) (ids []string) {
	seen := map[string]bool{}
	for _, hit := range hits {
		if !hit.IsVoid && !seen[hit.Owner] {
			ids, seen[hit.Owner] = append(ids, hit.Owner), true
		}
	}
	return ids
}

// LookUp returns what a query finds, the best fit first, and of purchases the newest.
func LookUp(ctx context.Context, s *sale.Sale, q *Query) ([]Hit, error) {
	imported, err := byBarcode(ctx, s, q)
	if err != nil {
		return nil, err
	}
	numbered, err := byOldNumber(ctx, s, q)
	if err != nil {
		return nil, err
	}
	hits, err := byOwnData(ctx, s, q) // a short barcode may also be a seat, or the number of an invoice
	if err != nil {
		return nil, err
	}

	return slices.Concat(imported, numbered, hits), nil
}

// byOwnData finds by all that a query may have, except for the barcodes and order numbers of other systems.
func byOwnData(ctx context.Context, s *sale.Sale, q *Query) ([]Hit, error) {
	hits, err := byNumber(ctx, s, q.Text)
	if err != nil {
		return nil, err
	}
	if len(hits) > 0 {
		return hits, nil
	}

	if strings.Contains(q.Text, "@") {
		return byMail(ctx, s, q)
	}

	var places map[nameindex.Fit][]Hit
	if q.Event != nil {
		places, err = byPlace(ctx, s, q)
		if err != nil {
			return nil, err
		}
		if len(places[nameindex.FitsWholly]) > 0 {
			return places[nameindex.FitsWholly], nil
		}
	}

	var invoiced []Hit
	if q.People {
		if invoiced, err = byInvoice(ctx, s, q); err != nil {
			return nil, err
		}
		if hits, err = byName(ctx, s, q); err != nil {
			return nil, err
		}
	}

	var holders []Hit
	if q.People || q.Holders {
		if holders, err = byHolder(ctx, s, q); err != nil {
			return nil, err
		}
	}

	return slices.Concat(invoiced, hits, holders, places[nameindex.FitsPartly]), nil
}
