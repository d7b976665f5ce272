package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/replay"
	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/tour"
	"github.com/parterre/parterre/cmd/cli"
)

// tourWatch shows a tour's replay on its page and on the terminal, and measures what the nodes use.
type tourWatch struct {
	board *tour.Board
	std   cli.Streams
	page  string // the file for the last page

	used   tour.Usage
	before map[int]time.Duration // by process: its processor time at the last look
	said   time.Duration         // when the terminal got its last line
	errors int64                 // errors seen by people with a code
}

// serve serves the live page, and returns its address.
func (w *tourWatch) serve(address string) (at net.Addr, stop func(), err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, nil, err
	}
	server := &http.Server{Handler: w.board, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }() // ends with Close
	return listener.Addr(), func() { _ = server.Close() }, nil
}

// follow makes a replay report to the watch.
func (w *tourWatch) follow(ctx context.Context, r *replayRun) {
	const lineEvery = 15 * time.Second
	r.faulted = w.board.Mark
	r.progress = func(p replay.Progress) {
		w.measure(r.cluster)
		asking, cancel := context.WithTimeout(ctx, time.Second/2)
		defer cancel()
		seats := ""
		if m, err := r.api.SeatMap(asking, r.front.Events()[0].Name); err == nil {
			seats = m.States
		}
		w.board.Show(p, seats)
		if p.Room != nil && p.Elapsed-w.said >= lineEvery {
			w.said = p.Elapsed.Truncate(lineEvery)
			fmt.Fprintf(w.std.Out, "%6s %7d in line %7d held %7d sold %6d requests a second\n", w.said, p.Room.Waiting,
				p.Stock.Held, p.Stock.Sold, p.PerSecond)
		}
	}
	r.conclude = func(result *replay.Result, checked *rules.Result) error {
		w.errors = result.Errors.Total()
		fmt.Fprintln(w.std.Out)
		for _, p := range w.board.Conclude(result, checked, w.used).Paragraphs {
			fmt.Fprintf(w.std.Out, "%s: %s\n", p.Subject, p.Text)
		}
		checked.PrintBroken(w.std.Out)
		fmt.Fprintf(w.std.Out, "The page is kept as %s, and every figure in %s/%s.\n", w.page, r.report, report.PageFile)
		return os.WriteFile(w.page, w.board.Page(), 0o644)
	}
}

// measure adds the processor time that the nodes have used since the last call. A restarted node is a new process.
func (w *tourWatch) measure(cluster *nodes.Cluster) {
	now := map[int]time.Duration{}
	for _, n := range cluster.Nodes {
		pid := n.PID()
		used, resident, err := process.Usage(pid)
		if err != nil { // the node is down, or the system is not Linux
			continue
		}
		now[pid] = used
		if w.before != nil {
			w.used.Processor += used - w.before[pid]
		}
		w.used.Memory = max(w.used.Memory, resident)
	}
	w.before = now
}
