package seatmap

// This file says what an event has on sale at a moment, by its settings and those of its allotments.

// Stock counts the places of the named allotments, or the open places (those in no allotment) if names is empty. The
// free places of an allotment count only while it is on sale. Stock also reports whether any of them is on sale, and
// when a sale next opens or closes (0 = never, with the current settings).
func (m *Map) Stock(nowMillis int64, names []string) (c Counts, on bool, nextChangeMillis int64) {
	if len(names) == 0 {
		on, nextChangeMillis = m.onSale(nowMillis, openPlaces)
		return m.Counts(), on, nextChangeMillis
	}

	var named, selling allotmentSet
	for _, name := range names {
		allotment, ok := m.allotments.find(name)
		if !ok {
			continue
		}
		named.add(allotment)

		isOnSale, changeMillis := m.onSale(nowMillis, allotment)
		if isOnSale {
			selling.add(allotment)
			on = true
		}
		if changeMillis != 0 && (nextChangeMillis == 0 || changeMillis < nextChangeMillis) {
			nextChangeMillis = changeMillis
		}
	}

	if m.allotments == nil {
		return m.stockWithoutAllotments(&named, &selling), on, nextChangeMillis
	}
	return m.allotments.stock(&named, &selling), on, nextChangeMillis
}

// stock counts the held and sold places of the named allotments, and the unowned places of those that are selling. A
// released allotment also counts among the open places.
func (a *allotments) stock(named, selling *allotmentSet) (c Counts) {
	for number := range a.list {
		allotment := uint8(number)
		counts := a.counts[allotment].counts()
		unownedStatus := a.unownedStatus(allotment)
		if named.takes(unownedStatus, allotment) {
			c.Held += counts.Held
			c.Sold += counts.Sold
		}
		if selling.takes(unownedStatus, allotment) {
			c.Free += counts.Free + counts.Blocked
		}
	}
	return c
}

// stockWithoutAllotments counts like stock, in an event that has only open and blocked places.
func (m *Map) stockWithoutAllotments(named, selling *allotmentSet) (c Counts) {
	all := m.Counts()
	if named.has(openPlaces) {
		c.Held = all.Held
		c.Sold = all.Sold
	}
	if selling.has(openPlaces) {
		c.Free += all.Free
	}
	if selling.has(blockedPlaces) {
		c.Free += all.Blocked
	}
	return c
}

// onSale reports whether the sale's state and opening times put an allotment on sale, and when that next
// changes (0 = never).
func (m *Map) onSale(nowMillis int64, allotment uint8) (on bool, nextChangeMillis int64) {
	c := m.config
	opens := m.opensMillis(allotment)
	switch {
	case c.State >= SaleClosed: // closed or cancelled
		return false, 0
	case nowMillis < opens:
		return false, opens
	case c.State != SaleOn, c.SaleClosesMillis != 0 && nowMillis >= c.SaleClosesMillis:
		return false, 0
	}
	return true, c.SaleClosesMillis
}
