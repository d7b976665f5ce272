package client

import (
	"encoding/json"
	"errors"
	"net"
	"net/http"
)

// doubt records that a failed attempt at a write may have been carried out. A later 429, 503 or refused connection says
// nothing about that attempt, so only a decision ends the doubt. The zero value has no doubt.
type doubt struct {
	open  bool
	named bool // a node has answered outcome_unknown
}

// note records the error of an attempt.
func (d *doubt) note(err error) {
	if err == nil {
		return
	}
	d.open = d.open || mayBeDone(err)
	d.named = d.named || CodeOf(err) == CodeOutcomeUnknown
}

// join adds the doubt of the request that carried an operation.
func (d *doubt) join(carrier doubt) {
	d.open, d.named = d.open || carrier.open, d.named || carrier.named
}

// hides reports whether the last error of a write would make its caller overlook the doubt.
func (d *doubt) hides(last error) bool {
	if !d.open || isDecision(last) || CodeOf(last) == CodeOutcomeUnknown {
		return false
	}
	return d.named || !mayBeDone(last)
}

// explain returns the error that ends a write: the last error, behind outcome_unknown if it hides the doubt.
func (d *doubt) explain(last error, key string) error {
	if !d.hides(last) {
		return last
	}
	return &unknownError{unknownAfter(last, key), last}
}

// correct replaces an operation's last outcome with outcome_unknown, if it hides the doubt. A read has no doubt.
func (d *doubt) correct(op string, o *Outcome) {
	if !d.open || readOnly(op) {
		return
	}
	if last := o.Err(); d.hides(last) {
		p := unknownAfter(last, o.Key)
		body, _ := json.Marshal(p) // it never fails
		*o = Outcome{Status: p.Status, Key: o.Key, Body: body}
	}
}

// isDecision reports whether err is a success, or a node's refusal of the request itself. A refusal of the sender is no
// decision: its API key may have expired since an earlier attempt.
func isDecision(err error) bool {
	p, is := errors.AsType[*Problem](err)
	if !is {
		return err == nil
	}
	return p.From == "" && p.Status < http.StatusInternalServerError && p.Status != http.StatusTooManyRequests &&
		p.Status != http.StatusUnauthorized && p.Code != CodeNotAllowed
}

// mayBeDone reports whether an attempt that ended with err may have been carried out.
func mayBeDone(err error) bool {
	if p, is := errors.AsType[*Problem](err); is {
		if p.From != "" { // a proxy may have passed the request on
			return p.Status < http.StatusMultipleChoices || p.Status >= http.StatusInternalServerError
		}
		return p.Status >= http.StatusInternalServerError && p.Status != http.StatusServiceUnavailable
	}
	network, is := errors.AsType[*net.OpError](err)
	return !(is && network.Op == "dial") && !lasting(err)
}

// unknownAfter returns the problem of a write whose outcome is unknown, and whose last attempt ended with last.
func unknownAfter(last error, key string) *Problem {
	ending := CodeOf(last) // not its text, which says that nothing was changed
	if ending == "" {
		ending = last.Error()
	}
	return &Problem{
		Type: "urn:parterre:problem:" + CodeOutcomeUnknown, Title: "Outcome unknown", Status: http.StatusGatewayTimeout,
		Code: CodeOutcomeUnknown, Key: key, DocURL: "/errors#" + CodeOutcomeUnknown,
		Detail: "An attempt may have been carried out. Send the request again with the same key. The last error was: " +
			ending,
	}
}

// unknownError is outcome_unknown, and wraps the last error after it.
type unknownError struct {
	problem *Problem
	last    error
}

func (e *unknownError) Error() string   { return e.problem.Error() }
func (e *unknownError) Unwrap() []error { return []error{e.problem, e.last} }
