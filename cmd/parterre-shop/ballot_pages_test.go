//go:build peers

package main

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

func TestABallotLeadsFromTheStaffsFormToATicket(t *testing.T) {
	const page = "/staff/events/cats-1/ballot"
	l := openLottery(t, shoptest.StartNode(t), "cats")
	l.openCats(t, l.openBooks(t), 3)
	olga := l.olga
	l.hidesDrafts()
	l.keepForPress()
	olga.open(page)
	l.fillTimes(l.closes.Add(time.Hour))
	olga.refusesAt("Save the ballot", "The draw", "at least 2 hours")
	l.fillTimes(l.draws)
	olga.press("Save the ballot")
	olga.press("Remove the ballot, and sell its seats as usual")
	poll.Until(t, func() error {
		open, err := l.core.Availability(t.Context(), "cats-1", client.Strong())
		return poll.Expect(err == nil && open.Total.Free > 0, "a removed ballot keeps its seats: %v", err)
	})
	l.fillTimes(l.draws)
	olga.press("Save the ballot")
	l.isNotSoldOut("Ballot until")
	newBuyer(t).get(l.shop + "/e/cats-2").sees("Enter the ballot").lacks("parterre-seatmap")
	critic := newBuyer(t).get(l.shop + "/c/PRESS").get("/s/cats")
	critic.get(critic.link("/e/cats-2")).sees("About the ballot").send("quantity", url.Values{"quantity": {"1"}})
	critic.sees("Your cart")
	class := &codes.Code{Kind: codes.Plain, Name: "CLASS", Batch: "CLASS", PerOrder: 30}
	succeeds(t, codes.List{Store: l.openBooks(t)}.Make(class))
	newBuyer(t).get(l.shop + "/c/CLASS").get("/e/cats-2").says("Enter the ballot") // the code opens no seat

	anna, farm := l.enterAnna(), l.enterFarm("cats-2")
	newBuyer(t).get(l.shop+"/s/cats").send("Enter the ballot", wishOf("Lea", "lea@buyer.test", "cats-1"))
	lea := l.entryOf(t, "lea@buyer.test")
	l.passTo(l.closes)
	lea.isRefused(lea.at.String(), url.Values{"do": {"confirm"}}, http.StatusConflict, "not confirmed in time")
	lea.get(lea.at.String()).send("Yes, end", url.Values{}).sees("Your entry is deleted")

	olga.open(page)
	olga.press("Count as one")
	olga.press("No, go back")
	olga.reads("Entries set aside 0", "Tickets per entry: 2", "Enough for all", "It now shows "+l.closes.Format("Mon"))
	olga.press("Count as one")
	olga.press("Yes, count as one")
	olga.reads("10 entries at mailfarm.example", "Entries that count 2", "Entries set aside 9")
	group := url.Values{"group": {regexp.MustCompile(`"(domain\.[^"]+)"`).FindStringSubmatch(olga.page)[1]}}
	l.guardsGroups(page, group)
	olga.send("Restore all", group).sees("Restored.")
	olga.press("Count as one")
	olga.press("Yes, count as one")
	olga.fill("Entry number", "1")
	olga.refusesAt("Restore this entry", "Entry number", "No entry with the number 1")
	olga.fill("Entry number", "3")
	olga.press("Restore this entry")
	farm[2].sees("Your entry was set aside")

	l.passTo(l.draws.Add(time.Hour))
	olga.isRefused(l.shop+page+"/restore", group, http.StatusUnprocessableEntity, "sealed")
	olga.open("/staff/")
	olga.press("Draw by hand")
	field := fmt.Sprint("Signature of round ", l.chain.Chain.RoundAt(l.draws))
	olga.fill(field, l.chain.Sign(1))
	olga.refusesAt("Verify and draw", field, "not the signature")
	olga.fill(field, l.signature())
	olga.press("Verify and draw")

	var record beacon.Record
	succeeds(t, json.Unmarshal([]byte(newBuyer(t).get(l.shop+"/b/cats/record.json").page), &record))
	ranks, err := l.chain.Chain.Draw(&record)
	if err != nil || !slices.Equal(record.SetAside, []uint64{4, 5, 6, 7, 8, 9, 10, 11}) {
		t.Fatalf("%+v: %v", record, err)
	}
	entry := anna.sees("These seats are kept").sees(fmt.Sprintf("rank %d of 11", ranks.Of(1))).at.String()
	if !regexp.MustCompile(`Reserved for you until \d\d:\d\d on `).MatchString(anna.get(anna.link("/o/")).page) {
		t.Error("the cart does not name the day on which the offer ends")
	}
	if got := anna.pay("anna").tickets(); len(got) != 3 {
		t.Errorf("she has %v", got)
	}
	anna.get(entry).sees("You have bought").lacks(`"/o/`)
	farm[1].sees("These seats are kept").send("Yes, end", url.Values{}).sees("Your entry has ended")
}

// keepForPress puts a row into an allotment that the code PRESS opens.
func (l *lottery) keepForPress() {
	_, err := l.core.PutAllotment(l.t.Context(), "cats-2", "press", client.AllotmentRequest{
		Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}},
	})
	succeeds(l.t, err)
	code := &codes.Code{Kind: codes.Plain, Name: "PRESS", Batch: "PRESS", Allotments: []string{"press"}}
	succeeds(l.t, codes.List{Store: l.openBooks(l.t)}.Make(code))
}

// hidesDrafts checks that a ballot does not give a draft away.
func (l *lottery) hidesDrafts() {
	_, err := l.core.PutEvent(l.t.Context(), "secret", client.Settings{
		Chart: "hall", StartsAt: new(l.draws.AddDate(0, 1, 0)), Currency: "CHF", Prices: map[string]int64{"1": 5000},
	})
	succeeds(l.t, err)
	l.olga.open("/staff/events/secret/ballot")
	l.fillTimes(l.draws.AddDate(0, 0, 1))
	l.olga.press("Save the ballot")
	l.olga.reads("Nobody can enter until")
	for _, path := range []string{"/b/secret", "/b/secret/record.json"} {
		if got := l.olga.status(http.Get(l.shop + path)); got != http.StatusNotFound {
			l.t.Errorf("%s answers %d", path, got)
		}
	}
}

func (l *lottery) isNotSoldOut(state string) {
	for _, path := range []string{"/", "/embed/s/cats"} {
		newBuyer(l.t).get(l.shop + path).sees(state).lacks("Sold out")
	}
	newBuyer(l.t).get(l.shop + "/events.json").sees("LimitedAvailability").lacks("SoldOut")
}

// enterAnna makes the first entry, for three tickets, after each possible mistake.
func (l *lottery) enterAnna() *buyer {
	t, b := l.t, l.newBrowser(l.t)
	for _, wrong := range [][2]string{
		{"date", ""},
		{"date", shoptest.Event},
		{"places", "0"},
		{"places", "99"},
		{"category", "gold"},
		{"name", strings.Repeat("n", 201)},
		{"mail", "anna@"},
	} {
		wish := wishOf(`Anna "<b>`, "anna@buyer.test", "cats-1")
		wish.Set(wrong[0], wrong[1])
		page := l.refusedPage(l.shop+"/b/cats", wish)
		marked := regexp.MustCompile(`name="(\w+)"[^>]*aria-invalid`).FindStringSubmatch(page)
		if marked == nil || marked[1] != wrong[0] || strings.Count(page, `class="error"`) != 1 ||
			!strings.Contains(page, `"`+html.EscapeString(wish.Get("name"))+`"`) ||
			!strings.Contains(page, `"`+wish.Get("mail")+`"`) || strings.Contains(page, `"cats-2" checked`) {
			t.Errorf("%v comes back as %s", wrong, page)
		}
	}
	wish := wishOf("anna", "anna@buyer.test", "cats-1")
	first := b.get(l.shop+"/s/cats").send("Enter the ballot", wish).says("Check your email", "anna@buyer.test").page
	b.says(`href="/b/cats">Wrong address?`)
	anna := l.entryOf(t, "anna@buyer.test")
	answer, err := anna.http.Get(anna.at.String())
	anna.take(answer, err)
	if h := answer.Header; h.Get("Cache-Control") != "no-store" || h.Get("Referrer-Policy") != "same-origin" {
		t.Errorf("an entry's page has the headers %v", h)
	}
	if id, _, _ := strings.Cut(anna.at.Path, "."); anna.status(anna.http.Get(l.shop+id)) != http.StatusNotFound {
		t.Error("a link without its signature opens an entry")
	}
	anna.lacks("has the number")
	anna.send("Confirm my", url.Values{}).sees("Your entry has the number 1.")
	if again := b.get(l.shop+"/s/cats").send("Enter the ballot", wish).page; again != first {
		t.Errorf("a known address gets another answer: %s", again)
	}
	if page := l.refusedPage(anna.at.String(), url.Values{"do": {"change"}, "name": {"Annie"}}); !strings.Contains(page,
		`value="Annie"`) {
		t.Errorf("a refused change comes back as %s", page)
	}
	wish.Set("places", "3")
	return anna.send("Save the change", wish).says("<dd>CHF\u00a0180.50") // at her date, not at the dearest
}

func (l *lottery) refusedPage(address string, fields url.Values) string {
	answer, err := http.PostForm(address, fields)
	succeeds(l.t, err)
	defer func() { _ = answer.Body.Close() }()
	page, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusUnprocessableEntity {
		l.t.Errorf("%v: %s, %v", fields, answer.Status, err)
	}
	return string(page)
}

// guardsGroups checks that groups need both roles, and a key for all dates.
func (l *lottery) guardsGroups(page string, group url.Values) {
	t := l.t
	paul := l.signIn(t, page, l.key(t, "paul", "planner"))
	paul.sees("Entries that count").lacks("mailfarm")
	for _, b := range []*plainBrowser{
		paul, l.signIn(t, "/staff/", l.key(t, "bea", "box_office")),
		l.signIn(t, "/staff/", l.keyFor(t, "otto", []string{"cats-1"}, "planner", "box_office")),
	} {
		for _, path := range []string{"/aside", "/restore"} {
			b.isRefused(l.shop+page+path, group, http.StatusForbidden, "")
		}
	}
}

func TestABallotForMembersOpensFillsAndLosesItsDates(t *testing.T) {
	l := openLottery(t, shoptest.StartNode(t), "cats")
	books, olga, form := l.openBooks(t), l.olga, l.shop+"/b/cats"
	l.openCats(t, books, 2)
	l.memberLink(t)
	opens := l.closes.AddDate(0, 0, -1)
	olga.open("/staff/events/cats-0/ballot")
	l.fillTimes(l.draws)
	set(olga.field("Entries open"), "value", opens.Format("2006-01-02T15:04"))
	olga.fill("Only members can enter", "yes")
	olga.press("Save the ballot")
	b := newBuyer(t).get(l.shop).sees("Ballot from").get("/s/cats").sees("Entries open on").lacks("Enter the ballot")
	b.isRefused(form, wishOf("Mia", "mia@buyer.test", "cats-0"), http.StatusConflict, "not open")

	// The page of a new date has the settings of the ballot that it joins.
	l.passTo(opens)
	l.openCats(t, books, 3)
	olga.open("/staff/events/cats-2/ballot")
	olga.says("Entries that count")
	olga.press("Save the ballot")
	for _, name := range []string{"mia", "ben"} {
		b.get(form).says("is for members. Please enter").send("Enter the ballot", wishOf(name, name+"@buyer.test", "cats-2"))
	}
	mia, ben := l.entryOf(t, "mia@buyer.test"), l.entryOf(t, "ben@buyer.test")
	confirm := url.Values{"do": {"confirm"}}
	ben.isRefused(ben.at.String(), confirm, http.StatusConflict, "is for members. Withdraw this entry")
	mia.send("Confirm my", url.Values{}).says("You are in the draw")

	succeeds(t, books.ExecTx(`update ballots set count = 1000000`))
	b.get(form).says("is full").lacks("Enter the ballot")
	b.isRefused(form, wishOf("Lea", "lea@buyer.test", "cats-0"), http.StatusConflict, "is full")
	ben.isRefused(ben.at.String(), confirm, http.StatusConflict, "is full")
	succeeds(t, books.ExecTx(`update ballots set count = 1`))

	cancel := func(event string) {
		_, err := l.core.PatchEvent(t.Context(), event, client.Settings{State: "cancelled"})
		succeeds(t, err)
	}
	cancel("cats-2")
	mia.sees("cancelled").says("Choose another date", `class="row" open`).lacks("nothing more to do").lacks(`"cats-2"`)
	mia.send("Save the change", wishOf("mia", "", "cats-1")).says("You are in the draw")
	cancel("cats-1")
	cancel("cats-0")
	mia.sees("Your entry has ended").sees("cancelled")
	b.get(form).says("cancelled").lacks("Enter the ballot")
}
