package actors

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file makes one answer of the answers that the events of a group have given to their parts of a command
// (group.go). "The key" is the request's idempotency key, under which an event remembers its answer.

// refusedPart returns the index of a refused part, or -1 if all have passed. That is the first refused part, unless an
// event repeats a refusal that it gave under this key before. Such a part is preferred, since the other parts may be
// decided differently by now.
func (g *groupDecision) refusedPart() (part int) {
	part = -1
	for i := range g.results {
		a := &g.results[i].Answer
		if a.Code != seatmap.CodeOK && (part < 0 || a.Replayed) {
			part = i
		}
	}
	return part
}

// allReplayed reports whether every event has repeated an earlier answer.
func allReplayed(results []command.Result) bool {
	return !slices.ContainsFunc(results, func(r command.Result) bool { return !r.Answer.Replayed })
}

// refusePart answers with the refusal that one part got in the trial. It drops all other parts from g.parts.
func (g *groupDecision) refusePart(part int) (refused command.Result, err error) {
	g.renewEndedHold()
	refused = g.results[part]
	g.parts = g.parts[part : part+1]

	// A key that has an order in one of the events must not get a refusal after which the shop refunds.
	if g.boughtInEvent && g.cmd.Request.IsRefundedAfter(refused.Answer.Code) {
		return command.Result{Answer: g.keyReusedAfterSuccess()}, nil
	}

	// A trial is not remembered. So the event is asked again alone and for real, and remembers its refusal under the
	// key. A retry then finds that refusal, and so does an earlier attempt that arrives late.
	//
	// Two refusals leave the key free: after CodeWaitingRoom the caller comes back with a pass, and after CodeInGroup
	// the payment needs its key for the group's hold.
	leavesKeyFree := refused.Answer.Code == seatmap.CodeWaitingRoom ||
		(refused.Answer.Code == seatmap.CodeInGroup && g.partition.Level() >= feature.FinalPayments)
	if !leavesKeyFree && !refused.Answer.Replayed {
		if err := g.runStep(seatmap.GroupDo); err != nil {
			return refused, err
		}
	}

	if refused.Answer.Code != seatmap.CodeTotalMismatch { // the total is that of all parts
		refused.Answer.Field = g.fieldOfPart(g.parts[0].Event, refused.Answer.Field)
	}
	return refused, nil
}

// checkPartsAgree returns a refusal if the parts pass one by one, but not together: their currencies differ, only some
// records of an earlier attempt are left, or their total is not the expected one.
func (g *groupDecision) checkPartsAgree() seatmap.Answer {
	q := &g.cmd.Request
	// The parts of an existing group hold agreed when it was made.
	if q.Op == seatmap.OpHold || g.isJoint() {
		for i := range g.results {
			answer := &g.results[i].Answer
			if answer.Currency != g.results[0].Answer.Currency {
				return invalid(g.fieldOfPart(g.parts[i].Event, ""), "has another currency than the first one")
			}

			// A retry finds both the event's first answer and the group hold, and a new request finds neither.
			isHalfForgotten := q.Op == seatmap.OpHold && answer.Replayed != (g.hold != nil)
			if isHalfForgotten {
				return seatmap.Answer{
					Code: seatmap.CodeIdempotencyMismatch, Reason: "the key was used more than a day ago",
				}
			}
		}
	}

	if (q.Op == seatmap.OpConfirm || g.isHoldWithTotal()) && !allReplayed(g.results) {
		return q.CheckTotal(g.total())
	}
	return seatmap.Answer{}
}

// total returns the total price of the parts.
func (g *groupDecision) total() (total int64) {
	for i := range g.results {
		total += g.results[i].Answer.Total
	}
	return total
}

// refuseTotal refuses a command whose parts do not add up to the expected total. It sends the total of all parts to the
// first event alone, which refuses it, and so remembers the refusal for a retry.
func (g *groupDecision) refuseTotal() (command.Result, error) {
	g.renewEndedHold()

	box := *g.parts[0].Request.BoxOffice // the entry's command must not change
	box.GroupTotal = seatmap.AmountOf(g.total())
	g.parts = g.parts[:1]
	g.parts[0].Request.BoxOffice = &box

	if err := g.runStep(seatmap.GroupDo); err != nil {
		return command.Result{}, err
	}
	return g.results[0], nil
}

// fieldOfPart returns the name that a field of an event's part has in the whole request. For the event "season:june",
// "seats" becomes "events.june.seats". In a joint command the name is always "holds.june".
func (g *groupDecision) fieldOfPart(event, field string) string {
	_, name, _ := strings.Cut(event, ":")
	if g.isJoint() {
		return "holds." + name
	}
	name = "events." + name
	if field != "" {
		name += "." + field
	}
	return name
}

// keyReusedAfterSuccess returns the refusal of a request whose idempotency key a different, successful request has
// used.
func (g *groupDecision) keyReusedAfterSuccess() seatmap.Answer {
	refusal := keyReused(seatmap.CodeOK)
	if g.partition.Level() < feature.FreeKeys { // refusals do not name the first answer yet
		refusal.Labels = nil
	}
	return refusal
}

// keyReused returns the refusal of a request whose idempotency key a different request has used. first is the code of
// the answer to that request.
func keyReused(first seatmap.Code) seatmap.Answer {
	return seatmap.Answer{
		Code: seatmap.CodeIdempotencyMismatch, Reason: "the key was used with another request",
		Labels: []string{first.String()},
	}
}

// joinedResult returns the result of the whole command, all of whose parts have succeeded.
func (g *groupDecision) joinedResult() command.Result {
	result := joinResults(g.parts, g.results)
	if !g.isJoint() {
		result.Answer.ID = g.hold.id
	}
	return result
}

// joinResults returns one result for several parts. It has the first part's id, the fields that the parts have in
// common, the sum of their totals, and each part's own result.
func joinResults(parts []command.Command, results []command.Result) (joined command.Result) {
	first := &results[0].Answer
	whole := &joined.Answer
	whole.ID = first.ID
	whole.State = first.State
	whole.Replayed = allReplayed(results)
	whole.Buyer = first.Buyer
	whole.Reference = first.Reference
	whole.Currency = first.Currency
	whole.ExpiresAtMillis = first.ExpiresAtMillis

	for i := range results {
		part := &results[i]
		whole.Created = whole.Created || part.Answer.Created
		whole.Total += part.Answer.Total
		if part.Answer.Buyer != first.Buyer { // joint holds may have different buyers
			whole.Buyer = ""
		}
		joined.Parts = append(joined.Parts, command.Part{Event: parts[i].Event, Result: *part})
	}
	return joined
}
