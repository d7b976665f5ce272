package season

// This file finds the planned sales that need the place of an order that is to be cancelled. Such a sale is an heir.

import (
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// findHeirs returns the planned sales that need the place of a cancelled order. Each has its field after set.
func (s *sender) findHeirs() (heirs []task) {
	ofFamily := map[*family][]task{}
	atPlace := map[string][]task{}
	for _, t := range s.cancellations {
		ofFamily[t.family] = append(ofFamily[t.family], t)
		atPlace[t.freedPlace()] = append(atPlace[t.freedPlace()], t)
	}

	// A ticket's successor has the first claim to its place.
	hasHeir := map[*client.Order]bool{}
	var movers []task
	for _, sale := range s.sales {
		replaced := s.replacedBy(sale, ofFamily[sale.family])
		isKept := func(t task) bool { return t.freedPlace() == label(&sale.Place) && !hasHeir[t.order] }
		at := slices.IndexFunc(replaced, isKept)
		if at < 0 {
			movers = append(movers, sale)
			continue
		}

		hasHeir[replaced[at].order] = true
		sale.after = replaced
		if s.source(sale.ticket) == nil { // after a swap, it replaces only the order on its own place
			sale.after = []task{replaced[at]}
		}
		heirs = append(heirs, sale)
	}

	for _, sale := range movers {
		place := label(&sale.Place)
		for len(atPlace[place]) > 0 && hasHeir[atPlace[place][0].order] {
			atPlace[place] = atPlace[place][1:]
		}

		// A sale that waits has no claim to any particular standing place.
		if len(atPlace[place]) == 0 || sale.Area != "" && (s.blocked[sale.family] || s.lacksType(sale)) {
			continue
		}

		hasHeir[atPlace[place][0].order] = true
		sale.after = append(s.replacedBy(sale, ofFamily[sale.family]), atPlace[place][0])
		heirs = append(heirs, sale)
	}
	return heirs
}

// replacedBy returns the cancellations of a family whose orders a sale replaces. After a swap, the orders do not say
// which those are, so it returns all candidates.
func (s *sender) replacedBy(sale task, cancellations []task) (replaced []task) {
	source := s.source(sale.ticket)
	for _, t := range cancellations {
		if source == t.ticket || source == nil && t.isReseated() {
			replaced = append(replaced, t)
		}
	}
	return replaced
}

// joinHandovers groups heirs and their cancellations, so that no two groups need the same cancellation.
func joinHandovers(cancellations, heirs []task) (handovers []*handover) {
	neededBy := map[*client.Order][]task{}
	for _, sale := range heirs {
		for _, t := range sale.after {
			neededBy[t.order] = append(neededBy[t.order], sale)
		}
	}

	isJoined := map[*client.Order]bool{}
	hasSale := map[*ticket]bool{}
	for _, first := range cancellations {
		h := &handover{}
		for next := []task{first}; len(next) > 0; next = next[1:] {
			t := next[0]
			if isJoined[t.order] {
				continue
			}
			isJoined[t.order] = true
			h.cancellations = append(h.cancellations, t)

			for _, sale := range neededBy[t.order] {
				if !hasSale[sale.ticket] {
					hasSale[sale.ticket] = true
					h.sales = append(h.sales, sale)
					next = append(next, sale.after...)
				}
			}
		}

		if len(h.sales) > 0 {
			handovers = append(handovers, h)
		}
	}
	return handovers
}
