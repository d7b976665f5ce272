package actors

import (
	"fmt"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file decides commands about a group: several events whose keys begin with the group's name and a colon. Such a
// command holds, extends, releases or confirms places. It has a part for each event, and succeeds in all of them or in
// none:
//
//  1. The parts are built (groupparts.go). Each is an ordinary command for one event.
//  2. In the trial (GroupTry), each event answers its part without changing anything.
//  3. If an event refuses, or the parts do not fit together, the command is refused (groupanswers.go).
//  4. Otherwise each event applies its part (GroupDo), and the results are joined.
//
// For example, a buyer asks for a seat in both "season:may" and "season:june", and in June it is taken. The trial
// passes in May and fails in June. So only June gets GroupDo, to remember its refusal, and nothing is held in May.
//
// The events remember their answers under the request's idempotency key, so the trial of a retry gets those answers
// again, marked as Replayed. Confirmations have further rules: see grouppayments.go and groupretries.go.

// groupDecision is one command about a group while it is decided.
type groupDecision struct {
	partition *Partition
	cmd       *command.Command
	// hold records which holds of the events belong together. It is nil before it is created, and for a joint command.
	hold    *groupHold
	parts   []command.Command
	results []command.Result // results[i] answers parts[i] in the newest step

	// These fields say what is known of a payment's idempotency key.
	spent         *spentKey // nil = the key may still buy
	boughtInEvent bool      // the key has bought in a request to one of the events alone
}

// isPayment reports whether the command is a confirmation under the rule for payments: one key never gets both an order
// and a refusal after which the shop refunds.
func (g *groupDecision) isPayment() bool {
	return g.cmd.Request.Op == seatmap.OpConfirm && g.partition.Level() >= feature.FinalRefusals
}

// isJoint reports whether the command confirms holds that were made one by one. They succeed together or not at all,
// and need no group hold.
func (g *groupDecision) isJoint() bool {
	return g.cmd.Request.Op == seatmap.OpConfirm && len(g.cmd.Parts) > 0
}

// isHoldWithTotal reports whether the command asks for a hold, and names the total price that the buyer expects.
func (g *groupDecision) isHoldWithTotal() bool {
	q := &g.cmd.Request
	return q.Op == seatmap.OpHold && q.BoxOffice != nil && q.BoxOffice.ExpectedTotal.Said() &&
		g.partition.Level() >= feature.LivePrices
}

// decideGroup decides a command about several events. All earlier commands of the entry are decided first, and no
// command comes between the trial and the real step. So what has passed the trial also succeeds.
func (p *Partition) decideGroup(c *command.Command) (result command.Result, err error) {
	defer p.haltOnPanic(c.Event, &err)

	// No timer ends expired group holds or forgets old keys. Each command about a group does some of that work.
	p.state.groupHolds.expire(&p.sum, p.entry.nowMillis)
	p.state.spentKeys.expire(&p.sum, p.entry.nowMillis)

	g := &groupDecision{partition: p, cmd: c}
	if g.isPayment() && c.Request.CallerKey && p.Level() >= feature.GroupKeys {
		return g.decidePayment()
	}
	return g.decide()
}

// decide tries the command in each event, and then refuses it, repeats its first answer, or applies it.
func (g *groupDecision) decide() (command.Result, error) {
	refusal := g.buildParts()
	if refusal.Code == seatmap.CodeUnknownHold && g.isPayment() { // the hold may be forgotten, but have orders
		return g.confirmForgotten()
	}
	if refusal.Code != seatmap.CodeOK {
		return command.Result{Answer: refusal}, nil
	}

	if err := g.recallKeyFromEvents(); err != nil {
		return command.Result{}, err
	}
	if err := g.runStep(seatmap.GroupTry); err != nil {
		return command.Result{}, err
	}
	if !g.isJoint() {
		g.dropReleasedParts()
	}

	// A payment that has bought before gets that answer, even if the trial has refused a part: the shop would refund a
	// refused payment, although its tickets are sold.
	if g.isPayment() {
		earlier, paid, err := g.answerIfPaid()
		if err != nil {
			return command.Result{}, err
		}
		if paid {
			return earlier, nil
		}
	}
	if g.spent != nil && !g.repeatsValidAnswer() {
		return g.answerSpentKey()
	}
	return g.refuseOrCommit()
}

// refuseOrCommit ends the command according to the answers of the trial.
func (g *groupDecision) refuseOrCommit() (command.Result, error) {
	if part := g.refusedPart(); part >= 0 {
		return g.refusePart(part)
	}
	refusal := g.checkPartsAgree()
	if refusal.Code == seatmap.CodeTotalMismatch && (g.isPayment() || g.isHoldWithTotal()) {
		return g.refuseTotal()
	}
	if refusal.Code != seatmap.CodeOK {
		return command.Result{Answer: refusal}, nil
	}

	if allReplayed(g.results) { // a retry: the trial has brought the first answers, and nothing is left to do
		g.renewEndedHold()
		return g.joinedResult(), nil
	}
	if err := g.commit(); err != nil {
		return command.Result{}, err
	}
	return g.joinedResult(), nil
}

// runStep runs one step, the trial or the real one, in each event, and leaves the answers in g.results. Even a replica
// on which no caller waits needs them, since it goes on by the answers of the trial.
func (g *groupDecision) runStep(step seatmap.GroupStep) (err error) {
	for i := range g.parts {
		g.parts[i].Request.Group = step
	}

	if step == seatmap.GroupDo && g.hold != nil {
		g.results, err = g.partition.decidePartsOfHold(g.parts, g.hold.id)
	} else {
		g.results, err = g.partition.decideParts(g.parts)
	}
	return err
}

// dropReleasedParts drops the parts of events that have left the group hold, so that the other events can still be
// sold. An event leaves only if it is cancelled, which releases its part. If all events have left, all parts are kept,
// so that their refusal becomes the answer.
func (g *groupDecision) dropReleasedParts() {
	isNewHold := g.cmd.Request.Op == seatmap.OpHold // a cancelled event must refuse it
	kept := 0
	for i := range g.results {
		code := g.results[i].Answer.Code
		hasLeft := code == seatmap.CodeHoldReleased || (code == seatmap.CodeEventCancelled && !isNewHold)
		if hasLeft {
			continue
		}
		g.parts[kept] = g.parts[i]
		g.results[kept] = g.results[i]
		kept++
	}

	if kept > 0 {
		g.parts = g.parts[:kept]
		g.results = g.results[:kept]
	}
}

// commit writes the group hold, and applies the parts that the events have tried. A part that is refused now would
// leave half a purchase. Only a bug can cause that, so commit panics.
func (g *groupDecision) commit() error {
	q := &g.cmd.Request
	nowMillis := g.partition.entry.nowMillis
	switch {
	case g.isJoint(): // it has no group hold
	case q.Op == seatmap.OpHold:
		g.createHold(nowMillis)
	case q.Op == seatmap.OpExtend:
		g.storeHold(g.hold.openUntil(nowMillis + int64(q.TTLSeconds)*1000))
	default: // a confirmation or a release
		g.storeHold(g.hold.endedAt(nowMillis))
	}

	if err := g.runStep(seatmap.GroupDo); err != nil {
		return err
	}
	if part := g.refusedPart(); part >= 0 && g.partition.Level() >= feature.FinalRefusals {
		panic(fmt.Sprintf("%s passed its trial, and was then refused with %v", g.parts[part].Event,
			g.results[part].Answer.Code))
	}
	return nil
}

// createHold stores a new group hold. All parts get the earliest deadline of the trial, so that they expire together.
func (g *groupDecision) createHold(nowMillis int64) {
	q := &g.cmd.Request
	deadlineMillis := g.earliestDeadline()
	g.hold = &groupHold{id: q.ID, key: q.Key, fingerprint: q.Fingerprint, account: strings.Clone(q.Account)}
	for i := range g.parts {
		g.parts[i].Request.TTLSeconds = int32((deadlineMillis - nowMillis) / 1000)
		g.hold.events = append(g.hold.events, g.partition.state.byKey[g.parts[i].Event].key)
	}
	g.storeHold(g.hold.openUntil(deadlineMillis))
}

func (g *groupDecision) storeHold(h *groupHold) {
	g.partition.state.groupHolds.put(&g.partition.sum, h)
}

func (g *groupDecision) earliestDeadline() int64 {
	earliest := g.results[0].Answer.ExpiresAtMillis
	for i := range g.results {
		earliest = min(earliest, g.results[i].Answer.ExpiresAtMillis)
	}
	return earliest
}

// renewEndedHold restarts the day for which the partition remembers an ended group hold. The events remember this
// command's key for a day from now, and a retry needs the group hold to find them.
func (g *groupDecision) renewEndedHold() {
	if g.hold != nil && g.hold.ended {
		g.storeHold(g.hold.endedAt(g.partition.entry.nowMillis))
	}
}
