package httpapi

import (
	"math"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// categoryReason returns why a text cannot be a category's key, or "".
func categoryReason(key string) string {
	return body.LineReason(key, seatmap.MaxLabelChars, seatmap.MaxLabelBytes, true)
}

// readCategory reads the places that move to the category in the path.
func (d *decoder) readCategory(r *seatmap.Request) {
	d.fields(&form{names: "add if_version"}, func(name string) bool {
		switch name {
		case "add":
			d.readAllotted(&r.Add, &r.BoxOffice.Category.AddWhere)
		case "if_version":
			r.BoxOffice.IfVersion = uint32(d.Number(1, math.MaxUint32))
		default:
			return false
		}
		return true
	})
}

// encodeMovedRuns writes, by category, the seats and whole tables that were moved there. A run is a range of places in
// the chart's order, written as its first number and its length.
func encodeMovedRuns(w *writer, plan *seatmap.Plan, moved [][]seatmap.Run) {
	w.ObjectField("categories")
	for category, runs := range moved {
		if len(runs) == 0 {
			continue
		}
		w.KeyedArray(plan.Categories()[category].Key)
		for _, run := range runs {
			w.PairElement(int64(run.First), int64(run.Count))
		}
		w.EndArray()
	}
	w.EndObject()
}

// orPendingMerge returns the problem of a change of settings. From feature.LivePrices on, new prices are merged
// with the event's prices. If a change is refused below that level because it names only some prices, the returned
// problem names the pending upgrade as the cause.
func (a *api) orPendingMerge(p *problem, event string) *problem {
	if p == nil || len(p.errors) == 0 || p.errors[0].Reason != seatmap.ReasonMissingPrice {
		return p
	}
	e, found := a.node.Event(event)
	if !found || len(e.Latest().Config().Prices) == 0 {
		return p
	}

	// Prices are merged from the level that also brought OpCategorize, so the error for that operation names the level.
	ofSameLevel := &command.Command{Kind: command.KindEvent, Request: seatmap.Request{Op: seatmap.OpCategorize}}
	if err := a.node.Permits(ofSameLevel); err != nil {
		p = problemOfError(err, false)
		p.detail += " Until then, prices must name every category."
	}
	return p
}
