package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/replay"
	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/tour"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// tourWatch shows a tour's replay on the desk and on the terminal, and measures what the nodes use.
type tourWatch struct {
	board *tour.Board
	std   cli.Streams
	page  string // the file for the conclusion

	desk      atomic.Pointer[string] // its link; nil until the sale begins
	forecasts forecasts

	used   tour.Usage
	before map[int]time.Duration // by process: its processor time at the last look
	said   time.Duration         // when the terminal got its last line
	errors int64                 // errors seen by people with a code
}

// ServeHTTP leads a browser to the desk. The board stands in before the sale, and for browsers on other machines, which
// cannot reach the nodes.
func (w *tourWatch) ServeHTTP(answer http.ResponseWriter, r *http.Request) {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if link := w.desk.Load(); link != nil && err == nil && from.Addr().IsLoopback() {
		http.Redirect(answer, r, *link, http.StatusFound)
		return
	}
	w.board.ServeHTTP(answer, r)
}

// openDesk makes the desk's link, unless there is one. The next call makes up for a failure.
func (w *tourWatch) openDesk(ctx context.Context, api *client.Client) {
	if w.desk.Load() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second/2)
	defer cancel()
	if link, err := deskLink(ctx, api, tourGroup+":*", false); err == nil {
		w.desk.Store(&link)
	}
}

// serve listens for browsers, and returns its address.
func (w *tourWatch) serve(address string) (at net.Addr, stop func(), err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, nil, err
	}
	server := &http.Server{Handler: w, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }() // ends with Close
	return listener.Addr(), func() { _ = server.Close() }, nil
}

// follow makes a replay report to the watch.
func (w *tourWatch) follow(ctx context.Context, r *replayRun) {
	const lineEvery = 15 * time.Second
	r.faulted = w.board.Mark
	r.progress = func(p replay.Progress) {
		w.measure(r.cluster)
		w.openDesk(ctx, r.api)
		w.forecasts.note(ctx, r.api, &p)
		w.board.Show(p, "")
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
		w.forecasts.print(w.std.Out)
		checked.PrintBroken(w.std.Out)
		fmt.Fprintf(w.std.Out, "The conclusion is kept as %s, and every figure in %s/%s.\n",
			w.page, r.reportDir, report.PageFile)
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
