// Package judge looks for one order that explains all answers of a history. It presents the results of
// bench/check/linear in the types of an earlier release, and has no rule of its own.
//
// Deprecated: use bench/check.
package judge
