// Package link forwards commands between nodes, in frames over a few persistent connections per peer.
//
// # The path of a command
//
// The sending node's Client queues the batch by partition. A writer goroutine packs all waiting batches of a partition
// into one frame, and all frames that fit into one Write. No timer waits for more, so a single command leaves at once
// and concurrent commands travel together. The leader's Serve decodes a frame into one raftlog.Batch, submits it to its
// own group, and answers when it is decided. Answers are coalesced the same way and come in any order. The client's
// reader distributes the results to the frame's batches.
//
//	Forward → queue of the partition → frame → pending → Done
//	                                     │        ↑
//	                               SubmitLocal → Done → answer frame
//
// A forwarded command is never forwarded again: the serving side knows only Submitter.SubmitLocal. A node that does not
// lead refuses the command. The sending node, which has the key and the deadline, then looks the leader up again.
//
// # Errors
//
// Every error but raftlog.ErrOutcomeUnknown guarantees that nothing was proposed. The outcome is unknown when
// the last byte of a frame was written and no answer came, because the connection was lost or the deadline passed. A
// partly written frame counts as not sent, since the peer never submits an incomplete frame. The outcome is also
// unknown for the commands whose results did not fit into the answer; the sender gets them by another attempt.
//
// # Frames
//
//	offset  bytes  field
//	0       4      length of the body, big endian; 1 to MaxFrameBytes
//	4       4      CRC32C of the body, big endian
//	8       …      the body: one msgpack array
//
//	type               body
//	1 request          [version, 1, frame id, partition, remaining ms, n, n commands …]
//	2 answer           [version, 2, frame id, decided, code, decided results …]
//	3 exchange         [version, 3, frame id, payload]
//	4 exchange answer  [version, 4, frame id, payload]
//	5 ping             [version, 5, frame id]
//	6 pong             [version, 6, frame id]
//
// Package command encodes the commands and results. Numbers of a head are written with a fixed width, so that they can
// be filled in last. The reader accepts every width. The frame has a checksum because TCP's has 16 bits and misses
// about one in 65,536 errors (Stone and Partridge, "When the CRC and TCP checksum disagree", SIGCOMM 2000), and a
// corrupted seat number must not reach the log. With the CPU's instruction the checksum costs less than copying the
// bytes. A request carries the remaining time instead of a deadline, since clocks differ.
//
//	code  the asking side's error      code  the asking side's error
//	0     none: all is decided         5     ErrUnreachable (not taken)
//	1     raftlog.ErrNotLeader         6     ErrUnreachable (came too late)
//	2     raftlog.ErrOverloaded        7     ErrMalformed
//	3     raftlog.ErrOutcomeUnknown    8     raftlog.ErrTooLarge
//	4     raftlog.ErrHalted            else  raftlog.ErrOutcomeUnknown
//
// # Connections
//
// A client has two connections: one for ordinary commands, exchanges and pings, and one for charts, so that 34 MiB
// never delay a hold. Each is dialled on first use and then kept, with a random, growing pause between failed dials.
// Batches wait for the first dial, and for the first redial after a stable connection. While dials fail, everything is
// refused at once. When a connection is lost, its queued batches fail instead of waiting for the next connection, since
// the leader may have changed by then.
//
// # Limits
//
//	MaxFrameCommands               1,024     commands of a frame, and of a batch (a batch is never divided)
//	MaxPackedBytes                 256 KiB   a frame that has reached it takes no further batch
//	MaxFrameBytes                  34 MiB    and 4 KiB: a frame with one lone chart
//	maxAnswerBytes                 8 MiB     an answer that has reached it takes no further result
//	command.MaxResultsBytes        32 MiB    large results that wait for one connection's writer; then they are dropped
//	MaxExchangeBytes               256 KiB   payload of an exchange
//	ClientOptions.ForwardCommands  16,384    commands under way to one peer; then ErrOverloaded
//	ServeOptions.Commands          16,384    commands under way of one connection; then ErrOverloaded
//	maxExchanges                   64        exchanges under way to one peer
//	maxUnread                      16,384    refusals and pongs that wait for a peer that does not read; then it is cut
//	writeTimeout                   15 s      one Write
//	silenceLimit                   3 s       a peer that owes answers and does not even answer a ping
//
// Commands do not wait that long for a frozen leader: their node calls Client.Abandon once it knows of another.
//
// A frame's buffer grows as its bytes arrive, and is never allocated from its length field alone. Received bytes are
// never overwritten or pooled, since decoded strings alias them in results, views and answers (frameReader).
//
// # Goroutines
//
// A Client has two goroutines per used connection, one that dials and writes and one that reads, plus a sweep for
// deadlines, silence and gauges. Client.Close waits for all of them. Serve reads on the caller's goroutine and waits
// for one more, which writes. Done of a forwarded batch runs on the connection's or the sweep's goroutine. Done of a
// served batch only queues the answer.
//
// Locks: connection.mu and session.mu are leaves; no batch is ended, and nothing called, with one held.
package link
