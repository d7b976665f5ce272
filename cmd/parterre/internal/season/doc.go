// Package season keeps the orders of a club's matches in step with its season tickets, for `parterre season sync`.
//
// A season is an ordinary event. For each of its tickets, each match gets one order at the price 0, whose reference is
// the ticket's id. A run takes these steps:
//
//	checkpoint.go   load what the last run has compared
//	changes.go      ask the season's feed which orders have changed since
//	tickets.go      read the season's tickets, and link each to the ticket that it replaces
//	orders.go       read a match's orders for the changed tickets, or all of them
//	plan.go         decide what to cancel and to sell; this step asks no node
//	swaps.go        decide for the tickets that no link leads to, by counting the swapped tickets
//	places.go       read which places are free, and for a dry run which of them are offered
//	heirs.go        find the sales that need the place of a cancelled order
//	handover.go     send each of those in one batch with its cancellations
//	send.go         send the other cancellations, and then the sales
//
// # Invariants
//
// The orders alone decide what is done, so a run may be killed at any moment. A checkpoint only selects what to compare.
// It is sound because an order is never forgotten and never changes its reference. So a ticket that was in step can
// need work again only after a change of its season order, or after a new order in the match. The nodes report both,
// and refuse a checkpoint from another cluster, from before a restore, or from a deleted event. The exceptions are a
// ticket with a problem, a ticket that waits for an offer, and a standing place that was added again while a friend has
// its order: the checkpoint lists those as pending.
//
// Simultaneous runs of one account sell once, since a sale's idempotency key comes from the season ticket's id.
package season
