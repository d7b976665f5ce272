// Package callstest checks a server against the six calls of docs/how-to/bench/compare-systems.md. It tries what a
// replay's judge cannot see: retries, the choice of seats, releases and expiry.
package callstest
