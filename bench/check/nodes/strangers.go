package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/httpapi/client"
)

// Strangers looks in the nodes' changes for holds and orders that were made since the run's start, and that no request
// of the run explains. It returns the events that have some, and describes the first. With an error, it returns what it
// had found until then.
//
// A hold that was made during a repeated or turned-away request is no evidence: the cluster may have carried out that
// request twice, or in spite of its answer. That is a broken promise, which must not be excused.
func Strangers(
	ctx context.Context, run *history.Run, cluster client.Options, clockSlack time.Duration,
) (events []string, evidence string, err error) {
	known, unknown := map[history.ID]bool{}, make([]int, len(run.Events))
	doubtful, slack := make([]periods, len(run.Events)), int64(clockSlack+time.Millisecond) // changes have whole ms
	err = run.Each(func(o *history.Op) bool {
		known[o.ID] = true
		if !o.Kind.Begins() {
			return true
		}
		if o.Outcome == history.Unknown || o.Outcome == history.Done && o.ID.IsZero() {
			unknown[o.Event]++
		}
		if o.Attempts > 1 || o.Outcome == history.TurnedAway {
			doubtful[o.Event] = append(doubtful[o.Event], period{o.Called - slack, o.Returned + slack})
		}
		return true
	})
	if err != nil {
		return nil, "", err
	}
	api, err := client.New(cluster)
	if err != nil {
		return nil, "", fmt.Errorf("check: %w", err)
	}
	defer api.Close()
	for i, e := range run.Events {
		doubtful[i].sort()
		made, err := madeByOthers(ctx, api, e.Name, known, func(at time.Time) bool {
			since := at.UnixNano() - run.UnixNano(0)
			return since >= -slack && !doubtful[i].contain(since)
		})
		if err != nil {
			return events, evidence, fmt.Errorf("check: changes of %s: %w", e.Name, err)
		}
		if more := made - unknown[i]; more > 0 {
			events = append(events, e.Name)
			evidence = cmp.Or(evidence,
				fmt.Sprintf("%s has at least %d holds or orders that this run did not ask for", e.Name, more))
		}
	}
	return events, evidence, nil
}

// period is a part of a run, in nanoseconds since its start.
type period struct{ from, to int64 }

type periods []period

// sort orders the periods by their beginnings, and extends each to the latest end so far.
func (p periods) sort() {
	slices.SortFunc(p, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	for i := 1; i < len(p); i++ {
		p[i].to = max(p[i].to, p[i-1].to)
	}
}

// contain reports whether a moment is in one of the sorted periods.
func (p periods) contain(at int64) bool {
	begun := sort.Search(len(p), func(i int) bool { return p[i].from > at })
	return begun > 0 && at <= p[begun-1].to
}

// madeByOthers counts an event's holds and orders whose ids are not known and whose times count, and adds these ids to
// known. It reads no further than the event's present revision, since the others may still be selling.
func madeByOthers(
	ctx context.Context, api *client.Client, event string, known map[history.ID]bool, counts func(time.Time) bool,
) (made int, err error) {
	now, err := api.Event(ctx, event, client.Strong())
	if err != nil {
		return 0, err
	}
	for after, revision := (client.After{}), uint64(0); revision < now.Revision; {
		page, err := api.EventChanges(ctx, event, after)
		if err != nil {
			return made, err
		}
		if page.Next == after.Position {
			return made, nil
		}
		for i := range page.Changes {
			c := &page.Changes[i]
			revision = c.Revision
			text := c.Hold
			if c.Type == client.ChangeOrderConfirmed {
				text = c.Order
			} else if c.Type != client.ChangeHoldCreated {
				continue
			}
			if id, _ := history.ParseID(text); !known[id] && counts(c.At) {
				known[id], made = true, made+1
			}
		}
		after.Position = page.Next
	}
	return made, nil
}
