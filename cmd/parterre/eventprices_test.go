package main

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

func TestPricesAndCategoriesChangeOnTheCommandLineAndLast(t *testing.T) {
	archive := "file://" + t.TempDir()
	p := startNodes(t, 1, "--archive", archive, "--archive-interval", "100ms")
	const drawing = `{"categories": [{"key": "1"}, {"key": "VIP/gold"}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 4, "dx": 1}}]}],
		"tables": [{"key": "T1", "category": "1", "seats": 8, "book": "whole", "x": 0, "y": 9}]}`
	if _, err := p.api.PutChart(t.Context(), "hall", client.Drawing(drawing)); err != nil {
		t.Fatal(err)
	}
	for event, currency := range map[string]string{"zurich": "CHF", "tokyo": "JPY"} {
		if _, err := p.api.PutEvent(t.Context(), event, client.Settings{Chart: "hall", Currency: currency}); err != nil {
			t.Fatal(err)
		}
	}
	reduced := client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(6000))}}}
	if _, err := p.api.PatchEvent(t.Context(), "zurich", reduced); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		words string
		code  int
		out   string
	}{
		{"event prices zurich 1=199", cli.ExitFailure, "every category"},
		{"event prices zurich 1=0,05 VIP/gold=199", cli.ExitOK, "CHF 0.05"},
		{"event prices tokyo 1=9000 VIP/gold=0", cli.ExitOK, "JPY 9000\n"},
		{"event prices tokyo 1=90.50", cli.ExitUsage, "0 decimals"},
		{"event prices zurich 1=1,250", cli.ExitUsage, "two meanings"},
		{"event prices zurich 1=5 1=6", cli.ExitUsage, "twice"},
		{"event prices zurich 1=", cli.ExitUsage, "platinum=450"},
		{"event prices zurich 450", cli.ExitUsage, "platinum=450"},
		{"category put zurich VIP/gold --rows A-1", cli.ExitFailure, "live_prices"},
		{"event prices zurich --live VIP/gold=450", cli.ExitOK, "Prices are live."},
		{"event prices zurich -o json", cli.ExitOK, `"VIP/gold": 45000`},
		{"event prices zurich VIP/gold=40", cli.ExitOK, "warning: a reduced ticket type now costs more"},
		{"category put zurich VIP/gold", cli.ExitUsage, "--rows"},
		{"category put zurich VIP/gold --sections A --rows ,", cli.ExitUsage, "names nothing"},
		{"category put zurich VIP/gold --rows A-1 --tables T1", cli.ExitOK, ""},
		{"category put zurich 1 --add A-1-1", cli.ExitOK, ""},
		{"changes verify --event zurich", cli.ExitOK, "None is missing"},
	} {
		code, out, errs := call(t, append(strings.Fields(c.words), "--endpoints", strings.Join(p.Endpoints(), ","))...)
		if code != c.code || !strings.Contains(out+errs, c.out) {
			t.Errorf("%s: exit code %d, want %d and %q: %s%s", c.words, code, c.code, c.out, out, errs)
		}
	}
	if err := errors.Join(p.Nodes[0].Kill(), p.Nodes[0].Start()); err != nil {
		t.Fatal(err)
	}
	p.waitReady(t)
	p.waitArchived(t, archive)
	if code, text := backup(t, "verify", "--all", "--archive", archive); code != cli.ExitOK {
		t.Errorf("the archive does not verify: %s", text)
	}
	m, err := p.api.SeatMap(t.Context(), "zurich", client.Strong())
	if err != nil || !slices.Equal(m.Categories["VIP/gold"], [][2]int{{1, 4}}) {
		t.Errorf("%+v, %v", m, err)
	}
}
