package httpapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/internal/samples"
)

// The sampler (internal/samples) keeps recent figures of each event, for the page on which staff watch a sale. This
// file starts it, and tells it of refused purchases, each with its event and the code of its problem.

// sampledNode is an optional part of a Cluster. Without it no event is sampled.
type sampledNode interface {
	samples.Node
	StartSampler(cluster.Sampler)
}

var _ sampledNode = (*cluster.Node)(nil)

// startSamples creates the sampler, which runs until the node closes.
func (a *api) startSamples(r prometheus.Registerer) {
	node, isSampled := a.node.(sampledNode)
	problemCodes := slices.Collect(maps.Keys(problemKinds))
	a.samples = samples.New(node, a.nodeMillis, problemCodes)
	a.samples.OnDrop(a.pulses.Forget) // when the sampler drops an event, the page's figures (pulses) of it go, too

	if isSampled {
		node.StartSampler(a.samples)
	}
	if r != nil {
		r.MustRegister(a.samples)
	}
}

// isPurchase reports whether an operation's refusals are counted for its event.
func isPurchase(op seatmap.Op) bool {
	return op == seatmap.OpHold || op == seatmap.OpSale || op == seatmap.OpConfirm
}

// countRefusedRequest counts the problem of a hold, a sale or a confirmation, or of a visitor who joins or enters a
// waiting room. A request for a group of events counts once, for the event in r.blamedEvent.
func (a *api) countRefusedRequest(r *request) {
	const (
		event = "/v1/events/:event"
		entry = visitorsPart + "/me/enter"
	)
	// With HTTP/1.1 pipelining, a client sends several requests on a connection without waiting for the answers. One may
	// get a 429 only because the earlier ones use up the limit on concurrent requests. The server then drops that answer
	// and serves the request again after them (see pipeline.servesAgain), so there is no refusal to count.
	if r.Request.Method != http.MethodPost || r.isServedAgain() {
		return
	}

	switch r.FullPath() {
	case event + "/holds", event + "/sales", event + "/orders",
		generalRoomRoute + visitorsPart, generalRoomRoute + entry, namedRoomRoute + visitorsPart, namedRoomRoute + entry:
		a.samples.CountRefusal(r.Param("event"), r.problem.code)
	case groupRoute + "/holds", groupRoute + "/orders":
		if r.blamedEvent == "" { // it was refused before its events were known
			r.blamedEvent = a.samples.FirstOf(r.Param("group"))
		}
		a.samples.CountRefusal(r.blamedEvent, r.problem.code)
	}
}

// countRefusedOperation counts the problem of an operation in a batch or stream.
func (a *api) countRefusedOperation(op seatmap.Op, event string, p *problem) {
	if isPurchase(op) {
		a.samples.CountRefusal(event, p.code)
	}
}

// countRefusedBatch counts each operation of a batch that is refused whole.
func (a *api) countRefusedBatch(b *batchRequest, p *problem) {
	for i := range b.sources {
		// A source says where an operation went: into the commands for a partition, or nowhere if it was invalid.
		if source := &b.sources[i]; source.batch == nil {
			a.countRefusedOperation(source.refusal.op, source.refusal.event, p)
		} else {
			c := &source.batch.many.Commands[source.commandIndex]
			a.countRefusedOperation(c.Request.Op, c.Event, p)
		}
	}
}

// blameEvent chooses the event for which the refusal of a request for a group of events is counted, and stores it in
// r.blamedEvent. It is the event that the problem names, or else the request's first event.
func (r *request) blameEvent(c *command.Command) {
	if r.problem == nil {
		return
	}

	// The problem's first field may name an event. For "events.zurich.seats", path is "zurich.seats".
	var root, path string
	if len(r.problem.errors) > 0 {
		root, path, _ = strings.Cut(r.problem.errors[0].Field, ".")
	}

	if len(c.Parts) == 0 { // the request does not list its events
		if root == "events" {
			r.blamedEvent = c.Event + ":" + path // c.Event is the group
		}
		return
	}

	// An event's name may have dots, so "zurich.late.seats" begins with both "zurich" and "zurich.late". Parts are
	// sorted by event, so the longest name comes last, and wins.
	r.blamedEvent = c.Parts[0].Event
	for i := range c.Parts {
		if event := c.Parts[i].Event; beginsWithEvent(path, event) {
			r.blamedEvent = event
		}
	}
}
