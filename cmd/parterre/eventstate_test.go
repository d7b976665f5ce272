package main

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

func TestACancelledEventIsRevivedOnlyOnRequest(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	p.makeEvent(t, "gala", 10)
	p.makeEvent(t, "storm", 10)

	for _, step := range []struct {
		words       string
		code        int
		says        string
		gala, storm string
	}{
		{"paused gala gala", cli.ExitOK, "gala paused", "paused", "on_sale"},
		{"cancelled storm", cli.ExitOK, "storm cancelled", "paused", "cancelled"},
		{"cancelled storm", cli.ExitOK, "storm cancelled", "paused", "cancelled"},
		{"on_sale gala storm", cli.ExitFailure, "refunded: storm\n", "paused", "cancelled"},
		{"paused storm", cli.ExitFailure, "--revive", "paused", "cancelled"},
		{"on_sale gala typo", cli.ExitFailure, "No event was changed", "paused", "cancelled"},
		{"gala paused", cli.ExitFailure, `"gala" is no state`, "paused", "cancelled"},
		{"on_sale gala", cli.ExitOK, "gala on_sale", "on_sale", "cancelled"},
		{"paused typo gala, storm gala", cli.ExitFailure, "typo: ", "paused", "cancelled"},
		{"on_sale gala storm --revive", cli.ExitOK, "storm on_sale", "on_sale", "on_sale"},
	} {
		code, out, errs := call(t, strings.Fields("event state "+step.words+" --endpoints "+p.Endpoints()[0])...)
		if code != step.code || !strings.Contains(out+errs, step.says) {
			t.Errorf("%s: exit code %d, want %d and %q: %s%s", step.words, code, step.code, step.says, out, errs)
		}
		for event, want := range map[string]string{"gala": step.gala, "storm": step.storm} {
			e, err := p.api.Event(t.Context(), event, client.Strong())
			if err != nil {
				t.Fatal(err)
			}
			if e.State != want {
				t.Fatalf("%s: %s is %s, want %s", step.words, event, e.State, want)
			}
		}
	}
}
