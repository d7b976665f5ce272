package seatmap

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/parterre/parterre/actors/feature"
)

// Three forms of one letter.
const composed, decomposed, halfComposed = "\u1ec7", "e\u0323\u0302", "\u00ea\u0323"

const sumOfUnicode15 = "9ace312ea1b7a0e8fecfb2c1a00b15dd714c78be5b278505f8ea09feddb0b5dc"

// If this test fails after an upgrade of Go or of x/text, nodes of two builds would decide differently. Never change
// the sum.
func TestEveryBuildDecomposesEveryCharacterAlike(t *testing.T) {
	sum := sha256.New()
	for r := range rune(unicode.MaxRune + 1) {
		if form, class := decompose(string(r)), combiningClass(r); form != string(r) || class != 0 {
			fmt.Fprintf(sum, "%d %d %s\n", r, class, form)
		}
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)); got != sumOfUnicode15 {
		t.Errorf("the decompositions of Unicode 15.0 have the sum %s", got)
	}
}

func TestDecomposeIsNFD(t *testing.T) {
	const tricky = "aK-\u212a\u00e9\u1ec7\u0301\u0302\u0323\u0328\u0344\u0f73\u05b4\ud55c\u1112\u30ac"
	letters := rapid.SampledFrom([]rune(tricky))
	rapid.Check(t, func(t *rapid.T) {
		if text := rapid.StringOfN(letters, 0, 12, -1).Draw(t, "text"); decompose(text) != norm.NFD.String(text) {
			t.Fatalf("%+q became %+q", text, decompose(text))
		}
	})
}

func TestATextLongerThanEveryNameIsNotDecomposed(t *testing.T) {
	plan := spelledMap(t, composed).plan
	for _, spell := range []func(string) string{plan.Spell, plan.categoryKeys().speller()} {
		if got := spell(decomposed); got != composed {
			t.Errorf("the longest form became %+q", got)
		}
		if allocations := testing.AllocsPerRun(10, func() { spell(decomposed + composed) }); allocations > 0 {
			t.Errorf("a longer text takes %v allocations", allocations)
		}
	}
}

// spelledMap returns an event with a seat, a section, a category and a ticket type of each name.
func spelledMap(t *testing.T, names ...string) *Map {
	t.Helper()
	spec, config := &PlanSpec{}, DefaultConfig()
	config.State = SaleOn
	for i, name := range names {
		spec.Categories = append(spec.Categories, CategorySpec{Key: name})
		spec.Sections = append(spec.Sections, SectionSpec{Key: name})
		spec.Rows = append(spec.Rows, RowSpec{Section: -1, Key: name, Seats: []SeatSpec{{Label: name, Category: i}}})
		config.TicketTypes = append(config.TicketTypes, TicketType{Key: name})
	}
	plan, err := NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	m, err := New(plan, &config)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestTheExactNameWinsAndTwoMeaningsAreNone(t *testing.T) {
	for _, c := range []struct {
		stored     []string
		text, want string
	}{
		{[]string{composed}, decomposed, composed},
		{[]string{composed}, halfComposed, composed},
		{[]string{decomposed}, composed, decomposed},
		{[]string{halfComposed}, composed, halfComposed},
		{[]string{composed, decomposed}, composed, composed},
		{[]string{composed, decomposed}, decomposed, decomposed},
		{[]string{composed, decomposed}, halfComposed, halfComposed},
		{[]string{composed, halfComposed}, decomposed, decomposed},
		{[]string{"\u212a"}, "K", "\u212a"},
		{[]string{"K"}, "\u212a", "K"},
		{[]string{composed}, "e", "e"},
		{[]string{"\ufffd"}, "\xff", "\xff"},
	} {
		p := spelledMap(t, c.stored...).plan
		if place, key := p.Spell(c.text), p.categoryKeys().speller()(c.text); place != c.want || key != c.want {
			t.Errorf("%+q among %+q is the place %+q and the category %+q", c.text, c.stored, place, key)
		}
	}
}

func TestAnotherFormIsUnknownBelowItsLevel(t *testing.T) {
	m, ans := spelledMap(t, composed), Answer{}
	hold := Request{Op: OpHold, ID: ID{1}, Key: Key{1}, CallerKey: true, Add: Selection{Seats: []string{decomposed}}}
	for _, level := range []uint8{feature.UnicodeForms - 1, feature.UnicodeForms} { // the key keeps its answer
		m.At(level)
		m.Do(1, &hold, &ans)
		if ans.Code != CodeUnknownSeat {
			t.Fatalf("level %d: %v", level, ans.Code)
		}
	}
	hold.Key = Key{2}
	m.Do(1, &hold, &ans)
	if ans.Code != CodeOK || len(ans.Labels) > 0 || hold.Add.Seats[0] != decomposed {
		t.Errorf("%+v to %+v", ans, hold)
	}
}

// The refused first attempt leaves nothing behind: a follower that gets the other form ends as a leader that gets the
// exact names.
func TestAnotherFormChangesWhatTheExactNameChanges(t *testing.T) {
	requests := func(name string) []Request {
		seat, names := Selection{Seats: []string{name}}, []string{name}
		typed := &BoxOfficeRequest{SeatFares: []Fare{{Type: name}}, Metadata: []MetadataField{{"a", "b"}}}
		where := &Where{Rows: names, Categories: names}
		return []Request{
			{Op: OpHold, ID: ID{1}, Add: seat, BoxOffice: typed, Group: GroupTry},
			{Op: OpHold, ID: ID{1}, Add: seat, BoxOffice: typed},
			{Op: OpHold, ID: ID{2}, Add: seat},
			{Op: OpRelease, ID: ID{1}},
			{Op: OpSale, ID: ID{3}, BestAvailable: BestAvailable{Quantity: 1, Categories: names}},
			{Op: OpAllot, BoxOffice: &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: "press", AddWhere: where}}},
			{Op: OpConfigure, Patch: &ConfigPatch{FieldPrices, Config{Prices: []CategoryPrice{{name, 0}}}}},
		}
	}
	leader, follower, other := spelledMap(t, composed), spelledMap(t, composed), requests(decomposed)
	leader.recorder, follower.recorder = &Recorder{}, &Recorder{}
	for i, exact := range requests(composed) {
		var ans Answer
		exact.Key, exact.CallerKey, other[i].Key, other[i].CallerKey = Key{byte(i + 1)}, true, Key{byte(i + 1)}, true
		leader.Do(1, &exact, &ans)
		follower.Do(1, &other[i], nil)
		if ans.Code != CodeOK && ans.Code != CodeSeatUnavailable {
			t.Fatalf("request %d: %v %s %s", i, ans.Code, ans.Field, ans.Reason)
		}
		if leader.Hash() != follower.Hash() || !slices.Equal(leader.recorder.records, follower.recorder.records) {
			t.Fatalf("they differ after request %d", i)
		}
	}
}

func TestAnUnknownSeatAllocatesNothing(t *testing.T) {
	m, ans := spelledMap(t, "A-1"), Answer{}
	hold := Request{Op: OpHold, ID: ID{1}, Add: Selection{Seats: []string{"A-2"}}}
	if n := testing.AllocsPerRun(10, func() { m.Do(1, &hold, &ans) }); n > 0 || ans.Code != CodeUnknownSeat {
		t.Errorf("%v, with %v allocations", ans.Code, n)
	}
}

// eachText visits the texts below v, and gives each nil pointer and empty list an element first.
func eachText(v reflect.Value, path string, visit func(path string, text reflect.Value)) {
	switch v.Kind() {
	case reflect.String:
		visit(path, v)
	case reflect.Pointer:
		if v.Type() == reflect.TypeFor[*Plan]() {
			return
		}
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		eachText(v.Elem(), path, visit)
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		eachText(v.Index(0), path, visit)
	case reflect.Struct:
		for i := range v.NumField() {
			eachText(v.Field(i), path+"."+v.Type().Field(i).Name, visit)
		}
	}
}

// A new text in a request fails this test until respell knows it, or the list says that it names nothing in the event.
func TestEveryNameOfARequestIsRespelledInACopy(t *testing.T) {
	asSent := []string{
		".Buyer", ".Account", ".Reference", ".By", ".RequestID", ".Patch.Config.Name", ".Patch.Config.Currency",
		".Patch.Config.TicketTypes.Key", ".Patch.Config.Fees.Key", ".Patch.Config.TimeZone", ".BoxOffice.Allotments",
		".BoxOffice.Allotment.Name", ".BoxOffice.Gate", ".BoxOffice.Move.Chart", ".BoxOffice.Metadata.Name",
		".BoxOffice.Metadata.Value", ".KeyAllotments",
		".BoxOffice.RemovedTypes",         // these are looked up in the hold, and this request has none
		".BoxOffice.Move.Prices.Category", // move spells them with the other settings
	}
	m, sent := spelledMap(t, composed), &Request{}
	eachText(reflect.ValueOf(sent), "", func(_ string, text reflect.Value) { text.SetString(decomposed) })
	sent.BoxOffice.Move.To = m.plan
	d := decision{req: sent, ans: &Answer{}}
	m.respellMove(&d)
	if !m.respell(&d) || m.respell(&d) {
		t.Error("the request must change the first time, and only then")
	}
	eachText(reflect.ValueOf(d.req), "", func(path string, text reflect.Value) {
		if (text.String() == decomposed) != slices.Contains(asSent, path) {
			t.Errorf("%s is %+q", path, text)
		}
	})
	eachText(reflect.ValueOf(sent), "", func(path string, text reflect.Value) {
		if text.String() != decomposed {
			t.Errorf("%s was changed in the caller's request", path)
		}
	})
}
