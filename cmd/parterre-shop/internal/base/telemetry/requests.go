package telemetry

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/parterre/parterre/internal/tracing"
)

// statusClientLeft is nginx's status for a client that did not wait for the answer.
const statusClientLeft = 499

// Handler returns a handler that answers probes, and observes all other requests on their way to pages.
func (w *Watch) Handler(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if AnswerProbe(out, r, w.Ready) {
			return
		}
		j, a := &job{watch: w, began: time.Now(), route: "none"}, &answer{ResponseWriter: out, request: r}
		if w.tracer != nil {
			j.caller = tracing.Parent(r.Header)
		}
		unwritten := http.StatusInternalServerError // after a panic
		defer func() {
			a.note(unwritten)
			j.endRequest(r, a)
		}()
		pages.ServeHTTP(a, r.WithContext(context.WithValue(w.In(r.Context()), jobKey{}, j)))
		unwritten = http.StatusOK
	})
}

// Route notes the pattern of the route that serves a request. The last pattern counts.
func Route(ctx context.Context, pattern string) {
	if j := jobOf(ctx); j != nil {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.route = pattern
	}
}

func (j *job) endRequest(r *http.Request, a *answer) {
	j.span()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.watch.requests.WithLabelValues(j.route, strconv.Itoa(a.status)).Inc()
	if !strings.HasPrefix(a.Header().Get("Content-Type"), "text/event-stream") {
		j.watch.requestSeconds.WithLabelValues(j.route).Observe(time.Since(j.began).Seconds())
	}
	for _, span := range []trace.Span{j.joined, j.own} {
		if span != nil {
			_, path, _ := strings.Cut(j.route, " ")
			tracing.DescribeRequest(span, r, cmp.Or(path, j.route), a.status)
			span.End()
		}
	}
}

// answer remembers the status of a response.
type answer struct {
	http.ResponseWriter
	request *http.Request
	status  int
}

// note keeps the first final status. An error is not the shop's fault if the client had left by then.
func (a *answer) note(status int) {
	switch {
	case a.status >= http.StatusOK:
	case a.request.Context().Err() != nil:
		a.status = statusClientLeft
	default:
		a.status = status
	}
}

func (a *answer) WriteHeader(status int) {
	a.note(status)
	a.ResponseWriter.WriteHeader(status)
}

func (a *answer) Write(b []byte) (int, error) {
	a.note(http.StatusOK)
	return a.ResponseWriter.Write(b)
}

// Unwrap returns the server's writer, for http.ResponseController.
func (a *answer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
