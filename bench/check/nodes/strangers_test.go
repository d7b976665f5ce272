package nodes

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/httpapi/client"
)

func TestARequestThatWasCarriedOutWronglyIsNotSomebodyElse(t *testing.T) {
	for name, c := range map[string]struct {
		statuses []int         // of the attempts of a hold, between seconds 1 and 3
		made     time.Duration // when the cluster made a hold that no answer names
		stranger bool
	}{
		"during a single attempt":       {[]int{201}, 2 * time.Second, true},
		"after a repeated request":      {[]int{504, 201}, 4 * time.Second, true},
		"during a repeated request":     {[]int{504, 201}, 2 * time.Second, false},
		"during a turned-away request":  {[]int{429}, 2 * time.Second, false},
		"after a request of no outcome": {[]int{504}, 4 * time.Second, false},
		"before the run":                {[]int{201}, -time.Second, false},
	} {
		run, op := history.New(), history.Op{}
		op.Begin(history.KindHold, run.AddEvent("opening", run.AddChart(&history.Chart{Seats: []string{"A-1"}})), 1e9)
		for _, status := range c.statuses {
			if op.Answered(status, history.CodeNone, 3e9) {
				op.ID = history.ID{1}
			}
		}
		run.NewLog().Add(&op)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			// One body answers both the read of the event and that of its changes.
			_ = json.NewEncoder(w).Encode(map[string]any{"revision": 1, "next": "end", "changes": []client.Change{
				{Revision: 1, Type: client.ChangeHoldCreated, Hold: history.ID{2}.String(), At: run.Start().Add(c.made)},
			}})
		}))
		events, evidence, err := Strangers(t.Context(), run, client.Options{Endpoints: []string{node.URL}}, time.Millisecond)
		node.Close()
		if err != nil || (len(events) == 1) != c.stranger || (evidence != "") != c.stranger {
			t.Errorf("%s: %v, %q, %v", name, events, evidence, err)
		}
	}
}
