package main

import (
	_ "embed"
	"encoding/json"
	"slices"

	"github.com/parterre/parterre/bench/compare"
	"github.com/parterre/parterre/bench/peers/parterre"
	"github.com/parterre/parterre/bench/peers/postgres"
	"github.com/parterre/parterre/bench/peers/web"
	"github.com/parterre/parterre/bench/report"
)

// publishedJSON is the field "headline" of the run.json behind docs/explanation/benchmarks.md.
//
//go:embed published.json
var publishedJSON []byte

// published returns the headline table of docs/explanation/benchmarks.md.
func published() (*report.Headline, error) {
	h := &report.Headline{}
	return h, json.Unmarshal(publishedJSON, h)
}

// column is a system of the headline table, with the mode of its single requests.
type column struct{ title, peer, mode string }

// columns lists the systems with three copies and HTTP first. The title of every other system says how it differs.
var columns = []column{
	{"Parterre", ours, parterre.HTTP},
	{"Parterre, clients that stay", ours, parterre.HTTPStay},
	{"older Parterre", before, parterre.HTTP},
	{"Redis", threeRedis, web.Name},
	{"PostgreSQL", threePostgres, web.Name},
	{"etcd", threeEtcd, web.Name},
	{"Redis, one copy", oneRedis, web.Name},
	{"PostgreSQL, one copy, no HTTP", onePostgres, postgres.Function},
}

// isVersion reports whether the column is a version of Parterre, which also has streams and fixed rates.
func (c column) isVersion() bool { return c.mode == parterre.HTTP }

// inHeadline reports whether the headline table shows a mode of a peer.
func inHeadline(peer, mode string) bool {
	return slices.ContainsFunc(columns, func(c column) bool {
		return c.peer == peer && (c.mode == mode || c.isVersion() && mode == parterre.Stream4096)
	})
}

// onlyHeadline drops the measurements that the headline table does not show.
func onlyHeadline(systems []compare.System) []compare.System {
	for i := range systems {
		s := &systems[i]
		peer := s.Peer.Facts().Name
		s.Modes = slices.DeleteFunc(s.Modes, func(mode string) bool { return !inHeadline(peer, mode) })
		s.Cases = slices.DeleteFunc(slices.Clone(s.Cases), func(k compare.Case) bool { return k.Rate <= 0 })
	}
	return slices.DeleteFunc(systems, func(s compare.System) bool { return len(s.Modes) == 0 })
}

// headline returns the headline table of a run. It leaves out the systems that were not measured.
func headline(r *compare.Result, c *report.Command) *report.Headline {
	h := &report.Headline{Date: c.StartedAt, Machine: c.Machine}
	add := func(work, unit string, value report.Figure, cells compare.Select, k column) {
		if s := r.Measure(&compare.Target{Ours: cells, Value: value}).Measured; s != nil {
			h.Lines = append(h.Lines, report.Line{Work: work, Unit: unit, System: k.title, Measured: *s})
		}
	}
	all := func(work, unit string, value report.Figure, clients int) {
		for _, k := range columns {
			add(work, unit, value, of(k.peer, clients, k.mode), k)
		}
	}
	versions := func(work, unit string, value report.Figure, cells compare.Select) {
		for _, k := range columns {
			cells.Peer = k.peer
			if k.isVersion() {
				add(work, unit, value, cells, k)
			}
		}
	}
	all(few, "orders/s", report.OrdersPerSecond, fewClients)
	all(few+", processor time an order: busiest server", "µs", report.BusiestPerOrder, fewClients)
	all(few+", processor time an order: web server", "µs", report.WebPerOrder, fewClients)
	all(few+", processor time an order: sum", "µs", report.ProcessorPerOrder, fewClients)
	all(many, "orders/s", report.OrdersPerSecond, manyClients)
	versions(streamed, "orders/s", report.OrdersPerSecond, of("", 0, parterre.Stream4096))
	versions(slowSale+", hold p50", "µs", report.HoldP50, in("", slowSale))
	versions(slowSale+", hold p99", "µs", report.HoldP99, in("", slowSale))
	versions(steadySale+", processor time an order", "µs", report.ProcessorPerOrder, in("", steadySale))
	return h
}
