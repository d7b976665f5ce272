package seatmap

import (
	"math"

	"github.com/parterre/parterre/actors/coder"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/pages"
)

// This file remembers the limit of places (Request.Limit) of the buyer token that has last given a hold places. A late
// payment comes from the shop's server, which has no token. Without the remembered limit, a buyer could let several
// holds expire, and then pay them all.

// tokenLimits has the limits by the numbers of holds; 0 = no limit. It is empty in an event whose buyer tokens have no
// limits. An order has none. A hold's limit is part of its element of the state hash.
type tokenLimits struct {
	places pages.Array[uint16]
	length uint32 // the length of places
}

func (t *tokenLimits) frozenCopy() tokenLimits {
	return tokenLimits{places: t.places.Share(), length: t.length}
}

func (m *Map) tokenLimitOf(number uint32) uint16 {
	if number >= m.tokenLimits.length {
		return 0
	}
	return *m.tokenLimits.places.At(number)
}

// noteTokenLimit gives an opened hold the limit of the request that gives it places. A request without a limit lifts
// the hold's limit: the shop's server has then allowed those places itself.
func (m *Map) noteTokenLimit(number uint32, r *Request) {
	if m.level >= feature.GuardedSteps {
		m.setTokenLimit(number, uint16(min(max(r.Limit, 0), math.MaxUint16)))
	}
}

// setTokenLimit replaces the limit of an opened hold.
func (m *Map) setTokenLimit(number uint32, places uint16) {
	if places == m.tokenLimitOf(number) {
		return
	}

	t := &m.tokenLimits
	if t.length == 0 {
		t.places = pages.NewArray[uint16](m.plan.pageShifts().words)
	}
	for t.length <= number {
		t.places.Grow(t.length)
		t.length += uint32(len(t.places.Page(t.length)))
	}
	*t.places.Edit(number) = places
}

func (m *Map) hasTokenLimits() bool {
	for number := range m.tokenLimits.length {
		if m.tokenLimitOf(number) > 0 {
			return true
		}
	}
	return false
}

// tokenLimits writes the limits to a snapshot, or reads them from it.
func (s *snapshot) tokenLimits() {
	const what = "limit of a token"
	m := s.m
	hasLimit := func(number int) bool { return m.tokenLimitOf(uint32(number)) > 0 }
	s.selected(what, int(m.holds.high), hasLimit, func(i int) {
		number := uint32(i)
		places := m.tokenLimitOf(number)
		coder.Number(s.Coder, what, &places, math.MaxUint16)

		h := m.holds.at(number)
		s.Want(what, places > 0 && h.state != 0 && !h.ordered())
		if s.Reads {
			m.setTokenLimit(number, places)
		}
	})
	s.Want(what, m.hasTokenLimits()) // an event without limits does not write this part
}
