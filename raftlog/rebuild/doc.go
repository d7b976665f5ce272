// Package rebuild reconstructs a partition's state at a given moment from a snapshot and the log after it, without
// Raft. Recovering a node's directory, restoring a backup and verifying a backup all use it.
//
// A Source provides the snapshots and the log: the directory of a stopped node (OpenDir) or an archive. Run starts with
// the newest snapshot that is not past the moment, and stops before the first entry that is past it. Log time does not
// decrease, so the result is exactly the state at that moment, whichever source and snapshot were used.
//
// Leaders put the state's hash into the log (package raftlog) at most 10 s after a change. Each hash is compared, and a
// difference is an error that names the index. Entries after the newest hash are not verified. Advance can continue to
// the next hash. An entry that panics is a PanicError, which names the entry and its time.
package rebuild
