package linear

import (
	"cmp"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
)

// mark is a moment at which the possible states change without any answer.
//
// For example, a hold ends at 12:00:00, and clocks may differ by a second. From 11:59:59 on, another buyer may get its
// seat: that mark allows an effect. After 12:00:01 and the grace for expiring, the hold must be gone: that mark
// requires the effect. Between the two marks, both answers are right.
type mark struct {
	what moments
	at   int64
	p    *operation
	// after is how many operations had returned before: each of them comes before the mark.
	after int32
}

// moments are the kinds of mark.
type moments uint8

const (
	opened   moments = iota // an operation of unknown outcome was called: its effect is possible from now on
	mayEnd                  // the hold's deadline may have passed in log time
	mustEnd                 // the hold's deadline has certainly passed
	mayEndBy                // the deadline that an extension of unknown outcome gave may have passed
)

// marks are the marks of a group. A possible effect is allowed as soon as all operations that returned before its mark
// are ordered. A required effect is applied as soon as any operation called after its mark is ordered. Both rules make
// the state's sets as large as the order allows, and a larger set accepts everything that a smaller one does. So no
// other position needs to be tried.
type marks struct {
	may, must []mark
	ended     map[int32]int64 // for each hold, the time from which it had surely ended
}

// opened marks the call of an operation whose outcome is unknown.
func (m *marks) opened(p *operation) {
	m.may = append(m.may, mark{what: opened, at: p.called, p: p})
}

// deadline marks the earliest and the latest end of a hold. slack is how far clocks may differ.
func (m *marks) deadline(p *operation, slack int64) {
	m.may = append(m.may, mark{what: mayEnd, at: p.deadline - slack, p: p})
	m.must = append(m.must, mark{what: mustEnd, at: p.deadline + rules.ExpiryGrace + slack, p: p})
}

// extended marks the earliest end that an extension of unknown outcome may have set.
func (m *marks) extended(p *operation, slack int64) {
	m.may = append(m.may, mark{what: mayEndBy, at: p.called + int64(p.TTLSeconds)*int64(time.Second) - slack, p: p})
}

// end notes that an operation has ended its hold, so that later deadlines need no mark.
func (m *marks) end(p *operation) {
	if m.ended == nil {
		m.ended = map[int32]int64{}
	}
	if at, ok := m.ended[p.hold]; !ok || p.returned < at {
		m.ended[p.hold] = p.returned
	}
}

// number sorts the marks and drops those without effect. returns lists the operations in return order.
func (m *marks) number(returns []*operation) {
	m.may, m.must = m.sort(m.may), m.sort(m.must)
	for i := range m.may {
		at, _ := slices.BinarySearchFunc(returns, m.may[i].at,
			func(p *operation, at int64) int { return cmp.Compare(p.returned, at) })
		m.may[i].after = int32(at)
	}
}

// sort returns marks in the order of time, without repeated ones and without those after the end of their hold.
func (m *marks) sort(list []mark) []mark {
	type same struct {
		hold int32
		at   int64
		what moments
	}
	seen := map[same]bool{}
	list = slices.DeleteFunc(list, func(k mark) bool {
		if k.what == opened {
			return false
		}
		key := same{k.p.hold, k.at, k.what}
		twice := seen[key]
		seen[key] = true
		ended, ok := m.ended[k.p.hold]
		return twice || ok && k.at > ended
	})
	slices.SortStableFunc(list, func(a, b mark) int { return cmp.Compare(a.at, b.at) })
	return list
}

// passBefore applies all marks that must have passed before an operation was called.
func (g *group) passBefore(s *state, p *operation) {
	for int(s.must) < len(g.marks.must) && g.marks.must[s.must].at < p.called {
		g.pass(s, &g.marks.must[s.must])
		s.must++
	}
}

// passAfter applies all marks that become possible once an operation is ordered.
func (g *group) passAfter(s *state, p *operation) {
	const bits = 64
	word := int(p.place / bits)
	s.done = s.done.Set(word, s.done.Get(word)|1<<(p.place%bits))
	for s.done.Get(int(s.front/bits))&(1<<(s.front%bits)) != 0 {
		s.front++
	}
	g.passPossible(s)
}

// passPossible applies the marks whose earlier operations are all ordered.
func (g *group) passPossible(s *state) {
	for int(s.may) < len(g.marks.may) && g.marks.may[s.may].after <= s.front {
		g.pass(s, &g.marks.may[s.may])
		s.may++
	}
}

// pass applies one mark: time passes, or an unknown outcome becomes possible.
func (g *group) pass(s *state, m *mark) {
	p := m.p
	if p.hold < 0 {
		return
	}
	next := *s.hold(p.hold)
	switch m.what {
	case mayEnd:
		next.may = max(next.may, p.deadline)
	case mustEnd:
		next.must = max(next.must, p.deadline)
	case mayEndBy:
		next.pending |= mayExpire
	default:
		next.allow(p, g.event.foreign)
	}
	g.put(s, p.hold, &next)
}
