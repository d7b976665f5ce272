// Package club plays a football club's season against a cluster, as a part of a test's story. The test owns the nodes
// and the relay, and causes its failures between or during the club's steps.
//
//	New ── SellSeason ── AddMatches ── Sync ── SellOutDerby ── OpenExchange ── Resell ── CloseExchange ── Judge
//
// The first match is the derby. The club keeps its own record of each ticket: what was paid by the price list, and
// which answers its owner got. Judge compares that record with sources that know nothing of each other: the gate, the
// refunds in the change feed, each node's orders, and the relay's tables.
//
// If the cluster is restored before CloseExchange, call ReadRefunds before its loss. Afterwards call FollowFeedFromNow
// and WantRestoredHoldRefused.
//
// A step ends the test if it fails, so call it from the test's goroutine. The cluster needs feature level 8 from
// OpenExchange on.
package club
