package ordersearch

import (
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// byMail finds the purchases of a mail address, however it was pasted.
func byMail(ctx context.Context, s *sale.Sale, q *Query) (hits []Hit, err error) {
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
			if err := scan(&id, &event); err != nil {
				return hits, err
			}
			if q.Event == nil && len(hits) == MaxFound {
				return hits, nil
			}
			if q.Events.Has(event) {
				hits = append(hits, Hit{Owner: id})
			}
		}
	}
	return hits, nil
}

// byName finds the owners whose names have all words of a query. A ticket that was passed on is its new owner's.
func byName(ctx context.Context, s *sale.Sale, q *Query) ([]Hit, error) {
	wanted := nameindex.WordsOf(q.Text)
	if len(wanted) == 0 {
		return nil, nil
	}
	candidates, values := nameindex.Buyers(s.Store.Keys, wanted) // the purchases whose names are worth unsealing
	candidates += ` union select purchase from people where indexed = 0`
	if q.Event != nil {
		candidates, values = `select buyer from orders where event = $1`, []any{q.Event.Key()}
	}
	found := map[nameindex.Fit][]Hit{}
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
		if how := nameindex.FitOfName(name, wanted); how != nameindex.FitsNot && q.Events.Has(event) {
			found[how] = append(found[how], Hit{Owner: id})
		}
		if q.Event == nil && len(found[nameindex.FitsWholly]) == MaxFound {
			break
		}
	}
	hits := append(found[nameindex.FitsWholly], found[nameindex.FitsPartly]...)
	if q.Event == nil {
		hits = hits[:min(len(hits), MaxFound)]
	}
	return hits, nil
}

// byHolder finds the tickets whose names have all words of a query.
func byHolder(ctx context.Context, s *sale.Sale, q *Query) (hits []Hit, err error) {
	wanted := nameindex.WordsOf(q.Text)
	if len(wanted) == 0 {
		return nil, nil
	}

	var all sale.Answered
	if q.Event != nil {
		all, err = s.AnswersAt(ctx, q.Event.Key(), "")
	} else {
		all, err = s.AnswersByHolder(ctx, wanted)
	}
	if err != nil {
		return nil, err
	}

	for about, answers := range all {
		if nameindex.FitOfName(answers[question.Name], wanted) != nameindex.FitsNot && q.Events.Has(about.Event) {
			hits = append(hits, Hit{Owner: about.Purchase, Ticket: about.Ticket})
		}
	}

	slices.SortFunc(hits, func(a, b Hit) int { return strings.Compare(b.Ticket, a.Ticket) }) // the newest first
	if q.Event == nil {
		hits = hits[:min(len(hits), MaxFound)]
	}
	return hits, nil
}
