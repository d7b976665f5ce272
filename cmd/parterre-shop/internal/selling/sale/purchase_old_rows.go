package sale

import (
	"fmt"
	"strconv"

	"github.com/parterre/parterre/httpapi/client"
)

// This file reads purchases that release 0.3.0 or an earlier one has stored. Such a row has no lines: it has one main
// choice in its own columns, and a list of extras, such as programmes. Both are turned into lines when the row is read.

// oldRow has the columns in which release 0.3.0 and earlier ones kept what is now in the column lines.
type oldRow struct {
	places []client.Place
	season Season
	extras []struct {
		Extra
		Key, Hold string
	}
}

// lines returns the lines of such a row. They get the IDs and idempotency keys that the old release used, so that a
// call which was under way at the upgrade is repeated, and not made twice. Each line keeps its fees.
func (old *oldRow) lines(p *Purchase) []*Line {
	// The main choice becomes the first line. A line is "new" until the shop has seen its hold, and only then does it
	// get a deadline. p.round counts how often the purchase has needed new idempotency keys.
	first := &Line{
		ID: FirstLine, Event: p.Event, Hold: p.Hold, Choice: p.Request.Choice, Key: fmt.Sprintf("%s/hold/%d", p.ID, p.round),
		IsNew: p.Step == Hold && len(old.places) == 0, Season: old.season, Places: old.places, Total: p.Amount,
		IsCoded: p.CodeUses > 0, Uses: p.CodeUses, Discount: p.Discount,
	}
	if !first.IsNew {
		first.Until = p.PayUntil
	}

	lines := []*Line{first}
	for i, e := range old.extras {
		if e.Hold == "" && (e.Quantity == 0 || !Holding.Has(p.Step)) { // it has no hold, and will get none
			continue
		}

		l := e.line(p)
		l.ID = strconv.Itoa(i + 1)
		l.Key = e.Key
		l.Hold = e.Hold
		l.Total = e.Total
		first.Total -= e.Total // the purchase's Amount includes the extras

		// The old release asked for such an extra at its own price. The core may know the idempotency key already, so
		// the repeated request must be the same.
		if e.Price > 0 {
			l.Override = true
			l.Areas[0].Price = &e.Price
		}

		l.IsNew = e.Hold == ""
		if !l.IsNew {
			l.Places = []client.Place{{Area: e.Area, Quantity: e.Quantity}}
			l.Until = p.PayUntil
		}
		// The quantity 0 means that the buyer has removed the extra, and that its hold is to be released. But an entry
		// without an area stands for transferred or recovered tickets, which stay.
		l.IsLeaving = e.Quantity == 0 && e.Area != ""
		lines = append(lines, l)
	}
	return lines
}
