package command_test

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

func TestKindsAndOperationsHaveDistinctWords(t *testing.T) {
	seen := map[string]bool{}
	for kind := command.Kind(1); int(kind) < command.Kinds; kind++ {
		if word := kind.String(); word == "" || seen[word] || !kind.Valid() {
			t.Errorf("kind %d: word %q", kind, word)
		}
		seen[kind.String()] = true
	}
	for _, kind := range []command.Kind{0, command.Kind(command.Kinds), 255} {
		if kind.Valid() || kind.String() != "unknown_kind" {
			t.Errorf("kind %d is valid, or %q", kind, kind)
		}
	}
}

// A member of an older release can read and decide every command up to its level.
func TestNewRoomFeaturesNeedTheirLevel(t *testing.T) {
	for name, c := range sampleCommands() {
		if c.Kind != command.KindRoom {
			continue
		}
		want := feature.First
		switch name {
		case "room_hear", "room_recall", "room_patch":
			want = feature.PresenceChecks
		}
		if got := c.Level(); got != want {
			t.Errorf("%s needs level %d, want %d", name, got, want)
		}
	}
}

func TestAJoinThatNamesBuyersNeedsItsLevel(t *testing.T) {
	join := waitroom.Request{Op: waitroom.OpJoin, Count: 1, Visitors: []waitroom.Visitor{{Buyer: 7}}}
	if c := (command.Command{Kind: command.KindRoom, Room: &join}); c.Level() != feature.OneNumberEach {
		t.Errorf("it needs level %d", c.Level())
	}
}

// A command that a member of an older release cannot read must not reach its log, since the member would halt.
func TestCommandsUnknownToAnOlderReleaseNeedAHigherLevel(t *testing.T) {
	thai := func(length int) string { return strings.Repeat("ท", length) }
	hold := func(change func(r *seatmap.Request)) *command.Command {
		c := sampleHold()
		change(&c.Request)
		return &c
	}
	create := func(change func(c *seatmap.Config)) *command.Command {
		c := command.Command{
			Kind: command.KindCreateEvent, Event: "e",
			Create: &command.Create{Config: sampleConfig()},
		}
		change(&c.Create.Config)
		return &c
	}
	for name, test := range map[string]struct {
		c    *command.Command
		need uint8
	}{
		"hold":                {hold(func(*seatmap.Request) {}), feature.First},
		"a label of 63 bytes": {hold(func(r *seatmap.Request) { r.Add.Seats = []string{thai(21)} }), feature.First},
		"a label of 66 bytes": {
			hold(func(r *seatmap.Request) { r.Add.Seats = []string{"A", thai(22)} }),
			feature.LongTexts,
		},
		"a table": {
			hold(func(r *seatmap.Request) { r.Remove.Tables = []string{thai(22)} }),
			feature.LongTexts,
		},
		"an area": {
			hold(func(r *seatmap.Request) { r.Add.Areas = []seatmap.AreaQuantity{{Area: thai(22)}} }),
			feature.LongTexts,
		},
		"a best-available request": {
			hold(func(r *seatmap.Request) { r.BestAvailable.Sections = []string{thai(22)} }),
			feature.LongTexts,
		},
		"a buyer":     {hold(func(r *seatmap.Request) { r.Buyer = thai(43) }), feature.LongTexts},
		"a reference": {hold(func(r *seatmap.Request) { r.Reference = thai(43) }), feature.LongTexts},
		"a buyer rule": {
			hold(func(r *seatmap.Request) { r.Patch = &seatmap.ConfigPatch{Set: seatmap.FieldBuyers} }),
			feature.BuyerRule,
		},
		"the own hold": {
			hold(func(r *seatmap.Request) { r.Op, r.Buyer = seatmap.OpExtend, "b-81" }),
			feature.BuyerTokens,
		},
		"set rules aside": {
			hold(func(r *seatmap.Request) { r.BoxOffice = &seatmap.BoxOfficeRequest{Override: true} }),
			feature.BoxOffice,
		},
		"a buyer's places": {hold(func(r *seatmap.Request) { r.Limit = 4 }), feature.BuyerTokens},
		"event":            {create(func(*seatmap.Config) {}), feature.First},
		"an event's name":  {create(func(c *seatmap.Config) { c.Name = thai(86) }), feature.LongTexts},
		"an event's category": {
			create(func(c *seatmap.Config) { c.Prices[1].Category = thai(22) }),
			feature.LongTexts,
		},
		"an event's buyers": {
			create(func(c *seatmap.Config) { c.Buyers = seatmap.BuyersOptional }),
			feature.BuyerRule,
		},
		"a fee for paid places": {
			hold(func(r *seatmap.Request) {
				fees := []seatmap.Fee{{Key: "booking", Per: seatmap.FeePerOrder, Amount: 1, PaidOnly: true}}
				r.Patch = &seatmap.ConfigPatch{Set: seatmap.FieldFees, Config: seatmap.Config{Fees: fees}}
				r.WithBoxOffice().IfVersion = 1
			}),
			feature.PaidOnlyFees,
		},
		"a whole area": {
			hold(func(r *seatmap.Request) {
				r.WithBoxOffice().Allotment = &seatmap.AllotmentPatch{RemoveWhere: &seatmap.Where{Areas: []string{"Floor"}}}
			}),
			feature.WholeAreas,
		},
		"chart": {&command.Command{Kind: command.KindPutChart, Chart: &command.Chart{Needs: 2}}, 2},
	} {
		if got := test.c.Level(); got != test.need {
			t.Errorf("%s: level %d, want %d", name, got, test.need)
		}
	}
}
