// Package checkin lets visitors in. It reads what scanners send, has the cluster decide each scan, and lists an event's
// tickets for phones without a connection and for staff who look for a visitor.
//
// The cluster alone knows who is inside, and a scan's ID is its idempotency key. Lists and counts come from the books,
// which follow the change feed. The package writes no table.
package checkin
