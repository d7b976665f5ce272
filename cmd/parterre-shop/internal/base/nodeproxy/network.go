package nodeproxy

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/parterre/parterre/httpapi/client/silence"
)

// maxRepeatedBytes bounds a body that is kept so that it can be sent again. The pages' request bodies are much smaller.
const maxRepeatedBytes = 64 << 10

// RoundTrip sends a request to the node that answered last, and streams to all nodes in turn. If that node cannot be
// reached or is silent, the others are asked, provided that asking twice is harmless. Otherwise the next request goes
// to the next node.
func (n *Nodes) RoundTrip(r *http.Request) (answer *http.Response, err error) {
	n.begin.Do(n.beginWatch)
	body, repeatable, err := keepBody(r)
	if err != nil {
		return nil, err
	}
	next := &n.next
	if isStream(r) { // each node limits its streams
		next = new(atomic.Uint32)
		next.Store((n.streams.Add(1) - 1) % uint32(len(n.bases)))
	}
	at := int(next.Load())
	for range n.bases {
		at = n.watch.Next(n.bases, at)
		if answer, err = n.send(r, body(), n.bases[at]); err == nil {
			next.Store(uint32(at))
			break
		}
		if r.Context().Err() != nil { // the browser has left, which says nothing about the node
			break
		}
		at++
		next.Store(uint32(at))
		if !repeatable {
			break
		}
	}
	return answer, err
}

// isStream reports whether a request is for a live map, or for a waiting visitor's events.
func isStream(r *http.Request) bool {
	return strings.HasSuffix(r.URL.Path, "/live") || strings.HasSuffix(r.URL.Path, "/me/events")
}

func (n *Nodes) beginWatch() {
	for _, endpoint := range n.Endpoints {
		if !strings.Contains(endpoint, "://") { // as the client takes it
			endpoint = "http://" + endpoint
		}
		n.bases = append(n.bases, endpoint)
	}
	n.watch = silence.New(n.bases, n.Network)
}

func (n *Nodes) send(r *http.Request, body io.ReadCloser, endpoint string) (*http.Response, error) {
	node, err := url.Parse(endpoint)
	if err != nil {
		return nil, err
	}
	to := httputil.ProxyRequest{In: r, Out: r.Clone(r.Context())}
	to.SetURL(node)
	to.Out.Body = body
	return n.watch.RoundTrip(to.Out)
}

// keepBody returns a function that gives the request's body, and whether the request may be sent more than once: a
// read, or a write with an idempotency key and a small body.
func keepBody(r *http.Request) (body func() io.ReadCloser, repeatable bool, err error) {
	harmless := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Header.Get("Idempotency-Key") != ""
	if r.Body == nil || !harmless || r.ContentLength < 0 || r.ContentLength > maxRepeatedBytes {
		return func() io.ReadCloser { return r.Body }, harmless && r.Body == nil, nil
	}

	kept, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, false, err
	}
	return func() io.ReadCloser { return io.NopCloser(bytes.NewReader(kept)) }, true, nil
}
