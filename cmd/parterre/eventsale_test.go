package main

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// startSmallTour creates an event on sale, with an order and a waiting room, and a draft.
func startSmallTour(t *testing.T, api *client.Client) {
	t.Helper()
	succeeds := func(_ any, err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	const drawing = `{"categories": [{"key": "1"}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 6, "dx": 1}}]}]}`
	ctx, pair := t.Context(), client.Selection{Seats: []string{"A-1-1", "A-1-2"}}
	settings := client.Settings{Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 4950}}
	poll.For(t, "the desk's feature level", func() bool {
		level, _ := api.FeatureLevel(ctx)
		return level >= int(feature.Desk)
	})
	succeeds(api.PutChart(ctx, "hall", client.Drawing(drawing)))
	succeeds(api.PutEvent(ctx, "gala", settings))
	settings.State = "on_sale"
	succeeds(api.PutEvent(ctx, "tour:zurich", settings))
	succeeds(api.Sell(ctx, "tour:zurich", client.SaleRequest{Selection: pair}))
	succeeds(api.PutRoom(ctx, "tour:zurich", client.RoomSettings{Mode: "fifo", Notice: client.Notice{"de": "Bald."}}))
	poll.For(t, "the pulse to show the sale", func() bool {
		p, err := api.Pulse(ctx, "tour:zurich", client.PulseQuery{})
		return err == nil && p.Orders == 1 && len(p.Rooms) == 1
	})
}

func TestASaleIsListedShownAndLinkedOnTheCommandLine(t *testing.T) {
	p := startNodes(t, 1)
	startSmallTour(t, p.api)
	node := p.Endpoints()[0]
	for _, c := range []struct {
		words   string
		code    int
		pattern string
	}{
		{"event list", cli.ExitOK, `gala +draft +0 +0 +6.*tour:zurich +on_sale +2 +0 +4`},
		{"event list --group tour --state draft -o json", cli.ExitOK, `^\[\]`},
		{"event list --state selling", cli.ExitFailure, `on_sale`},
		{"event show tour:zurich", cli.ExitOK, `2 sold, 0 held, 4 free.*revenue +CHF 99.00.*CHF 49.50.*Bald\.`},
		{"event show tour:zurich -o json", cli.ExitOK, `"CHF": 9900`},
		{"event show tour:*", cli.ExitOK, `tour:zurich +on_sale +2 .*CHF 99.00`},
		{"event watch tour:zürich", cli.ExitFailure, `event`},
		{"event watch gala --every 0s", cli.ExitUsage, `--every`},
		{"room show tour:zurich", cli.ExitOK, `notice \(de\) +Bald\.`},
		{"event desk tour:* --steer", cli.ExitOK, `^` + node + `/desk/tour:\*#ptd_\S+\n.*and steer`},
		{"event desk gala --data " + p.Nodes[0].Dir, cli.ExitOK, `^` + node + `/desk/gala#ptd_`},
		{"event desk gala --url https://t.example/core/", cli.ExitOK, `^https://t.example/core/desk/gala#ptd_.*http-cert`},
		{"event desk gala --url t.example", cli.ExitUsage, `--url`},
		{"event desk gala --for 25h", cli.ExitUsage, `24h`},
		{"event desk tuor:*", cli.ExitFailure, `no events`},
		{"event show tuor:*", cli.ExitFailure, `no events`},
		{"event watch tuor:*", cli.ExitFailure, `no events`},
		{"event list --group tuor", cli.ExitFailure, `no events`},
		{"event list --group tour:*", cli.ExitOK, `KEPT BACK +NAME\ntour:zurich`},
		{"event show tour", cli.ExitFailure, `write 'tour:\*'`},
		{"event desk tour", cli.ExitFailure, `write 'tour:\*'`},
		{"event show tour:zurich", cli.ExitOK, `0 kept back.*CHF 99.00\n\nROOM`},
		{"event desk gaal", cli.ExitFailure, `unknown_event`},
	} {
		code, out, errs := call(t, append(strings.Fields(c.words), "--endpoints", node)...)
		if code != c.code || !regexp.MustCompile("(?s)"+c.pattern).MatchString(out+errs) {
			t.Errorf("%s: exit code %d, want %d and %s: %s%s", c.words, code, c.code, c.pattern, out, errs)
		}
	}
}

func TestASaleIsWatchedThroughAnOutage(t *testing.T) {
	p := startNodes(t, 1)
	startSmallTour(t, p.api)
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	printed, out := io.Pipe()
	cmd := newRoot(cli.Streams{Out: out, Err: out})
	cmd.SetArgs([]string{"event", "watch", "tour:*", "--every", "1s", "--endpoints", p.Endpoints()[0]})
	go func() { _ = out.CloseWithError(cmd.ExecuteContext(ctx)) }()
	lines := bufio.NewScanner(printed)
	printsAfter := func(err error, want string) {
		for err == nil && lines.Scan() {
			if strings.Contains(lines.Text(), want) {
				return
			}
		}
		t.Fatalf("no line has %q: %v, %v", want, err, lines.Err())
	}
	printsAfter(nil, "sold 2  held 0  in line 0  CHF 99.00")
	printsAfter(p.Nodes[0].Kill(), "no figures")
	printsAfter(p.Nodes[0].Start(), "sold 2 (")
	stop()
	if _, err := io.ReadAll(printed); err != nil {
		t.Errorf("an interrupted watch fails: %v", err)
	}
}

func TestASaleIsListedWithAWarningWithoutALeader(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Age", "7")
		_, _ = io.WriteString(w, `{"events": []}`)
	}))
	defer node.Close()
	code, _, errs := call(t, "event", "list", "--endpoints", node.URL)
	if code != cli.ExitOK || !strings.Contains(errs, "no leader: the figures may be stale") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}
