package tracelines

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/parterre/parterre/bench/trace"
)

// Export writes a trace as lines. For a trace that was cut off, it writes all whole records, and returns
// trace.ErrTruncated.
func Export(ctx context.Context, out io.Writer, file io.ReadSeeker) error {
	front, err := trace.ReadFront(bufio.NewReader(file))
	if errors.Is(err, trace.ErrTruncated) {
		return fmt.Errorf("%w: the header is cut off", trace.ErrDamaged)
	}
	if err != nil {
		return err
	}
	lines := json.NewEncoder(out)
	for _, line := range frontLines(front) {
		if err := lines.Encode(line); err != nil {
			return err
		}
	}
	halls := make([]*hall, len(front.Charts()))
	for i := range halls {
		if halls[i], err = hallOf(&front.Charts()[i]); err != nil {
			return err
		}
	}
	trailer, err := eachRecord(ctx, file, func(number int64, r *trace.Record) error {
		if int(r.Event) >= len(front.Events()) { // a node is still recording
			return trace.ErrTruncated
		}
		e := &front.Events()[r.Event]
		c := conversion{hall: halls[e.Chart]}
		line := c.actionOf(r, e.Name)
		if c.err != nil {
			return fmt.Errorf("action %d: %w", number+1, c.err)
		}
		return lines.Encode(line)
	})
	if errors.Is(err, trace.ErrTruncated) {
		return cmp.Or(lines.Encode(definition{LeftOut: trace.OmitsEnd}), err)
	}
	if err != nil {
		return err
	}
	if trailer.Dropped == 0 && trailer.LeftOut == 0 {
		return nil
	}
	return lines.Encode(definition{Dropped: trailer.Dropped, LeftOut: trailer.LeftOut})
}

// frontLines returns the lines of header, charts and events. Two charts of a merged trace can have one name, so a chart
// is repeated where another chart has taken its name.
func frontLines(front *trace.Reader) []any {
	lines := []any{firstLine{Trace: version, Header: *front.Header()}}
	charts, latest, next := front.Charts(), map[string]int{}, 0
	add := func(i int) {
		latest[charts[i].Name] = i
		lines = append(lines, definition{Chart: &charts[i]})
	}
	for _, e := range front.Events() {
		for ; next <= int(e.Chart); next++ {
			add(next)
		}
		name := charts[e.Chart].Name
		if latest[name] != int(e.Chart) {
			add(int(e.Chart))
		}
		lines = append(lines, definition{Event: &event{Event: e, Chart: name}})
	}
	for ; next < len(charts); next++ {
		add(next)
	}
	return lines
}

// eachRecord calls use for each record of a trace, from its beginning.
func eachRecord(ctx context.Context, file io.ReadSeeker, use func(int64, *trace.Record) error) (*trace.Trailer, error) {
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	in, err := trace.NewReader(bufio.NewReader(file))
	if err != nil {
		return nil, err
	}
	var r trace.Record
	for number := int64(0); ctx.Err() == nil; number++ {
		if err := in.Next(&r); errors.Is(err, io.EOF) {
			return in.Trailer(), nil
		} else if err != nil {
			return nil, err
		}
		if err := use(number, &r); err != nil {
			return nil, err
		}
	}
	return nil, ctx.Err()
}

func (c *conversion) actionOf(r *trace.Record, event string) *action {
	a := &action{
		AtMicros: &r.AtMicros, Shopper: &r.Shopper, Event: event, Device: r.Device, Slot: r.Slot,
		Action: r.Action.String(), If: wordOf(r.If), Anonymous: r.Anonymous, Bot: r.Bot, Status: r.Status,
		Fate: wordOf(r.Fate), Way: wordOf(r.Way), Together: wordOf(r.Together),
		Quantity: r.Quantity, Accessible: r.Accessible, places: c.named(r.Places), Removed: c.named(r.Removed),
		Retake: r.Retake, Gives: r.Gives, Seconds: r.Seconds, Tickets: r.Tickets,
	}
	for _, i := range r.Categories {
		a.Categories = append(a.Categories, c.name(c.categories, i))
	}
	for _, i := range r.Sections {
		a.Sections = append(a.Sections, c.name(c.sections, i))
	}
	if r.Way == trace.WayWanted && int(r.Row) < len(c.rows) && int(r.Seat) < len(c.rows[r.Row].Labels) {
		a.Near = c.rows[r.Row].Labels[r.Seat]
	} else {
		a.Row, a.Seat = r.Row, r.Seat
	}
	if r.Reference != 0 {
		a.Reference = fmt.Sprintf("%016x", r.Reference)
	}
	return a
}

// worded is a number that lines have as a word.
type worded interface {
	~uint8
	String() string
}

// wordOf returns "" for the default.
func wordOf[T worded](value T) string {
	if value == 0 {
		return ""
	}
	return value.String()
}

func (c *conversion) named(list []trace.Place) (p places) {
	for _, place := range list {
		switch place.Kind {
		case trace.Seat:
			p.Seats = append(p.Seats, c.name(c.seats, place.Index))
		case trace.Area:
			p.Areas = append(p.Areas, area{c.name(c.areas, place.Index), place.Quantity})
		case trace.Table:
			p.Tables = append(p.Tables, c.name(c.tables, place.Index))
		}
	}
	return p
}

func (c *conversion) name(n *names, index uint32) string {
	if int(index) >= len(n.list) {
		c.fail("the chart has no %s with the index %d", n.kind, index)
		return ""
	}
	return n.list[index]
}
