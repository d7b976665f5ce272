package staff

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
)

// eventNames gives reports and lists the names of events and of their categories.
type eventNames struct {
	*Visit
	sorted  []*catalog.Event // the next one first
	known   map[string]*catalog.Event
	deleted map[string]string // names that only the books have
}

func (v *Visit) eventNames(ctx context.Context) (n *eventNames, err error) {
	n = &eventNames{Visit: v, known: map[string]*catalog.Event{}}
	if n.sorted, err = v.events(); err != nil {
		return nil, err
	}
	for _, e := range byDate(n.sorted) {
		n.known[e.Key()] = e
	}
	n.deleted, err = v.books().DeletedEvents(ctx)
	return n, err
}

// Event returns an event's title and date, or else its key.
func (n *eventNames) Event(key string) string {
	if e := n.known[key]; e != nil {
		return n.EventName(e)
	}
	return cmp.Or(n.deleted[key], key)
}

// Category returns the name of an event's category, or else its key.
func (n *eventNames) Category(event, key string) string {
	if e := n.known[event]; e != nil {
		if e, err := n.Catalog.WithChart(n.R.Context(), e); err == nil {
			return e.CategoryName(key)
		}
	}
	return key
}

// choices returns what a report can be limited to: groups, events, and what the request names.
func (n *eventNames) choices(chosen string) (all []catalog.Part) {
	var events []catalog.Part
	for _, e := range n.sorted {
		events = append(events, catalog.Part{Key: e.Key(), Name: n.EventName(e)})
		if group := setting.Group(e.Key()); strings.Contains(e.Key(), ":") {
			part := catalog.Part{Key: group + ":*", Name: n.T("The group “%s”", group)}
			if !slices.ContainsFunc(all, func(p catalog.Part) bool { return p.Key == part.Key }) {
				all = append(all, part)
			}
		}
	}
	for key, name := range n.deleted {
		if n.isFor(key) {
			events = append(events, catalog.Part{Key: key, Name: name})
		}
	}
	slices.SortFunc(events[len(n.sorted):], func(a, b catalog.Part) int { return cmp.Compare(a.Name, b.Name) })
	all = append(all, events...)
	if chosen != "" && !slices.ContainsFunc(all, func(p catalog.Part) bool { return p.Key == chosen }) {
		all = append(all, catalog.Part{Key: chosen, Name: chosen})
	}
	return all
}

// Cell returns a cell of a report in the user's language.
func (v *Visit) Cell(row reports.Row, cell any) string {
	if amount, isMoney := cell.(reports.Money); isMoney {
		return v.Money(int64(amount), row.Currency)
	}
	return v.Translate(cell)
}
