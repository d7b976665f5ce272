package node

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/trace/record"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi"
)

// This file connects a node to the recorder of --record, which writes shoppers' requests to trace files.
// `parterre-bench replay` can send them again. A trace also describes its event, so that a replay can create it.

// startRecorder starts recording shoppers' requests at this node. It returns nil if --record is not set.
func (c *Config) startRecorder(
	node *cluster.Node, registry prometheus.Registerer, log *slog.Logger,
) (*record.Recorder, error) {
	if c.Record == "" {
		return nil, nil
	}
	return record.Start(record.Options{
		Dir:        c.Record,
		Node:       c.Node,
		By:         c.Node + " " + cli.Version(),
		FileBytes:  c.RecordFileBytes,
		FileAge:    c.RecordFileAge,
		Logger:     log,
		Registerer: registry,
		SoldBy:     func(event string, at time.Time) (bool, error) { return hadSalesBefore(node, event, at) },
		Describe:   func(event string) (trace.Chart, trace.Event, error) { return describeEvent(node, event) },
	})
}

// describeEvent returns an event's chart and settings for a trace, and notes the parts that a trace leaves out.
func describeEvent(node *cluster.Node, event string) (trace.Chart, trace.Event, error) {
	d, err := httpapi.Describe(node, event)
	if err != nil {
		return trace.Chart{}, trace.Event{}, err
	}

	// Each If gives its bit if the condition holds, and else no bit.
	leftOut := trace.OmitsAllotments.If(d.HasAllotments) | trace.OmitsRooms.If(d.HasRooms) |
		trace.OmitsBlockedPlaces.If(d.HasBlockedPlaces)
	return trace.Chart{Name: d.Chart, Document: d.Document},
		trace.Event{Settings: d.Settings, HoldTTLSeconds: int64(d.HoldTTLSeconds), LeftOut: leftOut}, nil
}

// hadSalesBefore reports whether an event has a hold or order that was made at or before a time. The event's counts of
// places cannot tell that, since they already include the first recorded requests.
func hadSalesBefore(node *cluster.Node, event string, at time.Time) (bool, error) {
	const (
		patience    = 10 * time.Second
		firstOrders = 1_000 // orders are listed by time of payment, so the first need not come from the oldest hold
	)

	e, ok := node.Event(event)
	if !ok {
		return false, actors.ErrGone
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	records, err := e.Records(ctx)
	if err != nil {
		return false, err
	}

	oldestHold := seatmap.Query{Limit: 1}
	earliestOrders := seatmap.Query{Orders: true, State: seatmap.HoldConfirmed, Limit: firstOrders}
	var found seatmap.Answer
	for _, query := range []seatmap.Query{oldestHold, earliestOrders} {
		numbers, err := records.Find(&query)
		if err != nil {
			return false, err
		}
		for _, number := range numbers {
			records.Read(number, &found)
			if found.ID.Millis() <= at.UnixMilli() { // an id carries the time at which its hold was made
				return true, nil
			}
		}
	}
	return false, nil
}

// recorderOf converts r to the interface, and a nil pointer to a nil interface.
func recorderOf(r *record.Recorder) httpapi.Recorder {
	if r == nil {
		return nil
	}
	return r
}

// closeRecorder closes the last trace. It only logs an error, so that the shutdown continues.
func closeRecorder(r *record.Recorder, log *slog.Logger) {
	if r == nil {
		return
	}
	if err := r.Close(); err != nil {
		log.Error("the last trace could not be closed", "error", err)
	}
}
