package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/body"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/raftlog/journal"
)

// Each node keeps a journal of what the entries of a partition's log have changed. This file serves that journal to
// clients that follow it: page by page, or as server-sent events (changes_stream.go). encode_change.go writes the
// single changes.

const (
	changesRoute      = "/v1/changes"
	eventChangesRoute = "/v1/events/:event/changes"
	headerPosition    = "Parterre-Position"
	mediaCloudEvents  = "application/cloudevents-batch+json"
	// changesPageBytes is the size after which a page ends at the next end of an entry.
	changesPageBytes = 256 << 10
	// changesReadBytes limits the bytes read for one page, most of which may be filtered out.
	changesReadBytes = 16 << 20
	maxChangesWait   = 30 // seconds
)

// changeReader is a client that follows the changes of a partition, or of one of its events.
type changeReader struct {
	partition   uint32
	journal     *journal.Journal
	event       string            // "" = all that may be seen
	allowsEvent func(string) bool // reports whether it may see an event
	seesBuyers  bool              // may see buyers, references and callers
	partner     string            // the only account whose holds and orders it may see; "" = all
	at          position
	wait        time.Duration
}

// getChanges handles GET /v1/changes: what was changed in one partition, in the order of its log.
func (a *api) getChanges(r *request) {
	values := r.query("partition", "after", "wait")
	partition, err := strconv.ParseUint(values.Get("partition"), 10, 32)
	if err != nil || partition >= uint64(a.node.Partitions()) {
		r.refuse(invalid("partition", "must be from 0 to "+strconv.Itoa(a.node.Partitions()-1)))
	}

	reader := a.newChangeReader(r, uint32(partition), values.Get("after"), values.Get("wait"))
	reader.at.revision = unknownRevision // a revision applies to a single event only

	a.answerChanges(r, reader, func(w *writer) {
		w.Integer("partition", int64(partition))
		w.Integer("partitions", int64(a.node.Partitions()))
	})
}

// getEventChanges handles GET /v1/events/{event}/changes, also as server-sent events.
func (a *api) getEventChanges(r *request) {
	event := r.event()
	values := r.query("after", "wait")
	after := values.Get("after")
	if last := r.GetHeader(headerLastEvent); last != "" {
		after = last // a browser is reconnecting
	}

	// This node may not know a new event yet. waitForView catches up before it calls the event unknown.
	if r.problem == nil {
		if _, found := a.node.Event(event); !found {
			_, _, p := a.waitForView(r.Request.Context(), event, freshness{})
			r.refuse(p)
		}
	}

	reader := a.newChangeReader(r, a.node.PartitionOf(event), after, values.Get("wait"))
	reader.event = event
	a.answerChanges(r, reader, func(w *writer) { w.Text("event", event) })
}

// newChangeReader returns a reader with the caller's rights. It refuses the request if a parameter is invalid.
func (a *api) newChangeReader(r *request, partition uint32, after, wait string) *changeReader {
	reader := &changeReader{
		partition: partition, journal: a.node.Changes(partition),
		allowsEvent: r.who.listFilter((*access.Grant).AllowsEvent),
		seesBuyers:  r.who.seesBuyers(), partner: r.who.partner,
	}
	if reader.journal == nil {
		r.refuse(&problem{code: codeChangesGone, detail: "This node records no changes."})
	}

	var ok bool
	if reader.at, ok = parsePosition(after); !ok && after != "" {
		r.refuse(invalid("after", "must be a position that an answer named"))
	}

	seconds, err := strconv.Atoi(wait)
	if wait != "" && (err != nil || seconds < 0 || seconds > maxChangesWait) {
		r.refuse(invalid("wait", "must be a whole number of seconds from 0 to 30"))
	}
	// The wait must end well before the server's deadline for writing the answer.
	reader.wait = min(time.Duration(seconds)*time.Second, httpserver.Timeout(WriteTimeout)/2)
	return reader
}

// seesBuyers reports whether the caller may see buyers, references and callers in changes. A seller may. So may an
// unrestricted caller, and everybody while the cluster does not enforce keys.
func (who *identity) seesBuyers() bool {
	return who.unrestricted || who.mode != access.On || who.key.Has(ops.Seller)
}

// answerChanges sends the next page, or a stream of changes, in the client's preferred format. encodeScope writes the
// fields that name the partition or event.
func (a *api) answerChanges(r *request, reader *changeReader, encodeScope func(*writer)) {
	formats := []string{mediaJSON, mediaMsgpack, mediaCloudEvents}
	if reader.event != "" {
		formats = append(formats, mediaEvents)
	}
	media := preferredMedia(r.Request, formats)
	if media == "" {
		r.refuse(&problem{code: codeNotAcceptable, detail: "Changes are " + strings.Join(formats, ", ") + "."})
	}

	if r.problem == nil {
		r.refuse(a.checkPosition(r.Request.Context(), reader))
	}
	if r.problem != nil {
		return
	}

	reader.at.history = a.node.History()
	if media == mediaEvents {
		a.streamChanges(r, reader)
		return
	}
	a.sendChangesPage(r, reader, media, encodeScope)
}

// sendChangesPage answers with the next page. For CloudEvents that is a bare array, and otherwise an object.
func (a *api) sendChangesPage(r *request, reader *changeReader, media string, encodeScope func(*writer)) {
	w := body.NewWriter(media == mediaMsgpack)
	defer w.Free()
	if media == mediaCloudEvents {
		w.Bytes = append(w.Bytes, '[')
	} else {
		w.BeginObject()
		encodeScope(w)
		encodeAccount(w, reader.partner)
		w.BeginArray("changes")
	}

	if reader.wait > 0 {
		httpserver.Streams(r.Writer, nil) // tells the server that this client comes back if its wait is cut
	}
	if err := a.nextPage(r.Request.Context(), reader, w, media); err != nil {
		r.refuse(a.changesProblem(r, err))
		return
	}

	next := reader.at.String()
	if media == mediaCloudEvents {
		w.Bytes = append(w.Bytes, ']')
	} else {
		w.EndArray()
		w.Name("next")
		w.Plain([]byte(next))
		w.EndObject()
	}

	r.Writer.Header().Set(headerPosition, next)
	send(r.Context, http.StatusOK, []string{media}, w.Bytes)
}

// changesProblem returns the problem of a failed read of the journal, or nil. If the changes were deleted, it also sets
// the header to the oldest position that is left.
func (a *api) changesProblem(r *request, err error) *problem {
	if err == nil {
		return nil
	}
	if gone, ok := errors.AsType[*journal.GoneError](err); ok {
		oldest := position{index: gone.First, revision: unknownRevision, history: a.node.History()}
		r.Writer.Header().Set(headerPosition, oldest.String())
		return &problem{code: codeChangesGone}
	}
	return a.failed(err, timeoutNoLeader, "changes cannot be read", r.failureAttrs()...)
}

// nextPage writes the next changes. If there are none, it waits as long as the reader asked.
func (a *api) nextPage(ctx context.Context, reader *changeReader, w *writer, media string) error {
	ctx, cancel := context.WithTimeout(ctx, reader.wait)
	defer cancel()

	lengthBefore := len(w.Bytes)
	for {
		if err := reader.encodePage(w, media); err != nil {
			return err
		}
		if len(w.Bytes) > lengthBefore || ctx.Err() != nil || a.isDraining() {
			return nil
		}
		a.waitForChange(ctx, reader)
	}
}

// waitForChange returns when the partition has changed, ctx ends, or the node is about to leave.
func (a *api) waitForChange(ctx context.Context, reader *changeReader) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	guard.Task(a.logger, "waiting for a drain").Go(func() {
		select {
		case <-a.draining:
			cancel()
		case <-ctx.Done():
		}
	})

	reader.journal.Wait(ctx, reader.at.index)
}

// encodePage writes the next page of visible changes, up to the end of an entry.
func (reader *changeReader) encodePage(w *writer, media string) error {
	lengthBefore := len(w.Bytes)
	readBytes := 0
	var decodeErr error

	// Partial result: the entries before an error are in w already, so the position must move past them.
	next, err := reader.journal.Read(reader.at.index, func(e journal.Entry) bool {
		decodeErr = actors.EachChange(e.Changes, reader.event, func(event string, c *seatmap.Change) {
			isKnown := reader.event != "" && int64(c.Revision) <= reader.at.revision
			if isKnown || !reader.shows(event, c) {
				return
			}
			if reader.event != "" {
				reader.at.revision = int64(c.Revision)
			}
			reader.encode(w, media, event, &e, c)
		})
		readBytes += len(e.Changes)
		return decodeErr == nil && len(w.Bytes)-lengthBefore < changesPageBytes && readBytes < changesReadBytes
	})
	reader.at.index = next

	if _, gone := errors.AsType[*journal.GoneError](err); gone && len(w.Bytes) > lengthBefore {
		return nil // send the available changes first
	}
	return errors.Join(err, decodeErr)
}
