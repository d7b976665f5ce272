package commands

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/sandbox"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// The copy has another name, since both are on one node here.
const (
	realEvent   = "opera:figaro"
	copiedEvent = "opera:rehearsal"
)

// newRealEvent makes an event that is not on sale yet: with a waiting room, ticket types, and ten places that are taken.
func newRealEvent(t *testing.T, core *client.Client) {
	t.Helper()
	var rows []string
	for i := range 10 {
		rows = append(rows, fmt.Sprintf(`{"key": "%d", "seats": {"count": 10, "y": %d, "dx": 1}}`, i+1, i))
	}
	_, err := core.PutChart(t.Context(), "opera", client.Drawing(`{"categories": [{"key": "1"}],
		"sections": [{"key": "A", "category": "1", "rows": [`+strings.Join(rows, ",")+`]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	half, holdSeconds := int64(2500), 7200 // minutes, whatever the speed
	_, err = core.PutEvent(t.Context(), realEvent, client.Settings{
		Chart: "opera", Currency: "CHF", Prices: map[string]int64{"1": 5000}, HoldTTLSeconds: &holdSeconds,
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: &half}},
	})
	if err != nil {
		t.Fatal(err)
	}
	taken := client.Selection{}
	for i := range 10 {
		taken.Seats = append(taken.Seats, fmt.Sprint("A-10-", i+1))
	}
	if _, err = core.Block(t.Context(), realEvent, taken); err != nil {
		t.Fatal(err)
	}
	room := client.RoomSettings{ // minutes, too
		Mode: "fifo", AdmitPerMinute: 600, EnterWithinSeconds: 7200, IdleSeconds: 7200, StaySeconds: 7200,
	}
	if _, err = core.PutRoom(t.Context(), realEvent, room); err != nil {
		t.Fatal(err)
	}
}

// newRehearsal returns the rehearsal that parterre-shop rehearse makes of an event, without its nodes.
func newRehearsal(t *testing.T) *sandbox.Rehearsal {
	t.Helper()
	r := &sandbox.Rehearsal{Replay: &sandbox.Replay{Stage: &sandbox.Stage{}, Speed: 60}, Phones: 3}
	r.Crowd = replay.Crowd{PerPlace: 0.25, Minutes: 5}
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.AddressHeader = replay.AddressHeader })
	r.URL, r.Keys = s.URL, s.Keys
	r.Bank, r.Box, r.Core, r.Manager = s.Bank, s.Box, s.Core, s.Key(t, "manager", "operator", "planner", "gate")
	r.Limits = replay.DefaultBudgets()
	for step := range r.Limits { // how busy this machine is, is not tested
		r.Limits[step] = e2e.Patience
	}
	newRealEvent(t, r.Core)
	var err error
	if r.Copied, err = replay.ReadCopy(t.Context(), r.Core, realEvent); err != nil {
		t.Fatal(err)
	}
	r.Copied.Event.Event = copiedEvent
	err = r.MakeTrace(t.Context())
	t.Cleanup(func() { _ = os.Remove(r.Trace) })
	if err != nil {
		t.Fatal(err)
	}
	if err := r.OpenEvents(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAnEveningIsRehearsed(t *testing.T) {
	r := newRehearsal(t)
	var said bytes.Buffer
	r.Std.Out = &said
	if err := r.Play(t.Context()); err != nil {
		for _, problem := range strings.Split(err.Error(), "\n")[1:] {
			if !strings.HasSuffix(problem, "asked again") { // a busy machine may make buyers do so
				t.Error(problem)
			}
		}
	}
	t.Log(said.String())
	for _, want := range []string{
		"waiting-room", "mail", "scan", "agree, purchase by purchase", "3 phones let ", " of 90 places, in ",
		"the provider took CHF ",
	} {
		if !strings.Contains(said.String(), want) {
			t.Errorf("the report does not say %q", want)
		}
	}
	for event, isCopy := range map[string]bool{realEvent: false, copiedEvent: true} {
		places, err := r.Core.Availability(t.Context(), event, client.Strong())
		if err != nil || places.Total.Blocked != 10 || places.Total.Sold > 0 != isCopy {
			t.Errorf("%s: %+v %v", event, places, err)
		}
	}
}
