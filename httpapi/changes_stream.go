package httpapi

import (
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/body"
)

// This file sends the changes of one event as server-sent events. changes.go reads them from the journal, page by page.

// streamChanges sends changes until the client disconnects, the node drains, the key is revoked or changed, or the next
// changes were deleted. The client then reconnects, here or elsewhere.
func (a *api) streamChanges(r *request, reader *changeReader) {
	if a.isDraining() {
		r.refuse(&problem{code: codeDraining})
		return
	}
	hasEnded := func() bool { return a.isDraining() || r.Request.Context().Err() != nil }
	if hasEnded() {
		return
	}

	reader.wait = 0
	stream, ok := a.sendFirstChanges(r, reader)

	reader.wait = a.limits.StreamKeepAlive
	for ok && !hasEnded() {
		ok = a.sendNextChanges(r, reader, stream)
	}
}

// sendFirstChanges begins the stream with its first page, and reports whether it may go on. The page is read before the
// answer begins, so that an error can still be a refusal.
func (a *api) sendFirstChanges(r *request, reader *changeReader) (stream *eventStream, ok bool) {
	w := body.NewWriter(notMsgpack)
	defer w.Free()
	if err := a.nextPage(r.Request.Context(), reader, w, mediaEvents); err != nil {
		r.refuse(a.changesProblem(r, err))
		return nil, false
	}

	stream = a.streamEvents(r)
	return stream, reader.writePage(stream, w) == nil
}

// sendNextChanges waits for the next page and sends it. It reports whether the stream may go on.
func (a *api) sendNextChanges(r *request, reader *changeReader, stream *eventStream) bool {
	w := body.NewWriter(notMsgpack)
	defer w.Free()
	if err := a.nextPage(r.Request.Context(), reader, w, mediaEvents); err != nil {
		return false
	}

	// The rights are checked after the wait, since the key may have changed during it.
	if !a.keepsRights(r, reader) {
		return false
	}
	return reader.writePage(stream, w) == nil
}

// writePage sends the page in w. For an empty page it sends an id without an event, so that a client that reconnects
// resumes here and not at the last change.
func (reader *changeReader) writePage(stream *eventStream, w *writer) error {
	if len(w.Bytes) == 0 {
		w.Bytes = append(w.Bytes, "id:"...)
		w.Bytes = reader.at.append(w.Bytes)
		w.Bytes = append(w.Bytes, "\n\n"...)
	}
	return stream.write(w.Bytes)
}

// keepsRights reports whether the reader of an event still has the rights with which its stream began.
func (a *api) keepsRights(r *request, reader *changeReader) bool {
	who := a.identify(r.Context)
	needed := need{route: eventChangesRoute, role: ops.Reader, traits: forPartners, event: reader.event}
	isAllowed := who.unrestricted || who.mode != access.On || a.authorize(&who, needed) == nil
	return isAllowed && who.partner == reader.partner && who.seesBuyers() == reader.seesBuyers
}
