package httpapi

import (
	"errors"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
)

// An outcome is the answer to one operation of a batch or stream. It has the status, headers and body that the
// operation's own route would send.
//
//	{"id": 7, "status": 201, "replayed": true, "revision": 42, "key": "…", "body": {…}}
//
// id appears only in streams, and replayed only if it is true. revision appears if the event has one and the body lacks
// it. key is the idempotency key; it appears only if the node has generated it, and it is unknown whether the operation
// took effect. The body of a 204 is null.

// outcome writes the answer to the i-th command of a batch, and returns its status.
func (a *api) outcome(w *writer, b *batch, i int) int {
	t := &b.tags[i]
	c := &b.many.Commands[i]
	if err := b.many.Errs[i]; err != nil {
		return a.failedOutcome(w, t, c, err)
	}

	a.recordDecision(c.Event, &c.Request, &b.many.Results[i])
	ans := &b.many.Results[i].Answer
	// A replay is reported only for the caller's own key. With a generated key, only the node can have retried.
	replayed := ans.Replayed && t.generatedKey.IsZero()

	if ans.Code != seatmap.CodeOK {
		p := problemOf(&b.many.Results[i])
		p = *p.orExpiredPass(t.expiredPass) // says "expired" and not "missing", if an expired pass was left out
		p.mustRefund = ans.Refund && t.hasOwnKey
		a.keepIfHoldIsElsewhere(&p, c)
		a.explain(&p, c.Event)
		a.countRefusedOperation(c.Request.Op, c.Event, &p)

		status := beginOutcome(w, t.id, problemKinds[p.code].status, replayed)
		if ans.Code != seatmap.CodeUnknownEvent {
			w.Revision(ans.Revision)
		}
		w.ObjectValue("body")
		p.encode(w, c.Request.Op)
		w.EndObject()
		return status
	}

	o := &ops.Operations[c.Request.Op]
	status := beginOutcome(w, t.id, successOf(o, ans), replayed)
	if o.Answer == ops.Nothing {
		w.Revision(ans.Revision)
		w.Null("body")
	} else {
		w.ObjectValue("body")
		encodeAnswer(w, o, c.Event, ans)
	}
	w.EndObject()
	return status
}

// failedOutcome writes the answer for an error of the cluster.
func (a *api) failedOutcome(w *writer, t *commandTag, c *command.Command, err error) int {
	isWrite := !c.Request.Op.ReadOnly()
	p := a.failed(err, isWrite, "an operation failed", "op", c.Request.Op, "event", c.Event)
	if errors.Is(err, cluster.ErrAnswerDropped) {
		p.detail = answerDroppedDetail
	}
	a.countRefusedOperation(c.Request.Op, c.Event, p)

	const replayed = false
	status := beginOutcome(w, t.id, problemKinds[p.code].status, replayed)
	if !t.generatedKey.IsZero() && p.code == codeOutcomeUnknown {
		w.Raw("key", seatmap.IDTextLength, t.generatedKey.AppendText) // the generated key, for a safe retry
	}
	w.ObjectValue("body")
	p.encode(w, c.Request.Op)
	w.EndObject()
	return status
}

// refusedOutcome writes the answer to an operation that was refused before it was submitted.
func (a *api) refusedOutcome(w *writer, r *refusal) int {
	a.countRefusedOperation(r.op, r.event, r.problem)
	const replayed = false
	status := beginOutcome(w, r.id, problemKinds[r.problem.code].status, replayed)
	w.ObjectValue("body")
	r.problem.encode(w, r.op)
	w.EndObject()
	return status
}

// beginOutcome writes the fields that all outcomes begin with, and returns status. id is encoded already.
func beginOutcome(w *writer, id string, status int, replayed bool) int {
	w.BeginObject()
	if id != "" {
		w.Name("id")
		w.Bytes = append(w.Bytes, id...)
	}
	w.Integer("status", int64(status))
	if replayed {
		w.Boolean("replayed", true)
	}
	return status
}
