package ordersearch

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// byPlace finds tickets of an event by their places, their types, or a piece of their names.
func byPlace(ctx context.Context, s *sale.Sale, q *Query) (map[nameindex.Fit][]Hit, error) {
	const minPiece = 6 // of a ticket's name; shorter ones are in many by chance
	wanted, piece := placeParts(q.Text), scancode.Digits(q.Text)
	isPiece := len(piece) >= minPiece && strings.ContainsFunc(q.Text, unicode.IsDigit)
	found, fits := map[nameindex.Fit][]Hit{}, map[[2]string]nameindex.Fit{}
	const query = `select o.buyer, t.order_id, t.ticket, t.place, t.ticket_type, t.cancelled_at is not null
		from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
		where t.event = $1 and t.ticket not like '%/%'`
	for scan := range s.Store.Rows(ctx, query, q.Event.Key()) {
		var hit Hit
		var kind [2]string // place and ticket type
		if err := scan(&hit.Owner, &hit.Order, &hit.Ticket, &kind[0], &kind[1], &hit.IsVoid); err != nil {
			return nil, err
		}
		how, isKnown := fits[kind]
		if !isKnown {
			how = max(fitOfPlace(kind[0], wanted),
				min(nameindex.FitsPartly, fitOfPlace(q.Event.AreaName(kind[0])+" "+kind[1], wanted)))
			fits[kind] = how
		}
		if how == nameindex.FitsNot && isPiece && strings.Contains(strings.ReplaceAll(hit.Ticket, "-", ""), piece) {
			how = nameindex.FitsPartly
		}
		if how != nameindex.FitsNot {
			found[how] = append(found[how], hit)
		}
	}
	return found, nil
}

var placePart = regexp.MustCompile(`\d+|\D+`)

// placeParts returns the words and numbers of a place: "A-01-5" and "a1 5" both have a, 1 and 5.
func placeParts(place string) (parts []string) {
	for _, w := range nameindex.WordsOf(place) {
		for _, part := range placePart.FindAllString(w[0], -1) {
			if !slices.Contains(placeWords, part) {
				parts = append(parts, part[min(len(part)-len(strings.TrimLeft(part, "0")), len(part)-1):])
			}
		}
	}
	return parts
}

// placeWords are words that people say with a place, but that are no part of its label.
var placeWords = []string{"row", "seat", "place", "reihe", "platz", "sitz", "rang", "siege"}

// fitOfPlace reports whether a place is the wanted one, or has its parts one after the other, as a row has.
func fitOfPlace(place string, wanted []string) nameindex.Fit {
	parts := placeParts(place)
	if len(wanted) > 0 && runTogether(parts) == runTogether(wanted) {
		return nameindex.FitsWholly
	}
	for i := 0; len(wanted) > 0 && i+len(wanted) <= len(parts); i++ {
		if slices.Equal(parts[i:i+len(wanted)], wanted) {
			return nameindex.FitsPartly
		}
	}
	return nameindex.FitsNot
}

// runTogether writes the parts of a place with a space after numbers only, so that SCF6 is SC-F-6.
func runTogether(parts []string) (text string) {
	for _, part := range parts {
		text += part
		if unicode.IsDigit(rune(part[0])) {
			text += " "
		}
	}
	return text
}
