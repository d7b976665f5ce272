package simulator

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// book records the owner of every place, from the answers alone, in log order.
type book struct{ events map[string]*ledger }

// ledger is the book's page of an event.
type ledger struct {
	config   seatmap.Config
	owner    map[string]*claim // of seats and whole tables, by label
	blocked  map[string]bool
	claims   map[seatmap.ID]*claim
	made     []seatmap.ID      // the claims, oldest first
	allotted map[string]string // allotments, by seat or table
	passed   map[buyer]int     // places that a buyer has given to others since feature.GuardedSteps

	releasesMillis map[string]int64 // by allotment; 0 = never
}

// claim is a hold or order.
type claim struct {
	id       seatmap.ID
	buyer    buyer
	state    seatmap.HoldState
	deadline int64
	places   []seatmap.Place
	// invited counts, by label, the places that were taken while they needed the presale's invitation.
	invited map[string]int
}

// buyer is a buyer of a partner's account, or of the organiser, whose account is empty.
type buyer struct{ account, name string }

func buyerOf(q *seatmap.Request) buyer {
	return buyer{strings.Clone(q.Account), strings.Clone(q.Buyer)}
}

func makesClaim(q *seatmap.Request) bool { return q.Op == seatmap.OpHold || q.Op == seatmap.OpSale }

// names reports whether a split or cancellation names a place.
func names(q *seatmap.Request, p seatmap.Place) bool {
	return slices.Contains(q.Tickets, p.Ticket) || slices.Contains(q.Add.Seats, p.Label) ||
		slices.Contains(q.Add.Tables, p.Label)
}

// hasLapsed reports whether the claim is a hold that has expired at log time now.
func (c *claim) hasLapsed(now int64) bool {
	return c != nil && c.state == seatmap.HoldHeld && c.deadline <= now
}

// alive reports whether the claim keeps its places at log time now.
func (c *claim) alive(now int64) bool {
	return c != nil && (c.state == seatmap.HoldConfirmed || c.state == seatmap.HoldHeld && c.deadline > now)
}

func newBook() book { return book{events: map[string]*ledger{}} }

// enter records a decision and returns any violation. The prefix ! means a broken rule of the event, and ? a refused
// free place. Without a prefix, a place has two owners.
func (b *book) enter(c *command.Command, a *seatmap.Answer, now int64, level uint8) string {
	if c.Kind == command.KindCreateEvent && a.Code == seatmap.CodeOK && b.events[c.Event] == nil {
		b.events[strings.Clone(c.Event)] = &ledger{
			config: c.Create.Config, owner: map[string]*claim{}, blocked: map[string]bool{}, claims: map[seatmap.ID]*claim{},
			allotted: map[string]string{}, passed: map[buyer]int{}, releasesMillis: map[string]int64{},
		}
	}
	l := b.events[c.Event]
	if c.Kind != command.KindEvent || l == nil || a.Replayed {
		return ""
	}
	if a.Code == seatmap.CodeSeatUnavailable {
		return l.refused(&c.Request, a, now)
	}
	if a.Code != seatmap.CodeOK {
		return ""
	}
	switch q := &c.Request; q.Op {
	case seatmap.OpHold, seatmap.OpSale, seatmap.OpConfirm, seatmap.OpExtend, seatmap.OpChange, seatmap.OpCancel,
		seatmap.OpRelease, seatmap.OpChangeOrder:
		if !a.Created {
			return ""
		}
		return l.claim(q, a, now)
	case seatmap.OpSplit, seatmap.OpSplitOrder:
		return l.split(q, a, now, level)
	case seatmap.OpAllot:
		l.allot(q)
	case seatmap.OpBlock:
		for _, seat := range q.Add.Seats {
			if l.owner[seat].alive(now) {
				return fmt.Sprintf("%s of %s is blocked while hold %s has it", seat, c.Event, l.owner[seat].id)
			}
			l.blocked[strings.Clone(seat)] = true
		}
	case seatmap.OpUnblock:
		for _, seat := range q.Add.Seats {
			delete(l.blocked, seat)
		}
	case seatmap.OpConfigure:
		l.configure(q.Patch)
	}
	return ""
}

func (l *ledger) allot(q *seatmap.Request) {
	patch := q.BoxOffice.Allotment
	name := strings.Clone(patch.Name)
	for _, label := range slices.Concat(q.Add.Seats, q.Add.Tables) {
		l.allotted[strings.Clone(label)] = name
	}
	if patch.Set&seatmap.SetReleases != 0 {
		l.releasesMillis[name] = patch.ReleasesMillis
	}
}

func (l *ledger) isReleased(allotment string, now int64) bool {
	at := l.releasesMillis[allotment]
	return at != 0 && at <= now
}

func (l *ledger) configure(p *seatmap.ConfigPatch) {
	if p.Set&seatmap.FieldState != 0 {
		l.config.State = p.Config.State
	}
	if p.Set&seatmap.FieldSaleOpens != 0 {
		l.config.SaleOpensMillis = p.Config.SaleOpensMillis
	}
	if p.Set&seatmap.FieldSaleCloses != 0 {
		l.config.SaleClosesMillis = p.Config.SaleClosesMillis
	}
}

// receiverOf returns the buyer who gets the places of a split.
func receiverOf(q *seatmap.Request, giver buyer) buyer {
	return buyer{giver.account, cmp.Or(strings.Clone(q.Buyer), giver.name)}
}

// split passes places on to a new claim, which may have another buyer.
func (l *ledger) split(q *seatmap.Request, a *seatmap.Answer, now int64, level uint8) string {
	from := l.claims[q.ID]
	if !from.alive(now) {
		return fmt.Sprintf("%s of %s, which has no places", q.Op, q.ID)
	}
	from.places = slices.DeleteFunc(from.places, func(p seatmap.Place) bool { return names(q, p) })
	for _, area := range q.Add.Areas {
		from.places = withoutSome(from.places, area)
	}
	if len(from.places) == 0 {
		from.state = seatmap.HoldCancelled
	}
	for _, p := range a.Places {
		if l.owner[p.Label] == from {
			delete(l.owner, p.Label)
		}
	}

	receiver := receiverOf(q, from.buyer)
	if receiver != from.buyer && level >= feature.GuardedSteps {
		l.passed[from.buyer] += quantity(a.Places)
	}
	l.add(a.ID, receiver)
	return l.claim(q, a, now)
}

// withoutSome returns a hold's places without some places of an area.
func withoutSome(places []seatmap.Place, leaving seatmap.AreaQuantity) (kept []seatmap.Place) {
	for _, p := range places {
		if p.Label == leaving.Area {
			taken := min(p.Quantity, leaving.Quantity)
			p.Quantity -= taken
			leaving.Quantity -= taken
		}
		if p.Quantity > 0 {
			kept = append(kept, p)
		}
	}
	return kept
}

func (l *ledger) add(id seatmap.ID, of buyer) *claim {
	l.claims[id] = &claim{id: id, buyer: of}
	l.made = append(l.made, id)
	return l.claims[id]
}

// claim records a claim's current places.
func (l *ledger) claim(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	fresh := makesClaim(q)
	c := l.claims[a.ID]
	if c == nil {
		if !fresh {
			return fmt.Sprintf("%s of %s, which nobody made", q.Op, a.ID)
		}
		c = l.add(a.ID, buyerOf(q))
	}
	if fresh && !l.onSale(now) {
		return fmt.Sprintf("!%s is taken at %d while the event is not on sale", a.ID, now)
	}
	for i := range c.places { // free its previous places, unless it keeps them
		if p := &c.places[i]; l.owner[p.Label] == c {
			delete(l.owner, p.Label)
		}
	}
	c.state, c.deadline, c.places = a.State, a.ExpiresAtMillis, nil
	if a.State != seatmap.HoldHeld && a.State != seatmap.HoldConfirmed {
		return ""
	}
	c.places = append(c.places, a.Places...)
	for i := range c.places {
		p := &c.places[i]
		p.Label = strings.Clone(p.Label)
		if p.Kind == seatmap.PlaceArea {
			continue
		}
		if other := l.owner[p.Label]; other.alive(now) {
			return fmt.Sprintf("%s is given to %s (%s) while %s has it until %d; log time is %d", p.Label, c.id, q.Op, other.id, other.deadline, now)
		}
		if l.blocked[p.Label] {
			return fmt.Sprintf("%s is given to %s while it is blocked", p.Label, c.id)
		}
		l.owner[p.Label] = c
	}
	if grown := fresh || q.Op == seatmap.OpChange && !q.Add.Empty(); !grown {
		return l.area(now)
	}
	if limit := int(l.config.PlacesPerBuyer); limit > 0 && c.buyer.name != "" {
		if n := l.placesOf(c.buyer, now); n > limit {
			return fmt.Sprintf("!buyer %q has %d places, the limit is %d", c.buyer, n, limit)
		}
	}
	return l.area(now)
}

func (l *ledger) onSale(now int64) bool {
	c := &l.config
	return c.State == seatmap.SaleOn && (c.SaleOpensMillis == 0 || now >= c.SaleOpensMillis) && (c.SaleClosesMillis == 0 || now < c.SaleClosesMillis)
}

func quantity(places []seatmap.Place) (n int) {
	for i := range places {
		n += int(places[i].Quantity)
	}
	return n
}

// placesOf counts a buyer's live places, and drops ended claims.
func (l *ledger) placesOf(b buyer, now int64) (n int) {
	for id, c := range l.claims {
		switch {
		case c.alive(now) && c.buyer == b:
			n += quantity(c.places)
		case !c.alive(now) && c.deadline < now-120_000 && len(c.places) == 0:
			delete(l.claims, id)
		}
	}
	return n
}

// area checks that no area is oversold.
func (l *ledger) area(now int64) string {
	taken := 0
	for _, c := range l.claims {
		if !c.alive(now) {
			continue
		}
		for i := range c.places {
			if p := &c.places[i]; p.Kind == seatmap.PlaceArea {
				taken += int(p.Quantity)
			}
		}
	}
	if taken > areaCapacity {
		return fmt.Sprintf("%d places of an area of %d are taken", taken, areaCapacity)
	}
	return ""
}

// mayTakeFrom reports whether a request names an allotment, or asks for open places after the allotment's release.
func (l *ledger) mayTakeFrom(q *seatmap.Request, allotment string, now int64) bool {
	named := []string{seatmap.OpenPlaces}
	if q.BoxOffice != nil && len(q.BoxOffice.Allotments) > 0 {
		named = q.BoxOffice.Allotments
	}
	return slices.Contains(named, allotment) || slices.Contains(named, seatmap.OpenPlaces) && l.isReleased(allotment, now)
}

// refused checks that places that were refused as taken really are taken, or are in an allotment from which the request
// may not take them.
func (l *ledger) refused(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	for _, label := range a.Labels {
		allotment, isAllotted := l.allotted[label]
		if isAllotted && takesPlaces(q) && !l.mayTakeFrom(q, allotment, now) {
			continue
		}
		if label != areaKey && !l.blocked[label] && !l.owner[label].alive(now) {
			return fmt.Sprintf("?%s is refused at %d though nobody has it", label, now)
		}
	}
	return ""
}
