package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
)

// otherTime is a node of a cluster whose time differs from this machine's clock.
type otherTime struct {
	Clock
	now time.Time
}

func (o otherTime) NowMillis() int64 { return o.now.UnixMilli() }

func TestAHoldIsDatedByTheClusterAndNotByOneClock(t *testing.T) {
	for _, year := range []int{1980, 2140} {
		now := time.Date(year, time.March, 1, 10, 0, 0, 0, time.UTC)
		a := &api{clock: otherTime{now: now}}
		if made := holdIDAt(a.nowNanos()).Millis(); made != now.UnixMilli() {
			t.Errorf("the hold is dated %v, want %v", time.UnixMilli(made).UTC(), now)
		}
	}
}

// disagreeing is a node of a cluster whose voters' clocks disagree.
type disagreeing struct{ otherTime }

func (disagreeing) SetTimeBack(context.Context) error {
	return fmt.Errorf("%w: %w: %w", cluster.ErrNoLeader, cluster.ErrClocksDisagree, context.DeadlineExceeded)
}

func TestClocksThatDisagreeAreNamedAsTheReason(t *testing.T) {
	h := New(Options{Node: quick{}, Auth: access.Off})
	h.api.clock = disagreeing{otherTime{now: time.Now()}}
	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/v1/cluster/time", nil))
	if text := answer.Body.String(); answer.Code != http.StatusServiceUnavailable ||
		!strings.Contains(text, codeNoLeader) || !strings.Contains(text, "clocks must agree") {
		t.Errorf("got %d %s", answer.Code, text)
	}
}

// Programs have implemented Cluster since before it had a clock.
func TestANodeWithoutAClockUsesTheMachinesAndRefusesToSetItBack(t *testing.T) {
	h := New(Options{Node: quick{}, Auth: access.Off})
	before := time.Now().UnixMilli()
	if now := h.api.clusterNow().UnixMilli(); now < before || now > time.Now().UnixMilli() {
		t.Errorf("the time is %v", time.UnixMilli(now))
	}
	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/v1/cluster/time", nil))
	if answer.Code != http.StatusConflict || !strings.Contains(answer.Body.String(), "keeps no cluster time") {
		t.Errorf("got %d %s", answer.Code, answer.Body)
	}
}
