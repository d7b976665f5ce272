// Package transport carries the RPCs of one Raft group.
//
// It is raft.NetworkTransport over the group's streams of the peer port, with two features disabled:
//
//   - Pipelining is off (MaxRPCsInFlight 1). A pipeline can deadlock after one refusal while heartbeats continue, so
//     that the follower never gets another entry (raft#612).
//   - Raft's heartbeat handler never runs. It calls appendEntries on the goroutine of the leader's connection, beside
//     the main loop, and raises the term under it: a leader of term T then writes and sends entries as of term T+1,
//     whose leader is another, and logs diverge (raft#695).
//
// An RPC that fails on a broken connection is retried on another (retryBroken). Raft would wait for its next entry, or
// for CommitTimeout, which is long here.
//
// Entries for an unreachable peer wait here until a heartbeat reaches it (outages). Raft would retry up to ten seconds
// after the peer's return.
//
// A vote and a kept connection are for a node, not for an address that another node may take over (nameCandidate,
// poolKey).
//
// The request that a follower start an election times out after a second (HandoverLimit), sooner than other messages,
// because Raft accepts no entries until the follower answers.
//
// # Data flow
//
//	leader's connection ── entries, votes ──▶ NetworkTransport.Consumer ─┐
//	leader's connection ── heartbeat ───────▶ heartbeat() ──▶ heartbeats ─┼─▶ pump ─▶ Raft's main loop
//	                                             │ busy > 10 ms           │
//	                                             ├─▶ fast path            │
//	                                             └─▶ copy (newest one) ───┘
//
// The pump hands the main loop one RPC at a time and sees every answer before the peer does. If the main loop is busy
// with an fsync or a batch and does not take a heartbeat within 10 ms, the fast path may answer it. The main loop later
// gets a copy of the newest such heartbeat, which refreshes Raft's LastContact.
//
// # Why the fast path is safe
//
// The fast path answers leader L of term T with: Success, term T. Raft uses that only for L's lease and for
// VerifyLeader. The answer carries no entries, moves no commit index and casts no vote. Claim: when the answer is
// given, this node's current term is T, and Raft's main loop would have answered the same.
//
//  1. It is given only under a grant: the main loop itself answered an AppendEntries of L in T with Success, so at that
//     moment the current term was T, and T has no other leader than L.
//  2. The current term changes only in Raft's setCurrentTerm, which writes it to the stable store first. The store
//     calls TermRaised before that write (disk.Options.OnTerm), which ends the grant.
//  3. The transport ensures the same without that callback. The main loop raises the term only for an RPC or for its
//     own election. If an RPC raises the term, the pump has ended the grant before the main loop sees it: that covers
//     an AppendEntries, a RequestVote or a snapshot of a higher term, and a TimeoutNow. An election needs a TimeoutNow
//     or a won pre-vote. A pre-vote needs a RequestPreVote to be sent, and sending it ends the grant. So the node never
//     grants or answers a vote for a higher term while the fast path answers heartbeats of the old term. A received
//     pre-vote changes nothing in Raft or here.
//  4. A grant cannot be stale. Every end of a grant, and every TermRaised, starts a new epoch. The pump reads the epoch
//     before the main loop sees an RPC, and grants for its answer only in the same epoch. Any event after the answer
//     was formed is also after the epoch was read.
//  5. Checking and answering is one step under one lock. An answer formed just before a grant ends is one that the
//     network could have delayed.
//
// Liveness: the fast path stops once the main loop has answered nothing for FastPathLimit, so the leader notices a dead
// follower. The copy may refresh LastContact late, by no more than the time for which the main loop was busy.
//
// # Limits
//
// One RPC in the pump, one copy pending, Options.MaxPool idle connections per peer; waiting heartbeats are bounded by
// the leader's connections, each of which has one RPC under way.
//
// # Goroutines and locks
//
// New starts the pump; NetworkTransport starts one goroutine for accepting and one per connection. Close cuts all
// connections and waits for the pump and for the users of the connections. fastPath.mu and stream.mu are leaves;
// neither is held while anything blocks.
package transport
