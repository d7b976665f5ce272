package httpapi

import (
	"math"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// A category is a price class of an event's places. This file reads requests that move places to another category, and
// writes which places were moved. It also explains a refused change of prices during an upgrade.

// categoryReason returns why a text cannot be a category's key, or "".
func categoryReason(key string) string {
	return body.LineReason(key, seatmap.MaxLabelChars, seatmap.MaxLabelBytes, notEmpty)
}

// readCategory reads the places that move to the category in the path. r.BoxOffice.Category must not be nil.
func (d *decoder) readCategory(r *seatmap.Request) {
	d.fields(&form{names: "add if_version"}, func(name string) bool {
		switch name {
		case "add":
			d.readNamedOrFiltered(&r.Add, &r.BoxOffice.Category.AddWhere) // by name or by a filter, as for an allotment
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

// orPendingMerge returns the problem p of a refused change of settings, or a clearer one. From the feature level
// LivePrices on, a change may name only some prices, which are merged with the event's. Below that level it is refused
// for the missing prices, and the clearer problem names the pending upgrade as the cause.
func (a *api) orPendingMerge(p *problem, event string) *problem {
	if p == nil || len(p.errors) == 0 || p.errors[0].Reason != seatmap.ReasonMissingPrice {
		return p
	}
	e, found := a.node.Event(event)
	if !found || len(e.Latest().Config().Prices) == 0 {
		return p
	}

	// OpCategorize needs the same feature level as the merging of prices. So this command, which is never submitted,
	// gets the error that names that level.
	ofSameLevel := &command.Command{Kind: command.KindEvent, Request: seatmap.Request{Op: seatmap.OpCategorize}}
	if err := a.node.Permits(ofSameLevel); err != nil {
		p = problemOfError(err, timeoutNoLeader)
		p.detail += " Until then, prices must name every category."
	}
	return p
}
