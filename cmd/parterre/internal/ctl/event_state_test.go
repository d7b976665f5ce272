package ctl

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAStateIsSetOnlyAtACheckedVersion(t *testing.T) {
	for name, test := range map[string]struct {
		meanwhile string // the state at version 2, which the event gets after the first read
		refusal   string // of a request with another version
		want      string
	}{
		"other settings change":    {"paused", client.CodeVersionChanged, "on_sale"},
		"the event is cancelled":   {"cancelled", client.CodeVersionChanged, "cancelled"},
		"the level has no version": {"paused", client.CodeUpgradePending, "on_sale"},
	} {
		t.Run(name, func(t *testing.T) {
			event := client.Event{State: "paused", Version: 1}
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodGet {
					_ = json.NewEncoder(w).Encode(event)
					event = client.Event{State: test.meanwhile, Version: 2}
					return
				}

				var patch client.Settings
				_ = json.NewDecoder(r.Body).Decode(&patch)
				if patch.IfVersion != 0 && patch.IfVersion != event.Version {
					w.Header().Set("Content-Type", "application/problem+json")
					w.WriteHeader(http.StatusConflict)
					fmt.Fprintf(w, `{"status":409,"code":%q}`, test.refusal)
					return
				}
				event.State = patch.State
				fmt.Fprint(w, "{}")
			}))
			api, err := client.New(client.Options{Endpoints: []string{node.URL}})
			if err != nil {
				t.Fatal(err)
			}
			defer api.Close()

			err = new(stateConfig).set(t.Context(), api, []string{"on_sale", "gala"}, io.Discard)
			node.Close()
			if event.State != test.want || (err == nil) != (test.want == "on_sale") {
				t.Errorf("the event is %s, want %s: %v", event.State, test.want, err)
			}
		})
	}
}

func TestAStateIsSetWithoutAStrongReadUnlessTheNodeIsBehind(t *testing.T) {
	for name, test := range map[string]struct {
		stale       client.Event // the answer to an ordinary read
		strongReads int          // each can wake an idle event
	}{
		"the node is up to date":       {client.Event{State: "paused", Version: 2}, 0},
		"it lacks the last change":     {client.Event{State: "paused", Version: 1}, 1},
		"it lacks the event's revival": {client.Event{State: "cancelled", Version: 1}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			event := client.Event{State: "paused", Version: 2}
			strongReads := 0
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var patch client.Settings
				_ = json.NewDecoder(r.Body).Decode(&patch)
				switch {
				case r.URL.Query().Get("consistency") == "strong":
					strongReads++
					_ = json.NewEncoder(w).Encode(event)
				case r.Method == http.MethodGet:
					_ = json.NewEncoder(w).Encode(test.stale)
				case patch.IfVersion != event.Version:
					w.Header().Set("Content-Type", "application/problem+json")
					w.WriteHeader(http.StatusConflict)
					fmt.Fprintf(w, `{"status":409,"code":%q}`, client.CodeVersionChanged)
				default:
					event.State = patch.State
					fmt.Fprint(w, "{}")
				}
			}))
			api, err := client.New(client.Options{Endpoints: []string{node.URL}})
			if err != nil {
				t.Fatal(err)
			}
			defer api.Close()

			err = new(stateConfig).set(t.Context(), api, []string{"on_sale", "gala"}, io.Discard)
			node.Close()
			if err != nil || event.State != "on_sale" || strongReads != test.strongReads {
				t.Errorf("the event is %s after %d strong reads, want %d: %v", event.State, strongReads, test.strongReads, err)
			}
		})
	}
}

func TestAPauseNamesEachEventThatItLeavesOnSale(t *testing.T) {
	refusals := map[string]string{
		"GET typo":      client.CodeUnknownEvent,
		"PATCH foreign": client.CodeNotAllowed,
		"PATCH stuck":   client.CodeKeyUnknown,
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		event := path.Base(r.URL.Path)
		switch code := refusals[r.Method+" "+event]; {
		case event == "silent":
			<-r.Context().Done()
		case code != "":
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprintf(w, `{"status":403,"code":%q}`, code)
		default:
			fmt.Fprint(w, "{}")
		}
	}))
	defer node.Close()

	for _, test := range []struct {
		words string
		code  int
		says  []string
	}{
		{"typo silent opera --timeout 2s", cli.ExitUnreachable, []string{"typo: ", "silent may still", "not tried: opera"}},
		{"typo stuck opera", cli.ExitFailure, []string{"typo: ", "\nstuck: ", "not tried: opera"}},
		{"foreign opera", cli.ExitFailure, []string{"foreign: ", "opera paused"}},
	} {
		var out strings.Builder
		std := cli.Streams{Out: &out, Err: &out}
		code := cli.Run(t.Context(), newState(std), strings.Fields("paused "+test.words+" --endpoints "+node.URL), std)
		if code != test.code {
			t.Errorf("%s: exit code %d, want %d: %s", test.words, code, test.code, &out)
		}
		for _, text := range test.says {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%s: the output lacks %q: %s", test.words, text, &out)
			}
		}
	}
}

func TestAFailedChangeOfStateSaysWhichEventsItHasLeft(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // until then, the server does not notice that the client has left
		isStrong := r.URL.Query().Get("consistency") == "strong"
		switch request := r.Method + " " + path.Base(r.URL.Path); {
		case request == "GET silent", request == "PATCH slow":
			<-r.Context().Done()
		case request == "GET storm", request == "GET racing" && isStrong:
			fmt.Fprint(w, `{"state":"cancelled"}`)
		case request == "PATCH racing":
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusConflict)
			fmt.Fprintf(w, `{"status":409,"code":%q}`, client.CodeVersionChanged)
		default:
			fmt.Fprint(w, "{}")
		}
	}))
	defer node.Close()

	for _, test := range []struct {
		words string
		code  int
		says  []string
	}{
		{"slow opera --timeout 2s", cli.ExitUnreachable, []string{"no answer", "slow may", "not tried: opera"}},
		{"silent opera --timeout 2s", cli.ExitUnreachable, []string{"no answer", "No event was changed"}},
		{"opera storm", cli.ExitFailure, []string{"refunded: storm", "No event was changed"}},
		{"racing opera", cli.ExitFailure, []string{"refunded: racing", "not tried: opera"}},
	} {
		var out strings.Builder
		std := cli.Streams{Out: &out, Err: &out}
		code := cli.Run(t.Context(), newState(std), strings.Fields("on_sale "+test.words+" --endpoints "+node.URL), std)
		if code != test.code {
			t.Errorf("%s: exit code %d, want %d: %s", test.words, code, test.code, &out)
		}
		for _, text := range test.says {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%s: the output lacks %q: %s", test.words, text, &out)
			}
		}
	}
}
