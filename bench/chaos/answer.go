package chaos

import (
	"bytes"
	"encoding/json"
	"net/http"
	"reflect"
	"regexp"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/httpapi/client"
)

// answered records the answer to one attempt and reports whether it decides the operation.
func (s *shopper) answered(c *call, status int, body []byte, revision uint64) (decided bool) {
	var err error
	if c.op.Kind != history.KindReadMap {
		decided, err = c.op.AnsweredWith(s.load.chart, status, body, s.log.Now())
	} else {
		decided = c.op.Answered(status, history.CodeNone, s.log.Now())
		if status < 300 {
			err = c.noteMap(s.load.chart, body)
		}
	}
	if err != nil {
		s.load.problem("an answer to %s cannot be read: %v: %s", c.request.Path, err, body)
	}
	if isGuarded := s.load.visits != nil && lacksPass(&c.op); groundless(&c.op) && !isGuarded {
		s.load.problem("A REFUSAL WITHOUT A REASON: %s %s was answered with %d %s", c.request.Method, c.request.Path,
			status, body)
	}
	if c.op.Revision == 0 {
		c.op.Revision = revision
	}
	if decided {
		c.status, c.answer = status, bytes.Clone(body)
		s.learn(c)
	}
	return decided
}

// groundless reports whether an operation got a refusal that the load never deserves: its events exist, its requests
// are well-formed, and they are allowed. The rules of bench/check skip such a refusal, or report only its effects.
func groundless(o *history.Op) bool {
	return o.Outcome == history.Refused &&
		(o.Kind == history.KindReadMap || o.Code == history.CodeUnknownEvent || o.Status < http.StatusNotFound)
}

// lacksPass reports whether a waiting room has refused an operation.
func lacksPass(o *history.Op) bool {
	return o.Code == history.CodePassRequired || o.Code == history.CodePassExpired ||
		o.Code == history.CodePassBorrowed
}

// learn checks a final answer and saves its hold or order for other workers to use.
func (s *shopper) learn(c *call) {
	if c.op.Outcome != history.Done {
		return
	}
	if c.op.Revision < c.floor {
		s.load.problem("STALE READ: %s was answered with revision %d, and %d had been acknowledged before it was asked",
			c.request.Path, c.op.Revision, c.floor)
	}
	if !c.op.Kind.IsRead() || c.op.Has(history.FlagStrong) {
		c.event.acknowledge(c.op.Revision)
	}
	if !c.op.Kind.Begins() && c.op.Kind != history.KindConfirm && c.op.Kind != history.KindChangeOrder {
		return
	}
	var got client.Order
	switch err := json.Unmarshal(c.answer, &got); {
	case err != nil:
		s.load.problem("an answer to %s cannot be read: %v: %s", c.request.Path, err, c.answer)
	case got.Order != "" && got.State == "confirmed":
		c.event.orders.add(got)
	case got.Order == "" && got.State == "held":
		c.event.holds.add(got)
	}
}

// record adds the operation to the history.
func (s *shopper) record(c *call) {
	s.log.Add(&c.op)
	s.load.tally.note(&c.op)
	s.load.gaps.note(&c.op, s.load.run)
}

var ownFields = regexp.MustCompile(`"state":"[a-z]*"|"request_id":"[^"]*"`)

// sameAnswer compares two answers to one key. It ignores the state, which is always current, and the request's id.
func sameAnswer(a, b []byte) bool {
	return bytes.Equal(ownFields.ReplaceAll(a, nil), ownFields.ReplaceAll(b, nil))
}

// decision holds the fields of an answer that every release writes alike.
type decision struct {
	Code, Event, Hold, Order, Buyer, Reference string
	ExpiresAt                                  string `json:"expires_at"`
	Total                                      int64
	Revision                                   uint64
	Seats                                      []string
	Places                                     []client.Place
}

// sameDecision compares the answers of two versions to one key. Their messages differ, and the newer has more fields.
func sameDecision(a, b []byte) bool {
	var x, y decision
	return bytes.Equal(a, b) || json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && reflect.DeepEqual(x, y)
}
