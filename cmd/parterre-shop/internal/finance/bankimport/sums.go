package bankimport

import "slices"

// mayBeSummed reports whether a credit may be a part of a sum of its day that staff have booked.
func (k *known) mayBeSummed(s *sighting) bool {
	for sum := range k.free([]key{{kind: byBookedSum, day: s.Days[0]}}) {
		if s.Size > 0 && (sum == nil || s.Size <= sum.sightings[0].Size) {
			return true
		}
	}
	return false
}

// coveredSums returns the open sums whose payments are known one by one: those with the sum's name as their batch add
// up to it, or all that camt.054 files have listed for its day add up to the day's sums in its format.
func (k *known) coveredSums() (covered []*transfer) {
	for _, all := range k.onDay {
		var sums []*transfer
		ofBatch, summed := map[string]int64{}, map[string]int64{}
		for _, t := range all {
			size := t.sightings[0].Size
			switch {
			case size < 0:
			case !slices.ContainsFunc(t.sightings, func(s *sighting) bool { return !s.IsSum }):
				sums = append(sums, t)
				for _, s := range t.sightings {
					summed[s.Format] += size
				}
			default:
				for _, batch := range t.batches() {
					ofBatch[batch] += size
				}
			}
		}
		for _, t := range sums {
			isNamed := func(name string) bool { return ofBatch[name] == t.sightings[0].Size }
			if t.state == stateOpen && t.reason == sumOnly &&
				(slices.ContainsFunc(t.sightings[0].Names, isNamed) || ofBatch[notified] == summed[t.sightings[0].Format]) {
				covered = append(covered, t)
			}
		}
	}
	return covered
}

// notified is the format that has the payments of sums.
const notified = "camt.054"

// batches returns the names of the entries that have a transfer among others, and notified if only such files have it.
func (t *transfer) batches() (names []string) {
	for _, s := range t.sightings {
		if s.Batch != "" {
			names = append(names, s.Batch)
		}
	}
	if !slices.ContainsFunc(t.sightings, func(s *sighting) bool { return s.Format != notified }) {
		names = append(names, notified)
	}
	return sortedSet(names)
}
