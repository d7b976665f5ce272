package season

import (
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

func TestEventsWithATicketTypeInCommonAreASeason(t *testing.T) {
	full, half := int64(30), int64(20)
	event := func(key, chart string, types ...string) *catalog.Event {
		e := client.Event{Event: key, Chart: chart, Prices: map[string]int64{"1": 50, "2": 40}, MaxPlacesPerHold: 8}
		e.TicketTypes = []client.TicketType{{Key: "adult"}}
		for _, name := range types {
			e.TicketTypes = append(e.TicketTypes, client.TicketType{
				Key: name, Price: &full, Prices: map[string]int64{"2": half},
			})
		}
		return &catalog.Event{Event: e}
	}
	found := Find([]*catalog.Event{
		event("cup:1", "arena", "season", "season-child"), event("cup:2", "arena", "season", "season-child", "season-half"),
		event("cup:3", "arena", "season", "season-child", "season-half"), event("cup:away", "field", "season"),
		event("jazz:1", "arena", "season"), event("solo", "arena", "season"),
	})
	if len(found) != 2 {
		t.Fatalf("%d seasons", len(found))
	}
	whole, part := found[0], found[1]
	if !slices.Equal(whole.Keys(), []string{"cup:1", "cup:2", "cup:3"}) || whole.Path() != "/season/cup/season" {
		t.Error(whole.Keys(), whole.Path())
	}
	if !slices.Equal(whole.Types, []string{"season", "season-child"}) {
		t.Error(whole.Types)
	}
	if !slices.Equal(part.Keys(), []string{"cup:2", "cup:3"}) || part.Path() != "/season/cup/season-half" {
		t.Error(part.Keys(), part.Path())
	}
	if got := whole.AsEvent().Prices; got["1"] != 90 || got["2"] != 60 {
		t.Errorf("it costs %v", got)
	}
	earlier, later := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	whole.Events[1].SaleOpensAt, whole.Events[2].SaleClosesAt = &later, &earlier
	if all := whole.AsEvent(); all.OpensAt() == nil || !all.HasClosed() {
		t.Error("it is on sale, though two of its events are not")
	}
}
