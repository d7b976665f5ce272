package seatmap

// This file has the allotments' part of the state hash (hash.go), and the checks of their invariants. fold mixes one
// 64-bit word into a hash, pair makes such a word of two 32-bit numbers, and finish completes the hash. An empty record
// has the element 0, so that it counts like a record that does not exist.
//
// A share is one allotment's part of one standing area (allotshares.go). A vacant number or share is unused.

func (v *Allotment) element(number uint8) uint64 {
	if v.isVacant() {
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
	bothAllotments := uint64(v.allotment) | uint64(v.takenFrom)<<8 // 8 bits each
	return finish(fold(fold(seedAllotted, uint64(slot)), bothAllotments))
}

func (v *areaShare) element(number uint32) uint64 {
	if *v == (areaShare{}) {
		return 0
	}
	return finish(fold(fold(seedAreaShare, pair(number, v.area)), pair(uint32(v.unowned), uint32(v.allotment))))
}

// recomputeSum computes the sum of all elements from scratch.
func (a *allotments) recomputeSum(p *Plan) (sum uint64) {
	for allotment := range a.list {
		sum += a.list[allotment].element(uint8(allotment))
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

	for number := range a.list {
		settings := &a.list[number]
		isDuplicate := !settings.isVacant() && a.numberOf(settings.Name) != number
		isLeftOver := settings.isVacant() && *settings != (Allotment{})
		if isDuplicate || isLeftOver {
			return broken("allotment %d is %+v", number, *settings)
		}
	}
	return nil
}

// checkAllotted checks that each slot is in an allotment that exists, and was taken from one that exists. An unowned
// slot must have the status of its allotment, and must not remember another one.
func (m *Map) checkAllotted() error {
	a := m.allotments
	for slot := range uint32(m.plan.slots) {
		seat := *a.slots.At(slot)
		status := *m.status.At(slot)
		bothExist := !a.list[seat.allotment].isVacant() && !a.list[seat.takenFrom].isVacant()
		unowned := status == StatusFree || status == StatusBlocked
		if !bothExist || (unowned && (seat.takenFrom != seat.allotment || status != a.unownedStatus(seat.allotment))) {
			return broken("slot %d is %s in allotment %d, taken from %d", slot, status, seat.allotment, seat.takenFrom)
		}
	}
	return nil
}

// checkShares checks that shares have all the free places of their areas.
func (m *Map) checkShares() error {
	a := m.allotments
	areas := uint32(len(m.plan.areas))

	// Count each area's unowned places, by the status that their allotment gives them: free or blocked.
	unowned := make([]tally, areas)
	for number := range a.high {
		share := a.shares.At(number)
		if number >= areas && *share == (areaShare{}) {
			continue // vacant; the first shares, one for each area, always exist even if they are all zero
		}

		found, ok := a.shareOf(share.area, share.allotment)
		if !ok || found != number || a.list[share.allotment].isVacant() || share.unowned < 0 {
			return broken("share %d is %+v", number, *share)
		}
		unowned[share.area][a.unownedStatus(share.allotment)] += share.unowned
	}

	for i := range unowned {
		area := m.areas.At(uint32(i))
		if area.Free != unowned[i][StatusFree] || area.Blocked != unowned[i][StatusBlocked] {
			return broken("area %d is %+v, its shares %v", i, *area, unowned[i])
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
		if m.claimedShare(c).allotment == openPlaces {
			return broken("claim %d is on share %d, which is vacant", number, c.place)
		}
	}
	return nil
}
