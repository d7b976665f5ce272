package simulator

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// maxLapsedHolds is how many expired holds the stadium keeps for late payments.
const maxLapsedHolds = 16

// stadiumBook adds rooms and prices to the stadium's page of the book. It judges a decision before the page records it.
type stadiumBook struct {
	w      *world
	ledger *ledger
	rooms  roomBook
	prices priceBook
	terms  map[seatmap.ID]terms
	recent []seatmap.ID // oldest first; ended claims leave it
	lapsed []seatmap.ID // the newest holds that have left recent unpaid
}

// terms are the conditions under which a hold or order began. A part that is split off keeps them.
type terms struct {
	allotment string
	list      priceList
	level     uint8
}

func newStadiumBook(w *world) *stadiumBook {
	return &stadiumBook{
		w: w, rooms: newRoomBook(), prices: priceBook{moved: map[string]string{}}, terms: map[seatmap.ID]terms{},
	}
}

// claimsIn returns an allotment's claims that have kept their places until a time, and forgets all older claims
// but a few expired holds.
func (b *stadiumBook) claimsIn(allotment string, until int64) (claims []*claim) {
	for _, id := range b.recent {
		if b.ledger.claims[id].hasLapsed(until) {
			b.lapsed = appendNewest(b.lapsed, id, maxLapsedHolds)
		}
	}
	b.recent = slices.DeleteFunc(b.recent, func(id seatmap.ID) bool { return !b.ledger.claims[id].alive(until) })
	for _, id := range b.recent {
		if b.terms[id].allotment == allotment {
			claims = append(claims, b.ledger.claims[id])
		}
	}
	return claims
}

// enter records a decision, and returns the check that it breaks, with the reason. The reason is empty if all is well.
func (b *stadiumBook) enter(c *command.Command, r *command.Result, now int64) (Check, string) {
	q, a := &c.Request, &r.Answer
	if a.Replayed {
		return "", ""
	}
	b.count(c, r, now)
	b.countRefusal(c, r, now)
	if a.Code == seatmap.CodeOK {
		b.rooms.follow(c, r)
		b.prices.follow(c)
	}
	if c.Kind != command.KindEvent || q.ID.IsZero() {
		return "", ""
	}
	if why := b.checkAccount(q, a, now); why != "" {
		return CheckAccount, why
	}
	if why := b.checkGuard(c, r, now); why != "" {
		return CheckGuard, why
	}
	if why := b.checkLimit(q, a, now); why != "" {
		return CheckRules, why
	}
	if why := b.checkPartnersRetake(q, a, now); why != "" {
		return CheckGuard, why
	}
	if why := b.checkOldPrice(q, a, now); why != "" {
		return CheckPrice, why
	}
	if why := b.checkExtension(q, a); why != "" {
		return CheckRules, why
	}

	if a.Code == seatmap.CodeOK {
		b.followVisits(c, now)
	}
	if _, known := b.terms[a.ID]; !known && a.Code == seatmap.CodeOK {
		b.terms[a.ID], b.recent = b.termsOf(q), append(b.recent, a.ID)
	}
	return CheckPrice, b.checkPrices(q, a)
}

// isGuarded reports whether the rules of feature.GuardedSteps apply.
func (b *stadiumBook) isGuarded() bool { return b.w.checker.oracle.Level() >= feature.GuardedSteps }

// termsOf returns the terms of the claim that a request makes or names.
func (b *stadiumBook) termsOf(q *seatmap.Request) terms {
	if makesClaim(q) {
		return terms{q.BoxOffice.Allotments[0], b.prices.list, b.w.checker.oracle.Level()}
	}
	return b.terms[q.ID]
}

// reaches reports whether a request may know of an account's holds and orders.
func reaches(q *seatmap.Request, account string) bool { return q.Account == "" || q.Account == account }

// checkAccount checks that a claim keeps its account, and exists for that account and the organiser alone.
func (b *stadiumBook) checkAccount(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	c, owner := b.ledger.claims[q.ID], q.Account
	if c != nil {
		owner = c.buyer.account
	}
	isUnknown := a.Code == seatmap.CodeUnknownHold || a.Code == seatmap.CodeUnknownOrder
	switch {
	case !reaches(q, owner) && !isUnknown && a.Code != seatmap.CodeWaitingRoom:
		return fmt.Sprintf("%s of %s, which belongs to %q, gives the account %q %s", q.Op, q.ID, owner, q.Account, a.Code)
	case reaches(q, owner) && isUnknown && c.alive(now):
		return fmt.Sprintf("%s does not find %s of %q for the account %q", q.Op, q.ID, owner, q.Account)
	case a.Code == seatmap.CodeOK && (c != nil || owner != "") && a.Account != owner:
		return fmt.Sprintf("%s shows %s with the account %q, not %q", q.Op, a.ID, a.Account, owner)
	}
	return ""
}

// count counts the situations that the stadium is there for.
func (b *stadiumBook) count(c *command.Command, r *command.Result, now int64) {
	q, a, n := &c.Request, &r.Answer, &b.w.counts.Stadium
	named, changed := b.ledger.claims[q.ID], a.Code == seatmap.CodeOK && a.Created
	for situation, happens := range [situations]bool{
		namedRoomClaims: changed && makesClaim(q) && c.Pass.Lane != 0 && q.Account == "",
		refusedPasses:   c.Kind == command.KindEvent && a.Code == seatmap.CodeWaitingRoom && c.Pass.Session != 0,
		newRoomVisits:   c.Kind == command.KindRoom && c.Room.Round > 0 && r.Room != nil && r.Room.Session != 0,
		partnerClaims:   changed && makesClaim(q) && q.Account != "",
		foreignIDs:      named != nil && !reaches(q, named.buyer.account),
		categoryMoves:   changed && q.Op == seatmap.OpCategorize,
		wrongTotals:     a.Code == seatmap.CodeTotalMismatch,
		latePayments:    changed && q.Op == seatmap.OpConfirm && !named.alive(now),
		replacedTickets: changed && len(q.Replacements()) > 0,
		olderClaims:     changed && named != nil && b.prices.isLive && b.terms[q.ID].level < feature.LivePrices,
	} {
		if happens {
			n[situation]++
		}
	}
}
