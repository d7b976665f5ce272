package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/svg"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre changes show`, which computes an event's seat map at a past time from the change feed. A
// place's state is kept as the first letter of its name: f (free), h (held), s (sold) or b (blocked).

func newChangesShow(std cli.Streams, c *changesConfig) *cobra.Command {
	cmd := c.subcommand("show", "Show how many places were free, held, sold and blocked at a time, or draw them",
		func(cmd *cobra.Command) error { return c.show(cmd, std) })
	cmd.Example = "  parterre changes show --event opening --at 20:04\n" +
		"  parterre changes show --event opening --at 2027-03-02T20:04:00+01:00 --out hall.svg"

	f := cmd.Flags()
	f.StringVar(&c.at, "at", "", "time: 20:04 means the most recent 20:04, local time (default: now)")
	f.StringVar(&c.chart, "chart", "", "file with the event's chart: only the --data of a stopped node needs it")
	f.StringVar(&c.out, "out", "", "also draw the seat map into this SVG file")
	return cmd
}

// show prints the counts of an event's seat map at the time of --at. With a running node, it goes back from the current
// map. The files of a stopped node give it only the changes, so it goes forward from the event's creation.
func (c *changesConfig) show(cmd *cobra.Command, std cli.Streams) error {
	at, err := ParseMoment(c.at, time.Now())
	if err != nil {
		return err
	}
	stopped := c.readsFiles()
	if c.event == "" || (stopped && c.chart == "") {
		return errors.New("--event is required; with the --data of a stopped node, --chart is required too")
	}

	var p *pastMap
	if stopped {
		p, err = c.replay(cmd, at)
	} else {
		p, err = c.rewind(cmd.Context(), at)
	}
	if err != nil {
		return err
	}

	if c.out != "" {
		if err := writeImage(c.out, std, p.chart, p.finish()); err != nil {
			return err
		}
		if c.out == "-" { // standard output gets only the image
			return nil
		}
	}

	counts := p.counts(at)
	err = c.Print(std.Out, counts, counts.print)
	return cli.Fail(cli.ExitFailure, err)
}

// ParseMoment parses a date with a time, or a time of day, which means its last occurrence before now.
func ParseMoment(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return now, nil
	}

	for _, layout := range []string{"15:04", "15:04:05"} {
		if t, err := time.Parse(layout, text); err == nil {
			at := time.Date(now.Year(), now.Month(), now.Day(), t.Hour(), t.Minute(), t.Second(), 0, now.Location())
			if at.After(now) {
				at = at.AddDate(0, 0, -1)
			}
			return at, nil
		}
	}

	at, err := typed.OneTime(text, now.Location())
	switch {
	case err != nil:
		return now, fmt.Errorf("--at: %q is not like 20:04, and %w", text, err)
	case at.IsDay:
		return now, fmt.Errorf("--at: %q is a whole day: add a time, as in 2027-03-02 20:04", text)
	case at.After(now):
		return now, fmt.Errorf("--at: %s lies in the future: it is %s", text, now.Format(time.RFC3339))
	}
	return at.Time, nil
}

// pastMap is an event's seat map that is being rewound or replayed to a past time.
type pastMap struct {
	chart  *chart.Document
	state  *svg.State
	seats  []byte         // a copy of state.Seats that can be changed: f, h, s or b for each seat
	number map[string]int // each seat's index in seats
}

// newPastMap numbers a chart's seats in the order of svg.State: first the rows, then the tables that are sold by seat.
func newPastMap(d *chart.Document, s *svg.State) *pastMap {
	p := &pastMap{chart: d, state: s, seats: []byte(s.Seats), number: map[string]int{}}
	d.EachSeat(func(s *chart.Section, r *chart.Row, seat chart.Seat) {
		p.number[chart.Label(s.Key, r.Key, seat.Key)] = len(p.number)
	})
	for i := range d.Tables {
		table := &d.Tables[i]
		if table.Book != chart.BookSeat {
			continue
		}
		for seat := range table.Seats {
			// A table's seats are numbered from 1, and their labels have no row.
			label := chart.Label(table.Key, "", strconv.FormatInt(seat+1, 10))
			p.number[label] = len(p.number)
		}
	}
	return p
}

// newFreeMap returns a seat map in which all places are free.
func newFreeMap(event string, d *chart.Document) *pastMap {
	s := &svg.State{Event: event, Tables: map[string]byte{}, Areas: map[string]svg.Counts{}}
	for i := range d.Tables {
		if d.Tables[i].Book == chart.BookWhole {
			s.Tables[d.Tables[i].Key] = 'f'
		}
	}
	for i := range d.Areas {
		s.Areas[d.Areas[i].Key] = svg.Counts{Free: d.Areas[i].Capacity}
	}

	p := newPastMap(d, s)
	p.seats = []byte(strings.Repeat("f", len(p.number)))
	return p
}

// rewind takes a node's current seat map and undoes the changes after at. It does not need older changes.
func (c *changesConfig) rewind(ctx context.Context, at time.Time) (p *pastMap, err error) {
	err = c.Run(ctx, func(ctx context.Context, api *client.Client) error {
		d, err := askChart(ctx, api, c.event)
		if err != nil {
			return err
		}
		now, err := askState(ctx, api, c.event)
		if err != nil {
			return err
		}
		p = newPastMap(d, now)

		var changes []client.Change
		collect := func(change *client.Change) error {
			changes = append(changes, *change)
			return nil
		}
		if err := c.reader(api, collect).readAll(ctx); err != nil {
			return err
		}

		first, err := c.firstAfter(changes, at)
		if err != nil {
			return err
		}
		return p.undoAll(changes[first:], now.Revision)
	})
	return p, err
}

// undoAll undoes the changes that the map shows at its revision. It cannot go back to an earlier, deleted event of the
// same name.
func (p *pastMap) undoAll(changes []client.Change, revision uint64) error {
	for _, change := range slices.Backward(changes) {
		if change.Revision > revision { // it was made after the map was read
			continue
		}
		if change.Type == client.ChangeEventCreated {
			return cli.Fail(cli.ExitFailure,
				errors.New("the event was created later: for a deleted event of that name, use --data and --chart"))
		}
		p.undo(&change)
	}
	return nil
}

// replay makes the seat map of a time from all changes before it.
func (c *changesConfig) replay(cmd *cobra.Command, at time.Time) (*pastMap, error) {
	d, err := readChart(cmd, c.chart)
	if err != nil {
		return nil, err
	}
	p := newFreeMap(c.event, d)

	var changes []client.Change
	err = c.eachInFiles(func(change *client.Change) error {
		changes = append(changes, *change)
		return nil
	})
	if err != nil {
		return nil, err
	}
	first, err := c.firstAfter(changes, at)
	if err != nil {
		return nil, err
	}

	// The replay begins at the last creation, since older changes belong to a deleted event of the same name.
	for created, change := range slices.Backward(changes[:first]) {
		if change.Type != client.ChangeEventCreated {
			continue
		}
		for i := created; i < first; i++ {
			p.apply(&changes[i])
		}
		return p, nil
	}
	return nil, cli.Fail(cli.ExitFailure, errors.New("the event's first changes are not kept any more: ask a running node"))
}

// firstAfter returns the index of the first change after at. It fails if no earlier change is kept, since the state at
// that time is then unknown.
func (c *changesConfig) firstAfter(changes []client.Change, at time.Time) (int, error) {
	// The search begins at the end: after the log time was set back, older changes can have later times. Without --at,
	// all changes count.
	first := len(changes)
	for c.at != "" && first > 0 && changes[first-1].At.After(at) {
		first--
	}

	switch {
	case first > 0:
		return first, nil
	case len(changes) == 0:
		return 0, cli.Fail(cli.ExitFailure, errors.New("no change of the event is kept"))
	}
	return 0, cli.Fail(cli.ExitFailure, fmt.Errorf("the event's oldest kept change is %s at %s",
		changes[0].Type, changes[0].At.In(at.Location()).Format(time.RFC3339)))
}

func (p *pastMap) apply(c *client.Change) {
	for i := range c.Places {
		p.move(&c.Places[i], c.Places[i].Was, c.Places[i].Is)
	}
	p.state.Revision = c.Revision
}

func (p *pastMap) undo(c *client.Change) {
	for i := range c.Places {
		p.move(&c.Places[i], c.Places[i].Is, c.Places[i].Was)
	}
	p.state.Revision = c.Revision - 1
}

// move changes a place from one state to another. A table or seat gets the new state's letter, and an area's counts
// change.
func (p *pastMap) move(place *client.ChangedPlace, from, to string) {
	if place.Table != "" {
		p.state.Tables[place.Table] = to[0]
		return
	}
	if place.Area == "" { // it is a seat
		if number, known := p.number[place.Seat]; known && number < len(p.seats) {
			p.seats[number] = to[0]
		}
		return
	}

	counts := client.Counts(p.state.Areas[place.Area])
	quantity := int64(cmp.Or(place.Quantity, 1))
	*countOf(&counts, from[0]) -= quantity
	*countOf(&counts, to[0]) += quantity
	p.state.Areas[place.Area] = svg.Counts(counts)
}

// countOf returns the counter for a state's letter.
func countOf(c *client.Counts, state byte) *int64 {
	switch state {
	case 'h':
		return &c.Held
	case 's':
		return &c.Sold
	case 'b':
		return &c.Blocked
	}
	return &c.Free
}

// finish returns the options that draw the map in its present state.
func (p *pastMap) finish() svg.Options {
	p.state.Seats = string(p.seats)
	return svg.Options{State: p.state}
}

// pastCounts counts the places in each state.
type pastCounts struct {
	Event    string        `json:"event"`
	At       time.Time     `json:"at"`
	Revision uint64        `json:"revision"`
	Places   []placeCounts `json:"places"`
}

type placeCounts struct {
	Of string `json:"of"` // "seats", "tables", or the key of an area
	client.Counts
}

func (p *pastMap) counts(at time.Time) *pastCounts {
	seats := placeCounts{Of: "seats"}
	tables := placeCounts{Of: "tables"}
	for _, state := range p.seats {
		*countOf(&seats.Counts, state)++
	}
	for _, state := range p.state.Tables {
		*countOf(&tables.Counts, state)++
	}

	c := &pastCounts{Event: p.state.Event, At: at, Revision: p.state.Revision, Places: []placeCounts{seats}}
	if len(p.state.Tables) > 0 {
		c.Places = append(c.Places, tables)
	}
	for _, area := range slices.Sorted(maps.Keys(p.state.Areas)) {
		c.Places = append(c.Places, placeCounts{Of: area, Counts: client.Counts(p.state.Areas[area])})
	}
	return c
}

func (c *pastCounts) print(out io.Writer) error {
	fmt.Fprintf(out, "%s at %s, revision %d\n\n", c.Event, c.At.Format(time.RFC3339), c.Revision)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\tFREE\tHELD\tSOLD\tBLOCKED")
	for _, p := range c.Places {
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\n", p.Of, p.Free, p.Held, p.Sold, p.Blocked)
	}
	return table.Flush()
}
