// Package httpserver creates and runs every HTTP server of node, shop and relay, so that no client can stop a program.
//
//	port ─▶ Accept (a Slot for each connection) ─▶ Options.Front ─▶ net/http ─▶ exchange ─▶ handler
//
// # Timeouts
//
// New sets all timeouts: header, body, answer, idle, and HTTP/2's for a client that does not read. With Options.Paced,
// the timeouts of body and answer apply to each 32 KiB, so that slow transfers and live streams go on while they move.
// On other servers a handler that streams sets its own deadlines.
//
// A test shortens the timeouts of a built program with a linker flag. No timeout is then longer than its value:
//
//	go build -ldflags '-X github.com/parterre/parterre/internal/httpserver.longestTimeout=3s'
//
// # A full port
//
// Each listener gets a share of the process's Budget of open files. At any time a connection is in one of three states:
//
//	deciding    a handler runs, and does not wait for the client
//	waiting     for the client: it is idle, or the rest of a request is missing, or an answer is not read
//	streaming   a live stream waits for news: server-sent events, or a handler that called Streams
//
// A full port closes the connection that has waited longest, once it has waited for minWait. If there is none, and
// streams have more than half of the port, it closes the oldest stream. It never closes a deciding connection. The
// newcomer waits meanwhile, and is refused only if the port has had no room for fullPatience.
//
// # Smuggling
//
// A slot follows the HTTP/1 input that net/http reads, also through TLS. No request is served after an ambiguous one,
// such as one with two lengths (framing.go).
//
// # HTTP/2
//
// A connection may have MaxStreams streams. The port bounds the memory of the streams that wait for their clients: it
// first refuses to wait for further bodies, and then closes a connection, even a deciding one (streams.go). That also
// holds for the streams that net/http answers without a handler (unseen.go).
//
// # Shutdown
//
// Shutdown finishes the requests under way. It ends live streams, and cuts clients that stall for drainPatience.
//
// # Metrics
//
// By port: parterre_http_open_connections, parterre_http_connections_limit, parterre_http_cut_connections_total and
// parterre_http_refused_connections_total.
//
// # Locks
//
// port.mu is taken before Slot.mu, and unseenStreams.mu is held alone. No connection is closed while one is held.
package httpserver
