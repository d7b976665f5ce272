// Package disk owns the files under one Raft group: its log, its term and vote, its snapshots.
//
//	<dir>/lock        flock: one process per directory
//	<dir>/kind        "bolt" or "wal": which log store wrote the directory
//	<dir>/key.age     key of an encrypted directory: see Keys
//	<dir>/stable.db   term and vote (bbolt, in either kind)
//	<dir>/wal/        log of kind wal (raft-wal); <dir>/log.db log of kind bolt (raft-boltdb)
//	<dir>/snapshots/  raft.FileSnapshotStore    <dir>/damaged/  snapshots put aside
//
// # Data flow
//
//	Raft ─▶ raft.LogCache ─▶ logStore ──┐
//	Raft ─▶ stableStore ────────────────┼─▶ gate ─▶ Options.Wrap (tests) ─▶ raft-wal, raft-boltdb, files
//	Raft ─▶ snapshotStore, snapshotSink ┘
//
// # Guarantees
//
//   - Fail-stop. The first write, fsync or read that fails shuts the gate: OnFatal is called once and every later write
//     is refused with the same error. An fsync is never retried. A full disk is no exception to these rules.
//   - A lack of free files (EMFILE, ENFILE) is no fault. A snapshot that gets no file fails alone, and its owner starts
//     another. The log cannot go on without a new segment, so it waits five seconds for a file, and only then fails.
//   - A hung disk is detected (raft#503, raft#666: Raft's heartbeats do not touch the disk, so a leader whose disk
//     hangs keeps its leadership). Every access registers its number in a slot. One goroutine per group polls the slots
//     and counts its polls, so that a pause or an overload of the process is not mistaken for a hung disk. A write
//     that ends after its stall was declared is refused. Accesses are short: a snapshot is fsynced every 16 MiB. A
//     Meter lets the owner react much earlier, and also to a disk that is only slow.
//   - A vote is written as one value (raft#661): see stableStore.
//   - The log joins the newest snapshot when Raft starts (raft#697): see guardLog. Three rules keep that true while
//     Raft runs. Trimming the front keeps the entry at the newest snapshot's index. A log that ends before an installed
//     snapshot is dropped whole, and a log that reaches past it is kept (logStore.IsMonotonic). An installed snapshot
//     that contradicts the log is reported (Stores.Diverged), so that the group is reopened.
//   - Entries that an archive still lacks are not trimmed after a snapshot: Options.MayTrim decides.
//   - Decided entries are not dropped for a leader that lacks them: Options.MayDrop decides.
//   - Nothing is skipped silently. Raft sees only the newest snapshot. At open, a damaged snapshot is moved aside if
//     the log can replace it. Otherwise the directory is refused. Anything that is refused at open is left unchanged.
//     Later reads of a snapshot verify it and withhold its last bytes until the checksum matches (verified).
//   - A new file or directory is created under a temporary name, or its name is fsynced, before anything relies on it.
//   - A log of kind wal opens after a crash at any moment: see repairWAL.
//
// # A leader's fsync runs beside replication
//
// A leader sends its commands to its disk and to the followers at the same time (Raft's thesis, 10.2.1), so that a
// write waits for one fsync instead of two in a row. Raft v1.7.3 counts the leader's own copy as soon as StoreLogs
// returns. A commit that results from this count must stay invisible until the entry is durable here:
//
//   - The state machine does not apply the entry (AwaitSynced), so no answer, snapshot or archive contains it.
//   - The transport does not report it as committed (Synced), so no follower applies it.
//   - The node keeps its term (stableStore.writeTerm). Until its own entries are durable, it does not vote, start an
//     election or acknowledge another leader's entries. So every entry for which it counted its own copy is durable
//     before the node leaves that term, as Raft's proof requires.
//   - At most one write is pending. The next write waits for it, and so do deleting and reading its entries.
//   - Raft itself acts on the commit of a term's first entry and of a membership change. Those entries, and so all
//     before them, are fsynced before they are sent.
//
// If the node dies meanwhile, it may lose the entry. A commit that needed this copy then never happened, and no client
// or follower has seen it. A commit that did not need this copy survives in the other logs. A group of one or two nodes
// always needs the leader's copy, and applying waits for it. A write that fails or hangs is an ordinary fault: the node
// applies nothing more and exits.
//
// # Direct writes
//
// A thread that waits in an fsync keeps its right to run Go code until the monitor thread takes it away, and other
// threads are woken for it. So on Linux the kernel writes a log of kind wal: whole blocks, past the page cache, durable
// when the write ends (io_submit with O_DIRECT and O_DSYNC). The goroutine waits for that as for a connection. The files
// have the same bytes either way. Reads use the page cache, so only ext4 and xfs are written directly: both keep the cache
// in step with direct writes. On other file systems, and where the kernel refuses, an append is a write and an fdatasync.
//
// # Known gaps
//
// If the log begins right after the newest snapshot's index, its first entry is not compared with the snapshot, since
// its predecessor is only in the snapshot. If that entry contradicts the leader, Raft asks for snapshots until the
// leader has taken a newer one. Then one of the rules above applies. raft-wal only logs a failed rotation of a segment.
// The next append then fails and counts as a fault.
//
// # Limits
//
// maxAccesses accesses at once, retainSnapshots snapshots, logCacheEntries cached entries (usually up to 32 MiB).
//
// # Goroutines and locks
//
// Open starts the gate's watchdog. Close stops it and waits. stableStore.mu and snapshotStore.mu are held during writes
// to their own store, which Raft makes one at a time. They are never held together. OnFatal and OnTerm may be called
// with either lock held, and must not call back. snapshotStore.created acts as a lock while a snapshot's directory is
// made.
package disk
