package backoffice

import (
	"encoding/csv"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	countedFiles = flag.Int("counted-files", 40, "random files of tickets whose seats are counted")
	countSeed    = flag.Uint64("count-seed", 1, "the seed of those files")
)

// randomFile is a file of tickets with what its maker knows about them. A ticket is an event and a place.
type randomFile struct {
	*rand.Rand
	text                     string
	all, notValid, placeless int
	calledOff                int
	valid                    map[[2]string]int // the other tickets; a place that cannot be found is ""
	hasOnlySideMatters       bool
}

// contestedSeat is sold to somebody else in some rows. Files with only side matters name lower seats.
const contestedSeat = 19

// calledOffDay has a performance that is cancelled here.
const calledOffDay = "1.7.2090"

var galas = []string{"gala1", "gala2"}

func (f *randomFile) oneOf(values ...string) string { return values[f.IntN(len(values))] }

// makeRandomFile returns a file for two rows of seats and the standing places. Its order numbers begin with a number.
func makeRandomFile(random *rand.Rand, number, firstRow int) *randomFile {
	f := &randomFile{Rand: random, valid: map[[2]string]int{}, hasOnlySideMatters: number%3 == 0}
	f.text = "Order;Status;Ticket status;Cancelled;Date;Subscription;Section;Row;Seat;Quantity;Product;Price;Barcode;" +
		"Name;Email;Telephone\n"
	for line := range 1 + f.IntN(18) {
		order := fmt.Sprint(1+number, "-", f.IntN(8))
		row, seat := firstRow+f.IntN(2), contestedSeat-f.IntN(4)
		if f.hasOnlySideMatters {
			row, seat = firstRow+line/9, 1+line%9*2
		}
		f.addRow(order, row, seat)
	}
	return f
}

func (f *randomFile) addRow(order string, row, seat int) {
	evening := f.IntN(len(galas))
	events, date, subscription := galas[evening:evening+1], fmt.Sprintf("%d.6.2090", 1+evening), ""
	status := f.oneOf("paid", "paid", "paid", "paid", "pending", "refunded")
	ticketStatus, cancelled := f.oneOf("valid", "valid", "valid", "valid", "voided"), f.oneOf("", "", "", "no", "no", "yes")
	barcode := f.oneOf("", "12", "5.00E+17", "same", fmt.Sprint(f.Uint32(), "x"))
	places, cells := []string{fmt.Sprintf("A-%d-%d", row, seat)}, fmt.Sprintf("A;%d;%d;1;Adult", row, seat)
	price, isPast, isPlaceless := "40", false, false

	const harmless, faulty = 10, 8
	kinds := harmless + faulty
	if f.hasOnlySideMatters {
		kinds = harmless
	}
	switch f.IntN(kinds) {
	case 0:
		places, cells = append(places, fmt.Sprintf("A-%d-%d", row, seat+1)), fmt.Sprintf("A;%d;%d, %d;2;", row, seat, seat+1)
	case 1:
		events, date, subscription = galas, "", "Summer"
	case 2:
		date, isPast = "1.6.2020", true
	case 3:
		cells, isPlaceless = ";;;1;Cloakroom", true
	case 4:
		events, places, cells = []string{"programme"}, []string{"Parking"}, ";;;1;Programme"
		if f.hasOnlySideMatters { // one barcode twice in an order's area is an error
			barcode = fmt.Sprint(f.Uint32(), "x")
		}
	case 5:
		date = calledOffDay
	case harmless:
		places, cells = []string{"Floor", "Floor"}, f.oneOf(";;;2;Standing", "Floor;;;2;Adult")
	case harmless + 1:
		price = f.oneOf("", "much", "-40", "€ 40")
	case harmless + 2:
		places, cells = []string{""}, "Balcony;1;1;1;Adult"
	case harmless + 3:
		events, date = []string{""}, f.oneOf("9.9.2090", "soon")
	case harmless + 4:
		places, cells = append(places, "", ""), fmt.Sprintf("A;%d;%d;3;Adult", row, seat)
	case harmless + 5:
		events, status, price = []string{""}, "paid", "40;50" // a cell too many
		ticketStatus, cancelled = "valid", ""
	}

	f.text += strings.Join([]string{
		order, status, ticketStatus, cancelled, date, subscription, cells, price, barcode,
		f.oneOf("Anna", "Anna", "Ben", "MÃ¼ller", ""), f.oneOf("anna@buyer.test", "ben@buyer.test", "anna@gmx", ""),
		f.oneOf("555 01 23", "4.1E+10"),
	}, ";") + "\n"

	count := len(events) * len(places)
	f.all += count
	switch {
	case isPast || status == "refunded" || ticketStatus == "voided" || cancelled == "yes":
		f.notValid += count
	case date == calledOffDay:
		f.calledOff += count
	case isPlaceless:
		f.placeless += count
	default:
		for _, event := range events {
			for _, place := range places {
				f.valid[[2]string{event, place}]++
			}
		}
	}
}

// countingHome compares the counts of its reports with its cluster.
type countingHome struct {
	*newHome
	catalog *catalog.Catalog
}

var cloakroomQuestion = regexp.MustCompile(`Rows for “Cloakroom” without a seat or area \(\d+\)`)

func (h *countingHome) preview(f *randomFile) {
	h.Take(h.PostFile("tickets", f.text))
	if strings.Contains(h.Page, "The values do not fit the heading") { // a short file may have only a faulty value
		h.Fills("Date", "Performance date", "Price", "Price")
	}
	h.Fill(untilField, "31 January 2090")
	if question := cloakroomQuestion.FindString(h.Page); question != "" {
		h.Fill(question, "No tickets: leave these rows out")
	}
	if strings.Contains(h.Page, "A price is for") {
		h.Fill("A price is for", "One ticket")
	}
	h.WorksUntil("Show the preview", "Preview of the import")
}

// seatCount has the lines with which a report ends.
type seatCount struct{ all, imported, notValid, placeless, calledOff, notFree, repeated, onSale, withBarcode int }

func (h *countingHome) readCount() seatCount {
	number := func(words string) int {
		found := regexp.MustCompile(words + `: (\d+)`).FindStringSubmatch(h.Page)
		if found == nil {
			return 0
		}
		n, err := strconv.Atoi(found[1])
		e2e.Succeeds(h.t, err)
		return n
	}
	return seatCount{
		number("Tickets in the file"), number("(?:now or earlier|or already here)"),
		number("as the file says"), number("left out by you"),
		number("that are cancelled here"), number("not free here either"), number("as another row"), number("stay on sale"),
		number("with a barcode"),
	}
}

// freePlaces returns what the cluster has free, by event and label.
func (h *countingHome) freePlaces() (free map[[2]string]int, all int) {
	free = map[[2]string]int{}
	for _, event := range append([]string{"programme"}, galas...) {
		e, err := h.catalog.Event(h.t.Context(), event)
		e2e.Succeeds(h.t, err)
		v, err := h.catalog.Vacancies(h.t.Context(), e, client.Strong())
		e2e.Succeeds(h.t, err)

		for _, seat := range v.Seats {
			free[[2]string{event, seat.Label}] = 1
		}
		for _, area := range v.Areas {
			free[[2]string{event, area.Area}] += int(area.Free)
		}
	}
	for _, count := range free {
		all += count
	}
	return free, all
}

// checkCount checks that each ticket of a file is in one line of the open report. It returns the count, and the seats
// that stay on sale.
func (h *countingHome) checkCount(f *randomFile) (c seatCount, onSale []string) {
	c = h.readCount()
	if c.all != f.all || c.notValid != f.notValid || c.placeless != f.placeless || c.calledOff != f.calledOff ||
		c.imported+c.notValid+c.placeless+c.calledOff+c.notFree+c.repeated+c.onSale != f.all {
		h.t.Fatalf("the count is %+v, want %d, %d not valid and %d left out, for\n%s", c, f.all, f.notValid, f.placeless, f.text)
	}
	if c.onSale == 0 {
		return c, nil
	}

	const result, reason, seat, tickets = 1, 3, 5, 6
	lines, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(h.File("list.csv"), "\ufeff"))).ReadAll()
	e2e.Succeeds(h.t, err)
	for _, line := range lines {
		if line[result] == "Stays on sale" && line[reason] != "" {
			count, err := strconv.Atoi(line[tickets])
			e2e.Succeeds(h.t, err)
			onSale = append(onSale, slices.Repeat([]string{line[seat]}, count)...)
		}
	}
	if len(onSale) != c.onSale {
		h.t.Fatalf("%d seats stay on sale, and these have a reason: %q, for\n%s", c.onSale, onSale, f.text)
	}
	return c, onSale
}

// checkImport imports a previewed file, and compares its count with the cluster.
func (h *countingHome) checkImport(f *randomFile, previewed seatCount) {
	_, freeBefore := h.freePlaces()
	codesBefore := e2e.NumberOf(h.t, h.DB, `select count(*) from brought_codes`)
	if strings.Contains(h.Page, `name="further"`) {
		h.Fill("The new tickets without a seat are further tickets", "yes")
	}
	h.ImportsFile()

	c, listed := h.checkCount(f)
	free, freeAfter := h.freePlaces()
	if c != previewed || freeBefore-freeAfter != c.imported {
		h.t.Fatalf("%d places were taken, and the count is %+v after %+v, for\n%s", freeBefore-freeAfter, c, previewed, f.text)
	}
	h.has(codesBefore+int64(c.withBarcode), "brought_codes")

	// Of the seats that the file names, exactly the free ones are listed.
	for ticket := range f.valid {
		evening := slices.Index(galas, ticket[0])
		if evening < 0 || !strings.HasPrefix(ticket[1], "A-") {
			continue
		}
		isListed := slices.ContainsFunc(listed, func(seat string) bool {
			return strings.HasPrefix(seat, ticket[1]+" (") && strings.Contains(seat, fmt.Sprint(" ", 1+evening, " June"))
		})
		if isListed != (free[ticket] > 0) {
			h.t.Fatalf("%v is free: %t, and these stay on sale: %q, for\n%s", ticket, !isListed, listed, f.text)
		}
	}

	h.preview(f)
	if again, _ := h.checkCount(f); again != c {
		h.t.Fatalf("the count was %+v, and is %+v when repeated, for\n%s", c, again, f.text)
	}
}

func TestMoveInCountsEachSeatOfAnyFileOnce(t *testing.T) {
	const maxImports = 9 // each uses two rows of seats
	h := &countingHome{newHome: openNewHome(t)}
	h.putGala(galas...)
	h.PutEvent(t, "off", func(s *client.Settings) {
		s.State, s.StartsAt = "cancelled", new(time.Date(2090, 7, 1, 19, 30, 0, 0, time.UTC))
	})
	h.putAddOn("programme", "Programme", nil)
	h.Subscription("", "Summer", "0", galas...)
	h.catalog = h.Parts(t).Catalog

	random, imports := rand.New(rand.NewPCG(*countSeed, 0)), 0
	for number := range *countedFiles {
		firstRow := 1 + 2*imports
		f := makeRandomFile(random, number, firstRow)
		h.preview(f)
		c, _ := h.checkCount(f)
		if f.hasOnlySideMatters && c.imported != f.all-f.notValid-f.placeless-f.calledOff {
			t.Fatalf("a side matter keeps an order out of\n%s\n%s", f.text, h.File("list.csv"))
		}

		if c.imported > 0 && imports < maxImports && number >= imports**countedFiles/maxImports {
			h.checkImport(f, c)
			imports++
			h.sellsElsewhere(galas[0], fmt.Sprintf("A-%d-%d", firstRow+2, contestedSeat))
		}
	}
	if imports == 0 {
		t.Error("no file was imported")
	}
}
