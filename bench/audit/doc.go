// Package audit compares a run's history with what every node says. It presents the results of bench/check in the types
// of an earlier release, and has no rule of its own.
//
// Deprecated: use bench/check.
package audit
