package svg_test

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/svg"
	"github.com/parterre/parterre/actors/chart/venue"
)

func draw(t testing.TB, d *chart.Document, s *svg.State) string {
	t.Helper()
	var b bytes.Buffer
	if err := svg.Draw(&b, d, svg.Options{State: s}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func made(t testing.TB, kind venue.Kind, seats int) *chart.Document {
	t.Helper()
	d, err := venue.Make(venue.Options{Kind: kind, Seats: seats, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// hall returns a small hall: two rows, a table of either kind and an area.
func hall() *chart.Document {
	return &chart.Document{
		Name: "Hall", FocalPoint: &chart.Point{},
		Categories: []chart.Category{{Key: "1", Name: "Front", Color: "#c0392b"}, {Key: "2"}},
		Sections: []chart.Section{{Key: "A", Name: "Block A", Category: "1", Rows: []chart.Row{
			{Key: "1", Seats: chart.Seats{Run: &chart.Run{Count: 4, First: 1, X: -15, Y: 30, DX: 10}}},
			{Key: "2", Seats: chart.Seats{List: []chart.Seat{
				{Key: "1", X: -15, Y: 40, Accessible: true},
				{Key: "2", X: -5, Y: 40, Companion: true},
				{Key: "3", X: 5, Y: 40, RestrictedView: true},
				{Key: "4", X: 15, Y: 40},
			}}},
		}}},
		Areas: []chart.Area{{Key: "Floor", Name: "Standing", Category: "2", Capacity: 600, X: -20, Y: 50, Width: 40, Height: 30}},
		Tables: []chart.Table{
			{Key: "T1", Category: "2", Seats: 4, Book: chart.BookWhole, X: -40, Y: 35},
			{Key: "T2", Category: "2", Seats: 2, Book: chart.BookSeat, X: 40, Y: 35},
		},
	}
}

func hallState() *svg.State {
	return &svg.State{
		Event: "tour:opening", Revision: 42, Seats: "fhsb" + "ffhs" + "sb",
		Tables: map[string]byte{"T1": 's'}, Areas: map[string]svg.Counts{"Floor": {Free: 580, Held: 7, Sold: 12, Blocked: 1}},
	}
}

// elements parses an image as XML, and fails the test if it is malformed.
func elements(t testing.TB, image string) (names map[string]int, texts []string) {
	t.Helper()
	names = map[string]int{}
	decoder := xml.NewDecoder(strings.NewReader(image))
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return names, texts
		}
		if err != nil {
			t.Fatal(err)
		}
		switch token := token.(type) {
		case xml.StartElement:
			names[token.Name.Local]++
		case xml.CharData:
			if s := strings.TrimSpace(string(token)); s != "" {
				texts = append(texts, s)
			}
		}
	}
}

var paths = regexp.MustCompile(`(?m)^<path class="([^"]+)" d="([^"]+)"/>$`)

// marks counts the seats and chairs of each class of shapes.
func marks(image string) map[string]int {
	n := map[string]int{}
	for _, m := range paths.FindAllStringSubmatch(image, -1) {
		switch m[1] {
		case "x":
			n[m[1]] += strings.Count(m[2], "m") / 2
		default:
			n[m[1]] += strings.Count(m[2], "m")
		}
	}
	return n
}

func TestEverySeatAndChairIsDrawnOnceInItsCategory(t *testing.T) {
	n := marks(draw(t, hall(), nil))
	if n["c0"] != 6 || n["c0 sq"] != 2 || n["c1"] != 6 || n["rim"] != 1 {
		t.Errorf("%v", n)
	}
	for _, kind := range venue.Kinds() {
		d := made(t, kind, 1_500)
		drawn := 0
		for class, n := range marks(draw(t, d, nil)) {
			if strings.HasPrefix(class, "c") {
				drawn += n
			}
		}
		if drawn != d.Seats() {
			t.Errorf("%s: %d of %d seats are drawn", kind, drawn, d.Seats())
		}
	}
}

// rowOf returns a row of seats at these points, numbered from 1.
func rowOf(key string, points ...[2]float64) chart.Row {
	r := chart.Row{Key: key}
	for i, p := range points {
		r.Seats.List = append(r.Seats.List, chart.Seat{Key: strconv.Itoa(i + 1), X: p[0], Y: p[1]})
	}
	return r
}

func section(name string, rows ...chart.Row) *chart.Document {
	return &chart.Document{
		FocalPoint: &chart.Point{X: 300, Y: -100}, Categories: []chart.Category{{Key: "1"}},
		Sections: []chart.Section{{Key: "S", Name: name, Category: "1", Rows: rows}},
	}
}

// benches returns rows of eight, four on either side of a table.
func benches() *chart.Document {
	var rows []chart.Row
	for i := range 24 {
		var points [][2]float64
		for k := range 8 {
			points = append(points, [2]float64{float64(i%6*120 + k%2*60), float64(i/6*140 + k/2*25)})
		}
		rows = append(rows, rowOf(strconv.Itoa(i+1), points...))
	}
	return section("Main hall", rows...)
}

// round returns a hall of five rings.
func round() *chart.Document {
	var rows []chart.Row
	for i := range 5 {
		points := make([][2]float64, 30+6*i)
		for k := range points {
			sin, cos := math.Sincos(2 * math.Pi * float64(k) / float64(len(points)))
			points[k] = [2]float64{float64(120+25*i) * cos, float64(120+25*i) * sin}
		}
		rows = append(rows, rowOf(string(rune('A'+i)), points...))
	}
	d := section("The round", rows...)
	d.FocalPoint = &chart.Point{}
	return d
}

// court returns a hall with columns on two sides, in one section, with long keys.
func court() *chart.Document {
	var rows []chart.Row
	for i, key := range []string{"CCC", "BBB", "AAA", "DDD", "EEE", "舞台席"} {
		var points [][2]float64
		for k := range 20 {
			points = append(points, [2]float64{float64(i*20 + i/3*800), float64(k * 20)})
		}
		rows = append(rows, rowOf(key, points...))
	}
	d := section("Courtside", rows...)
	d.FocalPoint = &chart.Point{X: 450, Y: 200}
	return d
}

// closeTables returns tables that stand as close as their chairs allow, and a row with wider spacing beside them.
func closeTables() *chart.Document {
	d := section("Row", rowOf("1", [2]float64{0, 300}, [2]float64{60, 300}, [2]float64{120, 300}))
	for i := range 9 {
		d.Tables = append(d.Tables, chart.Table{
			Key: "T" + strconv.Itoa(i+1), Category: "1", Seats: 8, Book: chart.BookSeat, X: float64(i % 3 * 100), Y: float64(i / 3 * 100),
		})
	}
	return d
}

// backToBack returns tables for four whose chairs nearly touch those of the next table.
func backToBack() *chart.Document {
	var rows []chart.Row
	for i := range 14 {
		x := float64(100 * i)
		rows = append(rows, rowOf(strconv.Itoa(100+i), [2]float64{x, 0}, [2]float64{x, 34}, [2]float64{x + 80, 0}, [2]float64{x + 80, 34}))
	}
	return section("Gallery", rows...)
}

var (
	seatWidth = regexp.MustCompile(`<g fill="none" stroke-linecap="round" stroke-width="([^"]+)">`)
	names     = regexp.MustCompile(`<text class="(?:rl|bl)" x="([^"]+)" y="([^"]+)" font-size="([^"]+)"(?: transform="rotate\((\S+) (\S+) (\S+)\)")?>([^<]+)<`)
)

func decimal(t testing.TB, s string) float64 {
	t.Helper()
	v, err := strconv.ParseFloat(s, 64)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// drawnSeats returns the middles of all seats and chairs of an image, and their width.
func drawnSeats(t testing.TB, image string) (seats [][2]float64, width float64) {
	t.Helper()
	for _, m := range paths.FindAllStringSubmatch(image, -1) {
		if !strings.HasPrefix(m[1], "c") {
			continue
		}
		x, y := 0.0, 0.0
		for _, s := range strings.Split(m[2], "m")[1:] {
			n := regexp.MustCompile(`-?\d*\.?\d+`).FindAllString(strings.TrimSuffix(s, "h0"), -1)
			if len(n) != 2 {
				t.Fatalf("step %q", s)
			}
			x, y = x+decimal(t, n[0]), y+decimal(t, n[1])
			seats = append(seats, [2]float64{x, y})
		}
	}
	return seats, decimal(t, seatWidth.FindStringSubmatch(image)[1])
}

func TestNothingLiesOverASeat(t *testing.T) {
	for name, d := range map[string]*chart.Document{
		"benches": benches(), "round": round(), "court": court(), "tables": closeTables(), "back to back": backToBack(),
		"theatre": made(t, venue.Theatre, 800), "arena": made(t, venue.Arena, 800), "stadium": made(t, venue.Stadium, 800),
	} {
		image := draw(t, d, nil)
		seats, width := drawnSeats(t, image)
		if len(seats) != d.Seats() {
			t.Errorf("%s: %d seats", name, len(seats))
		}
		for i, a := range seats {
			for _, b := range seats[:i] {
				if math.Hypot(a[0]-b[0], a[1]-b[1]) < width {
					t.Fatalf("%s: the seats at %v and %v overlap", name, a, b)
				}
			}
		}
		for _, m := range names.FindAllStringSubmatch(image, -1) {
			size, angle := decimal(t, m[3]), 0.0
			x, y := decimal(t, m[1]), decimal(t, m[2])-0.35*size
			if m[4] != "" {
				angle = decimal(t, m[4]) * math.Pi / 180
			}
			sin, cos := math.Sincos(angle)
			half := 0.25 * size * float64(len([]rune(m[7]))) // letters are half as wide as high, or wider
			for _, s := range seats {
				along, across := (s[0]-x)*cos+(s[1]-y)*sin, (s[1]-y)*cos-(s[0]-x)*sin
				if math.Hypot(max(math.Abs(along)-half, 0), max(math.Abs(across)-0.35*size, 0)) < width/2 {
					t.Errorf("%s: %q lies over the seat at %v", name, m[7], s)
				}
			}
		}
	}
}

func TestSectionsAreNamedWhereThereIsRoom(t *testing.T) {
	for _, d := range []*chart.Document{benches(), round(), court()} {
		if name := d.Sections[0].Name; !strings.Contains(draw(t, d, nil), ">"+name+"<") {
			t.Errorf("%s is not named", name)
		}
	}
}

func TestARowAboutATableIsNamedInItsMiddle(t *testing.T) {
	image := draw(t, backToBack(), nil)
	seats, _ := drawnSeats(t, image)
	for i := range 14 {
		key, times := strconv.Itoa(100+i), 0
		for _, m := range names.FindAllStringSubmatch(image, -1) {
			if m[7] == key {
				times++
				if x := decimal(t, m[1]); x < seats[4*i][0] || x > seats[4*i+2][0] {
					t.Errorf("%s stands at %v, its seats from %v to %v", key, x, seats[4*i], seats[4*i+2])
				}
			}
		}
		if times != 1 {
			t.Errorf("%s stands %d times", key, times)
		}
	}
}

var seatNumber = regexp.MustCompile(`<text class="i0" [^>]*?(?: font-size="([^"]+)")?>([^<]+)<`)

func TestLongSeatNumbersAreWrittenWithinTheirSeats(t *testing.T) {
	d := hall()
	keys := []string{"7", "13bis", "1024", "104"}
	row := &d.Sections[0].Rows[0]
	row.Seats = chart.Seats{}
	for i, key := range keys {
		row.Seats.List = append(row.Seats.List, chart.Seat{Key: key, X: float64(10*i - 15), Y: 30})
	}
	image := draw(t, d, nil)
	usual := decimal(t, regexp.MustCompile(`<g class="n" font-size="([^"]+)">`).FindStringSubmatch(image)[1])
	_, width := drawnSeats(t, image)
	written := map[string]bool{}
	for _, m := range seatNumber.FindAllStringSubmatch(image, -1) {
		size := usual
		if m[1] != "" {
			size = decimal(t, m[1])
		}
		written[m[2]] = true
		if wide := 0.6 * size * float64(len(m[2])); wide > width {
			t.Errorf("%s is %.1f wide, its seat %.1f", m[2], wide, width)
		}
	}
	for _, key := range keys {
		if !written[key] {
			t.Errorf("%s is not written", key)
		}
	}
}

func TestSeatsOnOthersAreCounted(t *testing.T) {
	d := section("Stalls", rowOf("A", [2]float64{0, 0}, [2]float64{25, 0}, [2]float64{50, 0}, [2]float64{75, 0}))
	if n, _ := svg.Covered(d); n != 0 {
		t.Errorf("%d seats", n)
	}
	d.Sections = append(d.Sections, chart.Section{
		Key: "Circle", Category: "1", Rows: []chart.Row{rowOf("", [2]float64{52, 1}, [2]float64{77, 1}, [2]float64{102, 1})},
	})
	if n, first := svg.Covered(d); n != 2 || first != "Circle-1" {
		t.Errorf("%d seats, the first is %q", n, first)
	}
}

func TestEachStateHasAShapeOfItsOwn(t *testing.T) {
	n := marks(draw(t, hall(), hallState()))
	// Free: 1-1, 2-1 and 2-2. Held: 1-2 and 2-3. Sold: 1-3, 2-4, a chair, and four of the table sold whole.
	if n["c0"]+n["c0 sq"] != 5 || n["in"] != 2 || n["x"] != 7 || n["b"] != 2 || n["c1"] != 0 {
		t.Errorf("%v", n)
	}
}

func TestAHeldWheelchairPlaceShowsThatItIsHeld(t *testing.T) {
	signs := func(s *svg.State) int { return strings.Count(draw(t, hall(), s), `<use href="#a" x=`) }
	s := hallState()
	if n := signs(s); n != 1 {
		t.Errorf("free: %d signs", n)
	}
	s.Seats = s.Seats[:4] + "h" + s.Seats[5:]
	if n := signs(s); n != 0 {
		t.Errorf("held: %d signs hide the ring", n)
	}
}

func TestAStateIsWrittenInWordsToo(t *testing.T) {
	_, texts := elements(t, draw(t, hall(), hallState()))
	all := strings.Join(texts, "\n")
	for _, want := range []string{
		"Event tour:opening at revision 42", "580 free", "7 held, 12 sold, 1 blocked", "Free (3)", "Held (2)", "Sold (3)", "Blocked (2)",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %q", want)
		}
	}
}

func TestNamesAndLegendAreWritten(t *testing.T) {
	_, texts := elements(t, draw(t, hall(), nil))
	all := strings.Join(texts, "\n")
	for _, want := range []string{
		"Hall", "Block A", "Standing", "600 places", "T1", "STAGE", "Front (8)", "2 (606)", "Wheelchair place (1)", "Companion (1)",
		"Restricted view (1)", "10 numbered seats, 1 table sold whole, 600 standing places",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no %q", want)
		}
	}
}

func TestNoTextOfADocumentBecomesMarkupOrStyle(t *testing.T) {
	const evil = `</style></text><script>alert(1)</script>"'&]]><!--`
	d := hall()
	d.Name = evil
	d.Categories[0] = chart.Category{Key: evil, Name: evil, Color: `red}</style><script>x</script>`}
	d.Categories[1].Color = `url(http://example.org/a)`
	d.Sections[0].Category, d.Sections[0].Key, d.Sections[0].Name = evil, "<b>", evil
	d.Sections[0].Rows[1].Key, d.Sections[0].Rows[1].Seats.List[3].Key = `"<i>`, `<`
	d.Areas[0].Name = evil
	d.Tables[0].Key = `<u>&`
	s := hallState()
	s.Event, s.Tables = evil, map[string]byte{`<u>&`: 'f'}
	image := draw(t, d, s)
	names, texts := elements(t, image)
	for name := range names {
		if !strings.Contains(" svg title style defs g use rect circle path text ", " "+name+" ") {
			t.Errorf("there is an element %q", name)
		}
	}
	if all := strings.Join(texts, "\n"); !strings.Contains(all, evil) {
		t.Error("the name is not told as it is")
	}
	if strings.Contains(image, "url(") || strings.Contains(image, "red}") {
		t.Error("a category's colour is more than a colour")
	}
}

func TestAnImageNeedsNothingElse(t *testing.T) {
	image := draw(t, made(t, venue.Arena, 1_000), nil)
	elements(t, image)
	links := regexp.MustCompile(`(href|src)="[^#]|url\(|@import|<script`).FindAllString(image, -1)
	if len(links) != 0 {
		t.Errorf("%q", links)
	}
}

func TestRoundingDoesNotAddUp(t *testing.T) {
	d := hall()
	d.Sections[0].Rows = []chart.Row{{Seats: chart.Seats{Run: &chart.Run{Count: 1_001, First: 1, X: -500, Y: 30, DX: 1.0001, DY: 0.0333}}}}
	d.Tables, d.Areas = nil, nil
	m := regexp.MustCompile(`<path class="c0" d="([^"]+)"/>\n`).FindStringSubmatch(draw(t, d, nil))
	if m == nil {
		t.Fatal("no path")
	}
	var x, y, firstX, firstY float64
	for i, step := range strings.Split(strings.TrimPrefix(m[1], "m"), "m") {
		numbers := regexp.MustCompile(`-?\d*\.?\d+|-?\d+`).FindAllString(strings.TrimSuffix(step, "h0"), -1)
		if len(numbers) != 2 {
			t.Fatalf("step %q", step)
		}
		dx, errX := strconv.ParseFloat(numbers[0], 64)
		dy, errY := strconv.ParseFloat(numbers[1], 64)
		if errX != nil || errY != nil {
			t.Fatalf("step %q", step)
		}
		x, y = x+dx, y+dy
		if i == 0 {
			firstX, firstY = x, y
		}
	}
	// A seat's pitch is ten units.
	if got := math.Hypot(x-firstX, y-firstY); math.Abs(got-10_000) > 0.2 {
		t.Errorf("the row is %g units long", got)
	}
}

func TestTheSameDocumentMakesTheSameImage(t *testing.T) {
	first := draw(t, hall(), hallState())
	if second := draw(t, hall(), hallState()); first != second {
		t.Error("two pictures differ")
	}
}

func TestAHundredThousandSeatsFitIntoEightMegabytes(t *testing.T) {
	for _, kind := range venue.Kinds() {
		d := made(t, kind, 100_000)
		s := &svg.State{Seats: strings.Repeat("fhsb", 25_000), Tables: map[string]byte{}, Areas: map[string]svg.Counts{}}
		for _, table := range d.Tables {
			if table.Book == chart.BookWhole {
				s.Tables[table.Key] = 's'
			}
		}
		for _, a := range d.Areas {
			s.Areas[a.Key] = svg.Counts{Free: a.Capacity}
		}
		if n := len(draw(t, d, s)); n > 8<<20 {
			t.Errorf("%s: %d bytes", kind, n)
		}
	}
}

func TestTheStageIsWhereThereAreNoSeats(t *testing.T) {
	if p := draw(t, made(t, venue.Theatre, 800), nil); !strings.Contains(p, `<path class="stage"`) {
		t.Error("a theatre has no stage at its end")
	}
	if p := draw(t, made(t, venue.Stadium, 30_000), nil); !strings.Contains(p, `<circle class="stage"`) {
		t.Error("a stadium has no stage in its middle")
	}
	if p := draw(t, court(), nil); !strings.Contains(p, `<circle class="stage"`) {
		t.Error("a court has no middle")
	}
	d := hall()
	d.FocalPoint = nil
	if p := draw(t, d, nil); strings.Contains(p, `class="stage"`) {
		t.Error("there is a stage although no focal point is told")
	}
}

func TestADrawingWithoutCoordinatesIsDrawnRowByRow(t *testing.T) {
	d := hall()
	d.Tables, d.Areas, d.FocalPoint = nil, []chart.Area{{Key: "Floor", Category: "2", Capacity: 10}}, nil
	for i := range d.Sections[0].Rows {
		d.Sections[0].Rows[i].Seats = chart.Seats{Run: &chart.Run{Count: 5, First: 1}}
	}
	image := draw(t, d, nil)
	if strings.Contains(image, "NaN") || strings.Contains(image, "Inf") {
		t.Error("there are numbers that are none")
	}
	m := regexp.MustCompile(`<path class="c0" d="([^"]+)"/>`).FindStringSubmatch(image)
	if m == nil || strings.Contains(m[1], "m0 0h0") {
		t.Error("seats stand on each other")
	}
	_, texts := elements(t, image)
	if !strings.Contains(strings.Join(texts, "\n"), "10 places") {
		t.Error("the area is not drawn")
	}
}

func TestImagesHaveOnlyFiniteNumbers(t *testing.T) {
	one := hall()
	one.Sections[0].Rows = []chart.Row{{Seats: chart.Seats{List: []chart.Seat{{Key: "1"}}}}}
	one.Tables, one.Areas = nil, nil
	area := &chart.Document{Categories: []chart.Category{{Key: "1"}}, Areas: []chart.Area{{Key: "A", Category: "1", Capacity: 5}}}
	table := &chart.Document{
		Categories: []chart.Category{{Key: "1"}}, FocalPoint: &chart.Point{},
		Tables: []chart.Table{{Key: "T", Category: "1", Seats: 8, Book: chart.BookWhole}},
	}
	far := hall()
	far.Sections[0].Rows[0].Seats.Run.X, far.Sections[0].Rows[1].Seats.List[0].X = -1e6, 1e6
	for i, d := range []*chart.Document{one, area, table, far} {
		image := draw(t, d, nil)
		elements(t, image)
		if strings.Contains(image, "NaN") || strings.Contains(image, "Inf") || strings.Contains(image, "-922") {
			t.Errorf("document %d", i)
		}
	}
}

func TestAStateOfAnotherChartIsRefused(t *testing.T) {
	for name, change := range map[string]func(*svg.State){
		"a seat less":       func(s *svg.State) { s.Seats = s.Seats[1:] },
		"an unknown letter": func(s *svg.State) { s.Seats = "z" + s.Seats[1:] },
		"no table":          func(s *svg.State) { s.Tables = nil },
		"a table more":      func(s *svg.State) { s.Tables["T9"] = 'f' },
		"another area":      func(s *svg.State) { s.Areas = map[string]svg.Counts{"Pit": {}} },
		"an area more":      func(s *svg.State) { s.Areas["Pit"] = svg.Counts{} },
	} {
		s := hallState()
		change(s)
		if err := svg.Draw(io.Discard, hall(), svg.Options{State: s}); !errors.Is(err, svg.ErrState) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestNumbersAreWrittenInTheFewestBytes(t *testing.T) {
	for n, want := range map[int]string{0: "0", 5: ".5", -5: "-.5", 10: "1", -120: "-12", 123: "12.3", -999: "-99.9"} {
		if got := svg.Tenths(n); got != want {
			t.Errorf("%d tenths: %q, want %q", n, got, want)
		}
	}
}
