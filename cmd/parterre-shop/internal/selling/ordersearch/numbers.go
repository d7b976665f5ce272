package ordersearch

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// byNumber finds a purchase, an order or a ticket by its name, alone or in a link or a code.
func byNumber(ctx context.Context, s *sale.Sale, text string) (hits []Hit, err error) {
	if _, link, found := strings.Cut(text, "/o/"); found {
		if text, err = s.ReadShortLink(ctx, strings.TrimSpace(link)); err != nil {
			return nil, err
		}
		if text == "" {
			text, _, _ = strings.Cut(link, ".")
		}
	}
	hits, err = byPurchaseNumber(ctx, s, text)
	if err != nil {
		return hits, err
	}
	if len(hits) > 0 {
		return hits, nil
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

// The lengths of a purchase's ID, and of its short number without the hyphen.
const idLetters, shortLetters = 26, 8

// labelledNumber matches a short number that was pasted with what stands before it, such as "Order" or "#".
var labelledNumber = regexp.MustCompile(`^\s*\pL*[\pZ:#]+(\w{4}\pP\w{4})\.?\s*$`)

// byPurchaseNumber finds the purchase with an ID, or all purchases with a short number.
func byPurchaseNumber(ctx context.Context, s *sale.Sale, text string) (hits []Hit, _ error) {
	for _, first := range purchaseNumbers(labelledNumber.ReplaceAllString(text, "$1")) {
		last := first
		if len(first) == shortLetters {
			last += strings.Repeat("Z", idLetters-shortLetters)
		}
		ids, err := s.Store.Texts(ctx, `select purchase from purchases where purchase between $1 and $2
			order by purchase limit $3`, first, last, MaxFound)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if strings.HasPrefix(id, first) { // a database's sort order may ignore punctuation
				hits = append(hits, Hit{Owner: id})
			}
		}
	}
	return hits, nil
}

// purchaseNumbers returns the numbers of purchases that a typed one may stand for. They have letters where people read
// the digits 0, 1 and 8, and a small l may be an I.
func purchaseNumbers(typed string) []string {
	const maxSpellings = 64
	compact := scancode.Compact(strings.ReplaceAll(typed, "l", "1"))
	if len(compact) != idLetters && len(compact) != shortLetters {
		return slices.Compact([]string{scancode.Compact(typed), typed})
	}
	all := []string{strings.NewReplacer("0", "O", "8", "B").Replace(compact)}
	for i := range len(compact) {
		if compact[i] != '1' || len(all) == maxSpellings {
			continue
		}
		for j, number := range all {
			all[j] = number[:i] + "L" + number[i+1:]
			all = append(all, number[:i]+"I"+number[i+1:])
		}
	}
	return all
}

// byInvoice finds the purchase of an invoice by its printed number, for those who may search for people.
func byInvoice(ctx context.Context, s *sale.Sale, q *Query) ([]Hit, error) {
	number, err := s.InvoiceKey(ctx, q.Text)
	if err != nil {
		return nil, err
	}
	if number == 0 {
		return nil, nil
	}
	p, err := s.FindByInvoice(ctx, number)
	if err != nil {
		return nil, err
	}
	if !q.Events.Has(p.Event) || q.Event != nil && !slices.Contains(p.Events(), q.Event.Key()) {
		return nil, nil
	}
	return []Hit{{Owner: p.ID}}, nil
}

// byOldNumber finds an imported order by its number in the old system, for those who may search for people.
func byOldNumber(ctx context.Context, s *sale.Sale, q *Query) (hits []Hit, _ error) {
	if !q.People {
		return nil, nil
	}
	typed := strings.TrimSpace(q.Text)
	for _, number := range slices.Compact([]string{typed, strings.ToUpper(typed)}) {
		p, err := s.FindByOldNumber(ctx, number)
		if err != nil {
			return nil, err
		}
		if p != nil && q.Events.Has(p.Event) && (q.Event == nil || slices.Contains(p.Events(), q.Event.Key())) {
			hits = append(hits, Hit{Owner: p.ID})
		}
	}
	return hits, nil
}
