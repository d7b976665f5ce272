// Package parterre lets a comparison drive Parterre through the same interface as the other systems. It runs three
// nodes on this machine, each of which fsyncs its copy, and drives them over HTTP.
//
// Single requests go through bench/wire, the bench's raw HTTP/1.1 client. Connections start at all three nodes, and
// move to the leader if the answers name it, except in the mode HTTPStay. Every request has an idempotency key; 429,
// 503, 504 and broken connections are retried with the same key, and counted.
//
// With Peer.Ordinary, single requests go through net/http instead, and stay at their node.
//
// Batches and streams go through bench/many, which runs its own load loop. Streams use msgpack and connect to the
// leader first. Clients share the streams; a trial finds the best number of streams.
//
// Pipelined requests go through bench/peers/pipeline, as Redis's do.
//
// Imports: bench/nodes, bench/wire, bench/many and httpapi/client; no other system's driver.
package parterre
