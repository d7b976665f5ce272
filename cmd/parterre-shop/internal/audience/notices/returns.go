package notices

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// wantedForEach is how many places the line must want for each returned or free place: many offers are not taken.
const wantedForEach = 3

// entriesWant has the order of its index, so that PostgreSQL does not search the lines of other events.
const entriesWant = `select s.quantity` + entered + ` and s.category = $2 and ` + stateOf + ` = 'in'
	order by s.quantity, s.rank limit $3`

// LineTakes returns how many returned places of a category an event's line takes now, up to a number. It is a hook for
// ticket.Maker.
func (n *Notify) LineTakes(ctx context.Context, e *catalog.Event, category string, limit int) (int, error) {
	if !HasList(e) || !e.OnSale() {
		return 0, nil
	}
	places, err := n.Post.Tickets.Sale.Core.Availability(ctx, e.Key(), client.Strong(), client.TakingFrom(offeredFrom...))
	if client.CodeOf(err) == client.CodeUnknownAllotment { // the list has not begun, so the fastest would get the places
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	var free, wanted int
	for _, c := range places.Categories {
		if c.Category == category {
			free = int(c.Free)
		}
	}
	err = n.Post.Store.QueryRowContext(ctx, `select cast(coalesce(sum(quantity), 0) as bigint) from (
		select s.quantity`+inLine+` and s.category in ('', $2)
		union all select quantity from (`+entriesWant+`) ranked
		limit $3) waiting`, e.Key(), category, wantedForEach*(free+limit)).Scan(&wanted)
	return max(0, min(limit, wanted/wantedForEach-free)), err
}
