package codes

import (
	"maps"
	"sync"
	"time"
)

// allowance is how many wrong codes are answered at once, and how long it takes until one more is.
type allowance struct {
	burst int
	pause time.Duration
}

var (
	ofAddress = allowance{10, time.Minute}
	// ofUnknown is shared by all buyers whose address the shop does not know.
	ofUnknown = allowance{300, time.Second}
	// ofApparent is one apparent address's part of ofUnknown. It is wider than ofAddress, since it may be a proxy's.
	ofApparent = allowance{30, 5 * time.Second}
	// ofCart is for a buyer of unknown address after others have used ofUnknown up. A cart earns its first try by its
	// age, so a guesser must hold 150 carts at once to use up ofAllCarts, too.
	ofCart     = allowance{1, 30 * time.Second}
	ofAllCarts = allowance{300, 200 * time.Millisecond}
)

// maxAddresses bounds the addresses that a Guard remembers. Further addresses count as unknown.
const maxAddresses = 100_000

// Guard limits how many wrong codes a client may try at one shop process. The zero Guard is ready for use.
type Guard struct {
	mu     sync.Mutex
	clear  map[string]time.Time // when an address has its whole allowance again
	tidied time.Time
}

// Try is a typed code that has been looked up.
type Try struct {
	Found *Code // nil = it is wrong
	// Address is "" if it is unknown. Apparent then keeps one client from using up the allowance of all; a forged
	// address gains no more than that allowance.
	Address, Apparent string
	IsOfConnection    bool   // Apparent cannot be forged, so it shares no allowance with other addresses
	Cart              string // that holds places, and into which the code was typed; "" = none
	CartBegan         time.Time
}

// Allows counts a try, and reports whether its result may be shown. A client beyond its allowance learns nothing, even
// about a right code. But clients of unknown address share their allowance, so they can always use a generated code or
// a gift card, which nobody can guess. Imported gift cards may be numbered in a row, so they have no such exception.
func (g *Guard) Allows(t *Try, now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.tidy(now)
	isRight := t.Found != nil
	if g.canCount(t.Address) {
		return g.count(map[string]allowance{t.Address: ofAddress}, isRight, now)
	}
	limits := map[string]allowance{"": ofUnknown}
	if g.canCount(t.Apparent) {
		limits["apparent "+t.Apparent] = ofApparent
		if t.IsOfConnection {
			delete(limits, "")
		}
	}
	isGenerated := isRight && t.Found.Text != t.Found.Name && t.Found.Import == ""
	return isGenerated || g.count(limits, isRight, now) || t.Cart != "" && now.Sub(t.CartBegan) >= ofCart.pause &&
		g.count(map[string]allowance{"cart " + t.Cart: ofCart, "carts": ofAllCarts}, isRight, now)
}

// Admits counts any request of a client, and reports whether it is within a limit: so many at once, and then one after
// each pause. A client for which the guard has no room is admitted.
func (g *Guard) Admits(client string, burst int, pause time.Duration, now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.tidy(now)
	return !g.canCount(client) || g.count(map[string]allowance{client: {burst, pause}}, false, now)
}

// tidy forgets the clients that have their whole allowance again.
func (g *Guard) tidy(now time.Time) {
	if g.clear == nil {
		g.clear = map[string]time.Time{}
	}
	if now.Sub(g.tidied) > ofAddress.pause {
		maps.DeleteFunc(g.clear, func(_ string, at time.Time) bool { return at.Before(now) })
		g.tidied = now
	}
}

// count reports whether a try is within all limits, and then counts it against them if it is wrong.
func (g *Guard) count(limits map[string]allowance, isRight bool, now time.Time) bool {
	debt := func(client string) time.Duration { return max(0, g.clear[client].Sub(now)) }
	for client, limit := range limits {
		if debt(client) > time.Duration(limit.burst-1)*limit.pause {
			return false
		}
	}
	if !isRight {
		for client, limit := range limits {
			g.clear[client] = now.Add(debt(client) + limit.pause)
		}
	}
	return true
}

// canCount reports whether a network is known, and has a count or room for one.
func (g *Guard) canCount(network string) bool {
	_, hasCount := g.clear[network]
	return network != "" && (hasCount || len(g.clear) < maxAddresses)
}
