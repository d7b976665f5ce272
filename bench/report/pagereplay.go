package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// replaySection shows a replay: sales, request rates, latencies, refusals and the outcome.
func replaySection(r *Replay, id string) section {
	s := section{ID: id, Title: r.Name}
	add := func(list ...block) { s.Blocks = append(s.Blocks, list...) }
	for _, n := range r.Notes {
		add(paragraph(n))
	}
	add(block{Pairs: r.traceTable()})
	if list := r.events(); len(list) > 0 {
		add(block{Heading: "What happened", List: list})
	}
	add(figures("How it sold out", r.stockFigure(id))...)
	add(r.roomBlocks(id)...)
	if len(r.Throughput) > 0 {
		add(figures("Throughput", r.statusFigure(id))...)
		add(figures("", r.operationFigure(id))...)
	}
	add(r.latencyBlocks(id)...)
	add(r.refusalBlocks(id)...)
	add(r.batchBlocks()...)
	if r.Audit != nil {
		a := *r.Audit
		a.Name = "Audit"
		add(auditBlocks(&a)...)
	}
	return s
}

func (r *Replay) traceTable() *table {
	t := pairs("What was replayed")
	t.pair("trace", r.Trace.File)
	t.pair("SHA-256 begins", r.Trace.Digest[:min(len(r.Trace.Digest), digestShown)])
	if r.Trace.Seed != 0 {
		t.pair("seed", strconv.FormatUint(r.Trace.Seed, 10))
	}
	t.pair("places", Grouped(r.Trace.Places))
	t.pair("actions", Grouped(r.Trace.Actions))
	if r.Trace.Sessions > 0 {
		t.pair("sessions", Grouped(r.Trace.Sessions))
	}
	t.pair("speed", r.Speed)
	t.pair("took", Seconds(r.Seconds))
	return t
}

// digestShown is how much of a digest is enough to tell two traces apart.
const digestShown = 16

// events describes the phases, the faults with their numbers in the images, and the longest gap.
func (r *Replay) events() []para {
	var list []para
	var parts []string
	for _, p := range r.Phases {
		parts = append(parts, fmt.Sprintf("%s (%s to %s)", p.Name, at(p.From), at(p.To)))
	}
	if len(parts) > 0 {
		list = append(list, para{Text: "Its phases, shaded alternately in the pictures: " + join(parts) + "."})
	}
	for i, f := range r.faults() {
		list = append(list, para{fmt.Sprintf("Fault %d, %s: %s", i+1, at(f.At), sentence(f.What)), doubt})
	}
	if g := r.LongestGap; g != nil {
		text := fmt.Sprintf("The longest time without an acknowledged write: %s, from %s on.", Seconds(g.Seconds), at(g.At))
		list = append(list, para{Text: text})
	}
	return list
}

// faults returns the faults in time order.
func (r *Replay) faults() []Fault {
	return slices.SortedStableFunc(slices.Values(r.Faults), func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
}

// stockFigure returns the sell-out curve.
func (r *Replay) stockFigure(id string) figure {
	layer := func(name string, of func(*Stock) int64) series {
		return sampled(name, name, grouped, r.Stock, func(s *Stock) (float64, float64) { return s.At, float64(of(s)) })
	}
	layers := []series{
		layer("sold", func(s *Stock) int64 { return s.Sold }),
		layer("held", func(s *Stock) int64 { return s.Held }),
		layer("blocked", func(s *Stock) int64 { return s.Blocked }),
		layer("free", func(s *Stock) int64 { return s.Free }),
	}
	if !slices.ContainsFunc(r.Stock, func(s Stock) bool { return s.Blocked > 0 }) {
		layers = slices.Delete(layers, 2, 3)
	}
	return r.timeline(timeline{
		id: id + "-stock", title: "Places sold, held and free", unit: "places", caption: "Places over time", layers: true,
		says: "All places of the event, as reported by one node during the replay. " +
			"Held places lapse and are sold in the next wave.",
		series: layers,
	})
}

// refusalBlocks shows the refusals and retries.
func (r *Replay) refusalBlocks(id string) []block {
	blocks := []block{{Heading: "Refusals, retries, back-pressure"}}
	if len(r.Refusals) > 0 {
		blocks = append(blocks, figures("", r.refusalFigure(id), r.refusalsOverTime(id))...)
	}
	p := r.Pressure
	t := shares("Requests and their outcomes", "What", "Share of requests")
	t.share("requests sent, retries included", p.Requests, p.Requests)
	t.share("accepted (2xx)", p.Accepted, p.Requests)
	t.share("sent again with the same key", p.Retried, p.Requests)
	t.share("429, Retry-After waited for", p.BackedOff, p.Requests)
	t.share("503 and 504", p.Unavailable, p.Requests)
	t.share("no answer in time", p.TimedOut, p.Requests)
	t.share("connections that broke", p.Broken, p.Requests)
	t.share("actions given up without a final answer", p.GivenUp, p.Requests)
	t.share("actions that the load generator itself sent late", p.LateActions, p.Requests)
	if p.WorstLate > 0 {
		t.Rows = append(t.Rows, cells("its worst delay", Micros(float64(p.WorstLate)), ""))
	}
	blocks = append(blocks, block{Table: t})
	if p.Requests > 0 && 100*p.LateActions > lateShare*p.Requests {
		blocks = append(blocks, block{Para: &para{Tone: doubt, Text: fmt.Sprintf(
			"The load generator itself sent %s of the requests more than a millisecond late, because it had "+
				"no processor or no free connection. That delay counts in the latencies from the intended start. "+
				"A generator on a machine of its own would have avoided it.",
			percent(p.LateActions, p.Requests))}})
	}
	return blocks
}

// lateShare is the percentage of late requests up to which the page shows no warning.
const lateShare = 1
