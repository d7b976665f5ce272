package catalog

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// memoryNode answers for a cluster whose access is off, but for one event.
type memoryNode struct {
	events []client.Event
	isDown bool
}

func (n *memoryNode) RoundTrip(r *http.Request) (*http.Response, error) {
	if n.isDown {
		return nil, io.ErrUnexpectedEOF
	}
	w, key := httptest.NewRecorder(), path.Base(r.URL.Path)
	var answer any = client.EventPage{Events: n.events}
	for _, e := range n.events {
		if e.Event == key {
			answer = e
		}
	}
	w.Header().Set("Content-Type", "application/json")
	if key == "refused" {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusForbidden)
		answer = client.Problem{Status: http.StatusForbidden, Code: client.CodeNotAllowed}
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

func TestBuyersSeeNeitherDraftsNorOtherShopsEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		prices := map[string]int64{"1": 100}
		node := &memoryNode{events: []client.Event{
			{Event: "open", Chart: "hall", State: onSale, Prices: prices},
			{Event: "draft", Chart: "hall", State: draft, Prices: prices},
			{Event: "unpriced", Chart: "hall", State: onSale},
			{Event: "theirs", Chart: "hall", State: onSale, Prices: prices},
		}}
		core, err := client.New(client.Options{
			Endpoints: []string{"http://node.test"}, Attempts: 1, HTTP: &http.Client{Transport: node},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer core.Close()
		public := (&Catalog{Core: core, Owns: func(event string) bool { return event != "theirs" }}).Public()
		for key, want := range map[string]string{
			"open": "", "draft": client.CodeUnknownEvent, "unpriced": "",
			"theirs": client.CodeUnknownEvent, "refused": client.CodeUnknownEvent,
		} {
			_, err := public.Event(t.Context(), key)
			for _, err := range []error{err, public.Check(t.Context(), key)} {
				if client.CodeOf(err) != want || (err == nil) != (want == "") {
					t.Errorf("%s: %v", key, err)
				}
			}
		}
		if all, err := public.OnSale(t.Context()); err != nil || len(all) != 1 {
			t.Errorf("%d events are listed: %v", len(all), err)
		}
		if _, err := public.With("draft").Event(t.Context(), "draft"); err != nil {
			t.Errorf("the event of the buyer's order: %v", err)
		}
		node.events[1].State = onSale
		if err := public.Check(t.Context(), "draft"); err != nil {
			t.Errorf("the sale has begun: %v", err)
		}
		node.isDown = true
		time.Sleep(time.Hour)
		known, other := public.Check(t.Context(), "open"), public.Check(t.Context(), "refused")
		if known != nil || other == nil {
			t.Errorf("without the cluster: %v and %v", known, other)
		}
	})
}
