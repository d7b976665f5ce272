package httpapi

import (
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/cluster"
)

// A read does not go through the log. It is answered from a view, an immutable copy of an event's state. This file
// finds a view that is fresh enough, and answers with ETags.

// These are the values of the headers Cache-Control and Vary. no-cache lets any cache store a view of an event, but the
// cache must ask the node before each use whether it is still current.
var (
	cacheControl = []string{"no-cache"}
	varyByFormat = []string{"Accept, Accept-Encoding"}
)

// viewForRead returns the event in the path and the view that the query asks for, or refuses the request and returns
// nil. further lists other allowed parameters.
func (a *api) viewForRead(r *request, further ...string) (*actors.Event, *actors.View) {
	key := r.event()
	want := r.freshness(further...)
	if r.problem != nil {
		return nil, nil
	}

	if !want.strong {
		r.setAge(a.node.Leaderless(a.node.PartitionOf(key)))
	}

	// The usual read has neither consistency=strong nor min_revision, and takes any recent view. An event that this
	// node does not know needs the slow path below.
	if !want.strong && !want.hasRevision {
		if e, found := a.node.Event(key); found {
			return e, e.Recent(r.Request.Context())
		}
	}

	e, v, p := a.waitForView(r.Request.Context(), key, want)
	if p != nil {
		r.refuse(p)
		return nil, nil
	}
	return e, v
}

// setAge sets the header Age to the time without a leader, during which other nodes may have sold. It ignores times
// below a second, which an ordinary election may take.
func (r *request) setAge(leaderless time.Duration) {
	if leaderless >= time.Second {
		r.Writer.Header().Set("Age", strconv.Itoa(int(leaderless.Seconds())))
	}
}

// waitForView waits, for a limited time, until this node's view is as fresh as the reader wants. If the wanted revision
// does not exist, it returns the newest view together with the problem.
func (a *api) waitForView(ctx context.Context, key string, want freshness) (*actors.Event, *actors.View, *problem) {
	if want.strong {
		bound, cancel := context.WithTimeout(ctx, a.limits.RequestTimeout)
		defer cancel()
		if err := a.node.ReadBarrier(bound, key); err != nil {
			return nil, nil, problemOfError(err, timeoutNoLeader)
		}
	}

	bound, cancel := context.WithTimeout(ctx, a.limits.RevisionWait)
	defer cancel()
	e, p := a.eventForRead(bound, key, want)
	if p != nil {
		return nil, nil, p
	}

	v, err := awaitView(bound, e, want)
	if err == nil {
		return e, v, nil
	}

	// After a timeout, a strong read tells whether this node was behind or the revision does not exist.
	if want.revision > 0 && errors.Is(err, context.DeadlineExceeded) {
		if event, newest := a.tryStrongRead(ctx, key); newest != nil {
			return event, newest, checkReached(newest, want.revision)
		}
	}
	return nil, nil, problemOfWait(e, err)
}

// eventForRead returns the event that waitForView reads. A stale node must not cause a 404, so it catches up before it
// calls the event unknown. A strong read has done so already.
func (a *api) eventForRead(ctx context.Context, key string, want freshness) (*actors.Event, *problem) {
	e, found := a.node.Event(key)
	if !found && !want.strong {
		if err := a.node.ReadBarrier(ctx, key); err != nil && !errors.Is(err, cluster.ErrUnknownEvent) {
			return nil, problemOfError(err, timeoutNoLeader)
		}
		e, found = a.node.Event(key)
	}
	if !found {
		return nil, &problem{code: codeUnknownEvent}
	}
	return e, nil
}

// awaitView waits until the event's actor has published a view that is fresh enough.
func awaitView(ctx context.Context, e *actors.Event, want freshness) (*actors.View, error) {
	if want.strong {
		v, err := e.Fresh(ctx)
		if err != nil {
			return nil, err
		}
		if v.Revision() >= want.revision {
			return v, nil
		}
	}
	return e.ViewAt(ctx, want.revision)
}

// tryStrongRead returns an event and a view with all earlier decisions, or nil if that fails within RevisionWait.
func (a *api) tryStrongRead(ctx context.Context, key string) (*actors.Event, *actors.View) {
	ctx, cancel := context.WithTimeout(ctx, a.limits.RevisionWait)
	defer cancel()
	e, v, p := a.waitForView(ctx, key, freshness{strong: true})
	if p != nil {
		return nil, nil
	}
	return e, v
}

// checkReached returns the problem of a view that is below a revision, or nil.
func checkReached(v *actors.View, revision uint64) *problem {
	if v.Revision() < revision {
		return notReached(v.Revision())
	}
	return nil
}

// notReached returns the problem for a min_revision that the event has not reached.
func notReached(revision uint64) *problem {
	shown := strconv.FormatUint(revision, 10)
	return &problem{code: codeNotReached, detail: "The event is at revision " + shown + ", below min_revision."}
}

// problemOfWait returns the problem of a read whose wait failed.
func problemOfWait(e *actors.Event, err error) *problem {
	if errors.Is(err, actors.ErrHalted) {
		return &problem{code: codeHalted}
	}
	if errors.Is(err, actors.ErrGone) {
		return &problem{code: codeUnknownEvent}
	}
	shown := strconv.FormatUint(e.Latest().Revision(), 10)
	return &problem{
		code:   codeNoLeader,
		detail: "This node is at revision " + shown + " of the event and did not catch up in time.",
	}
}

// getAvailability handles GET /v1/events/{event}/availability.
func (a *api) getAvailability(r *request) { a.answerView(r, "availability", encodeAvailability) }

// getSeats handles GET /v1/events/{event}/seats.
func (a *api) getSeats(r *request) {
	a.recordLook(r) // for a later replay, if requests are being recorded
	a.answerView(r, "seats", encodeSeats)
}

// answerView answers with what encode writes of the event's view. The bytes are cached in the view, under the name, so
// that all readers with the same allotments and format share them.
func (a *api) answerView(r *request, name string, encode func(*writer, string, *actors.View)) {
	e, v := a.viewForRead(r, paramAllotments)
	allotments := a.readAllotments(r, v)
	if r.problem != nil {
		return
	}

	name = cacheKey(name, allotments)
	msgpack, _ := answersMsgpack(r.Request)
	zipped := acceptsGzip(r.Request)
	a.setPosition(r, e.ShownUpTo(v), v.Revision()) // tells the client from where in the log it can follow changes
	if r.notModified(etag(e.Key(), v, name, msgpack, zipped), cacheControl) {
		return
	}

	const zippedKey = false // one cached encoding has both the plain and the gzipped bytes
	encoded := v.Encoding(name+formatSuffix(msgpack, zippedKey), func(v *actors.View) []byte {
		w := &writer{Msgpack: msgpack} // not pooled: the view keeps the bytes
		encode(w, e.Key(), shownTo(v, allotments))
		return w.Bytes
	})

	content := encoded.Plain
	if zipped {
		content = encoded.Gzip()
		r.Writer.Header().Set("Content-Encoding", "gzip")
	}
	send(r.Context, http.StatusOK, mediaOf(msgpack), content)
}

// notModified sets the cache headers, and answers 304 if the client's copy is current.
func (r *request) notModified(tag string, cache []string) bool {
	h := r.Writer.Header()
	h["Cache-Control"] = cache
	h["Vary"] = append(h["Vary"], varyByFormat...)
	h.Set("ETag", tag)
	if !matchesETag(r.Request, tag) {
		return false
	}
	r.Writer.WriteHeader(http.StatusNotModified)
	r.Writer.WriteHeaderNow()
	return true
}

// etag identifies one representation of an event at one revision, on every node alike. The plan's hash distinguishes
// events with the same name in different clusters.
func etag(event string, v *actors.View, name string, msgpack, zipped bool) string {
	plan := v.Plan().Hash()
	var digest xxhash.Digest
	digest.Reset()
	_, _ = digest.WriteString(event) // a hash never fails
	_, _ = digest.WriteString("\x00" + name)
	_, _ = digest.Write(plan[:])

	var sum [8]byte
	b := append(make([]byte, 0, 64), '"')
	b = hex.AppendEncode(b, digest.Sum(sum[:0]))
	b = strconv.AppendUint(append(b, '-'), v.Revision(), 10)
	b = append(b, formatSuffix(msgpack, zipped)...)
	return string(append(b, '"'))
}

func formatSuffix(msgpack, zipped bool) string {
	suffix := ".json"
	if msgpack {
		suffix = ".msgpack"
	}
	if zipped {
		suffix += ".gz"
	}
	return suffix
}
