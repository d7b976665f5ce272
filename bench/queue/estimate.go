package queue

import (
	"slices"
	"time"
)

// Estimates compares the room's estimates with the actual waits, for all visitors who got an estimate and were then
// called.
type Estimates struct {
	Visits   int     `json:"visitors"`
	Waited   float64 `json:"waited_seconds"`   // median
	Foretold float64 `json:"foretold_seconds"` // median
	Error    float64 `json:"error_seconds"`    // median of the absolute differences
	Within   float64 `json:"within"`           // share of waits that lay in the band that was shown
}

// bandSlack is by how much a wait may miss its band: estimates are in whole seconds.
const bandSlack = time.Second

// Estimates compares the first estimate after the opening with the wait from then on.
func (l *Line) Estimates() Estimates {
	list := l.foretold()
	e := Estimates{Visits: len(list)}
	if e.Visits == 0 {
		return e
	}
	var waited, foretold, missed []time.Duration
	within := 0
	for _, v := range list {
		w, f := v.waited(), time.Duration(v.Expected)*time.Second
		waited, foretold, missed = append(waited, w), append(foretold, f), append(missed, (w-f).Abs())
		if w >= time.Duration(v.Least)*time.Second-bandSlack && w <= time.Duration(v.Most)*time.Second+bandSlack {
			within++
		}
	}
	e.Waited, e.Foretold, e.Error = median(waited), median(foretold), median(missed)
	e.Within = float64(within) / float64(e.Visits)
	return e
}

func (l *Line) foretold() []*Visit {
	return l.of(func(v *Visit) bool { return v.Foretold != Never && v.Called != Never && v.Called >= v.Foretold })
}

func (v *Visit) waited() time.Duration { return time.Duration(v.Called - v.Foretold) }

// Wait holds the median wait and median estimate of the visitors who got their estimate at about the same time.
type Wait struct {
	At       float64 `json:"at_seconds"` // when it was shown, since the run's start
	Visits   int     `json:"visitors"`
	Waited   float64 `json:"waited_seconds"`
	Foretold float64 `json:"foretold_seconds"`
	Least    float64 `json:"least_seconds"`
	Most     float64 `json:"most_seconds"`

	// Deprecated: use Foretold, which is the same in seconds.
	Expected time.Duration `json:"-"`
}

// Waits returns waits and estimates by the time of the estimate, in no more than maxParts parts.
func (l *Line) Waits(maxParts int) (waits []Wait) {
	list := l.foretold()
	slices.SortFunc(list, func(a, b *Visit) int { return int(min(max(a.Foretold-b.Foretold, -1), 1)) })
	if len(list) == 0 || maxParts < 1 {
		return nil
	}
	first, last := list[0].Foretold, list[len(list)-1].Foretold
	width := max(int64(time.Second), (last-first)/int64(maxParts)+1)
	for from := 0; from < len(list); {
		part := (list[from].Foretold - first) / width
		to := from
		var waited, least, expected, highest []time.Duration
		for ; to < len(list) && (list[to].Foretold-first)/width == part; to++ {
			v := list[to]
			waited = append(waited, v.waited())
			least = append(least, time.Duration(v.Least)*time.Second)
			expected = append(expected, time.Duration(v.Expected)*time.Second)
			highest = append(highest, time.Duration(v.Most)*time.Second)
		}
		waits = append(waits, Wait{
			At: time.Duration(first + part*width + width/2).Seconds(), Visits: to - from,
			Waited: median(waited), Least: median(least), Foretold: median(expected), Most: median(highest),
			Expected: time.Duration(median(expected)) * time.Second,
		})
		from = to
	}
	return waits
}

// median returns the median in seconds.
func median(list []time.Duration) float64 {
	slices.Sort(list)
	return list[(len(list)-1)/2].Seconds()
}
