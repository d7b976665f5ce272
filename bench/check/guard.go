package check

import (
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// allotted has the allotment of each seat that has one.
type allotted map[uint32]*history.Allotment

func allottedIn(terms *history.Terms) allotted {
	seats := allotted{}
	for i, a := range terms.Allotments {
		for _, seat := range a.Seats {
			seats[seat] = &terms.Allotments[i]
		}
	}
	return seats
}

// guardOf returns the room whose pass a place needs at a revision, or 0 if it needs none.
func (all allotted) guardOf(p history.Place, revision uint64) uint32 {
	a := all[p.Number]
	if a == nil || a.Released != 0 && a.Released <= revision {
		return history.GeneralRoom
	}
	return a.Room
}

// checkGuards checks that each guarded place was taken with a pass of its guard, and that this pass was accepted.
func (s *sale) checkGuards() {
	for _, o := range s.ops {
		lacksPass := func(p history.Place) bool {
			guard := s.seats.guardOf(p, o.Revision)
			return guard != 0 && (guard != o.Room || o.PassSpent)
		}
		switch {
		case neverNeedsPass(o) && (o.Code == history.CodePassRequired || o.Code == history.CodePassExpired):
			s.broken(rules.Guard, o, "a request that needs no pass was refused with %s", o.Code)
		case o.Code == history.CodePassBorrowed && !o.PassLent:
			s.broken(rules.Guard, o, "a buyer's own pass was refused with %s", o.Code)
		case o.Account != 0 && s.lateness[o] > 0:
			s.checkPartnersRetake(o)
		case !takesPlaces(o):
		case o.Outcome == history.Done:
			s.result.Checked(rules.Guard, 1)
			taken := joining(o)
			if i := slices.IndexFunc(taken, lacksPass); i >= 0 {
				s.broken(rules.Guard, o, "%s needs %s, and was taken with %s", s.chart.Label(taken[i].Number),
					s.passName(s.seats.guardOf(taken[i], o.Revision), false), s.passName(o.Room, o.PassSpent))
			}
			s.checkLent(o)
		case o.Code == history.CodePassRequired && o.Revision != 0 && len(o.Asked) > 0 && !o.OutOfReach:
			s.result.Checked(rules.Guard, 1)
			if !slices.ContainsFunc(o.Asked, lacksPass) {
				s.broken(rules.Guard, o, "%s was refused with %s, which is enough", s.chart.Describe(o.Asked),
					s.passName(o.Room, false))
			}
		}
	}
}

// firstGuarded returns the first of some places that needs a pass at a revision, or -1.
func (s *sale) firstGuarded(places []history.Place, revision uint64) int {
	return slices.IndexFunc(places, func(p history.Place) bool { return s.seats.guardOf(p, revision) != 0 })
}

// checkLent checks that a successful change has not taken guarded places with another buyer's pass.
func (s *sale) checkLent(o *history.Op) {
	if !o.PassLent || !s.isGuarded() {
		return
	}

	if i := s.firstGuarded(o.Asked, o.Revision); i >= 0 {
		s.broken(rules.Guard, o, "%s was taken with another buyer's pass", s.chart.Label(o.Asked[i].Number))
	}
}

// checkPartnersRetake checks that a partner's late payment has not taken places that need a pass by then.
func (s *sale) checkPartnersRetake(o *history.Op) {
	s.result.Checked(rules.Guard, 1)
	if i := s.firstGuarded(o.Given, o.Revision); i >= 0 {
		p := o.Given[i]
		s.broken(rules.Guard, o, "%s needs %s, and was taken by a partner's late payment", s.chart.Label(p.Number),
			s.passName(s.seats.guardOf(p, o.Revision), false))
	}
}

// neverNeedsPass reports whether no room may refuse an operation. Above all, a payment must outlast its visit.
func neverNeedsPass(o *history.Op) bool {
	switch o.Kind {
	case history.KindConfirm, history.KindRelease, history.KindCancel, history.KindCheckIn:
		return true
	}
	return o.Kind.IsRead()
}

func (s *sale) passName(room uint32, isSpent bool) string {
	switch {
	case room == 0:
		return "no pass"
	case isSpent:
		return "the pass of a visit that had ended"
	case int(room) > len(s.Terms.Rooms):
		return "a pass of an unknown room"
	case room == history.GeneralRoom:
		return "a pass of the general room"
	}
	return "a pass of the room " + s.Terms.Rooms[room-history.GeneralRoom]
}
