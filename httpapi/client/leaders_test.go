package client

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// naming makes a node answer with the leader that the pointer holds, unless it is the leader itself.
func naming(f *freezer, leader *atomic.Pointer[string]) {
	f.answer = func(w http.ResponseWriter) {
		if url := *leader.Load(); url != f.URL {
			w.Header().Set("Parterre-Leader", strings.TrimPrefix(url, "http://"))
		}
		_, _ = io.WriteString(w, `{}`)
	}
}

func TestCallsMoveToTheLeaderAndBack(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{})
	var leader atomic.Pointer[string]
	naming(first, &leader)
	naming(second, &leader)
	foreign := "http://elsewhere.invalid:8080"
	for i, step := range []struct {
		leader *string
		want   *freezer
	}{
		{&second.URL, first},
		{&second.URL, second},
		{&second.URL, second},
		{&first.URL, second},
		{&first.URL, first},
		{&second.URL, first},
		{&foreign, second},
		{&foreign, first},
		{&foreign, first},
		{&second.URL, first},
	} {
		leader.Store(step.leader)
		var meta Meta
		if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil || meta.Endpoint != step.want.URL ||
			meta.Attempts != 1 {
			t.Fatalf("call %d: %v, %+v; want one attempt at %s", i, err, meta, step.want.URL)
		}
	}
	var meta Meta
	if _, err := c.Event(ctx, "e", WithMeta(&meta)); err != nil || meta.Endpoint != first.URL {
		t.Errorf("a read went to %s: %v", meta.Endpoint, err)
	}
}

func TestALeaderThatTheClientCannotReachIsTriedOnce(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{})
	var leader atomic.Pointer[string]
	leader.Store(&second.URL)
	naming(first, &leader)
	second.answer = func(w http.ResponseWriter) { w.WriteHeader(http.StatusBadGateway) }
	for range 5 {
		var meta Meta
		if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil || meta.Endpoint != first.URL {
			t.Fatal(err, meta)
		}
	}
	if first.asked.Load() != 5 || second.asked.Load() != 1 {
		t.Errorf("the nodes were asked %d and %d times, want 5 and 1", first.asked.Load(), second.asked.Load())
	}
}

func TestAClientThatIgnoresTheLeaderStaysUntilItsNodeFails(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{IgnoreLeader: true})
	var leader atomic.Pointer[string]
	naming(first, &leader)
	naming(second, &leader)
	var failing atomic.Bool
	healthy := first.answer
	first.answer = func(w http.ResponseWriter) {
		if failing.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		healthy(w)
	}
	for i, step := range []struct {
		leader, want *freezer
		firstFails   bool
	}{
		{second, first, false},
		{second, first, false},
		{second, second, true},
		{first, second, false},
		{first, second, false},
	} {
		leader.Store(&step.leader.URL)
		failing.Store(step.firstFails)
		var meta Meta
		if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil || meta.Endpoint != step.want.URL {
			t.Fatalf("call %d: %v, %+v; want an answer of %s", i, err, meta, step.want.URL)
		}
	}
}
