// Package notices tells people what happens after they have bought, or could not: that an event has another date or
// hall, or does not take place; that it begins tomorrow; that places are free again; that it is nearly their turn in
// the waiting room.
//
// Each event has a row in watched_events with what its buyers know. Package jobs looks at the event again and again:
// after each change that the cluster reports ([Notify.Follow]), and when something is due. Each difference from that
// row becomes a row of notices for each buyer, in the transaction that also writes what they know now. So no notice is
// created twice, however often a change is reported, and nothing is forgotten where changes were missed. What
// buyers know at first is the event's state at the first look, or before the first sale if that is earlier
// ([Notify.Watch]). If a cancelled event is sold again, its next cancellation is news even if no look came between.
//
// If an event has a waiting list, the look also keeps the places that come back, and offers them to the next people
// in line: see keep.go, offers.go and wish.go. The entries of a ballot come first: see ballot.go and entries.go.
//
// A notice goes out by mail or web push, at least once, always under the same name. Its content is read when it is
// sent.
package notices
