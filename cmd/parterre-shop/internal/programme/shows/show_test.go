package shows

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The show's scope is shorter than the group's here, so the order cannot come from their lengths.
func TestAnEventInheritsFromShowGroupAndAll(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	for scope, sh := range map[string]Show{
		All:           {Age: 3, Place: Place{Name: "House"}, Keep: time.Hour, Kind: Extra},
		"long-tour":   {Age: 6, Times: Times{Lasts: time.Hour}, Texts: Texts{"en": {Line: "tour", Cast: "tour"}}},
		"/cats":       {Age: 12, Texts: Texts{"de": {Line: "Katzen", Text: "Miau"}}},
		"long-tour:1": {DateOf: "/cats", Texts: Texts{"en": {Note: "First night"}}},
	} {
		must(t, sh.Save(s, scope, DateOfColumn, KindColumn, AgeColumn, PlaceColumn, KeepColumn, LastsColumn, TextsColumn))
		must(t, Tables{s}.SaveLayout(&Layout{Sponsor: scope[:min(len(scope), 9)]}, scope, Rates{"": len(scope)}))
	}
	must(t, Tables{s}.SaveLayout(&Layout{}, "long-tour:1", nil))
	want := Show{
		DateOf: "/cats", Age: 12, Place: Place{Name: "House"}, Keep: time.Hour, Times: Times{Lasts: time.Hour},
		Texts: Texts{"de": {Line: "Katzen", Text: "Miau"}, "en": {Note: "First night", Cast: "tour"}},
	}
	one, err := Tables{s}.ShowOf(t.Context(), "long-tour:1")
	must(t, err)
	events := []string{"long-tour:1"}
	for i := range 250 { // more than one statement asks for
		events = append(events, fmt.Sprint("gala-", i))
	}
	all, err := ReadShows(t.Context(), s, events)
	must(t, err)
	if diff := cmp.Diff(want, one) + cmp.Diff(want, all.Of("long-tour:1")); diff != "" {
		t.Error(diff)
	}
	if said := one.Texts.In("en", Line); said != (Said{"Katzen", "de"}) {
		t.Errorf("the line for English readers is %#v", said)
	}
	layout, err := Tables{s}.LayoutOf(t.Context(), "long-tour:1")
	must(t, err)
	rates, err := RatesOf(t.Context(), s, "long-tour:1")
	must(t, err)
	if layout.Sponsor != "/cats" || rates.Of("") != len("/cats") {
		t.Errorf("paper and VAT are not the show's: %+v, %v", layout, rates)
	}
}

func upload(t *testing.T, width, height int) *Upload {
	t.Helper()
	var file bytes.Buffer
	must(t, png.Encode(&file, image.NewGray(image.Rect(0, 0, width, height))))
	u, err := ReadUpload(file.Bytes())
	must(t, err)
	return u
}

func TestAShowHasAtMostEightPicturesInThreeSizes(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	wide, tall := upload(t, 2000, 20), upload(t, 20, 500)
	must(t, Tables{s}.ChangePictures("/cats", nil, "", wide, tall, wide))
	sh, err := Tables{s}.ReadShow(t.Context(), "/cats")
	must(t, err)
	if len(sh.Pictures) != 2 || sh.Banner().Width != Large || sh.Poster().Height != 500 {
		t.Fatalf("%+v", sh.Pictures)
	}
	if set := sh.Poster().SrcSet(); !strings.HasSuffix(set, "/800.jpg 20w") || !strings.Contains(set, "/400.jpg 16w") {
		t.Error(set)
	}
	for _, side := range []int{Small, Medium, Large} {
		file, err := PictureFile(t.Context(), s, sh.Banner().ID, side)
		must(t, err)
		if size, kind, _ := image.DecodeConfig(bytes.NewReader(file)); kind != "jpeg" || size.Width != side {
			t.Errorf("the size %d is a %s of %d pixels", side, kind, size.Width)
		}
	}
	var seven []*Upload
	for i := range 7 {
		seven = append(seven, upload(t, 1+i, 1))
	}
	if err := (Tables{s}).ChangePictures("/cats", nil, "", seven...); !errors.Is(err, ErrTooManyPictures) {
		t.Errorf("nine pictures: %v", err)
	}
	must(t, Tables{s}.ChangePictures("/cats", []string{sh.Banner().ID}, "", seven...))
	sh, err = Tables{s}.ReadShow(t.Context(), "/cats")
	must(t, err)
	must(t, Tables{s}.ChangePictures("/cats", nil, sh.Pictures[7].ID))
	sh, _ = (Tables{s}).ReadShow(t.Context(), "/cats")
	if len(sh.Pictures) != MaxPictures || sh.Pictures[0].Width != 7 {
		t.Errorf("%+v", sh.Pictures)
	}
}

func TestAShowTakesOverItsFirstDateAndCanBeCopied(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	first := Show{Kind: Event, Age: 6, Texts: Texts{"en": {Line: "Miaow", Note: "First night"}}}
	must(t, first.Save(s, "cats-1", KindColumn, AgeColumn, TextsColumn))
	must(t, Tables{s}.SaveLayout(&Layout{Terms: "No dogs"}, "cats-1", Rates{"": 260}))
	must(t, Tables{s}.ChangePictures("cats-1", nil, "", upload(t, 2, 2)))

	for _, c := range [][2]string{{"cats-1", "/cats"}, {"cats-1", "/cats"}, {"cats-revived", "/cats-revived"}} {
		scope, err := MakeShow(s, c[0], "cats")
		must(t, err)
		if scope != c[1] {
			t.Fatalf("the show of %s is %q", c[0], scope)
		}
	}

	must(t, CopyDate(s, "cats-1", "cats-2"))
	must(t, CopyShow(s, "/cats", "dogs"))
	for event, note := range map[string]string{"cats-1": "First night", "cats-2": "", "dogs": ""} {
		sh, err := Tables{s}.ShowOf(t.Context(), event)
		must(t, err)
		rates, err := RatesOf(t.Context(), s, event)
		must(t, err)
		if sh.Age != 6 || len(sh.Pictures) != 1 || rates.Of("") != 260 || sh.Texts.In("en", Note).Text != note {
			t.Errorf("%s: %+v %v", event, sh, rates)
		}
	}
}

func TestGiftCardsAndDonationsInheritNoVAT(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	must(t, Tables{s}.SaveLayout(&Layout{}, All, Rates{"": 810}))
	for kind, want := range map[Kind]int{Event: 810, Extra: 810, Donation: 0, GiftCard: 0} {
		must(t, Show{Kind: kind}.Save(s, string(kind), KindColumn))
		if rates, err := RatesOf(t.Context(), s, string(kind)); err != nil || rates.Of("") != want {
			t.Errorf("%s: %v, %v", kind, rates, err)
		}
	}
}
