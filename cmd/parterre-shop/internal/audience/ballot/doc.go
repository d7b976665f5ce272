// Package ballot sells a show by lot. People enter for some days, staff review the entries, and a round of a public
// beacon gives each entry its rank. Package notices then offers the places in that order.
//
// A row of ballots goes through these steps of package jobs:
//
//	open     confirmed entries get the numbers from 1, under the lock of this row
//	close    no entry gets a number; count and round are marked in the cluster, and then published
//	review   staff may set entries aside, and move the draw later
//	sealed   nothing changes; the round's signature is stored once, and the entries are deleted after the last date
//
// Invariant: name, count and round, from which the ranks follow, are fixed an hour before the round appears. Ranks are
// computed and never stored, so a draw writes one row. A restored database takes count and round from the marks.
//
// Limits: [MaxEntries] and [MaxDates]. Work on many entries is written in portions, between the buyers' writes.
package ballot
