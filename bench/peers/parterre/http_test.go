package parterre

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/peers"
)

// askedByTwoClients lets two clients confirm three orders each, and returns how many requests the follower got.
func askedByTwoClients(t *testing.T, s *server, mode string) int32 {
	t.Helper()
	var asked atomic.Int32
	decide := func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 && r.Header.Get("Idempotency-Key") != "" {
			w.WriteHeader(http.StatusCreated)
		}
	}
	leader := httptest.NewServer(http.HandlerFunc(decide))
	defer leader.Close()
	s.leader, s.names = leader.Listener.Addr().String(), []string{"e"}
	follower := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		w.Header().Set("Parterre-Leader", s.leader)
		decide(w, r)
	}))
	defer follower.Close()
	s.cluster = &nodes.Cluster{Nodes: []*nodes.Node{{HTTP: follower.Listener.Addr().String()}, {HTTP: s.leader}}}
	clients, err := s.Open(t.Context(), mode, 2, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range clients {
		for range 3 {
			if err := c.Confirm(t.Context(), &peers.Party{}); err != nil {
				t.Error(err)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
	return asked.Load()
}

func TestClientsFollowTheLeaderUnlessTheyStay(t *testing.T) {
	for mode, want := range map[string]int32{HTTP: 1, HTTPStay: 3} {
		if got := askedByTwoClients(t, &server{}, mode); got != want {
			t.Errorf("%s: the follower got %d requests, want %d", mode, got, want)
		}
	}
}

func TestOrdinaryClientsStay(t *testing.T) {
	if got := askedByTwoClients(t, &server{ordinary: true}, HTTP); got != 3 {
		t.Errorf("the follower got %d requests, want 3", got)
	}
}
