package fakestripe

import (
	"bytes"
	"context"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/internal/guard"
)

// answer is the first response to an idempotency key.
type answer struct {
	status  int
	body    []byte
	request string // that had the key
	busy    bool   // it is still being worked on
}

// Trouble is what may happen to a call. A 500 is kept under the key, and says nothing about the work
// (docs.stripe.com/error-low-level).
type Trouble string

// The kinds of trouble.
const (
	WorkThen500  Trouble = "500 after the work"
	WorkAfter500 Trouble = "500, and the work a day later"
	Only500      Trouble = "500 without the work"
	late         Trouble = "answered late"
	cutBefore    Trouble = "connection cut before the work"
	cutAfter     Trouble = "connection cut after the work"
	busy503      Trouble = "503"
	locked429    Trouble = "429 for a locked object" // docs.stripe.com/rate-limits
)

// Plan makes the next call of a route fail in the given way.
func (p *Provider) Plan(route string, t Trouble) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.planned[route] = t
}

// Stripe's limits for calls in a second: of each route, and of all together (docs.stripe.com/rate-limits).
const (
	RouteLimit = 25
	TotalLimit = 100
)

// OverTheLimit is the name under which [Provider.Counts] has the calls that were refused for these limits.
const OverTheLimit = "over the limit"

// admit reports whether a call is within the limits, and counts it if so.
func (p *Provider) admit(route string) bool {
	if p.Second == 0 {
		return true
	}
	at := time.Now()
	for _, name := range []string{route, ""} {
		p.admitted[name] = slices.DeleteFunc(p.admitted[name], func(t time.Time) bool { return at.Sub(t) >= p.Second })
	}
	if len(p.admitted[route]) >= RouteLimit || len(p.admitted[""]) >= TotalLimit {
		p.counts[OverTheLimit]++
		return false
	}
	p.admitted[route], p.admitted[""] = append(p.admitted[route], at), append(p.admitted[""], at)
	return true
}

const maxDelay = 5 * time.Second

// anyForm leaves it to the handlers to refuse fields, in the provider's own words.
var anyForm = form.Fields(10<<20).With(form.Text(10<<20), "*")

// route serves a route of the API: with limits, keys that are remembered, and trouble.
func (p *Provider) route(pattern string, do func(*http.Request) any) {
	refuseBody := func(w http.ResponseWriter, _ *http.Request, e *form.Error) {
		send(w, encode(refuse(e.Status, "invalid_request_error", "")))
	}
	p.mux.Handle(pattern, anyForm, refuseBody, func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(p.Delay / 2)
		a := p.serve(r, pattern, do)
		time.Sleep(p.Delay / 2)
		send(w, a)
	})
}

func (p *Provider) serve(r *http.Request, route string, do func(*http.Request) any) *answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = append(p.calls, Call{time.Now(), route})
	if p.Secret != "" && r.Header.Get("Authorization") != "Bearer "+p.Secret {
		return encode(refuse(http.StatusUnauthorized, "invalid_request_error", ""))
	}
	if !permits(p.Rights, route) || slices.Contains(p.Forbidden, route) {
		forbidden := refuse(http.StatusForbidden, "invalid_request_error", "")
		forbidden.Error.Message = "the key lacks a permission for " + route
		return encode(forbidden)
	}
	if !p.admit(route) {
		return encode(refuse(http.StatusTooManyRequests, "invalid_request_error", "rate_limit"))
	}
	trouble := p.trouble(route)
	switch trouble {
	case cutBefore:
		panic(http.ErrAbortHandler)
	case busy503:
		return encode(refuse(http.StatusServiceUnavailable, "api_error", "try_again"))
	case locked429:
		return encode(refuse(http.StatusTooManyRequests, "invalid_request_error", "lock_timeout"))
	}
	a := p.answer(r, do, trouble)
	if trouble == cutAfter {
		panic(http.ErrAbortHandler)
	}
	return a
}

func (p *Provider) trouble(route string) Trouble {
	chosen := p.planned[route]
	delete(p.planned, route)
	if chosen == "" && rand.Float64() < p.Chaos {
		all := []Trouble{late, cutBefore, cutAfter, WorkThen500, WorkAfter500, Only500, busy503, locked429}
		chosen = all[rand.IntN(len(all))]
	}
	if chosen != "" {
		p.counts[string(chosen)]++
	}
	return chosen
}

// answer returns the stored response to the request's key, or a new response.
func (p *Provider) answer(r *http.Request, do func(*http.Request) any, trouble Trouble) *answer {
	key, request := r.Header.Get("Idempotency-Key"), r.URL.Path+"?"+r.PostForm.Encode()
	known := p.answers[key]
	if known != nil && !known.busy && rand.Float64() < p.Forget {
		p.counts["key forgotten"]++
		known = nil
	}
	switch {
	case known == nil:
	case known.busy:
		return encode(refuse(http.StatusConflict, "idempotency_error", "idempotency_key_in_use"))
	case known.request != request:
		return encode(refuse(http.StatusBadRequest, "idempotency_error", ""))
	default:
		p.counts["first answer again"]++
		return known
	}
	a := encode(refuse(http.StatusInternalServerError, "api_error", ""))
	switch trouble {
	case Only500:
	case WorkThen500:
		do(r)
	case WorkAfter500:
		kept := r.Clone(context.WithoutCancel(r.Context()))
		p.after(1, func() { do(kept) })
	default:
		a = encode(do(r))
	}
	a.request = request
	if r.Method == http.MethodPost {
		p.answers[key] = a
	}
	if trouble == late {
		p.delay(a)
	}
	return a
}

// delay holds a response back, and lets other requests run meanwhile.
func (p *Provider) delay(a *answer) {
	a.busy = true
	p.mu.Unlock()
	time.Sleep(rand.N(maxDelay))
	p.mu.Lock()
	a.busy = false
}

func encode(v any) *answer {
	a := &answer{status: http.StatusOK}
	if problem, refused := v.(*problem); refused {
		a.status = problem.status
	}
	a.body, _ = json.Marshal(v) // plain structs
	return a
}

func send(w http.ResponseWriter, a *answer) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body)
}

// announce sends a webhook: once, as a rule.
func (p *Provider) announce(kind string, about fields) {
	for _, to := range p.allEndpoints() {
		if slices.Contains(to.events, kind) {
			p.announceTo(to, kind, about)
		}
	}
}

func (p *Provider) announceTo(to endpoint, kind string, about fields) {
	times := 1
	switch luck := rand.Float64(); {
	case luck < p.Chaos:
		times = 0
		p.counts["webhook lost"]++
	case luck < 3*p.Chaos:
		times = 2
		p.counts["webhook doubled"]++
	}
	body, _ := json.Marshal(fields{"type": kind, "data": fields{"object": about}}) // plain maps
	delay := time.Duration(p.Chaos * float64(maxDelay))
	for range times {
		guard.Task(nil, "sending a webhook").Go(func() {
			time.Sleep(rand.N(delay + 1))
			to.post(body)
		})
	}
}

func (e *endpoint) post(body []byte) {
	request, err := http.NewRequest(http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return
	}
	at := strconv.FormatInt(now(), 10)
	request.Header.Set("Stripe-Signature", "t="+at+",v1="+stripe.SignWebhook(e.secret, at, body))
	if answer, err := http.DefaultClient.Do(request); err == nil {
		_ = answer.Body.Close()
	}
}
