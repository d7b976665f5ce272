package seatmap

import "slices"

// Guards stand in three layers: the node, the waiting rooms and the map. All three ask Effects what a request does, so
// that they cannot disagree. In package actors, TestEveryWayToAPlaceMeetsEveryGuard lists the ways and the guards.

// Effects says what a request may do to places. It follows from the request alone, so a node knows it, too.
type Effects uint8

// The effects.
const (
	Takes     Effects = 1 << iota // it takes free places, by the rules of the sale
	Keeps                         // it keeps held places for longer or in part, and takes none
	Retakes                       // it takes the places of an expired hold again
	Transfers                     // it passes places to a buyer whom it names
	Reprices                      // it changes the price of sold places, even if their tickets are used
)

// Has reports whether e has any of some effects.
func (e Effects) Has(some Effects) bool { return e&some != 0 }

// Effects returns what r may do to places. Old logs are decided by it, so the effects of an existing request must never
// change.
func (r *Request) Effects() Effects {
	switch r.Op {
	case OpHold, OpSale:
		return Takes
	case OpExtend:
		return Keeps
	case OpChange:
		if r.Add.Empty() {
			return Keeps
		}
		return Takes
	case OpChangeOrder:
		return r.effectsOnOrder()
	case OpConfirm:
		if r.Retake {
			return Retakes
		}
	case OpSplit, OpSplitOrder:
		if r.Buyer != "" {
			return Transfers
		}
	}
	return 0
}

// effectsOnOrder returns the effects of OpChangeOrder.
func (r *Request) effectsOnOrder() (effects Effects) {
	namesSeat := func(replacement Replacement) bool { return replacement.Seat != "" }
	if !r.Add.Empty() || len(r.swaps()) > 0 || slices.ContainsFunc(r.Replacements(), namesSeat) {
		effects |= Takes
	}
	if len(r.Replacements()) > 0 {
		effects |= Reprices
	}
	return effects
}

// GivesBackOnly reports whether a request changes an order and takes no place.
func (r *Request) GivesBackOnly() bool { return r.Op == OpChangeOrder && !r.Effects().Has(Takes) }
