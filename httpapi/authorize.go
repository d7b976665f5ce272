package httpapi

import (
	"cmp"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
)

// This file decides whether a sender (identity, in caller.go) has the permission that a route or operation needs. The
// access mode says what happens if not: On refuses the request, Warn lets it pass and logs a warning, and Off does not
// check.

// need is the permission that a request or an operation requires.
type need struct {
	route        string
	role         ops.Role
	traits       trait  // the route's flags; only forBuyers, forGates, forPartners and guarded matter here
	event, chart string // "" = it names none
}

// eventsInPath returns the event that a request's path names, or "". For a group it returns the pattern of all its
// events, which a key must cover.
func eventsInPath(c *gin.Context) string {
	if group, named := c.Params.Get("group"); named {
		return group + wholeGroup
	}
	return c.Param("event")
}

// denial is the reason why a caller is not allowed something.
type denial struct {
	code   string
	reason string // in metrics; "" = the code
	field  string // the field of the body that is refused; "" = the denial is of the whole request
	detail string // the field's reason, or the problem's detail; "" = the code's default text
}

// notAllowed returns a denial with the code not_allowed. reason is for metrics, and the rest makes the detail.
func notAllowed(reason, format string, args ...any) *denial {
	return &denial{code: codeNotAllowed, reason: reason, detail: fmt.Sprintf(format, args...)}
}

// authorize returns the problem of a request or operation that its sender may not send, or nil.
func (a *api) authorize(who *identity, n need) *problem {
	// The modes Off and Warn do not apply to the routes that manage keys.
	isGuarded := n.traits&guarded != 0
	isPublic := n.role == ops.Anyone && !isGuarded
	isOff := who.mode == access.Off && !isGuarded
	if isPublic || who.unrestricted || isOff {
		return nil
	}

	d := who.denialFor(&n)
	if d == nil {
		return nil
	}
	isOnlyWarning := who.mode == access.Warn && !isGuarded
	return a.deny(who, n.route, d, isOnlyWarning)
}

// inEveryMode is deny's last argument for a denial that is never only a warning.
const inEveryMode = false

// deny counts a denial and returns its problem. If onlyWarn is set, it logs the denial instead, and returns nil.
func (a *api) deny(who *identity, route string, d *denial, onlyWarn bool) *problem {
	reason := cmp.Or(d.reason, d.code)
	a.metrics.unauthorized.WithLabelValues(route, reason).Inc()

	if !onlyWarn && d.field != "" {
		return invalid(d.field, d.detail)
	}
	if !onlyWarn {
		return &problem{code: d.code, detail: d.detail}
	}

	address := addressOf(who.request)
	if a.warnings.shouldLog(warningKey{key: who.name(), route: route, address: address}, a.now()) {
		agent := who.request.Request.UserAgent()
		a.logger.Warn("this will be refused when access is on", "key", who.name(), "route", route, "reason", reason,
			"address", addressText(address), "user_agent", agent[:min(len(agent), maxLoggedAgent)],
			"detail", cmp.Or(d.detail, problemKinds[d.code].detail))
	}
	return nil
}

// denialFor returns why the caller does not meet n, or nil if the caller does.
func (who *identity) denialFor(n *need) *denial {
	switch key := who.key; {
	case who.rejection != nil: // the key or token is missing or invalid
		return who.rejection
	case who.partner != "" && n.traits&forPartners == 0:
		return notAllowed("role", "The key %s is a partner's, and only the organiser's keys may do this.", who.name())
	case who.buyer != nil && n.traits&forBuyers != 0:
		return nil
	case who.buyer != nil:
		return notAllowed("role", "A buyer token is for looking at the event and for the buyer's own holds.")
	// From here on, the caller has a valid key. On a route for entrance gates, the role Gate is enough.
	case !key.Has(n.role) && (n.traits&forGates == 0 || !key.Has(ops.Gate)):
		return notAllowed("role", "The key %s lacks the role %s.", key.Name, n.role)
	case n.event != "" && !key.AllowsEvent(n.event):
		return notAllowed("event", "The key %s is not for the event %s.", key.Name, n.event)
	case n.chart != "" && !key.AllowsChart(n.chart):
		return notAllowed("chart", "The key %s is not for the chart %s.", key.Name, n.chart)
	}
	return nil
}

// listFilter returns a predicate for the names that a list may show. allows checks a name against the key.
func (who *identity) listFilter(allows func(*access.Grant, string) bool) func(string) bool {
	if who.key == nil || who.unrestricted || who.mode != access.On {
		return func(string) bool { return true }
	}
	return func(name string) bool { return allows(who.key, name) }
}

const (
	maxLoggedAgent = 200 // bytes of a User-Agent
	maxWarnings    = 200 // in a minute
)

// warningThrottle remembers this minute's warnings, so that each client is logged once a minute per route.
type warningThrottle struct {
	mu     sync.Mutex
	began  time.Time
	logged map[warningKey]bool
}

type warningKey struct {
	key, route string
	address    netip.Addr
}

// shouldLog reports whether a warning should be logged now, and remembers it if so.
func (w *warningThrottle) shouldLog(key warningKey, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if now.Sub(w.began) >= time.Minute {
		w.began = now
		w.logged = map[warningKey]bool{}
	}

	if w.logged[key] || len(w.logged) >= maxWarnings {
		return false
	}
	w.logged[key] = true
	return true
}
