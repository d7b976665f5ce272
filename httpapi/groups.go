package httpapi

import (
	"context"
	"net/http"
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
	a.keepIfHoldIsElsewhere(r.problem, c)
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
	p, expiredPass := a.check(&r.who, r.FullPath(), c, r.hasKey(), passOf)
	r.refuse(p)

	key := r.key()
	a.completeGroupCommand(r, c, key)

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

	if result == nil && decided != nil {
		a.explainGroupRefusal(r.problem, c, decided.Answer.Field)
	}
	r.problem = r.problem.orExpiredPass(expiredPass)
	r.blameEvent(c)
	return result, key
}

// completeGroupCommand adds the idempotency key, the fingerprint and the caller to a command.
func (a *api) completeGroupCommand(r *request, c *command.Command, key idempotencyKey) {
	// The suffix keeps this key distinct from any key that a caller can send to a single event.
	c.Request.Key = r.who.digest(key.text + "\x00group")
	c.Request.CallerKey = key.fromCaller
	c.Request.Fingerprint = command.Fingerprint(c)
	a.nameCaller(&r.who, givenRequestID(r.Request), c)
	if c.Request.Op == seatmap.OpConfirm && key.fromCaller {
		a.addEventKey(c, key.digest)
	}
}

// explainGroupRefusal adds to a problem what is known about the event that has refused. field is from the log's answer,
// and names that event, as in events.bern.seats.
func (a *api) explainGroupRefusal(p *problem, c *command.Command, field string) {
	if field != "" && len(p.errors) == 0 {
		p.errors = []fieldError{{Field: field, Reason: p.code}}
	}

	path, namesEvent := strings.CutPrefix(field, "events.")
	for i := range c.Parts {
		if event := c.Parts[i].Event; namesEvent && beginsWithEvent(path, event) {
			a.explain(p, event)
		}
	}
}

// beginsWithEvent reports whether a field's path begins with an event's name in its group. The paths "bern" and
// "bern.seats" begin with the event tour:bern, but "berne" does not.
func beginsWithEvent(path, event string) bool {
	return strings.HasPrefix(path+".", nameInGroup(event)+".")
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

	release := a.reserveGroupAnswer(r, result)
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
