package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/body"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/raftlog/journal"
)

// Each node keeps a journal of what the entries of a partition's log have changed. This file serves that journal to
// clients that follow it: page by page, or as server-sent events. encode_change.go writes the single changes.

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

// position is where a follower of changes resumes. In the text 151-86.b6912829, the index of the log entry is 151, the
// event's revision is 86, and the history is b6912829. Changes up to that revision are skipped, so an index that is too
// early is harmless. The history names the cluster's log, because after a restore from a backup the same index means
// other changes.
type position struct {
	index    uint64
	revision int64  // or unknownRevision
	history  string // "" = an older position without a history
}

// unknownRevision is the revision of a position that has none.
const unknownRevision = -1

// parsePosition reads index[-revision][.history].
func parsePosition(text string) (p position, ok bool) {
	text, p.history, _ = strings.Cut(text, ".")
	index, revision, hasRevision := strings.Cut(text, "-")
	p.revision = unknownRevision

	var err error
	p.index, err = strconv.ParseUint(index, 10, 63)
	if err != nil {
		return p, false
	}
	if !hasRevision {
		return p, true
	}

	p.revision, err = strconv.ParseInt(revision, 10, 64)
	if err != nil {
		return p, false
	}
	return p, p.revision >= unknownRevision
}

func (p position) append(b []byte) []byte {
	b = strconv.AppendUint(b, p.index, 10)
	if p.revision >= 0 {
		b = strconv.AppendInt(append(b, '-'), p.revision, 10)
	}
	if p.history != "" {
		b = append(append(b, '.'), p.history...)
	}
	return b
}

func (p position) String() string { return string(p.append(make([]byte, 0, 48))) }

// setPosition sets the headers for the answer's revision and for the position to follow changes from. The answer shows
// everything up to the log index.
func (a *api) setPosition(r *request, index, revision uint64) {
	r.setRevision(revision)
	at := position{index: index, revision: int64(revision), history: a.node.History()}
	r.Writer.Header().Set(headerPosition, at.String())
}

// nameCaller puts the caller's name and the request's id into a command, so that the journal shows who made the change.
func (a *api) nameCaller(who *identity, requestID string, c *command.Command) {
	by, id := &c.Request.By, &c.Request.RequestID
	if c.Create != nil {
		by, id = &c.Create.By, &c.Create.RequestID
	}

	*by = who.name()
	*id = requestID
	if len(*by) > seatmap.MaxCallerBytes {
		*by = ""
	}

	// During an upgrade, the command goes without its caller, so that older members can still read it.
	if (*by != "" || *id != "") && a.node.Permits(c) != nil {
		*by, *id = "", ""
	}
}

// changeReader is a client that follows the changes of a partition, or of one of its events. Comments here call it a
// follower, and its variables are named f. It has nothing to do with a follower in Raft.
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

// keepsRights reports whether a follower of an event still has the rights with which its stream began.
func (a *api) keepsRights(r *request, reader *changeReader) bool {
	who := a.identify(r.Context)
	needed := need{route: eventChangesRoute, role: ops.Reader, traits: forPartners, event: reader.event}
	isAllowed := who.unrestricted || who.mode != access.On || a.authorize(&who, needed) == nil
	return isAllowed && who.partner == reader.partner && who.seesBuyers() == reader.seesBuyers
}

// answerChanges sends the next page in the client's preferred format. about writes the fields that say whose changes
// these are.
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
		a.sendChanges(r, reader)
		return
	}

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

// checkPosition refuses a position from another cluster, or from this cluster before a restore or a new founding: the
// client would miss changes and keep others that never happened here. A position that the log never reached is also
// foreign. If the node cannot tell, for example without a leader, the position is accepted.
func (a *api) checkPosition(ctx context.Context, reader *changeReader) *problem {
	if reader.at.index > 0 && !a.node.HasHistory(reader.at.history) {
		return &problem{code: codeHistoryChanged}
	}

	bound, cancel := context.WithTimeout(ctx, a.limits.RevisionWait)
	defer cancel()
	reached, err := a.node.Reached(bound, reader.partition, reader.at.index)
	if err != nil {
		return nil // this node cannot tell
	}

	// The event must have reached the position's revision, too.
	if reached && reader.event != "" && reader.at.revision > 0 {
		_, _, p := a.waitForView(ctx, reader.event, freshness{revision: uint64(reader.at.revision)})
		reached = p == nil || p.code != codeNotReached
	}
	if !reached {
		return &problem{code: codeHistoryChanged}
	}
	return nil
}

// preferredMedia returns the client's preferred media type, the first one on a tie, or "" if none is acceptable.
func preferredMedia(r *http.Request, formats []string) (media string) {
	header := strings.Join(r.Header["Accept"], ",")
	if header == "" {
		return formats[0]
	}

	best := 0.0
	for _, format := range formats {
		if q := acceptWeight(header, format); q > best {
			media, best = format, q
		}
	}
	return media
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

// sendChanges streams an event's changes as server-sent events. It ends when the client disconnects, the node drains,
// the key is revoked or changed, or the next changes were deleted. The client then reconnects, here or elsewhere.
func (a *api) sendChanges(r *request, reader *changeReader) {
	if a.isDraining() {
		r.refuse(&problem{code: codeDraining})
		return
	}

	// The first page is read without waiting, and before the answer begins, so that its error can still be a refusal.
	var stream *eventStream
	for reader.wait = 0; !a.isDraining() && r.Request.Context().Err() == nil; reader.wait = a.limits.StreamKeepAlive {
		w := body.NewWriter(notMsgpack)
		err := a.nextPage(r.Request.Context(), reader, w, mediaEvents)
		if err != nil {
			w.Free()
			if stream == nil {
				r.refuse(a.changesProblem(r, err))
			}
			return
		}

		// The rights are checked after the wait, since the key may have changed during it.
		if stream == nil {
			stream = a.streamEvents(r)
		} else if !a.keepsRights(r, reader) {
			w.Free()
			return
		}

		if len(w.Bytes) == 0 {
			// Send an id without an event, so that a client that reconnects resumes here and not at the last change.
			w.Bytes = append(w.Bytes, "id:"...)
			w.Bytes = reader.at.append(w.Bytes)
			w.Bytes = append(w.Bytes, "\n\n"...)
		}
		err = stream.write(w.Bytes)
		w.Free()
		if err != nil {
			return
		}
	}
}
