package httpapi

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file makes refusals more helpful, for example with "Did you mean A-1-6?". The seat map cannot do that itself:
// its texts are part of the replicated state, and so must never change.

// sentence returns a reason with a capital at its beginning and a full stop at its end.
func sentence(reason string) string {
	first, width := utf8.DecodeRuneInString(reason)
	if unicode.IsLower(first) {
		reason = string(unicode.ToUpper(first)) + reason[width:]
	}
	if !strings.HasSuffix(reason, ".") {
		reason += "."
	}
	return reason
}

// explainMismatch completes the problem of an idempotency key that was reused for another request. first is the code
// with which the key's first request was answered.
func (p *problem) explainMismatch(first string) {
	p.firstAnswer = first
	p.seats = nil // they were copied from the answer's labels, which here hold that code and no seats

	outcome := "was refused with " + first
	if first == seatmap.CodeOK.String() {
		outcome = "was carried out"
	}
	p.detail = "This Idempotency-Key belongs to another request, which " + outcome +
		". Nothing was changed. Send a new action with a new key, but never the same payment."
}

// explain adds facts about the event to a refusal: the form of its labels, or its ticket types.
func (a *api) explain(p *problem, event string) {
	if p.code != codeUnknownSeat && p.code != codeInvalid {
		return
	}
	e, found := a.node.Event(event)
	if !found {
		return
	}
	view := e.Latest()

	if p.code == codeUnknownSeat && len(p.seats) > 0 {
		p.detail = problemKinds[p.code].detail + labelHint(view.Plan(), p.seats[0])
	}

	for i := range p.errors {
		switch fieldErr := &p.errors[i]; fieldErr.Reason {
		case seatmap.ReasonUnknownType:
			fieldErr.Reason += typesHint(view.Config())
		case seatmap.ReasonOwnPrice:
			fieldErr.Reason = "a price of its own needs a key with the role pricing, or override"
		}
	}
}

// typesHint returns the end of a reason that names the event's ticket types.
func typesHint(c *seatmap.Config) string {
	if len(c.TicketTypes) == 0 {
		return "; the event has no ticket_types"
	}
	keys := make([]string, len(c.TicketTypes))
	for i := range keys {
		keys[i] = c.TicketTypes[i].Key
	}
	return body.Hint("", keys) // with no word to compare, it lists the keys
}

// labelParts are two ways to cut a label into parts: at its separators ("A 1/6"), and also between letters and digits
// ("A1").
var labelParts = [...]*regexp.Regexp{regexp.MustCompile(`[\pL\pN]+`), regexp.MustCompile(`\pL+|\pN+`)}

// labelHint returns a sentence with the label that was probably meant, or with an example of each kind of place.
func labelHint(plan *seatmap.Plan, label string) string {
	// The label may differ from a real one only in its separators or case.
	for _, parts := range labelParts {
		joined := strings.Join(parts.FindAllString(label, -1), "-")
		for _, meant := range []string{joined, strings.ToUpper(joined)} {
			if _, known := plan.Slot(meant); known && meant != label {
				return " Did you mean " + meant + "?"
			}
		}
	}

	hint := ""
	if plan.Seats() > 0 {
		hint += " Labels of seats are as " + plan.Label(0) + "."
	}
	if plan.Slots() > plan.Seats() { // the slots after the seats are tables
		hint += " Keys of tables are as " + plan.Label(uint32(plan.Seats())) + "."
	}
	if areas := plan.Areas(); len(areas) > 0 {
		hint += " Keys of areas are as " + areas[0].Key + "."
	}
	return hint
}

// notFound returns the problem of a path without a route.
func notFound(path string) *problem {
	p := &problem{code: codeNotFound}
	switch {
	case len(path) > 1 && strings.HasSuffix(path, "/"):
		p.detail = problemKinds[p.code].detail + " No path ends with a slash."
	case !strings.HasPrefix(path, "/v1/"):
		p.detail = problemKinds[p.code].detail + " Paths of the API begin with /v1."
	}
	return p
}
