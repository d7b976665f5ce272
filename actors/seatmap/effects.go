package seatmap

import "slices"

// This file classifies requests by what they may do to places, such as taking free ones or passing them on. Which
// checks a request must pass depends on that: a waiting room's pass, for example, or the limit per buyer. The node, the
// waiting rooms and the map each make some of these checks, and all ask Effects, so that they cannot disagree. In
// package actors, TestEveryWayToAPlaceMeetsEveryGuard lists the requests and the checks.

// Effects says what a request may do to places. It follows from the request alone, so a node knows it, too.
type Effects uint8

// The effects.
const (
	Takes     Effects = 1 << iota // it takes free places, by the rules of the sale
	Keeps                         // it extends a hold, or gives some of its places back, and takes none
	Retakes                       // it takes the places of an expired hold again
	Transfers                     // it passes places to a buyer whom it names
	Reprices                      // it changes the price of sold places, even if their tickets are used
)

// Has reports whether e has any of some effects.
func (e Effects) Has(some Effects) bool { return e&some != 0 }

// Effects returns what r may do to places. Replaying an old log must give the same decisions, so the effects of an
// existing kind of request must never change.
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

// effectsOnOrder returns the effects of OpChangeOrder. A swap exchanges a place for a free one. A replacement gives a
// ticket another fare or seat, and takes a place only if it names a seat.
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
