// Package e2e opens a whole shop for a test, and uses it as customers and staff do. Begin with [Open], [NewBuyer] and
// [Street.SignIn]. The usual event is [shoptest.Event].
//
// The tests are in the folders below, by area. A helper that only one area needs belongs to that area.
package e2e
