package telemetry

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parterre/parterre/internal/guard"
)

// Check says how to find out whether a part works, so that a shop without visitors notices a fault, too.
type Check struct {
	Part Part
	// IsVital makes the shop unready until the part has worked once, and while it fails.
	IsVital bool
	// Valid is for how long a success needs no new try. A step's call counts as a try, so a busy shop makes no others.
	Valid time.Duration
	Try   func(context.Context) error
}

const (
	tryPause = 5 * time.Second
	tryLimit = 10 * time.Second
	// patience is how long a vital part may fail until the shop is unready. An election takes less.
	patience = 15 * time.Second
)

type check struct {
	Check

	mu        sync.Mutex
	due       time.Time // of the next try
	failing   time.Time // since when; zero = the part works
	hasWorked bool
}

func newCheck(how Check, metrics promauto.Factory) *check {
	c := &check{Check: how}
	if !c.IsVital {
		c.pass()
	}
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_failing_seconds", ConstLabels: prometheus.Labels{"part": string(c.Part)},
		Help: "How long a part has been failing the shop's health checks. " +
			"The parts are the cluster, the database, the payment provider and the mail server.",
	}, func() float64 {
		failed, _ := c.state()
		return failed.Seconds()
	})
	return c
}

func (c *check) state() (failed time.Duration, hasWorked bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.failing.IsZero() {
		failed = time.Since(c.failing)
	}
	return failed, c.hasWorked
}

func (c *check) pass() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.due, c.failing, c.hasWorked = time.Now().Add(c.Valid), time.Time{}, true
}

// noteCall takes a call that worked as a try. After a fault the next try comes soon.
func (w *Watch) noteCall(to Part, result Result) {
	for _, c := range w.checks {
		if c.Part == to && result == OK {
			c.pass()
		} else if c.Part == to && result.isFault() {
			c.mu.Lock()
			c.due = time.Time{}
			c.mu.Unlock()
		}
	}
}

// Run checks the parts until ctx ends.
func (w *Watch) Run(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, c := range w.checks {
		all.Go(guard.Task(w.log, "checking the "+string(c.Part)).Restarting(ctx, func() {
			for ctx.Err() == nil {
				if err := c.try(ctx); err != nil && ctx.Err() == nil {
					w.log.Warn("a check has begun to fail: see its error, and the runbook", "part", c.Part, "error", err)
				}
				select {
				case <-time.After(tryPause):
				case <-ctx.Done():
				}
			}
		}))
	}
}

// try tries the part if that is due. It returns only the first error of a series.
func (c *check) try(ctx context.Context) error {
	c.mu.Lock()
	began, due := time.Now(), c.due
	c.mu.Unlock()
	if began.Before(due) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, tryLimit)
	defer cancel()
	err := c.Try(ctx)
	if err == nil {
		c.pass()
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.failing.IsZero() || began.Before(c.due) { // or a step's call has worked meanwhile
		return nil
	}
	c.failing = began
	return err
}

// Ready reports whether a load balancer should send requests, with a line for each part. It makes no call.
func (w *Watch) Ready() (isReady bool, parts string) {
	isReady = true
	for _, c := range w.checks {
		failed, hasWorked := c.state()
		word := "ok"
		if failed > 0 {
			word = "failing"
		} else if !hasWorked {
			word = "unknown"
		}
		parts += fmt.Sprintf("%s: %s\n", c.Part, word)
		isReady = isReady && (!c.IsVital || hasWorked && failed < patience)
	}
	return isReady, parts
}

// AnswerProbe answers a request for /healthz or /readyz, and reports whether r was one.
func AnswerProbe(w http.ResponseWriter, r *http.Request, ready func() (bool, string)) bool {
	if r.URL.Path != "/healthz" && r.URL.Path != "/readyz" || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	text := "ok\n"
	if r.URL.Path == "/readyz" {
		isReady, parts := ready()
		text = "ready\n" + parts
		if !isReady {
			text = "unready\n" + parts
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}
	_, _ = io.WriteString(w, text) // the prober has gone
	return true
}
