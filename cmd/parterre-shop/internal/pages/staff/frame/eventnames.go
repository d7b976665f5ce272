package frame

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// recentDays is for how long everyday lists have a past event.
	recentDays = 90
	// maxSingleReads is after how many events it is cheaper to read all events at once.
	maxSingleReads = 100
)

// RecentEvents works like AllEvents, without the events that are long past.
func (v *Visit) RecentEvents() ([]*catalog.Event, error) {
	return v.Catalog.Since(v.R.Context(), time.Now().AddDate(0, 0, -recentDays))
}

// EventNames gives reports and lists the names of events and of their categories, also of deleted events. It reads an
// event when it is first asked for it.
type EventNames struct {
	*Visit
	// Err is the first error of a read. After it, unknown events are named by their keys.
	Err error

	known map[string]*catalog.Event // nil = there is no such event
	reads int
}

// NewEventNames returns names that begin with some events which are already read.
func NewEventNames(v *Visit, events ...*catalog.Event) *EventNames {
	n := &EventNames{Visit: v, known: map[string]*catalog.Event{}}
	n.add(events)
	return n
}

func (n *EventNames) add(events []*catalog.Event) {
	for _, e := range events {
		n.known[e.Key()] = e
	}
}

func (n *EventNames) find(ctx context.Context, key string) *catalog.Event {
	if e, isKnown := n.known[key]; isKnown || key == "" || n.Err != nil {
		return e
	}

	n.reads++
	if n.reads == maxSingleReads {
		var all []*catalog.Event
		if all, n.Err = n.Catalog.AllAndDeleted(ctx); n.Err != nil {
			return nil
		}
		n.add(all)
		return n.find(ctx, key)
	}

	e, err := n.Catalog.EventOrDeleted(ctx, key)
	if code := client.CodeOf(err); code != client.CodeUnknownEvent && code != client.CodeNotAllowed {
		n.Err = err
	}
	n.known[key] = e
	return e
}

// Event returns an event's title and date, or else its key.
func (n *EventNames) Event(key string) string {
	if e := n.find(n.R.Context(), key); e != nil {
		return n.EventName(e)
	}
	return key
}

// Category returns the name of an event's category, or else its key.
func (n *EventNames) Category(event, key string) string {
	if e := n.find(n.R.Context(), event); e != nil {
		if e, err := n.Catalog.WithChart(n.R.Context(), e); err == nil {
			return e.CategoryName(key)
		}
	}
	return key
}

// Seats lists some seats of an event as its tickets name them, or else by their labels.
func (n *EventNames) Seats(event string, labels []string) string {
	names := slices.Clone(labels)
	if e := n.find(n.R.Context(), event); e != nil {
		if e, err := n.Catalog.WithChart(n.R.Context(), e); err == nil {
			for i, label := range labels {
				names[i] = e.PlaceName(n.Words, label, false).String()
			}
		}
	}
	return strings.Join(names, ", ")
}
