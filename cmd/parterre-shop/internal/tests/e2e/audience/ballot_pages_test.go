//go:build peers

package audience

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestABallotLeadsFromTheStaffsFormToATicket(t *testing.T) {
	const page = "/staff/events/cats-1/ballot"
	l := e2e.OpenLottery(t, shoptest.StartNode(t), "cats")
	l.OpenCats(t, l.OpenBooks(t), 3)
	olga := l.Olga
	hidesDrafts(l)
	keepForPress(l)
	olga.Open(page)
	l.FillTimes(l.Closes.Add(time.Hour))
	olga.RefusesAt("Save the ballot", "The draw", "at least 2 hours")
	l.FillTimes(l.Draws)
	olga.Press("Save the ballot")
	olga.Press("Remove the ballot, and sell its seats as usual")
	poll.Until(t, func() error {
		open, err := l.Core.Availability(t.Context(), "cats-1", client.Strong())
		return poll.Expect(err == nil && open.Total.Free > 0, "a removed ballot keeps its seats: %v", err)
	})
	l.SignIn(t, "/staff/security-log", l.Key(t, "auditor", "operator")).
		Reads("Ballot of cats-1: The ballot is removed.", "Changed by olga")
	l.FillTimes(l.Draws)
	olga.Press("Save the ballot")
	isNotSoldOut(l, "Ballot until")
	e2e.NewBuyer(t).Get(l.Shop + "/e/cats-2").Sees("Enter the ballot").Lacks("parterre-seatmap")
	critic := e2e.NewBuyer(t).Get(l.Shop + "/c/PRESS").Get("/s/cats")
	critic.Get(critic.Link("/e/cats-2")).Sees("About the ballot").Send("quantity", url.Values{"quantity": {"1"}})
	critic.Sees("Your cart")
	class := &codes.Code{Kind: codes.Plain, Name: "CLASS", Batch: "CLASS", PerOrder: 30}
	e2e.Succeeds(t, codes.List{Store: l.OpenBooks(t)}.Make(class))
	e2e.NewBuyer(t).Get(l.Shop + "/c/CLASS").Get("/e/cats-2").Says("Enter the ballot") // the code opens no seat

	anna, farm := enterAnna(l), l.EnterFarm("cats-2")
	e2e.NewBuyer(t).Get(l.Shop+"/s/cats").Send("Enter the ballot", e2e.WishOf("Lea", "lea@buyer.test", "cats-1"))
	lea := l.EntryOf(t, "lea@buyer.test")
	l.PassTo(l.Closes)
	lea.IsRefused(lea.At.String(), url.Values{"do": {"confirm"}}, http.StatusConflict, "not confirmed in time")
	lea.Get(lea.At.String()).Send("Yes, end", url.Values{}).Sees("Your entry is deleted")

	olga.Open(page)
	olga.Press("Count as one")
	olga.Press("No, go back")
	olga.Reads("Entries set aside 0", "Tickets per entry: 2", "Enough for all", "It now shows "+l.Closes.Format("Mon"))
	olga.Press("Count as one")
	olga.Press("Yes, count as one")
	olga.Reads("10 entries at mailfarm.example", "Entries that count 2", "Entries set aside 9")
	group := url.Values{"group": {regexp.MustCompile(`"(domain\.[^"]+)"`).FindStringSubmatch(olga.Page)[1]}}
	guardsGroups(l, page, group)
	olga.Send("Restore all", group).Sees("Restored.")
	olga.Press("Count as one")
	olga.Press("Yes, count as one")
	olga.Fill("Entry number", "1")
	olga.RefusesAt("Restore this entry", "Entry number", "No entry with the number 1")
	olga.Fill("Entry number", "3")
	olga.Press("Restore this entry")
	farm[2].Sees("Your entry was set aside")

	l.PassTo(l.Draws.Add(time.Hour))
	olga.IsRefused(l.Shop+page+"/restore", group, http.StatusUnprocessableEntity, "sealed")
	olga.Open("/staff/")
	olga.Press("Draw by hand")
	field := fmt.Sprint("Signature of round ", l.Chain.Chain.RoundAt(l.Draws))
	olga.Fill(field, l.Chain.Sign(1))
	olga.RefusesAt("Verify and draw", field, "not the signature")
	olga.Fill(field, l.Signature())
	olga.Press("Verify and draw")

	var record beacon.Record
	e2e.Succeeds(t, json.Unmarshal([]byte(e2e.NewBuyer(t).Get(l.Shop+"/b/cats/record.json").Page), &record))
	ranks, err := l.Chain.Chain.Draw(&record)
	if err != nil || !slices.Equal(record.SetAside, []uint64{4, 5, 6, 7, 8, 9, 10, 11}) {
		t.Fatalf("%+v: %v", record, err)
	}
	entry := anna.Sees("These seats are kept").Sees(fmt.Sprintf("rank %d of 11", ranks.Of(1))).At.String()
	if !regexp.MustCompile(`Reserved for you until \d\d:\d\d on `).MatchString(anna.Get(anna.Link("/o/")).Page) {
		t.Error("the cart does not name the day on which the offer ends")
	}
	if got := anna.Pay("anna").Tickets(); len(got) != 3 {
		t.Errorf("she has %v", got)
	}
	anna.Get(entry).Sees("You have bought").Lacks(`"/o/`)
	namesAddOns(t, l, farm[1].Sees("These seats are kept"))
	farm[1].Send("Yes, end", url.Values{}).Sees("Your entry has ended")
}

func TestStaffReadWhatABallotLeavesOut(t *testing.T) {
	const warning = "To add performances to the ballot"
	l := e2e.OpenLottery(t, shoptest.StartNode(t), "cats")
	first := l.OpenCats(t, l.OpenBooks(t), 2)
	olga := l.Olga
	previewDate := func() {
		olga.Open("/staff/events/cats-1/dates")
		olga.Fill("Days and times", first.AddDate(0, 0, 5).Format(time.DateOnly))
		olga.Press("Show the performances")
		olga.Reads("Make these performances?")
	}
	previewDate()
	olga.Lacks(warning)

	olga.Open("/staff/events/cats-1/ballot")
	olga.Reads("Seats with a restricted view are offered only if")
	l.FillTimes(l.Draws)
	olga.Press("Save the ballot")
	previewDate()
	olga.Reads(warning)

	added := "cats-" + first.AddDate(0, 0, 5).Format(time.DateOnly)
	isIn := func(state string) {
		t.Helper()
		e, err := l.Core.Event(t.Context(), added, client.Strong())
		e2e.Succeeds(t, err)
		if e.State != state {
			t.Fatalf("the new performance has the state %s, want %s", e.State, state)
		}
	}
	olga.Press("Make 1 performance")
	isIn("draft")
	for page, button := range map[string]string{"cats-1/dates": "Put all drafts on sale", added: "Put on sale"} {
		olga.Open("/staff/events/" + page)
		olga.Press(button)
		olga.Reads("Sell without the ballot?", "is not in the ballot")
		isIn("draft")
	}

	olga.Open("/staff/events/cats-1/ballot")
	olga.Press("Save the ballot")
	olga.Open("/staff/events/" + added)
	olga.Press("Put on sale")
	isIn("on_sale")

	first = first.AddDate(0, 0, 1)
	added = "cats-" + first.AddDate(0, 0, 5).Format(time.DateOnly)
	previewDate()
	olga.Press("Make 1 performance")
	olga.Press("Put all drafts on sale")
	olga.Press("Sell without the ballot")
	isIn("on_sale")
}

// namesAddOns adds a gift card to an entry's offer, and reads its name on the entry's page.
func namesAddOns(t *testing.T, l *e2e.Lottery, b *e2e.Buyer) {
	_, err := l.Core.PutEvent(t.Context(), "gifts", client.Settings{
		Chart: "garage", Name: new("A night out"), Currency: "CHF", Prices: map[string]int64{"P": 5000}, State: "on_sale",
	})
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, shows.Show{Kind: shows.GiftCard}.Save(l.OpenBooks(t), "gifts", shows.KindColumn))
	entry := b.At.String()
	b.Get(b.Link("/o/")).Sees("event=gifts").Send("event=gifts", url.Values{})
	b.Get(entry).Says("<dt>A night out</dt>")
}

// keepForPress puts a row into an allotment that the code PRESS opens.
func keepForPress(l *e2e.Lottery) {
	_, err := l.Core.PutAllotment(l.T.Context(), "cats-2", "press", client.AllotmentRequest{
		Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}},
	})
	e2e.Succeeds(l.T, err)
	code := &codes.Code{Kind: codes.Plain, Name: "PRESS", Batch: "PRESS", Allotments: []string{"press"}}
	e2e.Succeeds(l.T, codes.List{Store: l.OpenBooks(l.T)}.Make(code))
}

// hidesDrafts checks that a ballot does not give a draft away.
func hidesDrafts(l *e2e.Lottery) {
	_, err := l.Core.PutEvent(l.T.Context(), "secret", client.Settings{
		Chart: "hall", StartsAt: new(l.Draws.AddDate(0, 1, 0)), Currency: "CHF", Prices: map[string]int64{"1": 5000},
	})
	e2e.Succeeds(l.T, err)
	l.Olga.Open("/staff/events/secret/ballot")
	l.FillTimes(l.Draws.AddDate(0, 0, 1))
	l.Olga.Press("Save the ballot")
	l.Olga.Reads("Nobody can enter until")
	for _, path := range []string{"/b/secret", "/b/secret/record.json"} {
		if got := l.Olga.Status(http.Get(l.Shop + path)); got != http.StatusNotFound {
			l.T.Errorf("%s answers %d", path, got)
		}
	}
}

func isNotSoldOut(l *e2e.Lottery, state string) {
	for _, path := range []string{"/", "/embed/s/cats"} {
		e2e.NewBuyer(l.T).Get(l.Shop + path).Sees(state).Lacks("Sold out")
	}
	e2e.NewBuyer(l.T).Get(l.Shop + "/events.json").Sees("LimitedAvailability").Lacks("SoldOut")
}

// enterAnna makes the first entry, for three tickets, after each possible mistake.
func enterAnna(l *e2e.Lottery) *e2e.Buyer {
	t, b := l.T, l.NewBrowser(l.T)
	for _, wrong := range [][2]string{
		{"date", ""},
		{"date", shoptest.Event},
		{"places", "0"},
		{"places", "99"},
		{"category", "gold"},
		{"name", strings.Repeat("n", 201)},
		{"mail", "anna@"},
	} {
		wish := e2e.WishOf(`Anna "<b>`, "anna@buyer.test", "cats-1")
		wish.Set(wrong[0], wrong[1])
		page := refusedPage(l, l.Shop+"/b/cats", wish)
		marked := regexp.MustCompile(`name="(\w+)"[^>]*aria-invalid`).FindStringSubmatch(page)
		if marked == nil || marked[1] != wrong[0] || strings.Count(page, `class="error"`) != 1 ||
			!strings.Contains(page, `"`+html.EscapeString(wish.Get("name"))+`"`) ||
			!strings.Contains(page, `"`+wish.Get("mail")+`"`) || strings.Contains(page, `"cats-2" checked`) {
			t.Errorf("%v comes back as %s", wrong, page)
		}
	}
	wish := e2e.WishOf("anna", "anna@buyer.test", "cats-1")
	first := b.Get(l.Shop+"/s/cats").Send("Enter the ballot", wish).Says("Check your email", "anna@buyer.test").Page
	b.Says(`href="/b/cats">Wrong address?`)
	anna := l.EntryOf(t, "anna@buyer.test")
	answer, err := anna.HTTP.Get(anna.At.String())
	anna.Take(answer, err)
	if h := answer.Header; h.Get("Cache-Control") != "no-store" || h.Get("Referrer-Policy") != "same-origin" {
		t.Errorf("an entry's page has the headers %v", h)
	}
	if id, _, _ := strings.Cut(anna.At.Path, "."); anna.Status(anna.HTTP.Get(l.Shop+id)) != http.StatusNotFound {
		t.Error("a link without its signature opens an entry")
	}
	anna.Lacks("has the number")
	anna.Send("Confirm my", url.Values{}).Sees("Your entry has the number 1.")
	if again := b.Get(l.Shop+"/s/cats").Send("Enter the ballot", wish).Page; again != first {
		t.Errorf("a known address gets another answer: %s", again)
	}
	if page := refusedPage(l, anna.At.String(), url.Values{"do": {"change"}, "name": {"Annie"}}); !strings.Contains(page,
		`value="Annie"`) {
		t.Errorf("a refused change comes back as %s", page)
	}
	wish.Set("places", "3")
	return anna.Send("Save the change", wish).Says("<dd>CHF\u00a0180.50") // at her date, not at the dearest
}

func refusedPage(l *e2e.Lottery, address string, fields url.Values) string {
	answer, err := http.PostForm(address, fields)
	e2e.Succeeds(l.T, err)
	defer func() { _ = answer.Body.Close() }()
	page, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusUnprocessableEntity {
		l.T.Errorf("%v: %s, %v", fields, answer.Status, err)
	}
	return string(page)
}

// guardsGroups checks that groups need both roles, and a key for all dates.
func guardsGroups(l *e2e.Lottery, page string, group url.Values) {
	t := l.T
	paul := l.SignIn(t, page, l.Key(t, "paul", "planner"))
	paul.Sees("Entries that count").Lacks("mailfarm")
	for _, b := range []*e2e.PlainBrowser{
		paul, l.SignIn(t, "/staff/", l.Key(t, "bea", "box_office")),
		l.SignIn(t, "/staff/", l.KeyFor(t, "otto", []string{"cats-1"}, "planner", "box_office")),
	} {
		for _, path := range []string{"/aside", "/restore"} {
			b.IsRefused(l.Shop+page+path, group, http.StatusForbidden, "")
		}
	}
}

func TestABallotForMembersOpensFillsAndLosesItsDates(t *testing.T) {
	l := e2e.OpenLottery(t, shoptest.StartNode(t), "cats")
	books, olga, form := l.OpenBooks(t), l.Olga, l.Shop+"/b/cats"
	l.OpenCats(t, books, 2)
	l.MemberLink(t)
	opens := l.Closes.AddDate(0, 0, -1)
	olga.Open("/staff/events/cats-0/ballot")
	l.FillTimes(l.Draws)
	e2e.SetAttribute(olga.Field("Entries open"), "value", opens.Format("2006-01-02T15:04"))
	olga.Fill("Only members can enter", "yes")
	olga.Press("Save the ballot")
	b := e2e.NewBuyer(t).Get(l.Shop).Sees("Ballot from").Get("/s/cats").Sees("Entries open on").Lacks("Enter the ballot")
	b.IsRefused(form, e2e.WishOf("Mia", "mia@buyer.test", "cats-0"), http.StatusConflict, "not open")

	// The page of a new date has the settings of the ballot that it joins.
	l.PassTo(opens)
	l.OpenCats(t, books, 3)
	olga.Open("/staff/events/cats-2/ballot")
	olga.Says("Entries that count")
	olga.Press("Save the ballot")
	for _, name := range []string{"mia", "ben"} {
		b.Get(form).Says("is for members. Please enter").
			Send("Enter the ballot", e2e.WishOf(name, name+"@buyer.test", "cats-2"))
	}
	mia, ben := l.EntryOf(t, "mia@buyer.test"), l.EntryOf(t, "ben@buyer.test")
	confirm := url.Values{"do": {"confirm"}}
	ben.IsRefused(ben.At.String(), confirm, http.StatusConflict, "is for members. Withdraw this entry")
	mia.Send("Confirm my", url.Values{}).Says("You are in the draw")

	e2e.Succeeds(t, books.ExecTx(`update ballots set count = 1000000`))
	b.Get(form).Says("is full").Lacks("Enter the ballot")
	b.IsRefused(form, e2e.WishOf("Lea", "lea@buyer.test", "cats-0"), http.StatusConflict, "is full")
	ben.IsRefused(ben.At.String(), confirm, http.StatusConflict, "is full")
	e2e.Succeeds(t, books.ExecTx(`update ballots set count = 1`))

	cancel := func(event string) {
		_, err := l.Core.PatchEvent(t.Context(), event, client.Settings{State: "cancelled"})
		e2e.Succeeds(t, err)
	}
	cancel("cats-2")
	mia.Sees("cancelled").Says("Choose another date", `class="row" open`).Lacks("nothing more to do").Lacks(`"cats-2"`)
	mia.Send("Save the change", e2e.WishOf("mia", "", "cats-1")).Says("You are in the draw")
	cancel("cats-1")
	cancel("cats-0")
	mia.Sees("Your entry has ended").Sees("cancelled")
	b.Get(form).Says("cancelled").Lacks("Enter the ballot")
}
