package clients

import (
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/parterre/parterre/internal/clientaddr"
)

const (
	window       = 10 * time.Minute // for which a finding lasts, and between two warnings in the log
	keptRefusals = 200
	minRefusals  = 5
	minUnknown   = 20 // in a row, since staff may buy from the house's own network
)

// Watch notices when one address causes most refusals, and when customers have no known address. An origin is the
// keyed hash of a network.
type Watch struct {
	Log *slog.Logger

	mu                            sync.Mutex
	refusals                      []refusal
	crowdedOrigin, crowdedNetwork string
	unknownInARow                 int
	lastUnknown                   time.Time
	warnedCrowded, warnedUnknown  time.Time
}

type refusal struct {
	origin string
	at     time.Time
}

// Findings are the signs of a wrong setup in the last ten minutes.
type Findings struct {
	Refusals int    // of the address that has caused most of them; 0 = there is no such address
	Network  string // that address; "" = it has not come back to this process
	IsBlind  bool   // the latest customers all had no known address
}

// Saw notes a customer whose network is known.
func (w *Watch) Saw(origin, network string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unknownInARow = 0
	if origin == w.crowdedOrigin {
		w.crowdedNetwork = network
	}
}

// SawUnknown notes a customer whose network is unknown. hop is the last address on the way that could be read.
func (w *Watch) SawUnknown(hop netip.Addr) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unknownInARow++
	w.lastUnknown = time.Now()
	if time.Since(w.warnedUnknown) > window {
		w.warnedUnknown = time.Now()
		if clientaddr.IsPublic(hop) { // it may be the customer's own, which no log may have
			hop = netip.IPv4Unspecified()
		}
		w.Log.Warn("a customer is not limited by address, since the address is missing or private: "+
			"check --address-header, and name every proxy in --trusted-proxies", "proxy", hop)
	}
}

// Refused notes that the limit for each address has refused a customer.
func (w *Watch) Refused(origin string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.refusals) == keptRefusals {
		w.refusals = w.refusals[1:]
	}
	w.refusals = append(w.refusals, refusal{origin, time.Now()})
	if count := w.findCrowded(); count >= minRefusals && time.Since(w.warnedCrowded) > window {
		w.warnedCrowded = time.Now()
		w.Log.Warn("one address causes most refusals, and the staff's first page names it: "+
			"if it is a proxy's, name it and all other proxies in --trusted-proxies", "refusals", count)
	}
}

// findCrowded notes which origin has more than half of the recent refusals, and returns their count, or 0.
func (w *Watch) findCrowded() int {
	for len(w.refusals) > 0 && time.Since(w.refusals[0].at) > window {
		w.refusals = w.refusals[1:]
	}
	counts, crowded := map[string]int{}, ""
	for _, r := range w.refusals {
		counts[r.origin]++
		if 2*counts[r.origin] > len(w.refusals) {
			crowded = r.origin
		}
	}
	if crowded != w.crowdedOrigin {
		w.crowdedOrigin, w.crowdedNetwork = crowded, ""
	}
	return counts[crowded]
}

// Findings returns what staff and operators should know now.
func (w *Watch) Findings() Findings {
	w.mu.Lock()
	defer w.mu.Unlock()
	f := Findings{IsBlind: w.unknownInARow >= minUnknown && time.Since(w.lastUnknown) <= window}
	if count := w.findCrowded(); count >= minRefusals {
		f.Refusals, f.Network = count, w.crowdedNetwork
	}
	return f
}
