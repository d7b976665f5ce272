package trace

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/parterre/parterre/bench/venue"
)

// Tour is an on-sale of many shows at once, for shoppers with a code. The others are Anonymous in the trace. They come
// at an even rate for the whole duration.
type Tour struct {
	Shows int
	// Visitors have no code, and try once to get in. RobotRequests are looks at a map and attempts to hold seats.
	Visitors, RobotRequests int64
}

const (
	// showBits is the number of bits for the shoppers of one show. The higher bits hold the show's number.
	showBits = 32
	// One request of a robot in robotHolds is a hold.
	robotHolds = 4
)

// GenerateTour writes a trace with an event for each show, named as p.Event with a number. Each show has its own
// shoppers, as Generate makes them of p. The same input makes the same bytes.
func GenerateTour(
	ctx context.Context, out io.Writer, p Parameters, t Tour, chart string, v *venue.Venue,
) (*Summary, error) {
	if t.Shows < 1 || t.Shows >= MaxEvents || t.Visitors < 0 || t.RobotRequests < 0 {
		return nil, fmt.Errorf("%w: a tour needs 1 to %d shows, and no negative numbers", ErrParameter, MaxEvents-1)
	}

	w, err := NewWriter(out, &Header{Made: Generated, Seed: p.Seed, Parameters: &p, Retry: p.Retry})
	if err != nil {
		return nil, err
	}
	if _, err := w.AddChart(Chart{Name: chart, Document: v.Document}); err != nil {
		return nil, err
	}

	all := &Summary{}
	sources := []func(*Record) error{t.outsiders(&p)}
	for show := range t.Shows {
		next, err := addShow(ctx, w, p, show, v, all)
		if err != nil {
			return nil, err
		}
		sources = append(sources, next)
	}
	if err := interleave(ctx, w, sources); err != nil {
		return nil, err
	}

	err = w.Close()
	all.Records = w.Records()
	all.Bytes = w.Bytes()
	return all, err
}

// addShow adds a show's event to w and its shoppers to all, and returns the source of its records.
func addShow(
	ctx context.Context, w *Writer, p Parameters, show int, v *venue.Venue, all *Summary,
) (func(*Record) error, error) {
	p.Seed = mix(p.Seed) + uint64(show)
	p.Event = fmt.Sprintf("%s-%02d", p.Event, show+1)
	var file bytes.Buffer
	made, err := Generate(ctx, &file, p, "hall", v)
	if err != nil {
		return nil, err
	}
	all.Shoppers += made.Shoppers
	all.Sessions += made.Sessions

	front, err := ReadFront(bytes.NewReader(file.Bytes()))
	if err != nil {
		return nil, err
	}
	event := front.Events()[0]
	if _, err := w.AddEvent(event); err != nil {
		return nil, err
	}

	reader, err := NewReader(&file)
	if err != nil {
		return nil, err
	}
	return func(r *Record) error {
		if err := reader.Next(r); err != nil {
			return err
		}
		r.Event = uint32(show)
		r.Shopper |= uint64(show) << showBits
		return nil
	}, nil
}

// outsiders returns the source of the records of visitors without a code, and of robots. Each record has its own shopper.
func (t Tour) outsiders(p *Parameters) func(*Record) error {
	done, all := int64(0), t.Visitors+t.RobotRequests
	return func(r *Record) error {
		if done == all {
			return io.EOF
		}
		r.Reset()
		chance := mix(p.Seed ^ mix(uint64(done)))
		r.AtMicros = int64(float64(micros(p.DurationSeconds)) * float64(done) / float64(all))
		r.Shopper, r.Event = uint64(t.Shows)<<showBits+uint64(done), uint32(chance>>32%uint64(t.Shows))
		r.Action, r.Anonymous, r.Last = Look, true, true
		r.Bot = (done+1)*t.Visitors/all == done*t.Visitors/all
		if r.Bot && chance%robotHolds == 0 {
			r.Action, r.Way, r.Quantity, r.Fate = Hold, WayBest, uint16(p.MostPlaces), FateHoarded
		}
		done++
		return nil
	}
}

// interleave writes the records of all sources in time order. Each source ends with io.EOF.
func interleave(ctx context.Context, w *Writer, sources []func(*Record) error) error {
	const ended = 1<<63 - 1
	heads, times := make([]Record, len(sources)), make([]int64, len(sources))
	read := func(i int) error {
		err := sources[i](&heads[i])
		times[i] = heads[i].AtMicros
		if errors.Is(err, io.EOF) {
			times[i], err = ended, nil
		}
		return err
	}
	for i := range sources {
		if err := read(i); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		first := 0
		for i, at := range times {
			if at < times[first] {
				first = i
			}
		}
		if times[first] == ended {
			return nil
		}
		if err := errors.Join(w.Write(&heads[first]), read(first)); err != nil {
			return err
		}
	}
	return ctx.Err()
}
