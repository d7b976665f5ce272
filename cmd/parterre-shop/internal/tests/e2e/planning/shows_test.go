package planning

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// event reads an event as it is now.
func event(h *e2e.ShowHouse, key string) *client.Event {
	h.T.Helper()
	e, err := h.Street.Core.Event(h.T.Context(), key, client.Strong())
	if err != nil {
		h.T.Fatal(key, err)
	}
	return e
}

func show(h *e2e.ShowHouse, key string) shows.Show {
	h.T.Helper()
	sh, err := shows.Tables{Store: h.Books}.ShowOf(h.T.Context(), key)
	if err != nil {
		h.T.Fatal(err)
	}
	return sh
}

func visit(h *e2e.ShowHouse, path string) *e2e.Buyer {
	return e2e.NewBuyer(h.T).Get(h.Street.Shop + path)
}

func isAt(h *e2e.ShowHouse, at *time.Time, want string) {
	h.T.Helper()
	if at == nil || at.In(h.Zone).Format("2006-01-02 15:04") != want {
		h.T.Errorf("%v is not %s in Zurich", at, want)
	}
}

func TestShows(t *testing.T) {
	s := e2e.OpenInZurich(t)
	s.OpenTheatre(t)
	key := s.Key(t, "olga", "box_office", "planner", "gate")
	h := &e2e.ShowHouse{Street: s, PlainBrowser: s.NewBrowser(t), Books: s.OpenBooks(t)}
	t.Run("the documented steps take at most 40 clicks and fields", func(t *testing.T) {
		h.T = t
		followsTheSteps(h, key)
	})
	for _, example := range []struct {
		name string
		run  func(*e2e.ShowHouse)
	}{
		{"an existing event keeps its address, title and paper", takesOver},
		{"of ten evenings one is there, and the form comes again", copiesOnce},
		{"times stay local when clocks change", keepsLocalTimes},
		{"new prices are for later dates in the same hall", changesLaterDates},
		{"allotments are copied, or the dates stay drafts", copiesAllotments},
		{"new dates overwrite neither a show nor a date that has moved", overwritesNothing},
		{"a rule for the only ticket type is kept, and a draft is not shown", keepsWhom},
		{"a copy is a show of its own", copiesShow},
		{"limits are refused at their field", refuses},
		{"a text in German only is marked as German", fallsBack},
		{"a standing concert without a date stays an event", losesDate},
		{"a car park is on no list", hidesExtras},
		{"a donation stays paid, without VAT", takesDonation},
		{"the page says when search engines get no address", missesAddress},
	} {
		t.Run(example.name, func(t *testing.T) {
			h.T = t
			example.run(h)
		})
	}
}

func followsTheSteps(h *e2e.ShowHouse, key string) {
	page, err := os.ReadFile(e2e.InRepository("docs/tutorials/first-show.md"))
	if err != nil {
		h.T.Fatal(err)
	}
	count := e2e.Follow(h.PlainBrowser, string(page), key)
	h.T.Logf("%d clicks and fields", count)
	if count > 40 {
		h.T.Errorf("%d clicks and fields", count)
	}
	for week := range 10 {
		day := time.Date(2030, 5, 3+7*week, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		e, sh := event(h, "the-storm-"+day), show(h, "the-storm-"+day)
		isAt(h, e.StartsAt, day+" 19:30")
		isAt(h, e.SaleOpensAt, "2030-03-01 10:00")
		if e.State != "on_sale" || e.Prices["1"] != 9000 || e.Prices["2"] != 6000 || sh.DateOf != "/the-storm" ||
			len(sh.Pictures) != 2 || sh.Lasts != 140*time.Minute || sh.Place.Address() != "Quay 4, Lindenport" {
			h.T.Errorf("%+v %+v", e, sh)
		}
		kept := keptPlaces(h, e.Event, "members")
		isAt(h, kept.OpensAt, "2030-02-01 10:00")
		isAt(h, kept.ReleasesAt, "2030-03-01 10:00")
		if first := keptPlaces(h, "the-storm-2030-05-03", "members"); kept.Free != first.Free || kept.Free == 0 {
			h.T.Errorf("%s keeps %d places for members, and the first date %d", day, kept.Free, first.Free)
		}
	}
	picture := show(h, "the-storm-2030-07-05").Banner().Path(shows.Large)
	visit(h, "/e/the-storm-2030-07-05").Says(`"description":"A shipwreck and an island."`, picture,
		`"streetAddress":"Quay 4"`, `"endDate":"2030-07-05T21:50:00`)
	visit(h, picture).Says("\xff\xd8\xff")
	visit(h, "/sitemap.xml").Sees("/e/the-storm-2030-07-05<").Says("/s/the-storm<")
}

// keptPlaces returns an allotment of an event; it is empty if there is none.
func keptPlaces(h *e2e.ShowHouse, event, name string) client.Allotment {
	h.T.Helper()
	all, err := h.Street.Core.Allotments(h.T.Context(), event, client.Strong())
	if err != nil {
		h.T.Fatal(err)
	}
	for _, a := range all.Allotments {
		if a.Allotment == name {
			return a
		}
	}
	return client.Allotment{}
}

func overwritesNothing(h *e2e.ShowHouse) {
	h.Sell("Owls", "Begins", "1 August 2030, 20:00")
	h.CopyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	moved := time.Date(2030, 8, 5, 13, 0, 0, 0, time.UTC)
	_, err := h.Street.Core.PatchEvent(h.T.Context(), "owls-2030-08-05",
		client.Settings{StartsAt: &moved, State: "paused"})
	e2e.Succeeds(h.T, err)
	h.Sees("5 August 2030, 15:00")
	h.CopyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	isAt(h, event(h, "owls-2030-08-05-2000").StartsAt, "2030-08-05 20:00")
	if event(h, "owls-2030-08-05").
		State != "paused" {
		h.T.Error("the date that had moved is on sale again")
	}
	doors := client.Settings{DoorsOpenAt: new(moved.Add(-time.Hour))}
	_, err = h.Street.Core.PatchEvent(h.T.Context(), "owls-2030-08-05-2000", doors)
	e2e.Succeeds(h.T, err)
	h.Open("/staff/events/owls-2030-08-01/times")
	h.FillAll("Begins", "", "For all later performances, too", "")
	h.Press("Save the times")
	h.Says("The name and the times are saved")
	if event(h, "owls-2030-08-05-2000").DoorsOpenAt == nil {
		h.T.Error("a later date has lost its doors")
	}
	if scope, err := shows.MakeShow(h.Books, "owls", "owls"); err != nil || scope != "/owls-2" {
		h.T.Errorf("a second show of the name has the scope %s: %v", scope, err)
	}
}

func keepsWhom(h *e2e.ShowHouse) {
	h.Open("/staff/new-event")
	h.FillAll("Name", "Secret", "Seating plan", "hall", "Ticket price", "50", "Begins", "1 September 2030, 20:00")
	h.Press("Keep it as a draft")
	h.Open("/staff/events/secret-2030-09-01/prices")
	h.Fill("For whom type 0 is", "Customers with a code")
	h.Press("Set the prices")
	if types := event(h, "secret-2030-09-01").TicketTypes; len(types) != 1 || types[0].Key != "code-adult" {
		h.T.Errorf("the ticket types are %+v", types)
	}
	if b := e2e.NewBuyer(h.T); b.Status(b.HTTP.Get(h.Street.Shop+"/e/secret-2030-09-01")) != http.StatusNotFound {
		h.T.Error("a draft is shown")
	}
}

func takesOver(h *e2e.ShowHouse) {
	old := &shows.Layout{Colour: "#123456", Terms: "No dogs"}
	if err := (shows.Tables{Store: h.Books}).SaveLayout(old, shoptest.Event, shows.Rates{"1": 260}); err != nil {
		h.T.Fatal(err)
	}
	visit(h, "/").Sees("/e/" + shoptest.Event)
	h.CopyTo(shoptest.Event, "1.6.2030", "Make 1 performance")
	for _, key := range []string{shoptest.Event, shoptest.Event + "-2030-06-01"} {
		visit(h, "/e/"+key).Says("Opening night")
		layout, err := shows.Tables{Store: h.Books}.LayoutOf(h.T.Context(), key)
		rates, ratesErr := shows.RatesOf(h.T.Context(), h.Books, key)
		if err != nil || ratesErr != nil || layout.Terms != old.Terms || rates.Of("1") != 260 {
			h.T.Errorf("%s: %+v %v %v %v", key, layout, rates, err, ratesErr)
		}
	}
	h.Press("Description")
	h.Press("Ticket layout and VAT")
	h.Says("No dogs", `value="2.6"`)
}

func copiesOnce(h *e2e.ShowHouse) {
	h.Sell("Cats", "Begins", "1 August 2030, 20:00")
	h.Sell("Cats", "Begins", "5 August 2030, 20:00")
	days := ""
	for day := 2; day <= 11; day++ {
		days += fmt.Sprintf("2030-08-%02d\r\n", day)
	}
	shop := &e2e.House{DB: h.Books}
	shop.Becomes(h.T, 1, `select count(*) from watched_events where event = 'cats-2030-08-05' and busy = 0 and due > $1`,
		time.Now().Add(time.Hour).UnixMilli())
	if err := (shows.Show{Keep: time.Hour}).Save(h.Books, "cats-2030-08-01", shows.KeepColumn); err != nil {
		h.T.Fatal(err)
	}
	h.CopyTo("cats-2030-08-01", days, "Make 9 performances")
	shop.Becomes(h.T, 1, `select keeps from watched_events where event = 'cats-2030-08-05'`) // the show's waiting list
	h.Says("New performances on sale: 9.", "Mon 5 August 2030, 20:00 is there already.", "11 performances")
	h.CopyTo("cats-2030-08-01", days, "Make 0 performances")
	h.Says("New performances on sale: 0.", "11 performances")
	if e := event(h, "cats-2030-08-11"); e.State != "on_sale" || show(h, "cats-2030-08-05").DateOf != "/cats" {
		h.T.Errorf("%+v", e)
	}
}

func keepsLocalTimes(h *e2e.ShowHouse) {
	h.Sell("Spring", "Begins", "30 March 2030, 19:30")
	h.Open("/staff/events/spring-2030-03-30/times")
	h.FillAll("Doors open", "30 March 2030, 18:30", "Sale ends", "29 March 2030, 23:59")
	h.Press("Save the times")
	h.CopyTo("spring-2030-03-30", "31 March 2030", "Make 1 performance")
	sunday := event(h, "spring-2030-03-31")
	isAt(h, sunday.StartsAt, "2030-03-31 19:30")
	isAt(h, sunday.DoorsOpenAt, "2030-03-31 18:30")
	isAt(h, sunday.SaleClosesAt, "2030-03-30 23:59")

	h.Sell("Club", "Begins", "23 March 2030, 23:00")
	h.Open("/staff/events/club-2030-03-23/times")
	h.FillAll("Ends", "24 March 2030, 05:00", "Sale ends", "24 March 2030, 04:00")
	h.Press("Save the times")
	h.CopyTo("club-2030-03-23", "30 March 2030\n26 October 2030", "Make 2 performances")
	for key, day := range map[string]string{"club-2030-03-30": "2030-03-31", "club-2030-10-26": "2030-10-27"} {
		isAt(h, event(h, key).SaleClosesAt, day+" 04:00")
		visit(h, "/e/"+key).Says("05:00", `"endDate":"`+day+"T05:00:00")
		h.Open("/staff/events/" + key + "/times")
		h.Has("Ends", day+"T05:00", false)
	}
	h.Open("/staff/events/club-2030-03-30/times")
	h.FillAll("Ends", "31 March 2030, 06:00")
	h.Press("Save the times")
	h.Has("Ends", "2030-03-31T06:00", false)
	h.FillAll("Begins", "6 April 2030, 23:00")
	h.Press("Save the times")
	h.Has("Ends", "2030-04-07T06:00", false)
	h.Has("Sale ends", "2030-04-07T04:00", false)

	h.Sell("Away", "Begins", "1 May 2030, 19:30", "Time zone", "London")
	h.CopyTo("away-2030-05-01", "2 May 2030", "Make 1 performance")
	isAt(h, event(h, "away-2030-05-02").StartsAt, "2030-05-02 20:30")
	if zone := event(h, "away-2030-05-02").TimeZone; zone != "Europe/London" {
		h.T.Errorf("the cluster has the zone %q", zone)
	}
	visit(h, "/e/away-2030-05-02").Says("19:30", "London time")
}

func changesLaterDates(h *e2e.ShowHouse) {
	moved := client.Settings{
		Chart: "garage", StartsAt: new(time.Date(2030, 8, 20, 18, 0, 0, 0, time.UTC)), Currency: "CHF",
	}
	moved.Prices = map[string]int64{"P": 100}
	_, err := h.Street.Core.PutEvent(h.T.Context(), "cats-away", moved)
	if err = errors.Join(err, shows.Show{DateOf: "/cats"}.Save(h.Books, "cats-away", shows.DateOfColumn)); err != nil {
		h.T.Fatal(err)
	}
	season := client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: new(int64(1))}}}
	if _, err := h.Street.Core.PatchEvent(h.T.Context(), "cats-2030-08-10", season); err != nil {
		h.T.Fatal(err)
	}
	h.Open("/staff/events/cats-2030-08-09/prices")
	h.FillAll("Stalls, type 0", "70", "For all later performances, too", "")
	h.Press("Set the prices")
	h.Says("changed, too: 2.", "Tue 20 August 2030, 20:00 stays as it is: It has another seating plan.")
	for day, want := range map[string]int64{"08": 5000, "09": 7000, "10": 7000, "11": 7000} {
		if e := event(h, "cats-2030-08-"+day); e.Prices["1"] != want || len(e.TicketTypes) == 2 != (day == "10") {
			h.T.Errorf("%+v", e)
		}
	}
	h.Open("/staff/events/cats-2030-08-10/times")
	h.FillAll("Name", "Dogs", "Doors open", "10 August 2030, 19:15", "For all later performances, too", "")
	h.Press("Save the times")
	last := event(h, "cats-2030-08-11")
	isAt(h, last.StartsAt, "2030-08-11 20:00")
	isAt(h, last.DoorsOpenAt, "2030-08-11 19:15")
	if last.Name != "Dogs" || event(h, "cats-2030-08-09").Name != "Cats" || event(h, "cats-away").Prices["P"] != 100 {
		h.T.Errorf("%+v", last)
	}
}

func copiesAllotments(h *e2e.ShowHouse) {
	const first, second = "gala-2030-09-01", "gala-2030-09-20"
	h.Sell("Gala", "Begins", "1 September 2030, 20:00")
	press := client.AllotmentRequest{Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-40"}}}}
	if _, err := h.Street.Core.PutAllotment(h.T.Context(), first, "press", press); err != nil {
		h.T.Fatal(err)
	}
	h.CopyTo(first, "20.9.2030", "Make 1 performance")
	h.Says("The seats of press could not be copied")
	if e := event(h, second); e.State != "draft" {
		h.T.Errorf("a date without its allotment is %s", e.State)
	}
	h.Open("/staff/events/" + first + "/allotments")
	h.FillAll("Allotment for", "press", "Rows", "A-40", "For everybody from", "31 August 2030, 12:00")
	for _, box := range h.All(func(n *html.Node) bool { name, _ := e2e.Attribute(n, "name"); return name == "later" }) {
		e2e.SetAttribute(box, "checked", "")
	}
	h.Press("Add to the allotment")
	h.CopyTo(first, "20.9.2030", "Make 1 performance")
	kept := keptPlaces(h, second, "press")
	isAt(h, kept.ReleasesAt, "2030-09-19 12:00")
	if kept.Free != 50 || event(h, second).State != "on_sale" {
		h.T.Errorf("%+v", kept)
	}
}

func copiesShow(h *e2e.ShowHouse) {
	const copied = "the-calm-2030-10-01"
	h.Open("/staff/events/the-storm-2030-05-10/dates")
	h.FillAll("Name of the copy", "The Calm", "The copy begins", "1 October 2030, 19:00")
	h.Press("Make the copy")
	h.Says("This is the copy", "A shipwreck and an island.")
	h.FillAll("In one or two sentences", "No wind.", "Remove", "")
	h.Press("Save the page")
	calm, storm := show(h, copied), show(h, "the-storm-2030-05-10")
	if calm.DateOf != "" || len(calm.Pictures) != 1 || calm.Place != storm.Place || len(storm.Pictures) != 2 ||
		storm.Texts["en"][shows.Line] != "A shipwreck and an island." || event(h, copied).State != "draft" ||
		keptPlaces(h, copied, "members").Free == 0 {
		h.T.Errorf("%+v %+v", calm, storm)
	}
}

func refuses(h *e2e.ShowHouse) {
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
		h.Open(event + c[0])
		h.Fill(c[1], c[2])
		button := map[string]string{"/page": "Save the page", "/dates": "Show the performances"}[c[0]]
		h.PressRefused(button, http.StatusUnprocessableEntity, c[3])
	}
	h.Open(event + "/page")
	stale := *h.PlainBrowser
	stale.Buyer = new(*h.Buyer)
	h.FillAll("Town", "Eastmoor", "This venue is for this performance only, as on a tour", "",
		"Note for this performance only", "Away")
	h.Press("Save the page")
	stale.Fill("Town", "Westmoor")
	stale.PressRefused("Save the page", http.StatusConflict, "changed by others")
	here, next := show(h, "the-storm-2030-05-03"), show(h, "the-storm-2030-05-10")
	if here.Place.Town != "Eastmoor" || next.Place.Town != "Lindenport" || len(next.Pictures) != 2 ||
		here.Texts["en"][shows.Note] != "Away" || next.Texts["en"][shows.Note] != "" {
		h.T.Errorf("%+v %+v", here, next)
	}
}

func missesAddress(h *e2e.ShowHouse) {
	const note = "Search engines show an event only with its address."
	h.Sell("Nomads", "Begins", "9 September 2030, 20:00")
	h.Press("Description")
	h.FillAll("Name of the venue", "Tent", "Street", "", "Postcode", "", "Town", "", "Country", "")
	h.Press("Save the page")
	h.Says(note)
	h.FillAll("Street", "Meadow 1", "Town", "Lindenport")
	h.Press("Save the page")
	h.Lacks(note)
}

func fallsBack(h *e2e.ShowHouse) {
	h.Sell("Faust", "Begins", "1 November 2030, 19:00")
	h.Open("/language/de?to=/staff/events/faust-2030-11-01/page")
	h.Fill("Text", "Habe nun, ach! <b>Philosophie</b>")
	h.Press("Seite speichern")
	h.Open("/language/en?to=/staff/")
	reader := &e2e.PlainBrowser{Buyer: visit(h, "/e/faust-2030-11-01").Sees("Habe nun, ach! &lt;b&gt;")}
	marked := reader.All(func(n *html.Node) bool {
		lang, _ := e2e.Attribute(n, "lang")
		return lang == "de" && strings.Contains(e2e.TextOf(n), "Habe nun")
	})
	if len(marked) == 0 || !strings.Contains(reader.Page, `<html lang="en"`) {
		h.T.Error(reader.Page)
	}
}

func losesDate(h *e2e.ShowHouse) {
	const key = "rave"
	putDate(h.T, h.Street, key, "garage", 100, nil) // through the API, so it has no kind
	order := visit(h, "/e/"+key).Send("quantity", url.Values{"quantity": {"1"}, "where": {"area:Parking"}})
	order.Sees("Your cart").Send("checkout", e2e.Who("rita")).Sees("event.ics") // it is free
	poll.For(h.T, "the shop to learn of the date", func() bool { return show(h, key).HadDate })
	if _, err := h.Street.Core.PatchEvent(h.T.Context(), key, client.Settings{StartsAt: &time.Time{}}); err != nil {
		h.T.Fatal(err)
	}
	poll.For(h.T, "the event to lose its date", func() bool {
		return !strings.Contains(order.Get(order.At.String()).Page, "event.ics")
	})
	order.Says("at the entrance")
	if strings.Contains(order.Page, i18n.In("en", time.UTC).T("pick_up")) {
		h.T.Error(order.Page)
	}
}

func hidesExtras(h *e2e.ShowHouse) {
	h.Sell("Car park", "Kind of offer", "An add-on, such as a car park or a programme", "How many there are", "80",
		"Begins", "1 December 2030, 18:00", "Group", "opera")
	h.Sell("Marker", "Begins", "2 December 2030, 18:00")
	const park = "opera:car-park-2030-12-01"
	for _, list := range []string{"/", "/sitemap.xml"} {
		if b := visit(h, list).Sees("marker-2030"); strings.Contains(b.Page, park) {
			h.T.Errorf("%s has the car park", list)
		}
	}
	if b := visit(h, "/e/"+park).Says("Car park"); strings.Contains(b.Page, "schema.org") {
		h.T.Error(b.Page)
	}
}

func takesDonation(h *e2e.ShowHouse) {
	vat := shows.Rates{"": 810}
	if err := (shows.Tables{Store: h.Books}).SaveLayout(&shows.Layout{}, shows.All, vat); err != nil {
		h.T.Fatal(err)
	}
	h.Sell("Friends", "Kind of offer", "A donation", "Ticket price", "10")
	dora := visit(h, "/e/marker-2030-12-02").Send("quantity", url.Values{"quantity": {"2"}}).Sees("Your donation in CHF")
	dora.Send("Donate", url.Values{"donation": {"viel"}, "name": {""}}).Says("as a number", `value="viel"`)
	dora.Send("Donate", url.Values{"donation": {""}}).Sees("CHF\u00a0110.00")
	typed := e2e.Who("dora")
	typed.Set("donation", "25.-")
	dora.Send("checkout", typed).Says("has changed the total").Sees("CHF\u00a0125.00").Pay("dora")
	dora.Says("Thank you for your donation of CHF\u00a025.00")
	tickets := dora.Tickets()
	if len(tickets) != 2 {
		h.T.Fatalf("%v", tickets)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(dora.At.Path, "/o/"), ".")
	dora.Take(dora.HTTP.PostForm(h.Street.Shop+dora.At.Path+"/return", url.Values{"ticket": tickets, "sure": {"yes"}}))
	dora.Sees("no longer has any valid tickets").Says("donation of CHF\u00a025.00")
	var bill string
	poll.Until(h.T, func() error {
		e2e.Succeeds(h.T, h.Books.QueryRow(`select bill from purchases where purchase = $1`, id).Scan(&bill))
		return poll.Expect(strings.Count(bill, "event") == 1, "the bill stays %s", bill)
	})
	if books := h.Bank.Books()[id]; books.Captured-books.Refunded != 2500 || strings.Contains(bill, "vat") {
		h.T.Errorf("the bank has %+v, and the bill is %s", books, bill)
	}
}
