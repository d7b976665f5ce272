package commands

import (
	"bytes"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/bench/trace"
	crowd "github.com/parterre/parterre/bench/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// A small on-sale goes through the shop, and at the end money and tickets agree.
func TestATraceIsPlayedThroughTheShop(t *testing.T) {
	s := e2e.Open(t)
	const speed = 60
	source := smallTrace(t)
	events, err := replay.Open(t.Context(), s.Core, source, speed)
	if err != nil {
		t.Fatal(err)
	}
	o := &replay.Options{Events: events, Speed: speed, Shop: s.Shop, Core: s.Core}
	result, err := replay.Play(t.Context(), o, source)
	if err != nil || result.Sold() == 0 {
		t.Errorf("%d purchases came to tickets, %v", result.Sold(), err)
	}
	totals, err := replay.Agree(t.Context(), s.Core, s.Bank, events[0].Name)
	if err != nil || len(totals.Differences) > 0 || totals.Captured == 0 {
		t.Errorf("%+v, %v", totals, err)
	}
	var said bytes.Buffer
	result.Print(&said, replay.DefaultBudgets())
	result.PrintCalls(&said, s.Bank.Calls(), speed)
	if !strings.Contains(said.String(), "POST /v1/payment_intents/{id}/capture") {
		t.Error(said.String())
	}
	t.Log(said.String())
}

// smallTrace returns a trace of 60 people who want to go to a theatre of 100 places. Holds live for minutes, whatever
// the speed.
func smallTrace(t *testing.T) *trace.Reader {
	t.Helper()
	drawn, err := venue.Make(venue.Options{Kind: venue.Theatre, Seats: 100, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	theatre, err := crowd.Read(drawn.Canonical())
	if err != nil {
		t.Fatal(err)
	}
	p := trace.DefaultParameters()
	p.Users, p.DurationSeconds, p.HoldTTLSeconds, p.ReadWithinSeconds, p.Cancel = 60, 60, 7200, 60, 0.2
	p.Checkout = trace.Spread{Median: 20, High: 60, Percentile: 95}
	var file bytes.Buffer
	if _, err := trace.Generate(t.Context(), &file, p, "theatre", theatre); err != nil {
		t.Fatal(err)
	}
	reader, err := trace.NewReader(&file)
	if err != nil {
		t.Fatal(err)
	}
	return reader
}
