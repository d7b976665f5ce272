package history

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MaxParts bounds the number of machines that share a run.
const MaxParts = 256

// Part says which share of a run one machine has driven.
type Part struct {
	Number int    `json:"number"` // from 1
	Of     int    `json:"of"`
	Run    string `json:"run"` // the same in all parts of one run, and in no other
}

// Valid reports whether the part's numbers are within their limits.
func (p Part) Valid() bool { return 1 <= p.Number && p.Number <= p.Of && p.Of <= MaxParts }

// String returns the part as 2/4.
func (p Part) String() string { return fmt.Sprintf("%d/%d", p.Number, p.Of) }

// Clock says how a part's clock differed from the nodes'.
type Clock struct {
	Part Part
	// Behind is added to the part's times to get the nodes'. The result may be wrong by Margin in each direction.
	Behind, Margin time.Duration
	// Measured is false if no hold showed the nodes' time. Then the part's own clock is trusted.
	Measured bool
}

// Join returns one history of all parts of a run, in the nodes' time, and the parts' clocks in their order. It widens
// each operation by the margin of its part's clock, which includes slack. So it orders two operations only if their
// order is certain. Join returns a single history that is no part as it is. It returns ErrParts unless it has each part
// of one run once, and ErrClock if a part's holds disagree about the nodes' time by more than slack allows.
func Join(parts []*Run, slack time.Duration) (*Run, []Clock, error) {
	if len(parts) == 1 && parts[0].Part == nil {
		return parts[0], nil, nil
	}
	parts, err := inOrder(parts)
	if err != nil {
		return nil, nil, err
	}
	clocks, start := make([]Clock, len(parts)), int64(math.MaxInt64)
	for i, p := range parts {
		if clocks[i], err = p.clock(slack); err != nil {
			return nil, nil, err
		}
		start = min(start, p.UnixNano(int64(clocks[i].Behind-clocks[i].Margin)))
	}
	whole := New()
	whole.start, whole.Charts = time.Unix(0, start), parts[0].Charts
	for _, e := range parts[0].Events {
		whole.Allow(whole.AddEvent(e.Name, e.Chart), e.MaxPlacesPerBuyer, 0) // deadlines that set the clocks prove nothing
	}
	for i, p := range parts {
		log, shift, margin := whole.NewLog(), p.UnixNano(int64(clocks[i].Behind))-start, int64(clocks[i].Margin)
		err := p.Each(func(o *Op) bool {
			o.Called, o.Returned, o.Session = o.Called+shift-margin, o.Returned+shift+margin, 0
			log.Add(o)
			return true
		})
		if err != nil {
			return nil, nil, err
		}
	}
	return whole, clocks, nil
}

// inOrder returns the parts of one run by their numbers.
func inOrder(parts []*Run) ([]*Run, error) {
	if len(parts) == 0 || slices.ContainsFunc(parts, func(p *Run) bool { return p.Part == nil }) {
		return nil, fmt.Errorf("%w: only histories of `replay --part` can be checked together", ErrParts)
	}
	first := parts[0]
	sorted := make([]*Run, first.Part.Of)
	for _, p := range parts {
		switch {
		case p.Part.Run != first.Part.Run || p.Part.Of != first.Part.Of || !slices.Equal(p.Events, first.Events):
			return nil, fmt.Errorf("%w: parts %s and %s are of different runs", ErrParts, first.Part, p.Part)
		case sorted[p.Part.Number-1] != nil:
			return nil, fmt.Errorf("%w: part %s is given twice", ErrParts, p.Part)
		}
		sorted[p.Part.Number-1] = p
	}
	var missing []string
	for i, p := range sorted {
		if p == nil {
			missing = append(missing, strconv.Itoa(i+1))
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("%w: of %d parts, these are missing: %s", ErrParts, len(sorted), strings.Join(missing, ", "))
	}
	return sorted, nil
}

// clock compares a part's clock with the nodes'. A hold's deadline less its TTL is the nodes' time at some moment of
// the request, so each hold bounds the difference from both sides. If a clock drifted, the tightest bounds cross, and
// the margin covers the distance between them. A wrong deadline makes them cross, too. So slack limits that distance:
// otherwise one fault of the cluster would widen all operations, and hide its other faults.
func (r *Run) clock(slack time.Duration) (Clock, error) {
	c := Clock{Part: *r.Part, Margin: slack}
	least, most := time.Duration(math.MinInt64), time.Duration(math.MaxInt64)
	err := r.Each(func(o *Op) bool {
		ttl := int64(r.Events[o.Event].HoldTTLSeconds) * int64(time.Second)
		if (o.Kind == KindHold || o.Kind == KindBestAvailable) && o.Outcome == Done && o.Deadline != 0 && ttl != 0 {
			granted := r.Deadline(o) - ttl // in whole milliseconds, rounded down
			least = max(least, time.Duration(granted-o.Returned))
			most = min(most, time.Duration(granted-o.Called)+time.Millisecond)
			c.Measured = true
		}
		return true
	})
	if err != nil {
		return c, err
	}
	if !c.Measured {
		return c, nil
	}
	if apart := least - most; apart > 2*slack {
		return c, fmt.Errorf("%w: those of part %s are %s apart. Either the cluster gave a wrong deadline, or a clock "+
			"moved. If it was a clock, raise --clock-slack to more than half of that", ErrClock, r.Part,
			apart.Round(time.Millisecond))
	}
	c.Behind, c.Margin = least+(most-least)/2, slack+(most-least).Abs()/2
	return c, nil
}
