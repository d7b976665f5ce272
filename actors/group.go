package actors

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file decides commands about a group: several events whose keys begin with the group's name and a colon. Such a
// command holds, extends, releases or confirms places. It has a part for each event, and succeeds in all of them or in
// none. decideGroup is the entry, and groupStep.decide has the flow:
//
//  1. begin builds the parts. Each is an ordinary command for one event.
//  2. take(GroupTry) is the trial: each event answers its part without changing anything.
//  3. If an event refuses, refuse makes that the answer. disagreement then checks that the parts fit together.
//  4. do calls take(GroupDo), and each event applies its part. answer joins their results.
//
// For example, a buyer asks for a seat in both "season:may" and "season:june", and in June it is taken. The trial
// passes in May and fails in June. So only June gets GroupDo, to remember its refusal, and nothing is held in May.
//
// A hold that is made this way is a group hold: the partition records which parts belong together (groupholds.go). A
// joint command has no group hold: it confirms holds of several events that were made one by one.
//
// "The key" is the request's idempotency key. The events remember their answers under it, so the trial of a retry gets
// those answers again, marked as Replayed. A payment is a confirmation. Its key is spent once it has bought, or has got
// a refusal after which the shop refunds (grouppayments.go).

// groupStep is one command about several events while it is decided. It lasts through both the trial and the real
// step, which seatmap.GroupStep names.
type groupStep struct {
	p       *Partition
	c       *command.Command
	hold    *groupHold // nil = there is none yet, or the command is joint
	spent   *spentKey  // nil = the key may still buy
	parts   []command.Command
	results []command.Result // results[i] answers parts[i]; each call of take replaces them

	boughtInEvent bool // the key has bought in a request to one of the events alone
}

// pays reports whether the command is a confirmation under the rule for payments: one key never gets both an order and
// a refusal after which the shop refunds.
func (s *groupStep) pays() bool {
	return s.c.Request.Op == seatmap.OpConfirm && s.p.Level() >= feature.FinalRefusals
}

// holdsAtTotal reports whether the command asks for a hold, and names the total price that the buyer expects.
func (s *groupStep) holdsAtTotal() bool {
	q := &s.c.Request
	return q.Op == seatmap.OpHold && q.BoxOffice != nil && q.BoxOffice.ExpectedTotal.Said() &&
		s.p.Level() >= feature.LivePrices
}

// decideGroup decides a command about several events. All earlier commands of the entry are decided first, and no
// command comes between the trial and the real step. So what has passed the trial also succeeds.
//
// A payment whose key the caller chose goes through decidePayment, which calls decide and records a spent key.
func (p *Partition) decideGroup(c *command.Command) (result command.Result, err error) {
	defer p.haltAtPanic(c.Event, &err)

	// No timer ends expired group holds or forgets old keys. Each command about a group does some of that work.
	p.state.groupHolds.advance(&p.sum, p.entry.nowMillis)
	p.state.spentKeys.advance(&p.sum, p.entry.nowMillis)

	s := &groupStep{p: p, c: c}
	if s.pays() && c.Request.CallerKey && p.Level() >= feature.GroupKeys {
		return s.decidePayment()
	}
	return s.decide()
}

// decide tries the command in each event, and then refuses it, repeats its first answer, or applies it.
func (s *groupStep) decide() (result command.Result, err error) {
	refusal := s.begin()
	if refusal.Code == seatmap.CodeUnknownHold && s.pays() { // the hold may be forgotten, but have orders
		return s.confirmForgotten()
	}
	if refusal.Code != seatmap.CodeOK {
		return command.Result{Answer: refusal}, nil
	}

	// Ask whether the same payment was sent to one of the events alone. This may set s.spent or s.boughtInEvent.
	if err := s.recallInEvents(); err != nil {
		return result, err
	}
	// Run the trial. From here on, s.results has its answers.
	if err := s.take(seatmap.GroupTry); err != nil {
		return result, err
	}
	if !s.joint() {
		s.dropReleased()
	}

	// If this payment has bought before, answer with that, even if the trial has refused a part: the shop would refund
	// a refused payment, although its tickets are sold.
	if s.pays() {
		earlier, paid, err := s.paidBefore()
		if err != nil {
			return result, err
		}
		if paid {
			return earlier, nil
		}
	}
	// A spent key must not buy. It gets the answer that the events remember, if that still holds, and else one from the
	// partition's own record.
	if s.spent != nil && !s.repeatsValidAnswer() {
		return s.answerSpent()
	}

	// Refuse the command if one event has refused its part, or if the parts do not fit together.
	if part := s.refusing(); part >= 0 {
		return s.refuse(part)
	}
	refusal = s.disagreement()
	if refusal.Code == seatmap.CodeTotalMismatch && (s.pays() || s.holdsAtTotal()) {
		return s.refuseTotal()
	}
	if refusal.Code != seatmap.CodeOK {
		return command.Result{Answer: refusal}, nil
	}

	// All parts have passed. For a retry, the trial has already brought the first answers, and nothing is left to do.
	if s.repeated() {
		s.keepKnown()
		return s.answer(), nil
	}
	if err := s.do(); err != nil {
		return result, err
	}
	return s.answer(), nil
}

// begin fills s.parts. A new hold and a joint command list their events themselves. Every other command is about an
// existing group hold, which begin stores in s.hold. Like the other functions here that return a seatmap.Answer, it
// returns a refusal, or the zero Answer, whose code is CodeOK.
func (s *groupStep) begin() seatmap.Answer {
	if s.joint() {
		return s.addParts()
	}

	holds := &s.p.state.groupHolds
	q := &s.c.Request
	switch q.Op {
	case seatmap.OpHold:
		s.hold = holds.byKey[q.Key]
		if s.hold == nil {
			return s.beginHold()
		}
		if s.hold.fingerprint != q.Fingerprint {
			return s.keyHasSucceeded()
		}
	case seatmap.OpConfirm, seatmap.OpRelease, seatmap.OpExtend:
		s.hold = holds.findNamed(q)
		if s.hold == nil {
			return seatmap.Answer{Code: seatmap.CodeUnknownHold}
		}
		if !isInGroup(s.hold.events[0], s.c.Event) && s.p.Level() >= feature.GroupKeys {
			return invalid("hold", "belongs to another group")
		}
	default:
		return invalid("op", "is not for groups")
	}

	// The hold exists, so its own events get the command. That includes a retry of the hold's creation.
	for _, event := range s.hold.events {
		s.add(event, command.Command{Kind: command.KindEvent, Request: *q}, s.hold.id)
	}
	return seatmap.Answer{}
}

// keyHasSucceeded returns the refusal of a request whose idempotency key a different, successful request has used.
func (s *groupStep) keyHasSucceeded() seatmap.Answer {
	refusal := keyWasUsed(seatmap.CodeOK)
	if s.p.Level() < feature.FreeKeys { // refusals do not name the first answer yet
		refusal.Labels = nil
	}
	return refusal
}

// keyWasUsed returns the refusal of a request whose idempotency key a different request has used. first is the code of
// the answer to that request.
func keyWasUsed(first seatmap.Code) seatmap.Answer {
	return seatmap.Answer{
		Code: seatmap.CodeIdempotencyMismatch, Reason: "the key was used with another request",
		Labels: []string{first.String()},
	}
}

// beginHold builds the parts of a new group hold, or returns a refusal.
func (s *groupStep) beginHold() seatmap.Answer {
	holds := &s.p.state.groupHolds
	q := &s.c.Request
	switch {
	case q.Key == seatmap.Key{} || len(s.c.Parts) == 0:
		return invalid("events", "name at least one")
	case holds.full():
		return overloaded("The partition has as many holds of groups as it may. Room comes as holds end, within a day.")
	case holds.byID[q.ID] != nil:
		return invalid("hold", "the id is another hold's")
	}
	return s.addParts()
}

// joint reports whether the command confirms holds that were made one by one. They succeed together or not at all, and
// need no group hold.
func (s *groupStep) joint() bool { return s.c.Request.Op == seatmap.OpConfirm && len(s.c.Parts) > 0 }

// addParts builds a part for each event that the command itself lists, or returns a refusal.
func (s *groupStep) addParts() seatmap.Answer {
	last := ""
	for i := range s.c.Parts {
		part := &s.c.Parts[i]
		if part.Event <= last {
			return invalid("events", "must be in order, and each there once")
		}
		last = part.Event
		if s.p.state.byKey[last] == nil {
			return seatmap.Answer{Code: seatmap.CodeUnknownEvent, Field: s.fieldOfPart(last, "")}
		}

		// A joint part is the whole request with the id of that event's hold. The part of a new hold has its own
		// places.
		if s.joint() {
			own := command.Command{Kind: command.KindEvent, Event: last, Request: s.c.Request}
			own.Request.ID = part.Request.ID
			own.Request.Joint = true
			s.parts = append(s.parts, own)
		} else {
			s.add(last, *part, s.c.Request.ID)
		}
	}
	return seatmap.Answer{}
}

// add appends an event's part of a group hold to s.parts. It copies the fields that all parts share from the whole
// command, and derives the part's id from hold, the id of the group hold.
func (s *groupStep) add(event string, part command.Command, hold seatmap.ID) {
	q := &part.Request
	all := &s.c.Request
	q.Op = all.Op
	q.Key = all.Key
	q.CallerKey = all.CallerKey
	q.Fingerprint = all.Fingerprint
	q.Buyer = all.Buyer
	q.Account = all.Account
	q.By = all.By
	q.RequestID = all.RequestID

	if all.Op == seatmap.OpHold && all.SetsMetadata() {
		own := *q.WithBoxOffice() // a copy, since the entry's command must not change
		own.Metadata = all.BoxOffice.Metadata
		q.BoxOffice = &own
	}
	if s.holdsAtTotal() {
		own := *q.WithBoxOffice() // a copy, since the entry's command must not change
		own.ExpectedTotal = all.BoxOffice.ExpectedTotal
		q.BoxOffice = &own
	}

	part.Event = event
	q.ID = partID(hold, event)
	s.parts = append(s.parts, part)
}

// partID returns the id of a group hold's part in an event. The id of one part reveals neither the other parts' ids nor
// the group hold's id.
func partID(hold seatmap.ID, event string) seatmap.ID {
	sum := sha256.Sum256(append(hold[:], event...))
	// The first 8 bytes stay those of the group hold. The last 8 come from the hash, and the id stays a valid UUID.
	copy(hold[8:], sum[:])
	hold[8] = hold[8]&0x3f | 0x80 // the variant bits of RFC 9562
	return hold
}

// take runs one step, the trial or the real one, in each event, and leaves the answers in s.results. Even a replica on
// which no caller waits needs them, since it goes on by the answers of the trial.
func (s *groupStep) take(step seatmap.GroupStep) error {
	for i := range s.parts {
		s.parts[i].Request.Group = step
	}
	s.results = make([]command.Result, len(s.parts))

	var belongs seatmap.ID // the group hold that is changed; a trial changes none
	if step == seatmap.GroupDo && s.hold != nil {
		belongs = s.hold.id
	}
	return s.p.decideParts(s.parts, s.results, belongs)
}

// decideParts decides commands as parts of the command that is being decided. belongs is the group hold that the
// recorded changes name, or zero.
func (p *Partition) decideParts(parts []command.Command, results []command.Result, belongs seatmap.ID) error {
	w := &p.entry
	limit := w.limitOfParts(len(parts))

	// The parts take the place of the entry's commands for one flush. A flush sends the commands to their events'
	// actors, and waits for the answers.
	outerCommands := w.commands
	outerResults := w.results
	outerNext := w.next
	w.commands = parts
	w.results = results
	w.next = make([]int32, len(parts))
	defer func() {
		w.commands = outerCommands
		w.results = outerResults
		w.next = outerNext
	}()

	// Put each part into its event's batch, e.touched, which the flush sends.
	for i := range parts {
		if e := p.state.byKey[parts[i].Event]; e != nil {
			w.addToBatch(e, int32(i))
			e.touched.recorder.GroupHold = belongs
			e.touched.budget = nil // only the joined result counts against the budget for answers, and not each part
			e.touched.partLimit = limit
		} else {
			w.answer(i, seatmap.Answer{Code: seatmap.CodeUnknownEvent})
		}
	}
	return p.flush(p.applied.Load())
}

// dropReleased drops the parts of events that have left the group hold, so that the other events can still be sold. An
// event leaves only if it is cancelled, which releases its part. If all events have left, all parts are kept, so that
// their refusal becomes the answer.
func (s *groupStep) dropReleased() {
	kept := 0
	for i := range s.results {
		switch s.results[i].Answer.Code {
		case seatmap.CodeHoldReleased:
			continue
		case seatmap.CodeEventCancelled:
			if s.c.Request.Op != seatmap.OpHold { // a new hold must be refused instead
				continue
			}
		}

		if kept < i {
			s.parts[kept] = s.parts[i]
			s.results[kept] = s.results[i]
		}
		kept++
	}

	if kept > 0 {
		s.parts = s.parts[:kept]
		s.results = s.results[:kept]
	}
}

// refusing returns the index of a refused part, or -1 if all have passed. That is the first refused part, unless an
// event repeats a refusal that it gave under this key before. Such a part is preferred, since the other parts may be
// decided differently by now.
func (s *groupStep) refusing() (part int) {
	part = -1
	for i := range s.results {
		a := &s.results[i].Answer
		if a.Code != seatmap.CodeOK && (part < 0 || a.Replayed) {
			part = i
		}
	}
	return part
}

// refuse answers with the refusal that one part got in the trial. It drops all other parts from s.parts.
func (s *groupStep) refuse(part int) (refused command.Result, err error) {
	s.keepKnown()
	refused = s.results[part]
	s.parts = s.parts[part : part+1]

	// A key that has an order in one of the events must not get a refusal after which the shop refunds.
	if s.boughtInEvent && s.c.Request.IsRefundedAfter(refused.Answer.Code) {
		return command.Result{Answer: s.keyHasSucceeded()}, nil
	}

	// A trial is not remembered. So the event is asked again alone and for real, and remembers its refusal under the
	// key. A retry then finds that refusal, and so does an earlier attempt that arrives late.
	//
	// Two refusals leave the key free: after CodeWaitingRoom the caller comes back with a pass, and after CodeInGroup
	// the payment needs its key for the group's hold.
	leavesKeyFree := refused.Answer.Code == seatmap.CodeWaitingRoom ||
		(refused.Answer.Code == seatmap.CodeInGroup && s.p.Level() >= feature.FinalPayments)
	if !leavesKeyFree && !refused.Answer.Replayed {
		if err := s.take(seatmap.GroupDo); err != nil {
			return refused, err
		}
	}

	if refused.Answer.Code != seatmap.CodeTotalMismatch { // the total is that of all parts
		refused.Answer.Field = s.fieldOfPart(s.parts[0].Event, refused.Answer.Field)
	}
	return refused, nil
}

// disagreement returns a refusal if the parts pass one by one, but not together: their currencies differ, only some
// records of an earlier attempt are left, or their total is not the expected one.
func (s *groupStep) disagreement() seatmap.Answer {
	for i := range s.results {
		a := &s.results[i].Answer
		switch {
		case s.c.Request.Op != seatmap.OpHold && !s.joint(): // the parts agreed when the hold was made
		case a.Currency != s.results[0].Answer.Currency:
			return invalid(s.fieldOfPart(s.parts[i].Event, ""), "has another currency than the first one")
		case a.Replayed != (s.hold != nil) && !s.joint():
			// A retry finds both the event's first answer and the group hold, and a new request finds neither. Here one
			// of the two is forgotten already.
			return seatmap.Answer{
				Code: seatmap.CodeIdempotencyMismatch, Reason: "the key was used more than a day ago",
			}
		}
	}

	if (s.c.Request.Op == seatmap.OpConfirm || s.holdsAtTotal()) && !s.repeated() {
		return s.c.Request.CheckTotal(s.total())
	}
	return seatmap.Answer{}
}

// total returns the total price of the parts.
func (s *groupStep) total() (total int64) {
	for i := range s.results {
		total += s.results[i].Answer.Total
	}
	return total
}

// fieldOfPart returns the name that a field of an event's part has in the whole request. For the event "season:june",
// "seats" becomes "events.june.seats". In a joint command the name is always "holds.june".
func (s *groupStep) fieldOfPart(event, field string) string {
	_, name, _ := strings.Cut(event, ":")
	if s.joint() {
		return "holds." + name
	}
	name = "events." + name
	if field != "" {
		name += "." + field
	}
	return name
}

// repeated reports whether all events have applied their parts before under this key.
func (s *groupStep) repeated() bool {
	return !slices.ContainsFunc(s.results, func(r command.Result) bool { return !r.Answer.Replayed })
}

// do applies the parts that the events tried, and records the result. A part that is refused now would leave half a
// purchase. Only a bug can cause that, so do panics.
func (s *groupStep) do() error {
	q := &s.c.Request
	nowMillis := s.p.entry.nowMillis

	// The group hold is written first. A confirmation and a release end it now, and the other two give it a deadline.
	untilMillis := nowMillis
	ended := true
	switch q.Op {
	case seatmap.OpHold:
		// All parts get the earliest deadline of the trial, so that they expire together.
		untilMillis = s.earliestDeadline()
		ended = false
		s.hold = &groupHold{id: q.ID, key: q.Key, fingerprint: q.Fingerprint, account: strings.Clone(q.Account)}
		for i := range s.parts {
			s.parts[i].Request.TTLSeconds = int32((untilMillis - nowMillis) / 1000)
			s.hold.events = append(s.hold.events, s.p.state.byKey[s.parts[i].Event].key)
		}
	case seatmap.OpExtend:
		untilMillis = nowMillis + int64(q.TTLSeconds)*1000
		ended = false
	}
	if !s.joint() {
		s.p.state.groupHolds.put(&s.p.sum, s.hold.until(untilMillis, ended))
	}

	if err := s.take(seatmap.GroupDo); err != nil {
		return err
	}
	if part := s.refusing(); part >= 0 && s.p.Level() >= feature.FinalRefusals {
		panic(fmt.Sprintf("%s passed its trial, and was then refused with %v", s.parts[part].Event,
			s.results[part].Answer.Code))
	}
	return nil
}

func (s *groupStep) earliestDeadline() int64 {
	earliest := s.results[0].Answer.ExpiresAtMillis
	for i := range s.results {
		earliest = min(earliest, s.results[i].Answer.ExpiresAtMillis)
	}
	return earliest
}

// keepKnown restarts the day for which the partition remembers an ended group hold. The events remember this command's
// key for a day from now, and a retry needs the group hold to find them.
func (s *groupStep) keepKnown() {
	if s.hold != nil && s.hold.ended {
		s.p.state.groupHolds.put(&s.p.sum, s.hold.until(s.p.entry.nowMillis, true /* ended */))
	}
}

// answer joins the parts' results into the result of the whole command. It has the fields that the parts have in
// common, the sum of their totals, and each part's own result.
func (s *groupStep) answer() (result command.Result) {
	first := &s.results[0].Answer
	whole := &result.Answer
	whole.ID = first.ID
	if !s.joint() {
		whole.ID = s.hold.id
	}
	whole.State = first.State
	whole.Replayed = s.repeated()
	whole.Buyer = first.Buyer
	whole.Reference = first.Reference
	whole.Currency = first.Currency
	whole.ExpiresAtMillis = first.ExpiresAtMillis

	for i := range s.results {
		part := &s.results[i]
		whole.Created = whole.Created || part.Answer.Created
		whole.Total += part.Answer.Total
		if part.Answer.Buyer != first.Buyer { // joint holds may have different buyers
			whole.Buyer = ""
		}
		result.Parts = append(result.Parts, command.Part{Event: s.parts[i].Event, Result: *part})
	}
	return result
}
