package seatmap

// This file has the allotments' part of the state hash (hash.go), and the checks of their invariants. fold mixes one
// 64-bit word into a hash, pair makes such a word of two 32-bit numbers, and finish completes the hash. An empty record
// has the element 0, so that it counts like a record that does not exist.
//
// A share counts the free places that one allotment has in one standing area. A variable or field "in" is the number of
// an allotment; openPlaces is the number of the places in no allotment. A vacant number or share is unused.

func (v *Allotment) element(number uint8) uint64 {
	if v.Name == "" {
		return 0
	}
	x := fold(fold(seedAllotment, uint64(number)), hashText(v.Name))
	x = fold(fold(x, uint64(v.OpensMillis)), uint64(v.ReleasesMillis))
	versionAndReleased := uint64(v.Version) | uint64(octetOf(v.Released))<<32 // 32 bits, and 0 or 1 above them
	return finish(fold(x, versionAndReleased))
}

func (v *allotted) element(slot uint32) uint64 {
	if *v == (allotted{}) {
		return 0
	}
	inAndFrom := uint64(v.in) | uint64(v.from)<<8 // 8 bits each
	return finish(fold(fold(seedAllotted, uint64(slot)), inAndFrom))
}

func (v *areaShare) element(number uint32) uint64 {
	if *v == (areaShare{}) {
		return 0
	}
	return finish(fold(fold(seedAreaShare, pair(number, v.area)), pair(uint32(v.free), uint32(v.in))))
}

// recomputeSum computes the sum of all elements from scratch.
func (a *allotments) recomputeSum(p *Plan) (sum uint64) {
	for in := range a.list {
		sum += a.list[in].element(uint8(in))
	}
	for slot := range uint32(p.slots) {
		sum += a.slots.At(slot).element(slot)
	}
	for number := range a.high {
		sum += a.shares.At(number).element(number)
	}
	return sum
}

// areaShares returns how many shares there are for a claim to name. Without allotments, each area is one share.
func (m *Map) areaShares() uint32 {
	if m.allotments == nil {
		return uint32(len(m.plan.areas))
	}
	return m.allotments.high
}

// checkAllotments checks that allotments are consistent with each other and with their places.
func (m *Map) checkAllotments() error {
	a := m.allotments
	if a == nil {
		return nil
	}

	for _, check := range []func() error{a.checkList, m.checkAllotted, m.checkShares, m.checkShareClaims} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkList checks that the two fixed allotments exist, that names are unique, and that vacant numbers are empty.
func (a *allotments) checkList() error {
	if a.list[openPlaces].Name != OpenPlaces || a.list[blockedPlaces].Name != BlockedPlaces {
		return broken("open places are %+v, blocked ones %+v", a.list[openPlaces], a.list[blockedPlaces])
	}

	for in := range a.list {
		v := &a.list[in]
		isDuplicate := v.Name != "" && a.numberOf(v.Name) != in
		isLeftOver := v.Name == "" && *v != (Allotment{})
		if isDuplicate || isLeftOver {
			return broken("allotment %d is %+v", in, *v)
		}
	}
	return nil
}

// checkAllotted checks that each slot is in an allotment that exists. at.from is the allotment that the slot's owner
// took it from. Without an owner, it must equal at.in, and the status must be the one that a.idle gives for that
// allotment: free if everybody may take its places, else blocked.
func (m *Map) checkAllotted() error {
	a := m.allotments
	for slot := range uint32(m.plan.slots) {
		at := *a.slots.At(slot)
		status := *m.status.At(slot)
		exist := a.list[at.in].Name != "" && a.list[at.from].Name != ""
		unowned := status == StatusFree || status == StatusBlocked
		if !exist || (unowned && (at.from != at.in || status != a.idle(at.in))) {
			return broken("slot %d is %s in allotment %d, taken from %d", slot, status, at.in, at.from)
		}
	}
	return nil
}

// checkShares checks that shares have all the free places of their areas.
func (m *Map) checkShares() error {
	a := m.allotments
	areas := uint32(len(m.plan.areas))

	// free counts each area's places without an owner, by the status that their allotment gives them: free or blocked.
	free := make([]tally, areas)
	for number := range a.high {
		s := a.shares.At(number)
		if number >= areas && *s == (areaShare{}) {
			continue // vacant; the first shares, one for each area, always exist even if they are all zero
		}

		found, ok := a.shareOf(s.area, s.in)
		if !ok || found != number || a.list[s.in].Name == "" || s.free < 0 {
			return broken("share %d is %+v", number, *s)
		}
		free[s.area][a.idle(s.in)] += s.free
	}

	for i := range free {
		if at := m.areas.At(uint32(i)); at.Free != free[i][StatusFree] || at.Blocked != free[i][StatusBlocked] {
			return broken("area %d is %+v, its shares %v", i, *at, free[i])
		}
	}
	return nil
}

// checkShareClaims checks that claims name existing shares.
func (m *Map) checkShareClaims() error {
	// A claim on an area has the place m.plan.slots + share. The shares of open places come first, one for each area,
	// and always exist. A later share that says openPlaces is all zero, and so is vacant.
	first := uint32(m.plan.slots + len(m.plan.areas))
	for number := range m.claims.high {
		c := m.claims.at(number)
		if c.quantity == 0 || c.place < first {
			continue
		}
		if m.allotments.shares.At(c.place-uint32(m.plan.slots)).in == openPlaces {
			return broken("claim %d is on share %d, which is vacant", number, c.place)
		}
	}
	return nil
}
