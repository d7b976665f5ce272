package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// A visitor who comes from the waiting room can pay. Other visitors must queue, also with an invalid pass.
func TestBuyersComeFromTheWaitingRoom(t *testing.T) {
	s := open(t)
	if _, err := s.core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"}); err != nil {
		t.Fatal(err)
	}
	s.readRoom(t)
	choose := func(pass string) *buyer {
		b := newBuyer(t).get(s.shop + "/e/" + shoptest.Event)
		return b.send("quantity", url.Values{"quantity": {"1"}, "pass": {pass}})
	}
	for _, pass := range []string{"", "invented"} {
		choose(pass).sees("Please join the waiting room first.")
	}
	choose(s.enter(t)).pay("anna")
}

// readRoom reads the room's page, which comes from a node. The shop adds a button to it.
func (s *street) readRoom(t *testing.T) {
	t.Helper()
	answer, err := http.Get(s.shop + "/room/" + shoptest.Event)
	if err != nil {
		t.Fatal(err)
	}
	b := newBuyer(t)
	if b.take(answer, nil); !strings.Contains(b.page, "Notify me when it is nearly my turn") {
		t.Error(b.page)
	}
	if policy := answer.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "script-src 'self' 'sha256-") {
		t.Errorf("the browser does not run its script: %s", policy)
	}
}

// enter queues, and returns the pass.
func (s *street) enter(t *testing.T) string {
	t.Helper()
	place, err := s.core.JoinRoom(t.Context(), shoptest.Event, client.JoinRequest{})
	if err != nil {
		t.Fatal(err)
	}
	return s.enterWith(t, place)
}

// enterWith waits for a visitor's turn, and returns the pass.
func (s *street) enterWith(t *testing.T, place *client.Visitor) string {
	t.Helper()
	var pass string
	poll.For(t, "the visitor to be let in", func() bool {
		now, err := s.core.Visitor(t.Context(), shoptest.Event, place.Token)
		if err != nil || now.State != client.VisitorReady {
			return false
		}
		inside, err := s.core.EnterRoom(t.Context(), shoptest.Event, place.Token)
		if err == nil {
			pass = inside.Pass
		}
		return err == nil
	}, poll.Every(100*time.Millisecond))
	return pass
}
