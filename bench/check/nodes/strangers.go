package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/httpapi/client"
)

// Strangers looks in the nodes' changes for holds and orders that were made since the run's start, and that no request
// of the run explains. It describes the first event that has some, or returns "".
func Strangers(
	ctx context.Context, run *history.Run, cluster client.Options, clockSlack time.Duration,
) (string, error) {
	known, unknown := map[history.ID]bool{}, make([]int, len(run.Events))
	err := run.Each(func(o *history.Op) bool {
		known[o.ID] = true
		if o.Kind.Begins() && (o.Outcome == history.Unknown || o.Outcome == history.Done && o.ID.IsZero()) {
			unknown[o.Event]++
		}
		return true
	})
	if err != nil {
		return "", err
	}
	api, err := client.New(cluster)
	if err != nil {
		return "", fmt.Errorf("check: %w", err)
	}
	defer api.Close()
	for i, e := range run.Events {
		made, err := madeByOthers(ctx, api, e.Name, run.Start().Add(-clockSlack), known)
		if err != nil {
			return "", fmt.Errorf("check: changes of %s: %w", e.Name, err)
		}
		if more := made - unknown[i]; more > 0 {
			return fmt.Sprintf("%s has at least %d holds or orders that this run did not ask for", e.Name, more), nil
		}
	}
	return "", nil
}

// madeByOthers counts an event's holds and orders since a time whose ids are not known, and adds these ids to known. It
// reads no further than the event's present revision, since the others may still be selling.
func madeByOthers(
	ctx context.Context, api *client.Client, event string, since time.Time, known map[history.ID]bool,
) (made int, err error) {
	now, err := api.Event(ctx, event, client.Strong())
	if err != nil {
		return 0, err
	}
	for after, revision := (client.After{}), uint64(0); revision < now.Revision; {
		page, err := api.EventChanges(ctx, event, after)
		if err != nil || page.Next == after.Position {
			return made, err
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
			if id, _ := history.ParseID(text); !known[id] && !c.At.Before(since) {
				known[id], made = true, made+1
			}
		}
		after.Position = page.Next
	}
	return made, nil
}
