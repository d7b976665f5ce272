package report

import (
	"fmt"
	"slices"
	"strings"
)

// comparisonSection shows the systems, and for each work its figures and the winner.
func comparisonSection(c *Comparison, id string) section {
	s := section{ID: id, Title: c.Name}
	rounds := 0
	for i := range c.Works {
		for j := range c.Works[i].Entries {
			rounds = max(rounds, len(c.Works[i].Entries[j].Rounds))
		}
	}
	s.Blocks = append(s.Blocks, paragraph(fmt.Sprintf(
		"Every system did the same orders on the same machine, one system at a time, in turn, in %s of %s for each "+
			"measurement.",
		count(rounds, "round", "rounds"), Seconds(c.SecondsPerRound))))
	for _, n := range c.Notes {
		s.Blocks = append(s.Blocks, paragraph(n))
	}
	s.Blocks = append(s.Blocks, block{
		Heading: "The systems and their durability", Table: systemsTable(c),
	})
	for i := range c.Works {
		s.Blocks = append(s.Blocks, c.workBlocks(&c.Works[i], fmt.Sprintf("%s-%d", id, i+1))...)
	}
	return s
}

func systemsTable(c *Comparison) *table {
	t := &table{
		Caption: "Systems, their versions, and what an answered order survives", Cards: true,
		Columns: columns("System", ">Copies on disk when answered", "Durability", "Version and settings"),
	}
	for _, y := range c.oursFirst() {
		row := []cell{
			{Text: y.Name, Note: y.Note},
			{Text: Grouped(int64(y.Copies))},
			{Text: y.Durability},
			{Text: y.Version, Note: settingsText(y.Settings)},
		}
		if y.Absent != "" {
			row[0].Note, row[0].Tone = strings.TrimSpace("not measured: "+y.Absent+" "+y.Note), doubt
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// oursFirst returns the systems with Parterre's first, otherwise in their order.
func (c *Comparison) oursFirst() []*System {
	list := make([]*System, 0, len(c.Systems))
	for _, ours := range []bool{true, false} {
		for i := range c.Systems {
			if c.Systems[i].Ours == ours {
				list = append(list, &c.Systems[i])
			}
		}
	}
	return list
}

// settingsText lists settings. Consecutive settings with one name show it once.
func settingsText(settings []Setting) string {
	var b strings.Builder
	for i, s := range settings {
		switch {
		case i > 0 && settings[i-1].Name == s.Name:
			b.WriteString("; " + s.Value)
			continue
		case i > 0:
			b.WriteString(", ")
		}
		b.WriteString(s.Name)
		if s.Value != "" {
			b.WriteString(": " + s.Value)
		}
	}
	return b.String()
}

func (c *Comparison) workBlocks(w *Work, id string) []block {
	blocks := []block{{Heading: capital(w.Name)}}
	if w.Says != "" {
		blocks = append(blocks, paragraph(sentence(w.Says)))
	}
	pairs := c.Pairs(w)
	if list := c.winners(pairs); len(list) > 0 {
		blocks = append(blocks, block{List: list})
	}
	if text := c.alone(w); text != "" {
		blocks = append(blocks, block{Para: &para{text, doubt}})
	}
	for i, p := range c.panels(w) {
		blocks = append(blocks, p.block(c, fmt.Sprintf("%s-%d", id, i+1)))
	}
	if t := processorTable(w); len(t.Rows) > 0 {
		blocks = append(blocks, block{Table: t})
	}
	tickets := ratioTable(pairs, "Tickets per second, Parterre ÷ peer: more than 1 means that Parterre sells more",
		func(p *Pair) *Spread { return p.Tickets }, false)
	holds := ratioTable(pairs, "Hold p99, Parterre ÷ peer: less than 1 means that Parterre answers sooner",
		func(p *Pair) *Spread { return p.HoldP99 }, true)
	return append(blocks, block{Table: tickets}, block{Table: holds})
}

// processorTable returns a table with a row for each entry whose servers were metered one by one.
func processorTable(w *Work) *table {
	t := &table{
		Caption: "Processor time an order: medians over the rounds, in brackets least and most",
		Columns: columns("System", "Load", ">Busiest server with a copy", ">Web server", ">All servers"),
	}
	for i := range w.Entries {
		if e := &w.Entries[i]; e.Spread(BusiestPerOrder) != nil {
			row := cells(e.label(false), e.load())
			for _, f := range []Figure{BusiestPerOrder, WebPerOrder, ProcessorPerOrder} {
				row = append(row, spreadCell(e.Spread(f), Micros))
			}
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

// alone returns a warning if Parterre's batched figures have no single-request figures beside them.
func (c *Comparison) alone(w *Work) string {
	batched, single := false, false
	for i := range w.Entries {
		if e := &w.Entries[i]; c.System(e.System).Ours && e.Spread(TicketsPerSecond) != nil {
			batched = batched || e.Batched()
			single = single || !e.Batched()
		}
	}
	if batched && !single {
		return "One request a step was not measured for this work: the batched figures below stand alone, and say nothing " +
			"about single requests."
	}
	return ""
}

// label names an entry in an image or a table. Clients are left out where a panel's title says them.
func (e *Entry) label(clients bool) string {
	parts := []string{e.System}
	if e.transport() != "" && e.transport() != Single {
		parts = append(parts, e.transport())
	}
	if clients {
		parts = append(parts, e.load())
	}
	return strings.Join(parts, ", ")
}

// load describes an entry's clients and how many operations each has in flight.
func (e *Entry) load() string {
	if e.PerClient > 1 {
		return fmt.Sprintf("%s × %s", Grouped(int64(e.Clients)), Grouped(int64(e.PerClient)))
	}
	return count(e.Clients, "client", "clients")
}

// ratioTable returns a table with a row for each of our entries and a column for each peer, or nil if no pair has a
// ratio.
func ratioTable(pairs []Pair, caption string, of func(*Pair) *Spread, lessIsBetter bool) *table {
	pairs = slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool { return of(&p) == nil })
	if len(pairs) == 0 {
		return nil
	}
	t := &table{Caption: caption, Cards: true, Columns: []column{{Name: "Parterre's load"}}}
	for _, p := range pairs {
		if peer := (column{p.Theirs.System, true}); !slices.Contains(t.Columns, peer) {
			t.Columns = append(t.Columns, peer)
		}
	}
	for i, p := range pairs {
		if i == 0 || pairs[i-1].Ours != p.Ours {
			row := slices.Repeat([]cell{{Text: "–"}}, len(t.Columns))
			row[0].Text = p.Ours.label(true)
			t.Rows = append(t.Rows, row)
		}
		s := of(&p)
		c := cell{Number(s.Median) + thin + "×", between(s, Number), lean(s, lessIsBetter)}
		if p.Theirs.Outstanding() != p.Ours.Outstanding() {
			c.Note = strings.TrimPrefix(c.Note+", at its "+p.Theirs.load(), ", ")
		}
		t.Rows[len(t.Rows)-1][slices.Index(t.Columns, column{p.Theirs.System, true})] = c
	}
	return t
}

// lean returns good if Parterre is better in every round, and bad if it is worse in every round.
func lean(s *Spread, lessIsBetter bool) tone {
	switch {
	case s.Least > 1 && !lessIsBetter, s.Most < 1 && lessIsBetter:
		return good
	case s.Most < 1 && !lessIsBetter, s.Least > 1 && lessIsBetter:
		return bad
	}
	return plain
}
