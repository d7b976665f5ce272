package bankimport

import (
	"context"
	"database/sql"
	"encoding/json"
	"iter"
	"slices"
)

// known has the transfers of a file's days, and finds those that a row may be.
type known struct {
	by    map[key][]*transfer
	onDay map[int64][]*transfer
	// statement counts the file's statements from 1. passed is how many transfers at the front of a list it has taken.
	statement int
	passed    map[key]int
}

// key names a list of transfers. A row is compared with a few lists, and not with all transfers.
type key struct {
	kind      byte
	size, day int64
	text      string
}

// The kinds of keys.
const (
	byPrint = iota
	byName
	byPurchase
	byDay
	byBookedSum
)

// readKnown reads the transfers that were sighted between two moments.
func (im Import) readKnown(ctx context.Context, from, until int64) (*known, error) {
	k := &known{by: map[key][]*transfer{}, onDay: map[int64][]*transfer{}}
	all := map[string]*transfer{}
	for scan := range im.Sale.Store.Rows(ctx, `select t.transfer, t.amount, t.currency, t.state, t.reason, t.otherwise,
		marks, words from sightings s cross join transfers t where s.at >= $1 and s.at <= $2 and t.transfer = s.transfer
		order by s.at, s.sighting`, from, until) {
		t, s := &transfer{}, &sighting{}
		var marks string
		var words sql.NullString
		err := scan(&t.id, &t.amount, &t.currency, &t.state, &t.reason, &t.otherwise, &marks, &words)
		if err == nil {
			err = json.Unmarshal([]byte(marks), &s.marks)
		}
		if err == nil && words.Valid {
			err = json.Unmarshal([]byte(words.String), &s.said)
		}
		if err != nil {
			return nil, err
		}
		if all[t.id] == nil {
			all[t.id] = t
		}
		k.add(all[t.id], s)
	}
	return k, nil
}

// add gives a transfer a sighting.
func (k *known) add(t *transfer, s *sighting) {
	keys := func(s *sighting) []key {
		return slices.Concat(s.printKeys(), s.nameKeys(), s.purchaseKeys(), s.dayKeys(byDay, ""))
	}
	var listed []key
	for _, earlier := range t.sightings {
		listed = append(listed, keys(earlier)...)
	}
	for _, at := range keys(s) {
		if !slices.Contains(listed, at) {
			k.by[at] = append(k.by[at], t)
		}
	}
	if len(t.sightings) == 0 {
		k.onDay[s.Days[0]] = append(k.onDay[s.Days[0]], t)
	}
	if at := (key{kind: byBookedSum, day: s.Days[0]}); t.state == stateBooked && t.reason == sumOnly {
		k.by[at] = append(k.by[at], t)
	}
	t.sightings = append(t.sightings, s)
}

func (s *sighting) printKeys() []key { return []key{{kind: byPrint, text: s.Print}} }

func (s *sighting) nameKeys() (keys []key) {
	for _, name := range s.Names {
		keys = append(keys, key{kind: byName, size: s.Size, text: name})
	}
	return keys
}

func (s *sighting) dayKeys(kind byte, text string) []key {
	return slices.Compact([]key{{kind, s.Size, s.Days[0], text}, {kind, s.Size, s.Days[1], text}})
}

// purchaseKeys name a list for each purchase that a row names, or the list of the rows that name none.
func (s *sighting) purchaseKeys() (keys []key) {
	if len(s.For) == 0 {
		return s.dayKeys(byPurchase, "")
	}
	for _, purchase := range s.For {
		keys = append(keys, s.dayKeys(byPurchase, purchase)...)
	}
	return keys
}

// rivalKeys name the lists with all transfers that a row may be.
func (s *sighting) rivalKeys() []key {
	if len(s.For) == 0 {
		return append(s.nameKeys(), s.dayKeys(byDay, "")...)
	}
	return slices.Concat(s.nameKeys(), s.purchaseKeys(), s.dayKeys(byPurchase, ""))
}

// maxRivals bounds the transfers of a list with which a row is compared.
const maxRivals = 50

// free yields the transfers of some lists that no row of the statement has taken, and nil where it cuts a list short.
func (k *known) free(keys []key) iter.Seq[*transfer] {
	return func(yield func(*transfer) bool) {
		for _, at := range keys {
			count := 0
			for _, t := range k.by[at][k.passed[at]:] {
				if t.isIn(k.statement) {
					if count == 0 {
						k.passed[at]++
					}
					continue
				}
				count++
				if count > maxRivals {
					t = nil
				}
				if !yield(t) {
					return
				}
				if t == nil {
					break
				}
			}
		}
	}
}

// isIn reports whether a row of one of the file's statements is the transfer.
func (t *transfer) isIn(statement int) bool {
	_, is := slices.BinarySearch(t.takenBy, statement)
	return is
}

// pair finds the known transfer of each row of a statement, if it has one. The surest pairs are made first.
func (k *known) pair(rows []*row) {
	k.statement, k.passed = k.statement+1, map[key]int{}
	for pass, keys := range []func(*sighting) []key{
		(*sighting).printKeys,
		(*sighting).nameKeys,
		(*sighting).purchaseKeys,
	} {
		for _, r := range rows {
			if r.is != nil {
				continue
			}
			for t := range k.free(keys(r.sighting())) {
				if t == nil || slices.ContainsFunc(t.sightings, r.sighting().adjoins) {
					continue
				}
				if pass == 0 || t.likeness(r.sighting()) == same {
					r.is, r.isCopy, t.takenBy = t, pass == 0, append(t.takenBy, k.statement)
					break
				}
			}
		}
	}
}

// rivals returns the transfers without a row in the statement that a row may be. isBlocked reports whether booking the
// row could count money twice: a rival is booked or may be, or there are too many to tell.
func (k *known) rivals(s *sighting) (rivals []*transfer, isBlocked bool) {
	for t := range k.free(s.rivalKeys()) {
		if t == nil {
			isBlocked = true
		} else if t.likeness(s) >= unsure {
			rivals = append(rivals, t)
			isBlocked = isBlocked || t.state == stateBooked || t.namesInvoice() && t.reason != otherAccount
		}
	}
	return rivals, isBlocked
}

// toldApart returns the listed transfers of some days that might have been other ones, and cannot be any more.
func (k *known) toldApart(first, last int64) (found []*transfer) {
	isOutside := func(s *sighting) bool { // its rivals may not have been read
		return slices.Min(s.Days[:]) < first || slices.Max(s.Days[:]) > last
	}
	for _, all := range k.onDay {
		for _, t := range all {
			isWaiting := t.state == stateOpen && t.reason == maybeTwice && t.otherwise != ""
			if isWaiting && !slices.ContainsFunc(t.sightings, isOutside) && !k.hasRival(t) {
				found = append(found, t)
			}
		}
	}
	return found
}

// hasRival reports whether a transfer may be another one: no statement of the file has both, and nothing in their
// sightings contradicts it.
func (k *known) hasRival(t *transfer) bool {
	isRival := func(other *transfer) bool {
		return other != t && !slices.ContainsFunc(t.takenBy, other.isIn) && other.likeness(t.sightings...) >= unsure
	}
	for _, s := range t.sightings {
		for _, at := range s.rivalKeys() {
			if len(k.by[at]) > maxRivals || slices.ContainsFunc(k.by[at], isRival) {
				return true
			}
		}
	}
	return false
}
