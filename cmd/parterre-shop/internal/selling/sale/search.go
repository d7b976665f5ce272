package sale

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
)

// MostFound is how many purchases a search in all events finds at most.
const MostFound = 50

// Query is what a staff member looks for, at the desk or at a gate.
type Query struct {
	// Text is a name, a mail address, a place, a ticket's code or name, the number on a receipt or an invoice, or the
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
func (s *Sale) Search(ctx context.Context, text string, events ...string) (ids []string, err error) {
	hits, err := s.LookUp(ctx, &Query{Text: text, Events: events, People: true})
	return OwnersOf(hits), err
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
func (s *Sale) LookUp(ctx context.Context, q *Query) ([]Hit, error) {
	hits, err := s.byNumber(ctx, q.Text)
	if err != nil || len(hits) > 0 {
		return hits, err
	}
	if strings.Contains(q.Text, "@") {
		return s.byMail(ctx, q)
	}
	var places map[fit][]Hit
	if q.Event != nil {
		if places, err = s.byPlace(ctx, q); err != nil || len(places[fitsWholly]) > 0 {
			return places[fitsWholly], err
		}
	}
	var invoiced []Hit
	if q.People {
		if invoiced, err = s.byInvoice(ctx, q); err == nil {
			hits, err = s.byName(ctx, q)
		}
	}
	var holders []Hit
	if err == nil && (q.People || q.Holders) {
		holders, err = s.byHolder(ctx, q)
	}
	return slices.Concat(invoiced, hits, holders, places[fitsPartly]), err
}

// byMail finds the purchases of a mail address, however it was pasted.
func (s *Sale) byMail(ctx context.Context, q *Query) (hits []Hit, err error) {
	if !q.People {
		return nil, nil
	}
	for _, address := range mailaddr.Spellings(q.Text) {
		where, values := `order by created desc`, []any{s.Store.HashMail(address)}
		if q.Event != nil {
			where, values = `and p.purchase in (select buyer from orders where event = $2)`, append(values, q.Event.Key())
		}
		for scan := range s.Store.Rows(ctx, `select p.purchase, p.event from people
			join purchases p on p.purchase = people.purchase where mail_hash = $1 `+where, values...) {
			var id, event string
			if err := scan(&id, &event); err != nil || q.Event == nil && len(hits) == MostFound {
				return hits, err
			}
			if q.Events.Has(event) {
				hits = append(hits, Hit{Owner: id})
			}
		}
	}
	return hits, nil
}

// byNumber finds a purchase, an order or a ticket by its name, alone or in a link or a code.
func (s *Sale) byNumber(ctx context.Context, text string) (hits []Hit, err error) {
	if _, link, found := strings.Cut(text, "/o/"); found {
		if text, err = s.readShortLink(ctx, strings.TrimSpace(link)); err != nil {
			return nil, err
		}
		if text == "" {
			text, _, _ = strings.Cut(link, ".")
		}
	}
	for _, id := range purchaseNumbers(text) {
		rows := s.Store.Rows(ctx, `select purchase from purchases where purchase = $1`, id)
		if hits, err = store.All(rows, func(hit *Hit) []any { return []any{&hit.Owner} }); err != nil || len(hits) > 0 {
			return hits, err
		}
	}
	name, _, _ := strings.Cut(text, "/")
	names := []string{name}
	for _, reading := range scancode.Readings(text) {
		names = append(names, reading.Ticket)
	}
	for _, name := range slices.Compact(names) {
		order, ticket := scancode.Typed(name)
		if order == "" {
			continue
		}
		owners, err := s.Store.Texts(ctx, `select buyer from orders where order_id = $1`, order)
		if err != nil {
			return nil, err
		}
		if len(owners) > 0 {
			return []Hit{{Owner: owners[0], Order: order, Ticket: ticket}}, nil
		}
	}
	return nil, nil
}

// purchaseNumbers returns the numbers of purchases that a typed one may stand for. They have letters where people read
// the digits 0, 1 and 8, and a small l may be an I.
func purchaseNumbers(typed string) []string {
	const length, most = 26, 64
	compact := scancode.Compact(strings.ReplaceAll(typed, "l", "1"))
	if len(compact) != length {
		return []string{scancode.Compact(typed)}
	}
	all := []string{strings.NewReplacer("0", "O", "8", "B").Replace(compact)}
	for i := range length {
		if compact[i] != '1' || len(all) == most {
			continue
		}
		for j, number := range all {
			all[j] = number[:i] + "L" + number[i+1:]
			all = append(all, number[:i]+"I"+number[i+1:])
		}
	}
	return all
}

// byPlace finds tickets of an event by their places, their types, or a piece of their names.
func (s *Sale) byPlace(ctx context.Context, q *Query) (map[fit][]Hit, error) {
	const shortestPiece = 6 // of a ticket's name; shorter ones are in many by chance
	wanted, piece := placeParts(q.Text), scancode.Digits(q.Text)
	isPiece := len(piece) >= shortestPiece && strings.ContainsFunc(q.Text, unicode.IsDigit)
	found, fits := map[fit][]Hit{}, map[[2]string]fit{}
	const query = `select o.buyer, t.order_id, t.ticket, t.place, t.ticket_type, t.cancelled_at is not null
		from tickets t join orders o on o.event = t.event and o.order_id = t.order_id where t.event = $1`
	for scan := range s.Store.Rows(ctx, query, q.Event.Key()) {
		var hit Hit
		var kind [2]string // place and ticket type
		if err := scan(&hit.Owner, &hit.Order, &hit.Ticket, &kind[0], &kind[1], &hit.IsVoid); err != nil {
			return nil, err
		}
		how, isKnown := fits[kind]
		if !isKnown {
			how = max(fitOfPlace(kind[0], wanted),
				min(fitsPartly, fitOfPlace(q.Event.AreaName(kind[0])+" "+kind[1], wanted)))
			fits[kind] = how
		}
		if how == fitsNot && isPiece && strings.Contains(strings.ReplaceAll(hit.Ticket, "-", ""), piece) {
			how = fitsPartly
		}
		if how != fitsNot {
			found[how] = append(found[how], hit)
		}
	}
	return found, nil
}

var placePart = regexp.MustCompile(`\d+|\D+`)

// placeParts returns the words and numbers of a place: "A-01-5" and "a1 5" both have a, 1 and 5.
func placeParts(place string) (parts []string) {
	for _, w := range wordsOf(place) {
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
func fitOfPlace(place string, wanted []string) fit {
	parts := placeParts(place)
	if len(wanted) > 0 && runTogether(parts) == runTogether(wanted) {
		return fitsWholly
	}
	for i := 0; len(wanted) > 0 && i+len(wanted) <= len(parts); i++ {
		if slices.Equal(parts[i:i+len(wanted)], wanted) {
			return fitsPartly
		}
	}
	return fitsNot
}

// runTogether writes the parts of a place with a space after numbers only, so that SCF6 is SC-F-6.
func runTogether(parts []string) (text string) {
	for _, part := range parts {
		if text += part; unicode.IsDigit(rune(part[0])) {
			text += " "
		}
	}
	return text
}

// byName finds the owners whose names have all words of a query. A ticket that was passed on is its new owner's.
func (s *Sale) byName(ctx context.Context, q *Query) ([]Hit, error) {
	wanted := wordsOf(q.Text)
	if len(wanted) == 0 {
		return nil, nil
	}
	candidates, values := s.having("name_words", wanted) // the purchases whose names are worth unsealing
	candidates += ` union select purchase from people where indexed = 0`
	if q.Event != nil {
		candidates, values = `select buyer from orders where event = $1`, []any{q.Event.Key()}
	}
	found := map[fit][]Hit{}
	for scan := range s.Store.Rows(ctx, `select p.purchase, p.event, people.name from people
		join purchases p on p.purchase = people.purchase where p.purchase in (`+candidates+`) order by p.created desc`,
		values...) {
		var id, event string
		var sealed []byte
		if err := scan(&id, &event, &sealed); err != nil {
			return nil, err
		}
		name, err := s.Store.Unseal(sealed, "name", id)
		if err != nil {
			return nil, err
		}
		if how := fitOfName(name, wanted); how != fitsNot && q.Events.Has(event) {
			found[how] = append(found[how], Hit{Owner: id})
		}
		if q.Event == nil && len(found[fitsWholly]) == MostFound {
			break
		}
	}
	hits := append(found[fitsWholly], found[fitsPartly]...)
	if q.Event == nil {
		hits = hits[:min(len(hits), MostFound)]
	}
	return hits, nil
}

// having returns SQL for the purchases that have all wanted words in an index. The index knows a word by its first
// letters, so it is asked for shorter words only where the query has no others.
func (s *Sale) having(index string, wanted []word) (query string, values []any) {
	isLong := func(w word) bool { return len([]rune(w[0])) >= indexLetters }
	var having []string
	for i, w := range wanted {
		if !isLong(w) && slices.ContainsFunc(wanted, isLong) {
			continue
		}
		var marks []string
		for _, key := range s.indexKeys(joinedAt(wanted, i)) {
			values = append(values, key)
			marks = append(marks, fmt.Sprint("$", len(values)))
		}
		having = append(having, `select purchase from `+index+` where word in (`+strings.Join(marks, ", ")+`)`)
	}
	return strings.Join(having, " intersect "), values
}
