package catalog

import (
	"context"
	"slices"
	"time"
)

// Bookable returns the shows for which anybody can get a place now, with those dates only, the next show first. The
// list is shared, and must not be changed. While the cluster is slow, it returns the last known list.
func (c *Catalog) Bookable(ctx context.Context) ([]*Production, error) {
	const patience = 100 * time.Millisecond
	return c.bookable.ReadOrLast(ctx, "", c.Pauses().ListCache, patience, c.readBookable)
}

func (c *Catalog) readBookable(ctx context.Context) (all []*Production, _ error) {
	programme, err := c.Programme(ctx)
	if err != nil {
		return nil, err
	}
	stocks, err := c.Stocks(ctx, "")
	if err != nil {
		return nil, err
	}
	isOut := func(e *Event) bool {
		return !e.OnSale() || e.IsOver() || e.HasClosed() || e.OpensAt() != nil || stocks[e.Key()].IsEmpty()
	}
	byScope := map[string]*Production{}
	for _, e := range slices.DeleteFunc(slices.Clone(programme.Events), isOut) {
		if show := addDate(byScope, e); len(show.Dates) == 1 {
			all = append(all, show)
		}
	}
	return all, nil
}
