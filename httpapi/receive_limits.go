package httpapi

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
)

// This file limits the memory of long request bodies that are still arriving, for the node and for each client. So slow
// senders cannot use up the node's memory.

// These errors mean that incomplete bodies have reached the node's or one client's memory limit.
var (
	errNodeArrivalLimit   = errors.New("httpapi: too much is arriving")
	errClientArrivalLimit = errors.New("httpapi: too much is arriving of one client")
)

// arrivalCounter counts the received bytes of long incomplete bodies, in total and by client.
type arrivalCounter struct {
	perClient atomic.Int64 // the limit on one client's bytes, which is called its share

	mu      sync.Mutex // no other lock is taken under it
	bytes   int64
	clients map[string]int64
}

// add adds bytes, which may be negative, to the counts. It returns an error if the total exceeds limit, or the client's
// count exceeds its share. The bytes are counted in that case, too, so the caller must always subtract them again.
func (s *arrivalCounter) add(client string, bytes, limit int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.bytes += bytes
	s.clients[client] += bytes
	if s.clients[client] == 0 {
		delete(s.clients, client)
	}

	switch {
	case bytes < 0: // subtracting never fails
	case s.bytes > limit:
		return errNodeArrivalLimit
	case s.clients[client] > s.perClient.Load():
		return errClientArrivalLimit
	}
	return nil
}

// arrivingBody is a body that is being received. Until it ends, its bytes beyond the first 8 KiB count against
// Limits.ArrivingBytes and the client's share.
type arrivingBody struct {
	io.ReadCloser
	a              *api
	request        *request
	client         string // an API key, or an address; known once something is counted
	bytes, counted int64  // all bytes that were read, and those of them that are counted in a.arriving
}

func (b *arrivingBody) Read(into []byte) (int, error) {
	n, err := b.ReadCloser.Read(into)
	b.bytes += int64(n)

	if more := b.bytes - trustedBytes - b.counted; more > 0 {
		if b.counted == 0 {
			b.client = b.request.sender()
		}
		b.counted += more
		if tooMuch := b.a.arriving.add(b.client, more, b.a.limits.ArrivingBytes); tooMuch != nil {
			return n, tooMuch
		}
	}
	return n, err
}

// end subtracts what was counted for the body.
func (b *arrivingBody) end() {
	if b.counted > 0 {
		b.a.arriving.add(b.client, -b.counted, 0) // a subtraction ignores the limit, and cannot fail
	}
}

// sender returns the API key or address that a request is counted by.
func (r *request) sender() string {
	if r.who.rejection == nil && r.who.key != nil && r.who.desk == nil { // a valid API key, and not the token of a desk
		return "key " + r.who.key.Name
	}
	return clientOf(r.Context)
}
