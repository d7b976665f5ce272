// Package archive keeps copies of the partitions' logs outside the cluster, for a restore to any moment of the last
// weeks. It uploads committed entries and a daily snapshot to a directory or to S3, and reads them back.
//
// # Objects
//
//	<cluster id>/cluster.json                                 Cluster
//	<cluster id>/trial-<node>-<date>                          only for a moment, see Shipper.Try
//	<cluster id>/<partition>/log/<last>-<first>-<log time>-<chain after>      a segment
//	<cluster id>/<partition>/snapshot/<index>-<term>-<log time>               as package raftlog wrote it, zstd
//
//	segment  "PTARCHV1", first uint64, last uint64, chain before [32], chain after [32], entries in one zstd frame
//	entry    term uint64, type uint8, length uint32, data        Raft's own entries included
//	chain    after entry i: SHA-256(chain after i-1, index, term, type, data); zeros before the first
//
// Numbers are big endian; in names they have leading zeros, so that names sort by the last entry. Log time is in Unix
// milliseconds.
//
// # Guarantees
//
//   - The archive never delays the sale. Shipping has its own goroutines, and every access to a store has a time limit.
//     No new access starts while an earlier access still hangs.
//   - Each partition's leader ships. Entries and chain are identical on all replicas, so two concurrent shippers do no
//     harm. A new leader continues after the newest segment that it finds. There is no other state: a crash needs no
//     repair, and after an error the leader lists the archive again.
//   - If the archive was emptied or replaced, the leader notices, counts a gap, and starts the archive again.
//   - A node that stops cleanly ships the committed entries that the archive lacks. If all nodes crash, the last
//     interval is only in their directories.
//   - The log keeps the entries that the archive lacks (raftlog.Config.Archive), also on followers, which may lead
//     next. If the archive is unavailable for too long, the log is trimmed anyway. Then a snapshot is shipped, the
//     chain restarts after it, and the gap is logged, counted and listed.
//   - With keys (Encrypted), segments and snapshots are encrypted with age and bound to their names, and no plain
//     object is read. A node without keys ships nothing where its cluster, or an ancestor, has an encrypted archive.
//     Names and cluster.json stay readable, and no key prevents deletion.
//   - Credentials go only to the address's endpoint, or without one to Amazon. If the address or the environment
//     suggests another store than Amazon's, no request is sent.
//   - Objects with foreign names are skipped with a warning, and never deleted.
//   - Old segments are deleted only if a snapshot covers them that is old enough and was read back intact.
//
// # Reading
//
// Partition.Entries has 32 segments in flight, of which at most 64 MiB are in memory. A bucket gets one request for an
// object. With the context of ForCommand, it also lists each partition only once.
//
// # Goroutines
//
// Partition.Entries has one for each segment in flight, and waits for them before it returns.
//
// Run has two per partition: segments do not wait for the daily snapshot. Each makes one access at a time, in a
// goroutine of its own, which outlives Run only if the store hangs.
package archive
