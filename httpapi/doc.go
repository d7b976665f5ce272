// Package httpapi owns Parterre's HTTP contract: what a request looks like, what is refused before anything is asked of
// the cluster, and what an answer looks like. It decides nothing about seats.
//
// The path of a request (request.go):
//
//	observe     count it, time it, turn a panic into a 500 (metrics.go)
//	origins     refuse cross-origin writes from browsers with 403 (origins.go)
//	identify    find the sender: an API key, a buyer token, or the node's own machine (caller.go)
//	authorize   check permissions, also for each operation of a batch or stream (authorize.go)
//	header      check the header, and answer 429 if the route's class is full, before the body is read
//	receive     read the whole body first, so that a slow sender takes no slot (receive.go)
//	admit       take a slot in the class, or answer 429 (admission.go)
//	handle      the route's handler; routes are in one table (routes.go)
//	  read      path, query, key and body; an unknown field or a wrong type is 422 (params.go, decode_fields.go)
//	  check     the buyer, an override, allotments and the waiting room's pass, for every kind of route (check.go)
//	  decide    the cluster decides; ctx ends after Limits.RequestTimeout (decide.go)
//	  answer    JSON or msgpack by Accept, in one Write, with Content-Length
//	refuse      if any step set the request's problem, send it as problem+json
//
// Two servers call these handlers. Package http1 serves ordinary HTTP/1.1 requests, and defines which these are;
// net/http serves all others, and HTTP/2. Both use the same handlers, so nothing here exists twice. Routes that
// write in pieces or wait without a limit are marked as streamed, and always go to net/http. ServeTogether
// (pipeline.go) serves requests that arrive together on a connection: each handler runs as if alone, and their commands
// travel as one cluster.Many.
//
// Boundaries: Nothing below this package knows HTTP. Nothing here reads a clock for a decision, keeps state about an
// event between two requests, or knows Raft. Problems' texts and statuses are only in problems.txt, from which /errors
// and docs/ERRORS.md are made; explain.go adds details from the event. The contract is only in openapi.json, against
// which the tests check every request and answer. Package client shares no code with this one on purpose: it is the
// contract seen from the other side.
//
// Formats. One decoder and one encoder per body serve both JSON and msgpack: see package body. Strings of a body alias
// one immutable copy of it, because a command may outlive its request (a retry inside the node, or a caller that has
// left). Buffers of answers are pooled, because an answer never outlives its request.
//
// Batches and streams carry many operations in one request. An operationReader reads them without copying, and sorts
// them by partition. The commands of one partition travel as one cluster.Many, and each operation is answered as on its
// own route (outcome.go). Only here do strings point into reused memory: a batch's body and a stream's buffers are
// reused only after all their operations have ended. See the type stream for a stream's costs and limits.
//
// Live seat maps. A follower is a client that receives a seat map's changes as they happen. While an event has
// followers, one goroutine compares its views and encodes the differences, once for all followers (live_map.go). Each
// follower has a goroutine that writes. These are woken in small groups, and less often as their number grows, so that
// processors stay free for holds.
//
// Classes. Each route belongs to a class, and each class has a number of slots, which is how many of its requests may
// be under way at once. (These are not the slots of a seat map.) New demand (holds, sales) has its own class, so that a
// rush cannot starve readers, or buyers who already hold or bought something. Reads of single holds and orders have
// another. Waiting rooms have their own classes for joining, polling and events, and followers of seat maps have one
// too. Large bodies (charts, blocks) have few slots, which bounds their memory; so do batches, streams and lists. Each
// operation of a batch counts in its class. Operations of streams have a separate limit, a quarter of which is closed
// to new demand. The type Limits lists every bound.
//
// Lock order: no lock of this package is held while another is taken.
package httpapi
