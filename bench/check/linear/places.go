package linear

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/bench/history"
)

// differs describes how a hold's places differ from an answer's, or returns "" if no difference is known.
func (h *hold) differs(given []part) string {
	if len(given) == 0 || h.pending&placesUnknown != 0 {
		return ""
	}
	for _, p := range given {
		if have := find(h.parts, p.place); have == nil || p.hi < have.lo || p.hi > have.hi {
			return "it has other places than the answer gives"
		}
	}
	for _, have := range h.parts {
		if have.lo > 0 && find(given, have.place) == nil {
			return "it has places that the answer does not give"
		}
	}
	return ""
}

// acquire checks that no other hold has this hold's places and that the limits are kept. more is the number of places
// that the buyer gains.
func (g *group) acquire(s *state, number int32, parts []part, more int64) string {
	if buyer := g.origins[number].buyer; buyer >= 0 && more > 0 {
		if u, limit := s.usage(buyer), g.resources[buyer].capacity; u.lo+more > limit {
			return fmt.Sprintf("the buyer has %d places already, and may have %d", u.lo, limit)
		}
	}
	for _, p := range parts {
		why := ""
		if g.isArea(p.place) {
			why = g.hasRoom(s, p.place, int64(p.lo), number)
		} else if p.lo > 0 {
			why = g.free(s, p.place, number)
		}
		if why != "" {
			return why
		}
	}
	return ""
}

// hasRoom checks that an area may have wanted places left, ignoring the hold but.
func (g *group) hasRoom(s *state, place int32, wanted int64, but int32) string {
	taken, capacity := s.usage(place).lo, g.resources[place].capacity
	if h := s.hold(but); find(h.parts, place) != nil {
		surely, _ := h.has(*find(h.parts, place))
		taken -= surely
	}
	if taken+wanted > capacity {
		return fmt.Sprintf("%d of the %d places of %s are surely taken", taken, capacity, g.label(place))
	}
	return ""
}

// free checks that a seat or table has no owner at this moment, except perhaps the hold but.
func (g *group) free(s *state, place, but int32) string {
	for _, owner := range s.usage(place).owners {
		if owner == but {
			continue
		}
		if p := find(s.hold(owner).parts, place); p == nil || p.lo == 0 {
			continue // it may have another place instead
		}
		if !g.narrow(s, owner, empty) {
			return fmt.Sprintf("%s is %s's", g.label(place), g.name(owner))
		}
	}
	return ""
}

// taken checks that a seat or table has an owner at this moment, other than the hold but.
func (g *group) taken(s *state, place, but int32, excused bool) string {
	others := slices.DeleteFunc(slices.Clone(s.usage(place).owners), func(owner int32) bool { return owner == but })
	switch {
	case excused:
	case len(others) == 0:
		return g.label(place) + " is nobody's"
	case len(others) == 1:
		g.narrow(s, others[0], owning)
	}
	return ""
}

// matchPlaces checks a refusal for lack of places, or a read of the map: the places that the answer names are taken,
// and the others are free.
func (g *group) matchPlaces(s *state, p *operation, but int32) string {
	if p.Code == history.CodeNotEnoughSeats {
		return g.matchAreas(s, p, but)
	}
	if !p.names && p.Outcome == history.Refused {
		return g.anyTaken(s, p, but)
	}
	for _, a := range p.asked {
		if g.isArea(a.place) || find(p.given, a.place) != nil {
			continue
		}
		if why := g.free(s, a.place, but); why != "" {
			return why + ", and the answer did not say so"
		}
	}
	for _, t := range p.given {
		if g.isArea(t.place) {
			continue
		}
		if why := g.taken(s, t.place, but, p.excused); why != "" {
			return why
		}
	}
	return ""
}

// anyTaken checks a refusal that does not name the taken seats.
func (g *group) anyTaken(s *state, p *operation, but int32) string {
	taken := func(a part) bool {
		return slices.ContainsFunc(s.usage(a.place).owners, func(owner int32) bool { return owner != but })
	}
	if p.excused || slices.ContainsFunc(p.asked, taken) {
		return ""
	}
	return "all that it asked for is free"
}

// matchAreas checks a refusal of areas, whether or not it names them.
func (g *group) matchAreas(s *state, p *operation, but int32) string {
	short := false
	for _, a := range p.asked {
		if !g.isArea(a.place) {
			if why := g.free(s, a.place, but); why != "" && p.names {
				return why + ", and the answer did not say so"
			}
			continue
		}
		u, capacity, named := s.usage(a.place), g.resources[a.place].capacity, find(p.given, a.place) != nil
		switch {
		case p.names && !named && u.lo+int64(a.hi) > capacity:
			return g.label(a.place) + " has too few places left, and the answer did not say so"
		case named && u.hi+int64(a.hi) <= capacity:
			return fmt.Sprintf("%s has %d places left", g.label(a.place), capacity-u.hi)
		case u.hi+int64(a.hi) > capacity:
			short = true
		}
	}
	if !short && !p.names {
		return "there are enough places"
	}
	return ""
}

// matchLimit checks a refusal because of the buyer's limit: the event's, or that of the pass's room.
func (g *group) matchLimit(s *state, p *operation) string {
	if p.buyer < 0 {
		return ""
	}
	wants := total(p.asked) + int64(p.Wanted) - total(p.taken)
	if p.Kind == history.KindConfirm {
		wants = total(s.hold(p.hold).parts)
	}

	u, limit := s.usage(p.buyer), g.resources[p.buyer].capacity
	if u.hi+wants <= limit && !g.event.mayExceedRoom(p.Op, u.hi+wants) {
		return fmt.Sprintf("the buyer has at most %d places, and may have %d", u.hi, limit)
	}
	return ""
}
