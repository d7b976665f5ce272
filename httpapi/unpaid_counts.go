package httpapi

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file keeps the counts of unpaid places in memory, for the limits in unpaid.go. Each hold counts for its buyer,
// and for the buyer's address if that has a limit. Nothing here asks the log, so a count may include ended holds.

// unpaidPlaces counts the unpaid places that were held at this node with buyer tokens, by event and buyer, and by event
// and address. Requests with API keys bypass it, so it does not see payments.
type unpaidPlaces struct {
	perBuyer, perAddress atomic.Int64 // 0 = no bound

	mu       sync.Mutex // no other lock is taken while it is held
	byHolder map[holder]*holderCount
	holds    int // number of holds of all holders, each counted once
	sweepAt  int // number of holds that triggers the next sweep
}

// holder is a buyer or an address at an event. kind is byBuyer or byAddress, and name is that buyer or address.
type holder struct{ event, kind, name string }

// The kinds of holders.
const (
	byBuyer   = "buyer"
	byAddress = "address"
)

// holderCount is one holder's unpaid holds.
type holderCount struct {
	places int // in all of its holds
	holds  map[*unpaidHold]bool

	recountedAt time.Time
	recount     func() // waits for the last recount
}

// unpaidHold is a hold, or a pending request for places.
type unpaidHold struct {
	id                   seatmap.ID
	createKey, changeKey seatmap.Key // idempotency keys of its creation and its last change; a retry adds no places
	places               int
	expiresAtMilli       int64
	undecided            bool     // the request waits for the log, which may not know its id yet
	holders              []holder // the buyer, and then the address if that has a limit
}

// noHolder is the result of reserve if no holder would exceed its limit.
const noHolder = -1

// reserve counts the requested places and returns noHolder, or returns the index of the holder that would exceed its
// limit.
func (u *unpaidPlaces) reserve(wanted *unpaidRequest, now time.Time) (exceeded int) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if wanted.places <= 0 || u.isRetry(wanted) {
		return noHolder
	}

	for i, h := range wanted.holders {
		limit := wanted.maxPlaces[i]
		if limit > 0 && wanted.places+u.byHolder[h].held() > limit {
			return i
		}
	}

	wanted.reservation = &unpaidHold{
		id: wanted.request.ID, createKey: wanted.request.Key, places: wanted.places, undecided: true,
		holders:        wanted.holders,
		expiresAtMilli: now.UnixMilli() + seatmap.DefaultHoldTTL*1000, // it applies if the outcome stays unknown
	}
	u.add(wanted.reservation, now)
	return noHolder
}

// held returns the holder's unpaid places. A nil count has none.
func (count *holderCount) held() int {
	if count == nil {
		return 0
	}
	return count.places
}

// sample returns up to limit of the holds. A map's order is random, so each call takes other holds.
func (count *holderCount) sample(limit int) (holds []*unpaidHold) {
	for h := range count.holds {
		holds = append(holds, h)
		if len(holds) == limit {
			break
		}
	}
	return holds
}

// holdsOf returns a holder's holds.
func (u *unpaidPlaces) holdsOf(owner holder) map[*unpaidHold]bool {
	if count := u.byHolder[owner]; count != nil {
		return count.holds
	}
	return nil
}

// isRetry reports whether the request is a retry.
func (u *unpaidPlaces) isRetry(wanted *unpaidRequest) bool {
	key := wanted.request.Key
	for h := range u.holdsOf(wanted.holders[0]) {
		if h.createKey == key || h.changeKey == key {
			return true
		}
	}
	return false
}

// applyResult updates the counts with a request's result. If result is nil, p is the problem that the client gets.
func (u *unpaidPlaces) applyResult(wanted *unpaidRequest, result *command.Result, p *problem, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()

	// The reservation is removed, and replace then counts the hold that the log has answered with.
	if wanted.reservation != nil {
		wanted.reservation.undecided = false
		if p != nil && p.code == codeOutcomeUnknown {
			return // the hold may exist, so its places stay counted
		}
		u.remove(wanted.reservation)
	}

	if result != nil {
		u.replace(wanted, &result.Answer, now)
	}
}

// replace counts a hold as the log's answer shows it, in place of what was counted for it before.
func (u *unpaidPlaces) replace(wanted *unpaidRequest, ans *seatmap.Answer, now time.Time) {
	key := wanted.request.Key
	h := &unpaidHold{
		id: ans.ID, createKey: key, changeKey: key, expiresAtMilli: ans.ExpiresAtMillis, holders: wanted.holders,
	}
	for i := range ans.Places {
		h.places += int(ans.Places[i].Quantity)
	}

	// The hold keeps the holders that it was first counted for, even if this request comes from another address.
	for previous := range u.holdsOf(wanted.holders[0]) {
		if previous.id == ans.ID {
			h.createKey = previous.createKey
			h.holders = previous.holders
			if wanted.request.Op.ReadOnly() {
				h.changeKey = previous.changeKey
			}
			u.remove(previous)
		}
	}

	if ans.State == seatmap.HoldHeld {
		u.add(h, now)
	}
}

// add counts a hold for each of its holders.
func (u *unpaidPlaces) add(h *unpaidHold, now time.Time) {
	if u.holds >= max(u.sweepAt, firstSweep) {
		u.sweep(now)
	}

	u.holds++
	for _, owner := range h.holders {
		count := u.byHolder[owner]
		if count == nil {
			count = &holderCount{holds: map[*unpaidHold]bool{}}
			u.byHolder[owner] = count
		}
		count.holds[h] = true
		count.places += h.places
	}
}

// remove forgets a hold, unless that was done before.
func (u *unpaidPlaces) remove(h *unpaidHold) {
	if !u.holdsOf(h.holders[0])[h] { // it is not among its buyer's holds
		return
	}

	u.holds--
	for _, owner := range h.holders {
		count := u.byHolder[owner]
		delete(count.holds, h)
		count.places -= h.places
		if len(count.holds) == 0 {
			delete(u.byHolder, owner)
		}
	}
}

// sweep forgets expired holds. If the rest are still near maxUnpaidHolds, it forgets arbitrary ones until half of that
// is left. It runs again when the number of holds has doubled, which amortizes its cost.
func (u *unpaidPlaces) sweep(now time.Time) {
	u.removeWhere(func(h *unpaidHold) bool { return h.expiresAtMilli <= now.UnixMilli() })
	if u.holds > maxUnpaidHolds*3/4 {
		u.removeWhere(func(*unpaidHold) bool { return u.holds > maxUnpaidHolds/2 })
	}
	u.sweepAt = min(2*u.holds, maxUnpaidHolds)
}

func (u *unpaidPlaces) removeWhere(ended func(*unpaidHold) bool) {
	for _, count := range u.byHolder {
		for h := range count.holds {
			if ended(h) {
				u.remove(h)
			}
		}
	}
}

// refusal returns the problem of a request that would take wanted.holders[exceeded] beyond its limit.
func (u *unpaidPlaces) refusal(wanted *unpaidRequest, exceeded int, now time.Time) *problem {
	u.mu.Lock()
	defer u.mu.Unlock()

	owner := wanted.holders[exceeded]
	limit := wanted.maxPlaces[exceeded]
	if wanted.places > limit { // waiting would not help
		return invalid(owner.kind, fmt.Sprintf("may hold %d unpaid places at a time", limit))
	}

	// Suggest a retry when the first hold expires, but within 30 seconds.
	wait := 30.0 // seconds
	for h := range u.holdsOf(owner) {
		wait = min(wait, float64(h.expiresAtMilli-now.UnixMilli())/1000)
	}

	reason := fmt.Sprintf("has %d unpaid places at this event, and may have %d", u.byHolder[owner].held(), limit)
	return &problem{
		code: codeTooManyHolds, retrySeconds: wholeSeconds(wait),
		errors: []fieldError{{Field: owner.kind, Reason: reason}},
	}
}
