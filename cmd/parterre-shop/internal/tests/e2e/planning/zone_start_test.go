package planning

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAStartInAnotherTimeZoneNamesTheShiftedEvents(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...) // from UTC to Zurich
	begins := time.Date(time.Now().Year()+1, 1, 20, 18, 30, 0, 0, time.UTC)
	for event, zone := range map[string]*string{"shifting": nil, "anchored": new("Europe/Zurich")} {
		_, err := s.Core.PutEvent(t.Context(), event, client.Settings{
			Chart: "hall", StartsAt: &begins, TimeZone: zone, Currency: "CHF",
		})
		e2e.Succeeds(t, err)
	}
	s.Stop()

	const warning = "the time zone has changed"
	for _, start := range []struct {
		zone    string
		isShift bool
	}{
		{"Europe/Berlin", false}, // which has the times of Zurich
		{"Europe/London", true},
		{"Europe/London", false},
	} {
		log := startInZone(t, s, start.zone)
		if strings.Contains(log, warning) != start.isShift || strings.Contains(log, "anchored") {
			t.Fatalf("a start with %+v logs: %s", start, log)
		}
		if start.isShift {
			e2e.HasAll(t, "the log", log, "before=Europe/Berlin", "now=Europe/London", "shifting")
		}
	}
}

// startInZone runs a stopped shop with --time-zone until it has noted that zone, and returns its log.
func startInZone(t *testing.T, s *e2e.BareShop, name string) string {
	t.Helper()
	zone, err := time.LoadLocation(name)
	e2e.Succeeds(t, err)

	ctx, stop := context.WithTimeout(t.Context(), e2e.Patience)
	defer stop()
	log := e2e.NewLogFile(t)
	c := &app.Config{
		Listener: e2e.Listen(t), URL: s.Shop, Endpoints: s.Endpoints, Core: s.Core, Database: s.Database, Keys: s.Keys,
		From: s.From, Pauses: s.Pauses, Log: slog.New(slog.NewTextHandler(log, nil)),
		Zone: zone, Given: shopsettings.Sources{shopsettings.Zone: "--time-zone"},
		Beside: func(ctx context.Context, _ *app.Editions) {
			defer stop()
			for ctx.Err() == nil {
				if last, _ := shopsettings.LastZone(ctx, s.DB); last == name {
					return
				}
				time.Sleep(10 * time.Millisecond)
			}
		},
	}

	e2e.Succeeds(t, c.Run(ctx))
	if last, err := shopsettings.LastZone(t.Context(), s.DB); err != nil || last != name {
		t.Fatalf("the shop has noted %q, want %s: %v", last, name, err)
	}
	return log.String()
}
