package sale

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A key is a short text that names the old tickets of an exchange: in URLs, in the cart and in its record. An exchange
// is planned more than once, and the key carries its tickets from one [Plan] to the next:
//
//  1. The first plan has the tickets that the user has chosen ("ticked"). keyOf writes their key.
//  2. The new purchase keeps the key in Request.Exchanged.
//  3. A later plan gets it in [ChangeRequest.Key]. selectByKey parses it with readKey, and finds the tickets again.
//
// A ticket's name is its order's ID, a dash and its number. New barcodes move a ticket to another order, so the key has
// only the numbers. For example:
//
//	~,3fa9c1.17.18,77b0e2-2,_.signature
//
// After the prefix come "groups", with commas between them. A group is the tickets of one line of the old purchase at
// one event, and begins with a hash of the two. Here the key names the tickets 17 and 18 of the first group, and all
// tickets of the second, of which there were 2. If a later plan does not find 4 tickets, it is refused. The last word
// is optional: a signature that lets staff exchange scanned tickets ([ChangeRequest.AllTheSame]).
//
// A legacy key, from release 0.4.0, has a line's ID, and then numbers, "all" or nothing, with commas between them.

const (
	keyPrefix     = "~"
	signatureMark = "_"
	// maxNumbers is the most tickets that a group lists by number if it means all tickets. A larger group only counts
	// them, since the key must fit into the purchase's record.
	maxNumbers = 8
)

// isLegacyKey reports whether a key has the form of release 0.4.0 or an earlier one.
func isLegacyKey(key string) bool { return !strings.HasPrefix(key, keyPrefix) }

// Key returns the text by which a request finds the tickets of an exchange again.
func (pl *Plan) Key() string { return pl.key }

// groupOf returns the hash by which a key names an event of a line: three bytes, as six hexadecimal digits.
func groupOf(l *Line, event string) string {
	return fmt.Sprintf("%.3x", sha256.Sum256([]byte(l.ID+" "+event)))
}

// keyOf returns the key of a plan's tickets.
func (s *Sale) keyOf(pl *Plan) string {
	if pl.exchangesEmptyOrder() { // there are no tickets to name, so the key is only a line's ID, as in release 0.4.0
		return pl.owner.Lines[0].ID
	}

	key := keyPrefix
	for _, l := range pl.owner.Lines {
		for _, event := range l.Events() {
			isHere := func(t Ticket) bool { return t.Event == event && pl.owner.LineOf(t.Name) == l }
			ticked := where(pl.Tickets, isHere)
			if len(ticked) == 0 {
				continue
			}

			key += "," + groupOf(l, event)
			isAll := len(ticked) == len(where(pl.valid, isHere))
			if isAll && (l.IsSeason() || len(ticked) > maxNumbers) {
				key += "-" + strconv.Itoa(len(ticked))
				continue
			}
			for _, t := range ticked {
				key += "." + TicketNumber(t.Name)
			}
		}
	}

	if pl.Request.AllTheSame && pl.Request.ByStaff {
		return s.signOverride(pl.owner.ID, key)
	}
	return key
}

// signOverride returns a key with the signature that lets staff exchange scanned tickets.
func (s *Sale) signOverride(purchase, key string) string {
	return key + "," + s.Store.Keys.Link("exchange "+purchase+" "+key, signatureMark)
}

// hasOverrideSignature reports whether a key has that signature.
func (s *Sale) hasOverrideSignature(purchase, key string) bool {
	plain, _, isSigned := strings.Cut(key, ","+signatureMark)
	return isSigned && key == s.signOverride(purchase, plain)
}

// exchangeKey is a parsed key.
type exchangeKey struct {
	numbers  map[string][]string // the tickets' numbers, by their group's hash; no numbers = all tickets of the group
	count    int                 // how many tickets the key names; 0 = it does not say
	isTicked bool                // the key has more than its first word, so its tickets count as chosen one by one
}

// readKey parses a key of a purchase's tickets. An empty key is read as the ID of the first line. There is no error: a
// wrong key gives no groups, or groups that match no tickets, and selectByKey deals with that.
func readKey(old *Purchase, key string) exchangeKey {
	words := strings.Split(cmp.Or(key, old.Lines[0].ID), ",")
	k := exchangeKey{numbers: map[string][]string{}, isTicked: len(words) > 1}

	if isLegacyKey(key) {
		k.readLegacy(old, old.Line(words[0]), words[1:])
		return k
	}

	// Each word after the prefix is a group, either "hash.17.18" or "hash-2", until the signature comes.
	for _, word := range words[1:] {
		if strings.HasPrefix(word, signatureMark) {
			break
		}
		group, countText, _ := strings.Cut(word, "-")
		count, _ := strconv.Atoi(countText) // 0 if the group lists numbers instead
		parts := strings.Split(group, ".")
		hash, numbers := parts[0], parts[1:]
		k.numbers[hash] = numbers
		k.count += max(1, count, len(numbers))
	}
	return k
}

// readLegacy reads a key of release 0.4.0 or an earlier one, which names a line and perhaps its tickets' numbers.
func (k *exchangeKey) readLegacy(old *Purchase, line *Line, numbers []string) {
	if slices.Equal(numbers, []string{"all"}) {
		numbers = nil
	}
	if line == nil || line.IsExtra || (line.IsSeason() && len(numbers) > 0) { // a wrong key, which names nothing
		return
	}

	k.count = len(numbers)
	for _, l := range old.Lines {
		for _, event := range l.Events() {
			if l.sharesLegacyKeyWith(line) {
				k.numbers[groupOf(l, event)] = numbers
			}
		}
	}
}

// names reports whether the key names a ticket of a line.
func (k *exchangeKey) names(l *Line, event, ticket string) bool {
	numbers, has := k.numbers[groupOf(l, event)]
	return has && (len(numbers) == 0 || slices.Contains(numbers, TicketNumber(ticket)))
}

// selectByKey fills pl.Tickets with the valid tickets that the key of the request names. It refuses the plan if the key
// has no group, or if the tickets have changed since the key was written.
func (pl *Plan) selectByKey() {
	k := readKey(pl.owner, pl.Request.Key)
	pl.Request.OnlyTicked = true // the key lists the add-ons, too, so no others are added
	pl.Tickets = where(pl.valid, func(t Ticket) bool { return k.names(pl.owner.LineOf(t.Name), t.Event, t.Name) })

	hasOtherCount := k.count > 0 && k.count != len(pl.Tickets)
	needsTickets := !pl.hasLegacyRules && !pl.exchangesEmptyOrder()
	switch {
	case len(k.numbers) == 0:
		pl.refuse(ErrNoExchange)
	case hasOtherCount, needsTickets && len(pl.Tickets) == 0:
		pl.refuse(ErrTicketsChanged)
	}
}

// exchangesEmptyOrder reports whether staff exchange an order that has no tickets left. Money that it has yet to give
// back can then pay for the new ones.
func (pl *Plan) exchangesEmptyOrder() bool {
	return pl.Request.Kind == ToExchange && pl.Request.ByStaff && len(pl.valid) == 0 && pl.owner.Payer == ""
}

// sharesLegacyKeyWith reports whether a key of release 0.4.0 that names the line other also names l. It names that line
// itself, and further lines of the same event, as after seats were added to a cart. Seasons and extras stand alone.
func (l *Line) sharesLegacyKeyWith(other *Line) bool {
	return l == other || (l.Event == other.Event && !l.IsSeason() && !other.IsSeason() && !l.IsExtra && !other.IsExtra)
}
