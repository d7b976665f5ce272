package site

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

func aboutConcert() About {
	e := &catalog.Event{}
	e.Event.Event, e.StartsAt = "concert", new(time.Date(2030, 5, 1, 19, 0, 0, 0, time.UTC))
	return About{Words: i18n.In("en", time.UTC), Event: e}
}

func allKept(t *testing.T, kept *keptParts, a About) (all string) {
	t.Helper()
	for _, name := range []string{"footer", "event_facts", "event_story", "order_facts"} {
		part, err := (&View{kept: kept}).KeptAbout(name, a)
		if err != nil {
			t.Fatal(err)
		}
		all += string(part)
	}
	return all
}

func TestKeptPartsFollowEveryChangeUnasked(t *testing.T) {
	for want, change := range map[string]func(*About){
		"&lt;b&gt;New": func(a *About) { a.Wording.Text.Text = "<b>New" },
		"Barn":         func(a *About) { a.Where.Name = "Barn" },
		"16":           func(a *About) { a.Age = 16 },
		"20:00":        func(a *About) { a.StartsAt = new(a.StartsAt.Add(time.Hour)) },
		"18:00":        func(a *About) { a.DoorsOpenAt = new(a.StartsAt.Add(-time.Hour)) },
		"21:00":        func(a *About) { a.Lasts = 2 * time.Hour },
		"22:00":        func(a *About) { a.Words = i18n.In("en", time.FixedZone("East", 3*3600)) },
		"/pictures/p/": func(a *About) { a.Pictures = []shows.Picture{{ID: "p", Width: 1, Height: 1}} },
		"Beginn":       func(a *About) { a.Words = i18n.In("de", time.UTC) },
		"Other shop":   func(a *About) { a.Words = i18n.Texts{"en": {"contact": "Other shop"}}.In("en", time.UTC) },
	} {
		kept, changed := &keptParts{}, aboutConcert()
		change(&changed)
		before, after := allKept(t, kept, aboutConcert()), allKept(t, kept, changed)
		if strings.Contains(before, want) || !strings.Contains(after, want) || allKept(t, kept, aboutConcert()) != before {
			t.Errorf("%s: before %q, and after %q", want, before, after)
		}
	}
}

func TestAKeptPartIsRenderedOnce(t *testing.T) {
	kept, name := &keptParts{}, partName{"order_facts", "en", "concert"}
	allKept(t, kept, aboutConcert())
	first := kept.find(name).from
	allKept(t, kept, aboutConcert())
	if first == nil || kept.find(name).from != first {
		t.Error("equal values were rendered again")
	}
}

func TestKeptPartsAreBounded(t *testing.T) {
	kept, a := &keptParts{}, aboutConcert()
	for i := range maxKeptParts {
		a.Event.Event.Event = fmt.Sprint(i)
		allKept(t, kept, a)
	}
	a = aboutConcert()
	a.Wording.Text.Text = strings.Repeat("x", maxKeptBytes)
	if !strings.Contains(allKept(t, kept, a), a.Wording.Text.Text) {
		t.Error("a long text is not shown")
	}
	if len(kept.parts) > maxKeptParts || kept.find(partName{"event_story", "en", "concert"}).from != nil {
		t.Errorf("%d parts are kept, or the long one is", len(kept.parts))
	}
}

// A plain text could be a name or a token, and a whole event has the limit and the state for one visitor.
func TestAKeptPartCannotSeeAVisitor(t *testing.T) {
	ofStaff := []string{"i18n.Words", "catalog.Wording", "shows.Place", "shows.Picture", "time.Time", "time.Duration", "int"}
	for field := range reflect.TypeFor[published]().Fields() {
		if !slices.Contains(ofStaff, strings.TrimLeft(field.Type.String(), "*[]")) {
			t.Errorf("the field %s is a %s, which may differ between visitors", field.Name, field.Type)
		}
	}
}
