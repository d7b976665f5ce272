package demodata

import (
	"testing"
	"time"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestEveryShowOfTheSeasonIsDescribed(t *testing.T) {
	core, err := client.New(client.Options{Endpoints: []string{shoptest.StartNode(t)}})
	if err != nil {
		t.Fatal(err)
	}
	defer core.Close()
	db, dir := storetest.Open(t, storetest.Database(t)), t.TempDir()
	season := &Season{Today: time.Now(), Seats: venue.MinSeats}
	for _, err := range []error{season.Open(t.Context(), core), season.Describe(db), WriteTexts(dir)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	texts, err := i18n.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	programme, err := (&catalog.Catalog{Core: core, Store: db}).Programme(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	described := 0
	for _, show := range programme.Shows {
		if show.Key() == shoptest.Event {
			continue
		}
		described++
		for _, lang := range i18n.Languages {
			w, said := texts.In(lang, time.UTC), show.In(lang)
			if said.Line.Text == "" || said.Text.Text == "" || said.Line.Lang != lang || said.Text.Lang != lang ||
				show.Venue(w).Address() == "" || show.Poster() == show.Banner() || len(w.Contact()) == 0 {
				t.Errorf("%s lacks something in %s: %+v", show.Key(), lang, show.Show)
			}
		}
	}
	if cosi := programme.Show("/mozart:cosi"); described != 11 || cosi == nil || cosi.Key() != "mozart:cosi" {
		t.Errorf("%d shows, and the first is %+v", described, cosi)
	}
}
