package httpapi

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/actors/ops"
)

// This file gives each request its ids, and writes two logs: the access log, which is optional and has every request,
// and the audit lines, which record the changes that planners and operators make.

// These headers identify a request in the logs of every system that it passes. They are echoed in the answer.
const (
	headerRequestID   = "X-Request-Id"
	headerTraceparent = "Traceparent" // https://www.w3.org/TR/trace-context/
	maxRequestID      = 128
)

var traceparentForm = regexp.MustCompile(`^00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$`)

// adoptIDs puts the request's id and traceparent into the answer's header. It generates those that are missing or
// invalid.
func adoptIDs(c *gin.Context) {
	id := firstHeader(c.Request.Header, headerRequestID)
	traceparent := firstHeader(c.Request.Header, headerTraceparent)
	if traceparent == "" || !traceparentForm.MatchString(traceparent) {
		traceparent = newTraceparent()
	}
	if !fitsRequestID(id) {
		id = traceparent[3:35] // the trace's id
	}

	// Both headers share one allocation. Their capacities keep an append to one from overwriting the other.
	values := []string{id, traceparent}
	h := c.Writer.Header()
	h[headerRequestID] = values[:1:1]
	h[headerTraceparent] = values[1:2:2]
}

// newTraceparent returns the header of a new trace: version, trace id, span id, and the flags for "not sampled".
func newTraceparent() string {
	var random [24]byte
	for i := 0; i < len(random); i += 8 {
		binary.BigEndian.PutUint64(random[i:], rand.Uint64())
	}

	b := append(make([]byte, 0, 64), "00-"...)
	b = hex.AppendEncode(b, random[:16])
	b = hex.AppendEncode(append(b, '-'), random[16:])
	return string(append(b, "-00"...))
}

// fitsRequestID reports whether id may be used as a request's id. It must be short, and of printable ASCII without
// spaces, double quotes or backslashes, so that it is a single word in every log format.
func fitsRequestID(id string) bool {
	if id == "" || len(id) > maxRequestID {
		return false
	}
	return strings.IndexFunc(id, func(c rune) bool { return c <= ' ' || c > '~' || c == '"' || c == '\\' }) < 0
}

// givenRequestID returns the sender's request id, or "" if it is missing or invalid.
func givenRequestID(r *http.Request) string {
	if id := firstHeader(r.Header, headerRequestID); fitsRequestID(id) {
		return id
	}
	return ""
}

func requestIDOf(c *gin.Context) string {
	if id := c.Writer.Header()[headerRequestID]; len(id) > 0 {
		return id[0]
	}
	return "" // the admin listener's own routes have no ids
}

// failureAttrs returns the log attributes of a failed request.
func (r *request) failureAttrs() []any {
	return []any{"route", r.FullPath(), "request_id", requestIDOf(r.Context)}
}

// requestKey is the key in gin's context of a request that will be logged.
const requestKey = "parterre.request"

// willLog keeps the request for logRequest, if it is audited or the access log is on. A request is audited if it is no
// GET, and its route needs the role of a planner or a higher one.
func (a *api) willLog(r *request, target *route) {
	r.audited = target.role >= ops.Planner && r.Request.Method != http.MethodGet
	if r.audited || a.accessLog != nil {
		r.Set(requestKey, r)
	}
}

// logRequest logs the changes of planners and operators, and writes every request to the access log, if it is on.
func (a *api) logRequest(c *gin.Context, took time.Duration) {
	r := &request{Context: c} // for a request that has not reached a route
	if kept, ok := c.Get(requestKey); ok {
		r = kept.(*request)
	}

	if r.audited {
		attributes := append(r.attributes(), slog.Bool("audit", true))
		a.logger.LogAttrs(context.Background(), slog.LevelInfo, "audit", attributes...)
	}

	if a.accessLog != nil {
		attributes := append(r.attributes(),
			slog.Int("bytes", c.Writer.Size()), slog.Float64("seconds", took.Seconds()))
		a.accessLog.LogAttrs(context.Background(), slog.LevelInfo, "request", attributes...)
	}
}

// attributes returns the caller, the request and its result, for the log.
func (r *request) attributes() []slog.Attr {
	return []slog.Attr{
		slog.String("request_id", requestIDOf(r.Context)),
		slog.String("traceparent", r.Writer.Header().Get(headerTraceparent)),
		slog.String("key", r.who.name()), slog.String("address", addressText(addressOf(r.Context))),
		slog.String("method", r.Request.Method), slog.String("path", r.Request.URL.Path),
		slog.String("route", r.FullPath()), slog.String("event", r.Param("event")),
		slog.Int("status", r.Writer.Status()),
	}
}
