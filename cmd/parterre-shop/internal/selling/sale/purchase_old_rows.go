package sale

import (
	"fmt"
	"strconv"

	"github.com/parterre/parterre/httpapi/client"
)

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

		if e.Price > 0 { // its key may have been sent with this request
			l.Override = true
			l.Areas[0].Price = &e.Price
		}

		l.IsNew = e.Hold == ""
		if !l.IsNew {
			l.Places = []client.Place{{Area: e.Area, Quantity: e.Quantity}}
			l.Until = p.PayUntil
		}
		l.IsLeaving = e.Quantity == 0 && e.Area != "" // tickets that were passed on or recovered have no area
		lines = append(lines, l)
	}
	return lines
}
