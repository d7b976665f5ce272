package seatmap

import (
	"fmt"

	"github.com/parterre/parterre/actors/feature"
)

// This file limits how large one hold or order can become through changes, since feature.BoundedOrders. refuseForGood
// is the refusal that tells the caller that a retry will not help.
//
// An order's history has one record for each ticket that has left it. The order's size is the number of its tickets
// plus these records. A ticket that is cancelled, removed or split off becomes one record, so the size stays the same.
// An order at a limit can therefore always lose its tickets.

const (
	// maxOrderSize bounds the size that an order may have after a change.
	maxOrderSize = 4_000
	// maxMovedOrderSize bounds the size after a move to another chart. It is higher, so that the owner of an order
	// cannot prevent a move.
	maxMovedOrderSize = 2 * maxOrderSize
	// maxChanges bounds how often the places of a hold and of its order can change. Each change keeps a roster of the
	// former places, even if it adds no record to the history.
	maxChanges = 2_000
)

const remedyNewOrder = "Split its tickets off into a new order, and change that order."

// checkGrowth refuses a change that would take a hold or order past its limits.
func (m *Map) checkGrowth(d *decision) Code {
	// In a cancelled event all holds have ended, and orders can only be cancelled, so nothing can grow.
	if m.level < feature.BoundedOrders || m.config.State == SaleCancelled {
		return CodeOK
	}

	growth := d.req.growth()
	if growth == 0 {
		return CodeOK
	}
	if d.req.Op == OpChange { // it changes a hold; the rest of this function is about orders
		return m.checkHoldGrowth(d)
	}

	number, ok := m.findNamed(d.req)
	if !ok || m.holds.at(number).state != HoldConfirmed {
		return CodeOK // the operation itself will refuse the request, with a better reason
	}

	h := m.holds.at(number)
	switch {
	case h.epoch >= maxChanges:
		return m.refuseForGood(d, fmt.Sprintf("The order has reached its limit of %d changes. %s",
			maxChanges, remedyNewOrder))
	case m.isLargerThan(h, maxOrderSize-growth):
		return m.refuseForGood(d, fmt.Sprintf(
			"The order would have more than %d tickets, counting the removed and repriced tickets. %s",
			maxOrderSize, remedyNewOrder))
	}
	return CodeOK
}

// checkHoldGrowth refuses a change of a hold that was changed too often. A hold has no history that could grow.
func (m *Map) checkHoldGrowth(d *decision) Code {
	number, ok := m.findOwn(d.req)
	if !ok {
		return CodeOK // the operation itself will refuse the request, with a better reason
	}

	h := m.holds.at(number)
	// The operation also refuses a hold that has ended, or is part of a group's hold.
	if h.state != HoldHeld || h.grouped || h.epoch < maxChanges {
		return CodeOK
	}
	return m.refuseForGood(d, fmt.Sprintf(
		"The hold has reached its limit of %d changes. Confirm it, or release it and make a new hold.", maxChanges))
}

// growth returns how many places a change adds, swaps or replaces. Each of them makes an order larger by one. A valid
// change names at most MaxPlacesPerHold. A higher number is capped, so that such a request is refused as invalid, with
// the field to blame, rather than for the order's size.
func (r *Request) growth() int {
	places := int64(len(r.Add.Seats) + len(r.Add.Tables) + len(r.swaps()) + len(r.Replacements()))
	for _, area := range r.Add.Areas {
		places += max(0, int64(area.Quantity))
	}
	return int(min(places, MaxPlacesPerHold))
}

// isLargerThan reports whether an order's size is above a limit. It reads no more records than the limit.
func (m *Map) isLargerThan(h *hold, limit int) bool {
	size := int(h.places)
	// The records of the history are a chain in m.cancelled, from the newest to the oldest.
	for i := h.lastCancelled(); i != none && size <= limit; i = m.cancelled.at(i).before {
		size++
	}
	return size > limit
}

// checkGrowth refuses a move to another chart that would make an order too large. Only an order that gets other places
// grows, since its old tickets go into its history.
func (mv *chartMove) checkGrowth(d *decision) Code {
	if mv.from.level < feature.BoundedOrders {
		return CodeOK
	}

	for number := range mv.to.holds.high { // all numbers that were given to a hold or order
		h := mv.to.holds.at(number)
		if mv.reseatedOrders[number] && mv.to.isLargerThan(h, maxMovedOrderSize) {
			return mv.from.refuseForGood(d, fmt.Sprintf(
				"The order %s would have more than %d tickets, counting the removed and repriced tickets. "+
					"Split its tickets off into a new order, and move the event again.", h.id, maxMovedOrderSize))
		}
	}
	return CodeOK
}
