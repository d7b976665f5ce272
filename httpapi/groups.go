package httpapi

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file has the routes that hold and sell places in several events at once. A group is the events whose keys are
// the same before the colon, such as tour:bern and tour:basel. They share a partition, so one command can cover them.
// That command has one part for each event.

const groupRoute = "/v1/groups/:group"

// group returns the group in the path.
func (r *request) group() string {
	return r.pathName("group", func(name string) string { return nameReason(name, command.MaxEventKeyBytes) })
}

// groupCommand returns a command for several events of the group in the path.
func (r *request) groupCommand(op seatmap.Op) *command.Command {
	c := &command.Command{Kind: command.KindGroup, Event: r.group()}
	c.Request.Op = op

	if text, inPath := r.Params.Get("hold"); inPath {
		var unknown string
		if c.Request.ID, unknown = idOf(&ops.Operations[op], text); unknown != "" {
			r.refuse(&problem{code: unknown})
		}
	}
	return c
}

// postGroupHold handles POST /v1/groups/{group}/holds.
func (a *api) postGroupHold(r *request) {
	c := r.groupCommand(seatmap.OpHold)
	passes := map[string]string{} // by event
	r.decode(func(d *decoder) { d.readGroupHold(c, passes) })
	c.Request.ID = holdIDAt(a.nowNanos())
	a.answerGroup(r, c, passes, "holds")
}

// readGroupHold reads each event's hold request and pass.
func (d *decoder) readGroupHold(c *command.Command, passes map[string]string) {
	hasEvents := false
	d.fields(&form{names: "buyer events expected_total metadata", nullable: "metadata"}, func(name string) bool {
		switch name {
		case "buyer":
			c.Request.Buyer = d.Words(seatmap.MaxBuyerChars, emptyOK)
		case "events":
			hasEvents = true
			d.readParts(c, func(part *command.Command) { d.readGroupPart(part, passes) })
		case "expected_total":
			c.Request.WithBoxOffice().ExpectedTotal = d.total()
		case "metadata":
			c.Request.WithBoxOffice().Metadata = d.metadata()
		default:
			return false
		}
		return true
	})
	d.Required("events", hasEvents)
}

// readParts reads an object that has a value for each event, by the event's key without the group.
func (d *decoder) readParts(c *command.Command, read func(part *command.Command)) {
	d.Entries(func(name string) {
		part := command.Command{Kind: command.KindEvent, Event: c.Event + ":" + name}
		part.Request.Op = c.Request.Op
		if reason := eventKeyReason(part.Event); reason != "" {
			if strings.HasPrefix(name, c.Event+":") {
				reason = "must be the event's key without the group, as " + nameInGroup(name)
			}
			d.Reject("its name " + reason)
			d.Skip()
			return
		}

		read(&part)
		c.Parts = append(c.Parts, part)
	})

	// Sorting makes equal bodies equal commands, and lets checkGroup find an event that is named twice.
	slices.SortFunc(c.Parts, func(x, y command.Command) int { return strings.Compare(x.Event, y.Event) })
	if len(d.Errors) == 0 && !d.Stopped() {
		d.checkGroup(c)
	}
}

// readGroupPart reads one event's part of a group's hold, and adds its waiting-room pass to passes.
func (d *decoder) readGroupPart(part *command.Command, passes map[string]string) {
	errorsBefore := len(d.Errors)
	outer := d.Enter() // errors name their fields as in a single hold
	d.operation(&part.Request, func(d *decoder, req *seatmap.Request) {
		d.fields(&formOfGroupPart, func(name string) bool {
			if name == "pass" {
				passes[part.Event] = d.Line(maxTokenText, emptyOK)
				return true
			}
			return d.groupPartField(name, req)
		})
	})
	d.Scope = outer

	// Put the part's own path before the fields of its errors.
	for i := range d.Errors[errorsBefore:] {
		fieldErr := &d.Errors[errorsBefore+i]
		fieldErr.Field = d.FieldIn(fieldErr.Field)
	}
}

// checkGroup refuses a command that names no event or one event twice, or is so large that it would block its partition
// for too long.
func (d *decoder) checkGroup(c *command.Command) {
	held := 0
	choices := 0 // parts that ask for the best available places
	for i := range c.Parts {
		req := &c.Parts[i].Request
		held += countPlaces(&req.Add) + int(req.BestAvailable.Quantity)
		choices += min(int(req.BestAvailable.Quantity), 1) // 1 for any quantity
		if i > 0 && c.Parts[i-1].Event == c.Parts[i].Event {
			d.Reject("must name each event once")
		}
	}

	for _, limit := range []struct {
		have, max int
		of        string
	}{
		{len(c.Parts), command.MaxGroupEvents, "events"},
		{held, command.MaxGroupPlaces, "places"},
		{choices, command.MaxGroupChoices, "events with a best_available"},
	} {
		if limit.have > limit.max {
			d.Reject("must have at most " + strconv.Itoa(limit.max) + " " + limit.of)
		}
	}
	if len(c.Parts) == 0 {
		d.Reject("name at least one")
	}
}

// postGroupOrder handles POST /v1/groups/{group}/orders.
func (a *api) postGroupOrder(r *request) {
	c := r.groupCommand(seatmap.OpConfirm)
	r.decode(func(d *decoder) {
		d.operation(&c.Request, func(d *decoder, _ *seatmap.Request) { d.readGroupConfirm(c) })
	})

	ofGroup := len(c.Parts) == 0 // the body names a group's hold, and not a hold for each event
	a.answerGroup(r, c, nil, "orders")
	if ofGroup && r.problem != nil && r.problem.code == codeUnknownHold {
		r.problem.detail = "The group has no such hold. Send holds that were made in single events as holds, by event."
	}
}

// readGroupConfirm reads the confirmation of a group's hold, or of holds that were made one by one. An id that cannot
// exist stays zero, and its event refuses it as unknown.
func (d *decoder) readGroupConfirm(c *command.Command) {
	isObject := d.fields(&formOfGroupConfirm, func(name string) bool {
		if name != "holds" {
			return d.groupConfirmField(name, &c.Request)
		}
		d.readParts(c, func(part *command.Command) {
			part.Request.ID, _ = seatmap.ParseID(d.Words(seatmap.MaxBuyerChars, notEmpty))
		})
		return true
	})

	hasGroupHold := d.about != "" // the decoder stores the value of the field "hold" in d.about
	if hasGroupHold && len(c.Parts) > 0 {
		d.RejectAt("holds", "name a group's hold, or a hold for each event, not both")
	}
	isRefusedAlready := !isObject || len(d.Errors) > 0
	d.Required("hold", hasGroupHold || len(c.Parts) > 0 || isRefusedAlready)
}

// extendGroupHold handles POST /v1/groups/{group}/holds/{hold}/extend.
func (a *api) extendGroupHold(r *request) {
	c := r.groupCommand(seatmap.OpExtend)
	r.decodeGroup(c)
	a.answerGroup(r, c, nil, "holds")
}

// deleteGroupHold handles DELETE /v1/groups/{group}/holds/{hold}.
func (a *api) deleteGroupHold(r *request) {
	c := r.groupCommand(seatmap.OpRelease)
	r.noBody()
	if result, _ := a.decideGroup(r, c, nil); result != nil {
		r.answerNothing()
	}
}

// decodeGroup reads a body that has the form of a single event's operation.
func (r *request) decodeGroup(c *command.Command) {
	unknown := ""
	r.decode(func(d *decoder) { unknown = d.operation(&c.Request, routeBodies[c.Request.Op]) })
	if unknown != "" {
		r.refuse(&problem{code: unknown})
	}
}

// decideGroup submits the command and returns its result and key, or refuses the request and returns nil. A refusal
// names its event.
func (a *api) decideGroup(r *request, c *command.Command, passes map[string]string) (*command.Result, idempotencyKey) {
	passOf := func(event string) (string, bool) { return passes[event], passes[event] != "" }
	p, badPass := a.check(&r.who, r.FullPath(), c, r.hasKey(), passOf)
	r.refuse(p)

	key := r.key()
	// The suffix keeps this key distinct from any key that a caller can send to a single event.
	c.Request.Key = r.who.digest(key.text + "\x00group")
	c.Request.CallerKey = key.fromCaller
	c.Request.Fingerprint = command.Fingerprint(c)
	a.nameCaller(&r.who, givenRequestID(r.Request), c)
	if c.Request.Op == seatmap.OpConfirm && key.fromCaller {
		a.addEventKey(c, key.digest)
	}

	// decide returns nil for a refusal, but the refusal's answer is needed below.
	var decided *command.Result
	result := a.decide(r, key, func(ctx context.Context) (_ *command.Result, err error) {
		decided, err = a.node.Submit(ctx, c)
		if err != nil {
			return nil, err
		}
		a.recordGroup()
		return decided, nil
	})

	// The answer's field, such as events.bern, tells which event has refused.
	if result == nil && decided != nil {
		field := decided.Answer.Field
		if field != "" && len(r.problem.errors) == 0 {
			r.problem.errors = []fieldError{{Field: field, Reason: r.problem.code}}
		}
		// A dot is added to both texts, so that events.bern and events.bern.seats match bern, but events.berne does
		// not.
		for i := range c.Parts {
			if event := c.Parts[i].Event; strings.HasPrefix(field+".", "events."+nameInGroup(event)+".") {
				a.explain(r.problem, event)
			}
		}
	}

	r.problem = r.problem.orBadPass(badPass)
	r.blameEvent(c)
	return result, key
}

// addEventKey adds a second digest to a group's confirmation: the one that its idempotency key would have on a single
// event's route. So a payment cannot buy twice with one key, once from the group and once from an event. The digest is
// left out while some node is too old to read it (Permits). The fingerprint must be made before, so that it is the same
// at every feature level.
func (a *api) addEventKey(c *command.Command, key seatmap.Key) {
	c.Request.WithBoxOffice().EventKey = key
	if a.node.Permits(c) != nil {
		c.Request.BoxOffice.EventKey = seatmap.Key{}
		dropEmptyBoxOffice(&c.Request)
	}
}

// answerGroup submits the command, and answers with the shared fields and each event's hold or order. list is the field
// for these: "holds" or "orders". passes are the waiting rooms' passes by event, or nil.
func (a *api) answerGroup(r *request, c *command.Command, passes map[string]string, list string) {
	result, key := a.decideGroup(r, c, passes)
	if result == nil {
		return
	}

	release := a.reserveGroupAnswer(r, result) // sets r.problem if the node has no memory left for a large answer
	defer release()
	// If the answer was dropped, a retry with the same key brings it back. So a key that the node has made up is sent.
	if r.problem != nil && !key.fromCaller {
		r.Writer.Header().Set(headerKey, key.text)
	}

	ans := &result.Answer
	status := http.StatusOK
	if ops.Operations[c.Request.Op].Creates {
		status = statusOf(ans)
	}

	r.answer(status, func(w *writer) {
		w.BeginObject()
		w.Text("group", c.Event)
		w.ID("hold", ans.ID)
		w.Text("buyer", ans.Buyer)
		if list == "holds" {
			w.Moment("expires_at", ans.ExpiresAtMillis)
		} else {
			w.Text("reference", ans.Reference)
		}
		w.Integer("total", ans.Total)
		w.Text("currency", ans.Currency)

		w.BeginArray(list)
		for i := range result.Parts {
			part := &result.Parts[i]
			encodeAnswer(w, &ops.Operations[c.Request.Op], part.Event, &part.Answer)
		}
		w.EndArray()
		w.EndObject()
	})
}
