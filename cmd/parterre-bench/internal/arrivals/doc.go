// Package arrivals reads when people came from a file of another system, for `parterre-bench trace --arrivals`: an
// access log, a CSV file of counts or of orders, or the results of JMeter or k6.
// docs/how-to/develop/traces.md describes the formats.
//
// Data flow: file → plain text (text.go) → the reader of its format (read.go chooses it by the content) → a tally of
// arrivals by second → a trace.Curve and a report for the user (curve.go).
//
// Invariants: nothing is guessed where a date or a column has two likely meanings; the error names the flag that
// decides. The report counts every line that was skipped. The order of the lines does not change the curve, and the
// same file makes the same curve on every machine.
//
// Limits: the file is read once, and never kept. Memory grows with the number of different seconds (maxSeconds) and of
// orders (maxOrders). A line has at most maxLineBytes, and a curve at most maxPeriods.
package arrivals
