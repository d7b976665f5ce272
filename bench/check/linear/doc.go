// Package linear finds out whether the answers of a run have one order that explains them all: linearizability of every
// event, checked with porcupine, and the rules for retries, revisions, sessions and deadlines.
//
//	history ── byEvent ──> event ── mergeRetries ──> one operation a key ─┬─ revisions, sessions, deadlines (no search)
//	                                                                      └─ groups ── marks of time ── porcupine ── explanation
//
// # Rules
//
//   - retries: all answers to one key are the same, at any node and time. The attempts are then merged into one
//     operation, from the first call to the first return. A confirmation whose payment has an order gets that order,
//     and no refusal.
//   - revisions, without a search: every acknowledged change has its own revision. A call made after an answer gets no
//     smaller revision (otherwise a strong read is stale). Up to any revision, the unacknowledged changes are no more
//     than the holds that may have expired plus the operations of unknown outcome that were called.
//   - sessions: a read with min_revision has at least that revision. Its places are checked with the other operations,
//     at the revision that it names, so it must include the writer's own writes.
//   - deadlines: counted from a moment within the request.
//   - linearizable: everything else, by the model below.
//
// # The model
//
// Operations that share no place, hold or buyer with a limit are independent objects. Linearizability is local (Herlihy
// and Wing 1990, theorem 1), so each group of dependent ones is searched by itself; the revisions in answers tie the
// groups to one order. A refusal or read of the map at a known revision is split into one part per group.
//
// In a group, a hold is a state machine (absent, held, an order, released, expired, cancelled) with places, a deadline
// and a reference. A seat is a register that holds its owner. An area or a buyer is a count with a limit. A block is a
// hold. Each acknowledged change must find its preconditions met (its places free, its hold held). Each answer must
// match the state: the places given, hold_expired, and a refusal's seats (named seats are taken, the others are free).
// Changes must follow the order of their revisions.
//
// A split is a cancellation and a sale in one step. A ticket is identified by its order and place: it admits one person
// once, while the order has the place. A waiting room's limit explains a refusal if the buyer's places exceed it,
// together with those that the buyer may have passed on. Package check finds a limit of a room that was not kept.
//
// Facts that no answer gives are not searched for but left open: the state of a hold is a set of possible states. The
// call of an operation of unknown outcome is a mark after which its effect is possible for ever. A hold has two more
// marks. After its deadline minus the clock slack it may have expired. After its deadline plus 250 ms and the slack it
// must have expired, because entries carry the time of a leader that had the command. An answer then narrows the set: a
// seat given to one hold belongs to no other at that moment. The sets of two holds are not correlated, and a refusal
// with several possible owners narrows no set. So the model accepts every answer of a correct cluster (its states are a
// superset of the possible ones), and rejects answers that contradict all possible states. The tests run random
// histories of the real state machine through it, with overlap, lost answers and expiry, and break each promise in
// turn.
//
// # Not checked
//
// The model does not check the choice or refusal of best-available seats, orphans, not_on_sale, prices or ticket
// numbers. Package nodes and the seat map's own tests cover these.
//
// # Bounds
//
// The search of an event may take Options.PerEvent. A group has at most maxSearch operations, a history maxOperations.
// Anything beyond is reported as undecided, which proves nothing: see rules.Result.Err. The history must contain every
// operation on its events since their creation, except blocking.
//
// Imports: bench/history and porcupine. Its tests know actors/seatmap, which is their sequential specification.
package linear
