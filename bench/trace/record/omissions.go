package record

import (
	"bytes"
	"slices"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/bench/trace"
)

// omissionsOf returns the parts of a request that can decide its answer, and that a record lacks.
func omissionsOf(q *seatmap.Request) trace.Omissions {
	all := trace.OmitsPriceLimits.If(q.BestAvailable.MinPrice > 0 || q.BestAvailable.MaxPrice > 0)
	all |= trace.OmitsOverrides.If(q.Limit > 0)
	if b := q.BoxOffice; b != nil {
		allotted := slices.ContainsFunc(b.Allotments, func(name string) bool { return name != seatmap.OpenPlaces })
		all |= trace.OmitsAllotments.If(allotted)
		all |= trace.OmitsOverrides.If(b.Override || b.PlacesPerHold > 0 || len(b.IfCancelled) > 0 || b.NoResale)
	}
	return all
}

// omissionsOfDecision returns what a decision shows to be missing from a replay.
func omissionsOfDecision(op seatmap.Op, code seatmap.Code) trace.Omissions {
	if op == seatmap.OpOffer || op == seatmap.OpWithdraw { // their not_on_sale says nothing about the sale
		return trace.OmitsOffers.If(code == seatmap.CodeOK)
	}
	if code != seatmap.CodeOK {
		return trace.OmitsTimesOffSale.If(code == seatmap.CodeNotOnSale || code == seatmap.CodeEventCancelled)
	}
	switch op {
	case seatmap.OpSplit, seatmap.OpSplitOrder, seatmap.OpChangeOrder:
		return trace.OmitsSplitsAndExchanges
	case seatmap.OpCategorize:
		return trace.OmitsChangedSettings
	}
	return 0
}

// DecidedGroup notes that a request about several events was decided, which a trace cannot hold.
func (r *Recorder) DecidedGroup() { r.leaveOut(trace.OmitsGroupRequests) }

func (r *Recorder) leaveOut(o trace.Omissions) {
	if o != 0 {
		r.omitted.Or(uint32(o))
	}
}

// earlierSales returns the omission of sales before the file's start, unless the event is known to have none.
func (f *file) earlierSales(event string) trace.Omissions {
	if f.options.SoldBy == nil {
		return 0
	}

	sold, err := f.options.SoldBy(event, f.started)
	if err != nil {
		return trace.OmitsEarlierSales
	}
	return trace.OmitsEarlierSales.If(sold)
}

// noteChanges describes the file's events again, and notes what has changed since their first action.
func (f *file) noteChanges() {
	for event, s := range f.stages {
		if s == nil {
			continue
		}
		if c, now, err := f.options.Describe(event); err == nil { // a deleted event cannot be described
			changed := f.charts[c.Name] != s.chart || !bytes.Equal(now.Settings, s.settings)
			f.writer.LeaveOut(now.LeftOut | trace.OmitsChangedSettings.If(changed))
		}
	}
}
