package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// encode returns the body of a form and its type. The value of a field for files names files below the example's art.
func (b *plainBrowser) encode(form *html.Node, values url.Values) (io.Reader, string) {
	b.t.Helper()
	var body bytes.Buffer
	parts, failed := multipart.NewWriter(&body), error(nil)
	for _, field := range within(form, isField) {
		name, _ := attribute(field, "name")
		files, _ := attribute(field, "value")
		if kind, _ := attribute(field, "type"); kind != "file" || files == "" {
			continue
		}
		for file := range strings.SplitSeq(files, ", ") {
			content, err := os.ReadFile(filepath.Join("internal/demo/demodata/art", file))
			part, _ := parts.CreateFormFile(name, file) // a buffer takes everything
			_, _ = part.Write(content)
			failed = errors.Join(failed, err)
		}
	}
	if body.Len() == 0 {
		return strings.NewReader(values.Encode()), "application/x-www-form-urlencoded"
	}
	for name, all := range values {
		for _, value := range all {
			failed = errors.Join(failed, parts.WriteField(name, value))
		}
	}
	if err := errors.Join(failed, parts.Close()); err != nil {
		b.t.Fatal(err)
	}
	return &body, parts.FormDataContentType()
}

// showHouse is a shop in Zurich, with a manager who is signed in.
type showHouse struct {
	*street
	*plainBrowser
	books *store.Store
}

// event reads an event as it is now.
func (h *showHouse) event(key string) *client.Event {
	h.t.Helper()
	e, err := h.street.core.Event(h.t.Context(), key, client.Strong())
	if err != nil {
		h.t.Fatal(key, err)
	}
	return e
}

func (h *showHouse) show(key string) shows.Show {
	h.t.Helper()
	sh, err := shows.Tables{Store: h.books}.ShowOf(h.t.Context(), key)
	if err != nil {
		h.t.Fatal(err)
	}
	return sh
}

// fillAll fills in fields, each named before its value.
func (h *showHouse) fillAll(fields ...string) {
	h.t.Helper()
	for i := 0; i < len(fields); i += 2 {
		h.fill(fields[i], fields[i+1])
	}
}

// sell puts a new event on sale in the hall of the opening night.
func (h *showHouse) sell(name string, fields ...string) {
	h.t.Helper()
	h.open("/staff/new-event")
	h.fillAll(append([]string{"Name", name, "Seating plan", "hall", "Ticket price", "50"}, fields...)...)
	h.press("Put on sale")
}

// copyTo makes more dates of an event. button is what the question's button says.
func (h *showHouse) copyTo(event, days, button string) {
	h.t.Helper()
	h.open("/staff/events/" + event + "/dates")
	h.fill("Days and times", days)
	h.press("Show the performances")
	h.press(button)
}

func (h *showHouse) visit(path string) *buyer { return newBuyer(h.t).get(h.street.shop + path) }

func (h *showHouse) isAt(at *time.Time, want string) {
	h.t.Helper()
	if at == nil || at.In(h.zone).Format("2006-01-02 15:04") != want {
		h.t.Errorf("%v is not %s in Zurich", at, want)
	}
}

func TestShows(t *testing.T) {
	s := openInZurich(t)
	s.openTheatre(t)
	key := s.key(t, "olga", "box_office", "planner", "gate")
	h := &showHouse{s, s.newBrowser(t), s.openBooks(t)}
	t.Run("the documented steps take at most 40 clicks and fields", func(t *testing.T) {
		h.t = t
		h.followsTheSteps(key)
	})
	for _, example := range []struct {
		name string
		run  func()
	}{
		{"an existing event keeps its address, title and paper", h.takesOver},
		{"of ten evenings one is there, and the form comes again", h.copiesOnce},
		{"times stay local when clocks change", h.keepsLocalTimes},
		{"new prices are for later dates in the same hall", h.changesLaterDates},
		{"allotments are copied, or the dates stay drafts", h.copiesAllotments},
		{"new dates overwrite neither a show nor a date that has moved", h.overwritesNothing},
		{"a rule for the only ticket type is kept, and a draft is not shown", h.keepsWhom},
		{"a copy is a show of its own", h.copiesShow},
		{"limits are refused at their field", h.refuses},
		{"a text in German only is marked as German", h.fallsBack},
		{"a standing concert without a date stays an event", h.losesDate},
		{"a car park is on no list", h.hidesExtras},
		{"a donation stays paid, without VAT", h.takesDonation},
		{"the page says when search engines get no address", h.missesAddress},
	} {
		t.Run(example.name, func(t *testing.T) {
			h.t = t
			example.run()
		})
	}
}

func (h *showHouse) followsTheSteps(key string) {
	page, err := os.ReadFile("../../docs/tutorials/first-show.md")
	if err != nil {
		h.t.Fatal(err)
	}
	count := follow(h.plainBrowser, string(page), key)
	if h.t.Logf("%d clicks and fields", count); count > 40 {
		h.t.Errorf("%d clicks and fields", count)
	}
	for week := range 10 {
		day := time.Date(2030, 5, 3+7*week, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		e, sh := h.event("the-storm-"+day), h.show("the-storm-"+day)
		h.isAt(e.StartsAt, day+" 19:30")
		h.isAt(e.SaleOpensAt, "2030-03-01 10:00")
		if e.State != "on_sale" || e.Prices["1"] != 9000 || e.Prices["2"] != 6000 || sh.DateOf != "/the-storm" ||
			len(sh.Pictures) != 2 || sh.Lasts != 140*time.Minute || sh.Place.Address() != "Quay 4, Lindenport" {
			h.t.Errorf("%+v %+v", e, sh)
		}
		kept := h.kept(e.Event, "members")
		h.isAt(kept.OpensAt, "2030-02-01 10:00")
		h.isAt(kept.ReleasesAt, "2030-03-01 10:00")
		if first := h.kept("the-storm-2030-05-03", "members"); kept.Free != first.Free || kept.Free == 0 {
			h.t.Errorf("%s keeps %d places for members, and the first date %d", day, kept.Free, first.Free)
		}
	}
	picture := h.show("the-storm-2030-07-05").Banner().Path(shows.Large)
	h.visit("/e/the-storm-2030-07-05").says(`"description":"A shipwreck and an island."`, picture,
		`"streetAddress":"Quay 4"`, `"endDate":"2030-07-05T21:50:00`)
	h.visit(picture).says("\xff\xd8\xff")
	h.visit("/sitemap.xml").sees("/e/the-storm-2030-07-05<").says("/s/the-storm<")
}

// kept returns an allotment of an event; it is empty if there is none.
func (h *showHouse) kept(event, name string) client.Allotment {
	h.t.Helper()
	all, err := h.street.core.Allotments(h.t.Context(), event, client.Strong())
	if err != nil {
		h.t.Fatal(err)
	}
	for _, a := range all.Allotments {
		if a.Allotment == name {
			return a
		}
	}
	return client.Allotment{}
}

func (h *showHouse) overwritesNothing() {
	h.sell("Owls", "Begins", "1 August 2030, 20:00")
	h.copyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	moved := time.Date(2030, 8, 5, 13, 0, 0, 0, time.UTC)
	_, err := h.street.core.PatchEvent(h.t.Context(), "owls-2030-08-05", client.Settings{StartsAt: &moved, State: "paused"})
	succeeds(h.t, err)
	h.sees("5 August 2030, 15:00")
	h.copyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	if h.isAt(h.event("owls-2030-08-05-2000").StartsAt, "2030-08-05 20:00"); h.event("owls-2030-08-05").State != "paused" {
		h.t.Error("the date that had moved is on sale again")
	}
	doors := client.Settings{DoorsOpenAt: new(moved.Add(-time.Hour))}
	_, err = h.street.core.PatchEvent(h.t.Context(), "owls-2030-08-05-2000", doors)
	succeeds(h.t, err)
	h.open("/staff/events/owls-2030-08-01/times")
	h.fillAll("Begins", "", "For all later performances, too", "")
	h.press("Save the times")
	if h.says("The name and the times are saved"); h.event("owls-2030-08-05-2000").DoorsOpenAt == nil {
		h.t.Error("a later date has lost its doors")
	}
	if scope, err := shows.MakeShow(h.books, "owls", "owls"); err != nil || scope != "/owls-2" {
		h.t.Errorf("a second show of the name has the scope %s: %v", scope, err)
	}
}

func (h *showHouse) keepsWhom() {
	h.open("/staff/new-event")
	h.fillAll("Name", "Secret", "Seating plan", "hall", "Ticket price", "50", "Begins", "1 September 2030, 20:00")
	h.press("Keep it as a draft")
	h.open("/staff/events/secret-2030-09-01/prices")
	h.fill("For whom type 0 is", "Customers with a code")
	h.press("Set the prices")
	if types := h.event("secret-2030-09-01").TicketTypes; len(types) != 1 || types[0].Key != "code-adult" {
		h.t.Errorf("the ticket types are %+v", types)
	}
	if b := newBuyer(h.t); b.status(b.http.Get(h.street.shop+"/e/secret-2030-09-01")) != http.StatusNotFound {
		h.t.Error("a draft is shown")
	}
}

func (h *showHouse) takesOver() {
	old := &shows.Layout{Colour: "#123456", Terms: "No dogs"}
	if err := (shows.Tables{Store: h.books}).SaveLayout(old, shoptest.Event, shows.Rates{"1": 260}); err != nil {
		h.t.Fatal(err)
	}
	h.visit("/").sees("/e/" + shoptest.Event)
	h.copyTo(shoptest.Event, "1.6.2030", "Make 1 performance")
	for _, key := range []string{shoptest.Event, shoptest.Event + "-2030-06-01"} {
		h.visit("/e/" + key).says("Opening night")
		layout, err := shows.Tables{Store: h.books}.LayoutOf(h.t.Context(), key)
		rates, ratesErr := shows.RatesOf(h.t.Context(), h.books, key)
		if err != nil || ratesErr != nil || layout.Terms != old.Terms || rates.Of("1") != 260 {
			h.t.Errorf("%s: %+v %v %v %v", key, layout, rates, err, ratesErr)
		}
	}
	h.press("Description")
	h.press("Ticket layout and VAT")
	h.says("No dogs", `value="2.6"`)
}

func (h *showHouse) copiesOnce() {
	h.sell("Cats", "Begins", "1 August 2030, 20:00")
	h.sell("Cats", "Begins", "5 August 2030, 20:00")
	days := ""
	for day := 2; day <= 11; day++ {
		days += fmt.Sprintf("2030-08-%02d\r\n", day)
	}
	shop := &house{db: h.books}
	shop.becomes(h.t, 1, `select count(*) from watched_events where event = 'cats-2030-08-05' and busy = 0 and due > $1`,
		time.Now().Add(time.Hour).UnixMilli())
	if err := (shows.Show{Keep: time.Hour}).Save(h.books, "cats-2030-08-01", shows.KeepColumn); err != nil {
		h.t.Fatal(err)
	}
	h.copyTo("cats-2030-08-01", days, "Make 9 performances")
	shop.becomes(h.t, 1, `select keeps from watched_events where event = 'cats-2030-08-05'`) // the show's waiting list
	h.says("New performances on sale: 9.", "Mon 5 August 2030, 20:00 is there already.", "11 performances")
	h.copyTo("cats-2030-08-01", days, "Make 0 performances")
	h.says("New performances on sale: 0.", "11 performances")
	if e := h.event("cats-2030-08-11"); e.State != "on_sale" || h.show("cats-2030-08-05").DateOf != "/cats" {
		h.t.Errorf("%+v", e)
	}
}

func (h *showHouse) keepsLocalTimes() {
	h.sell("Spring", "Begins", "30 March 2030, 19:30")
	h.open("/staff/events/spring-2030-03-30/times")
	h.fillAll("Doors open", "30 March 2030, 18:30", "Sale ends", "29 March 2030, 23:59")
	h.press("Save the times")
	h.copyTo("spring-2030-03-30", "31 March 2030", "Make 1 performance")
	sunday := h.event("spring-2030-03-31")
	h.isAt(sunday.StartsAt, "2030-03-31 19:30")
	h.isAt(sunday.DoorsOpenAt, "2030-03-31 18:30")
	h.isAt(sunday.SaleClosesAt, "2030-03-30 23:59")

	h.sell("Club", "Begins", "23 March 2030, 23:00")
	h.open("/staff/events/club-2030-03-23/times")
	h.fillAll("Ends", "24 March 2030, 05:00", "Sale ends", "24 March 2030, 04:00")
	h.press("Save the times")
	h.copyTo("club-2030-03-23", "30 March 2030\n26 October 2030", "Make 2 performances")
	for key, day := range map[string]string{"club-2030-03-30": "2030-03-31", "club-2030-10-26": "2030-10-27"} {
		h.isAt(h.event(key).SaleClosesAt, day+" 04:00")
		h.visit("/e/"+key).says("05:00", `"endDate":"`+day+"T05:00:00")
		h.open("/staff/events/" + key + "/times")
		h.has("Ends", day+"T05:00", false)
	}
	h.open("/staff/events/club-2030-03-30/times")
	h.fillAll("Ends", "31 March 2030, 06:00")
	h.press("Save the times")
	h.has("Ends", "2030-03-31T06:00", false)
	h.fillAll("Begins", "6 April 2030, 23:00")
	h.press("Save the times")
	h.has("Ends", "2030-04-07T06:00", false)
	h.has("Sale ends", "2030-04-07T04:00", false)

	h.sell("Away", "Begins", "1 May 2030, 19:30", "Time zone", "London")
	h.copyTo("away-2030-05-01", "2 May 2030", "Make 1 performance")
	h.isAt(h.event("away-2030-05-02").StartsAt, "2030-05-02 20:30")
	if zone := h.event("away-2030-05-02").TimeZone; zone != "Europe/London" {
		h.t.Errorf("the cluster has the zone %q", zone)
	}
	h.visit("/e/away-2030-05-02").says("19:30", "London time")
}

func (h *showHouse) changesLaterDates() {
	moved := client.Settings{Chart: "garage", StartsAt: new(time.Date(2030, 8, 20, 18, 0, 0, 0, time.UTC)), Currency: "CHF"}
	moved.Prices = map[string]int64{"P": 100}
	_, err := h.street.core.PutEvent(h.t.Context(), "cats-away", moved)
	if err = errors.Join(err, shows.Show{DateOf: "/cats"}.Save(h.books, "cats-away", shows.DateOfColumn)); err != nil {
		h.t.Fatal(err)
	}
	season := client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: new(int64(1))}}}
	if _, err := h.street.core.PatchEvent(h.t.Context(), "cats-2030-08-10", season); err != nil {
		h.t.Fatal(err)
	}
	h.open("/staff/events/cats-2030-08-09/prices")
	h.fillAll("Stalls, type 0", "70", "For all later performances, too", "")
	h.press("Set the prices")
	h.says("changed, too: 2.", "Tue 20 August 2030, 20:00 stays as it is: It has another seating plan.")
	for day, want := range map[string]int64{"08": 5000, "09": 7000, "10": 7000, "11": 7000} {
		if e := h.event("cats-2030-08-" + day); e.Prices["1"] != want || len(e.TicketTypes) == 2 != (day == "10") {
			h.t.Errorf("%+v", e)
		}
	}
	h.open("/staff/events/cats-2030-08-10/times")
	h.fillAll("Name", "Dogs", "Doors open", "10 August 2030, 19:15", "For all later performances, too", "")
	h.press("Save the times")
	last := h.event("cats-2030-08-11")
	h.isAt(last.StartsAt, "2030-08-11 20:00")
	h.isAt(last.DoorsOpenAt, "2030-08-11 19:15")
	if last.Name != "Dogs" || h.event("cats-2030-08-09").Name != "Cats" || h.event("cats-away").Prices["P"] != 100 {
		h.t.Errorf("%+v", last)
	}
}

func (h *showHouse) copiesAllotments() {
	const first, second = "gala-2030-09-01", "gala-2030-09-20"
	h.sell("Gala", "Begins", "1 September 2030, 20:00")
	press := client.AllotmentRequest{Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-40"}}}}
	if _, err := h.street.core.PutAllotment(h.t.Context(), first, "press", press); err != nil {
		h.t.Fatal(err)
	}
	h.copyTo(first, "20.9.2030", "Make 1 performance")
	h.says("The seats of press could not be copied")
	if e := h.event(second); e.State != "draft" {
		h.t.Errorf("a date without its allotment is %s", e.State)
	}
	h.open("/staff/events/" + first + "/allotments")
	h.fillAll("Allotment for", "press", "Rows", "A-40", "For everybody from", "31 August 2030, 12:00")
	for _, box := range h.all(func(n *html.Node) bool { name, _ := attribute(n, "name"); return name == "later" }) {
		set(box, "checked", "")
	}
	h.press("Add to the allotment")
	h.copyTo(first, "20.9.2030", "Make 1 performance")
	kept := h.kept(second, "press")
	if h.isAt(kept.ReleasesAt, "2030-09-19 12:00"); kept.Free != 50 || h.event(second).State != "on_sale" {
		h.t.Errorf("%+v", kept)
	}
}

func (h *showHouse) copiesShow() {
	const copied = "the-calm-2030-10-01"
	h.open("/staff/events/the-storm-2030-05-10/dates")
	h.fillAll("Name of the copy", "The Calm", "The copy begins", "1 October 2030, 19:00")
	h.press("Make the copy")
	h.says("This is the copy", "A shipwreck and an island.")
	h.fillAll("In one or two sentences", "No wind.", "Remove", "")
	h.press("Save the page")
	calm, storm := h.show(copied), h.show("the-storm-2030-05-10")
	if calm.DateOf != "" || len(calm.Pictures) != 1 || calm.Place != storm.Place || len(storm.Pictures) != 2 ||
		storm.Texts["en"][shows.Line] != "A shipwreck and an island." || h.event(copied).State != "draft" ||
		h.kept(copied, "members").Free == 0 {
		h.t.Errorf("%+v %+v", calm, storm)
	}
}

func (h *showHouse) refuses() {
	const event = "/staff/events/the-storm-2030-05-03"
	seven := "cosi.png, figaro.png, giovanni.png, hansel.png, match.png, seagull.png, longday.png"
	for _, c := range [][4]string{
		{"/page", "Text", strings.Repeat("ü", 20_001), "has 20001 characters"},
		{"/page", "Length in minutes", "86401", "at most 60 days"},
		{"/page", "Add pictures", "../shows/cosi.txt", "cosi.txt cannot be used: the file is no JPEG"},
		{"/page", "Add pictures", seven, "at most 8 pictures"},
		{"/dates", "Days and times", "05/03/2031", "could mean two days"},
		{"/dates", "Days and times", "Sa 05.03.31", "names a day of the week"},
		{"/dates", "Days and times", "5 March 2031, 7.30", "could mean morning or evening"},
		{"/dates", "Days and times", "5.3. 19:30", "such as 5.3.2027 19:30"},
		{"/dates", "Days and times", "2020-03-05", "is in the past"},
		{"/dates", "Days and times", "2031-03-30 02:30", "when clocks are put forward"},
		{"/dates", "Days and times", strings.Repeat("2031-03-05\n", 201), "more than 200 performances"},
	} {
		h.open(event + c[0])
		h.fill(c[1], c[2])
		button := map[string]string{"/page": "Save the page", "/dates": "Show the performances"}[c[0]]
		h.pressRefused(button, http.StatusUnprocessableEntity, c[3])
	}
	h.open(event + "/page")
	stale := *h.plainBrowser
	stale.buyer = new(*h.buyer)
	h.fillAll("Town", "Eastmoor", "This venue is for this performance only, as on a tour", "",
		"Note for this performance only", "Away")
	h.press("Save the page")
	stale.fill("Town", "Westmoor")
	stale.pressRefused("Save the page", http.StatusConflict, "changed by others")
	here, next := h.show("the-storm-2030-05-03"), h.show("the-storm-2030-05-10")
	if here.Place.Town != "Eastmoor" || next.Place.Town != "Lindenport" || len(next.Pictures) != 2 ||
		here.Texts["en"][shows.Note] != "Away" || next.Texts["en"][shows.Note] != "" {
		h.t.Errorf("%+v %+v", here, next)
	}
}

func (h *showHouse) missesAddress() {
	const note = "Search engines show an event only with its address."
	h.sell("Nomads", "Begins", "9 September 2030, 20:00")
	h.press("Description")
	h.fillAll("Name of the venue", "Tent", "Street", "", "Postcode", "", "Town", "", "Country", "")
	h.press("Save the page")
	h.says(note)
	h.fillAll("Street", "Meadow 1", "Town", "Lindenport")
	h.press("Save the page")
	h.lacks(note)
}

func (h *showHouse) fallsBack() {
	h.sell("Faust", "Begins", "1 November 2030, 19:00")
	h.open("/language/de?to=/staff/events/faust-2030-11-01/page")
	h.fill("Text", "Habe nun, ach! <b>Philosophie</b>")
	h.press("Seite speichern")
	h.open("/language/en?to=/staff/")
	reader := &plainBrowser{buyer: h.visit("/e/faust-2030-11-01").sees("Habe nun, ach! &lt;b&gt;")}
	marked := reader.all(func(n *html.Node) bool {
		lang, _ := attribute(n, "lang")
		return lang == "de" && strings.Contains(textOf(n), "Habe nun")
	})
	if len(marked) == 0 || !strings.Contains(reader.page, `<html lang="en"`) {
		h.t.Error(reader.page)
	}
}

func (h *showHouse) losesDate() {
	const key = "rave"
	h.putDate(h.t, key, "garage", 100, nil) // through the API, so it has no kind
	order := h.visit("/e/"+key).send("quantity", url.Values{"quantity": {"1"}, "where": {"area:Parking"}})
	order.sees("Your cart").send("checkout", who("rita")).sees("event.ics") // it is free
	poll.For(h.t, "the shop to learn of the date", func() bool { return h.show(key).HadDate })
	if _, err := h.street.core.PatchEvent(h.t.Context(), key, client.Settings{StartsAt: &time.Time{}}); err != nil {
		h.t.Fatal(err)
	}
	poll.For(h.t, "the event to lose its date", func() bool {
		return !strings.Contains(order.get(order.at.String()).page, "event.ics")
	})
	if order.says("at the entrance"); strings.Contains(order.page, i18n.In("en", time.UTC).T("pick_up")) {
		h.t.Error(order.page)
	}
}

func (h *showHouse) hidesExtras() {
	h.sell("Car park", "Kind of offer", "An add-on, such as a car park or a programme", "How many there are", "80",
		"Begins", "1 December 2030, 18:00", "Group", "opera")
	h.sell("Marker", "Begins", "2 December 2030, 18:00")
	const park = "opera:car-park-2030-12-01"
	for _, list := range []string{"/", "/sitemap.xml"} {
		if b := h.visit(list).sees("marker-2030"); strings.Contains(b.page, park) {
			h.t.Errorf("%s has the car park", list)
		}
	}
	if b := h.visit("/e/" + park).says("Car park"); strings.Contains(b.page, "schema.org") {
		h.t.Error(b.page)
	}
}

func (h *showHouse) takesDonation() {
	vat := shows.Rates{"": 810}
	if err := (shows.Tables{Store: h.books}).SaveLayout(&shows.Layout{}, shows.All, vat); err != nil {
		h.t.Fatal(err)
	}
	h.sell("Friends", "Kind of offer", "A donation", "Ticket price", "10")
	dora := h.visit("/e/marker-2030-12-02").send("quantity", url.Values{"quantity": {"2"}}).sees("Your donation in CHF")
	dora.send("Donate", url.Values{"donation": {"viel"}, "name": {""}}).says("as a number", `value="viel"`)
	dora.send("Donate", url.Values{"donation": {""}}).sees("CHF\u00a0110.00")
	typed := who("dora")
	typed.Set("donation", "25.-")
	dora.send("checkout", typed).says("has changed the total").sees("CHF\u00a0125.00").pay("dora")
	dora.says("Thank you for your donation of CHF\u00a025.00")
	tickets := dora.tickets()
	if len(tickets) != 2 {
		h.t.Fatalf("%v", tickets)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(dora.at.Path, "/o/"), ".")
	dora.take(dora.http.PostForm(h.street.shop+dora.at.Path+"/return", url.Values{"ticket": tickets, "sure": {"yes"}}))
	dora.sees("no longer has any valid tickets").says("donation of CHF\u00a025.00")
	var bill string
	poll.Until(h.t, func() error {
		succeeds(h.t, h.books.QueryRow(`select bill from purchases where purchase = $1`, id).Scan(&bill))
		return poll.Expect(strings.Count(bill, "event") == 1, "the bill stays %s", bill)
	})
	if books := h.bank.Books()[id]; books.Captured-books.Refunded != 2500 || strings.Contains(bill, "vat") {
		h.t.Errorf("the bank has %+v, and the bill is %s", books, bill)
	}
}
