package backoffice

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestAGateSaysWhatAStewardCanDo(t *testing.T) {
	var lists atomic.Int32 // of events that were asked for
	node := e2e.Proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/events" {
			lists.Add(1)
		}
		return false
	})
	s := e2e.OpenAt(t, node, func(*app.Config) {})
	signer := s.OpenBooks(t).TicketSigner
	order, tickets := s.SellSeats(t, 4)
	_, err := s.Core.CancelTickets(t.Context(), shoptest.Event, order, tickets[1:2])
	if err == nil {
		_, err = s.Core.SplitOrder(t.Context(), shoptest.Event, order, client.OrderSplitRequest{Tickets: tickets[2:3]})
	}
	if err == nil {
		_, err = s.Core.CheckIn(t.Context(), shoptest.Event, tickets[3], client.Scan{Gate: "N2"})
	}
	if err != nil {
		t.Fatal(err)
	}
	codeOf := func(i int) string { return ticket.Code(signer, shoptest.Event, tickets[i]) }
	_, stranger, _ := ed25519.GenerateKey(nil)
	steward := s.NewSteward(t, "stella")
	for _, c := range []struct{ name, code, want string }{
		{"a good one", codeOf(0), "<strong>Come in</strong>"},
		{"the same again", codeOf(0), "at gate S1."},
		{"the same, typed", strings.ToLower(tickets[0]), "<strong>Already in</strong>"},
		{"one that was returned", codeOf(1), "<strong>Returned</strong>"},
		{"one that was passed on", codeOf(2), "<strong>Transferred</strong>"},
		{"one from another gate", codeOf(3), "at gate N2."},
		{"another event's", ticket.Code(signer, shoptest.Parking, tickets[0]), "This is for tour:parking"},
		{"a forged one", ticket.Code(stranger, shoptest.Event, tickets[0]), "<strong>Not a real ticket</strong>"},
		{"something else", "https://example.org", "<strong>Not a real ticket</strong>"},
		{"a slip", "A-1-1", "<strong>No ticket of this event</strong>"},
	} {
		steward.Fill("Gate", "S1")
		steward.Fill("Code", c.code)
		steward.Press("Check the ticket")
		if !strings.Contains(steward.Page, c.want) {
			t.Errorf("%s: no %q in %s", c.name, c.want, steward.Page)
		}
	}
	for _, c := range [][2]string{
		{"Check out", "<strong>Checked out</strong>"}, {"Check the ticket", "<strong>Come in</strong>"},
	} {
		steward.Fill("Code", codeOf(0))
		steward.Press(c[0])
		if !strings.Contains(steward.Page, c[1]) {
			t.Errorf("%s: %s", c[0], steward.Page)
		}
	}
	steward.Get(s.Shop + e2e.GatePath).Sees("<strong>2</strong> of 3 are in")

	t.Run("many tickets of another event need one list of events", func(t *testing.T) {
		scans := make([]map[string]string, 20)
		for i := range scans {
			scans[i] = map[string]string{"id": fmt.Sprint(i), "code": ticket.Code(signer, shoptest.Parking, tickets[0])}
		}
		before := lists.Load()
		var answers []struct{ More string }
		if err := steward.Exchange(scans, &answers); err != nil ||
			!strings.HasPrefix(answers[19].More, "This is for tour:parking, ") {
			t.Errorf("%v %v", answers, err)
		}
		if got := lists.Load() - before; got >= int32(len(scans)) {
			t.Errorf("the cluster was asked for %d lists", got)
		}
	})
	t.Run("a key for one event learns no title of another", func(t *testing.T) {
		una := s.SignIn(t, e2e.GatePath, s.KeyFor(t, "una", []string{shoptest.Event}, "gate"))
		una.Fill("Code", ticket.Code(signer, shoptest.Parking, tickets[0]))
		una.Press("Check the ticket")
		una.Sees("This is for another event.")
		una.Get(s.Shop + e2e.GatePath + "/tickets.json").Lacks(shoptest.Parking)
		steward.Get(s.Shop + e2e.GatePath + "/tickets.json").Sees(shoptest.Parking)
	})
	t.Run("the list is compressed only if the browser wants that", func(t *testing.T) {
		for accepted, want := range map[string]string{"br, gzip": "gzip", "gzip;q=0": ""} {
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Shop+e2e.GatePath+"/tickets.json", nil)
			r.Header.Set("Accept-Encoding", accepted)
			answer, err := steward.HTTP.Do(r)
			if steward.Status(answer, err) != http.StatusOK || answer.Header.Get("Content-Encoding") != want {
				t.Errorf("%s: %s with %v", accepted, answer.Status, answer.Header)
			}
		}
	})
	t.Run("other events are for others", func(t *testing.T) {
		otto := s.SignIn(t, "/staff/gate/", s.KeyFor(t, "otto", []string{"league:*"}, "gate"))
		if got := otto.Status(otto.HTTP.Get(s.Shop + e2e.GatePath + "/tickets.json")); got != http.StatusForbidden {
			t.Error(got)
		}
	})
}

// Staff who may see names find a visitor without a phone by name or seat.
func TestTicketsAreFoundWithoutTheirCodes(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "2").Tickets()
	e2e.NewBuyer(t).Buy(s, "=ben", "1")
	b := s.SignIn(t, e2e.GatePath+"/tickets", s.Key(t, "olga", "gate", "box_office"))
	b.Fill("Seat, name or ticket", "Anna")
	b.Fill("Gate", "desk")
	b.Press("Find")
	if strings.Contains(b.Page, "=ben") || strings.Count(b.Page, "<td>anna</td>") != 2 {
		t.Errorf("not anna's tickets: %s", b.Page)
	}
	b.Press("Let in")
	if !strings.Contains(b.Page, "<strong>Come in</strong>") {
		t.Errorf("%s", b.Page)
	}
	b.Get(s.Shop + e2e.GatePath + "/tickets").Sees("at gate desk")
	b.Get(s.Shop + e2e.GatePath + "/tickets.csv")
	for _, cells := range []string{anna[0] + ",anna,", ",'=ben,"} {
		if !strings.Contains(b.Page, cells) {
			t.Errorf("no %s in %s", cells, b.Page)
		}
	}

	steward := s.NewSteward(t, "stella")
	for _, list := range []string{"/tickets", "/tickets.csv", "/tickets.json"} {
		steward.Get(s.Shop + e2e.GatePath + list)
		if strings.Contains(steward.Page, "anna") || !strings.Contains(steward.Page, anna[0]) {
			t.Errorf("%s: %s", list, steward.Page)
		}
	}
}

// Two gates scan the same tickets, one of them without a connection: it sends what it has let in later.
func TestTwoGatesOfWhichOneIsOffline(t *testing.T) {
	s := e2e.Open(t)
	e2e.ScanAtTwoGates(t, s, s.NewSteward(t, "north"), s.NewSteward(t, "south"), s.SellMany(t, 300))
}

func TestTheGateNamesADistantDayAndTheOrderShowsTheScan(t *testing.T) {
	s := e2e.Open(t)
	ticket := e2e.NewBuyer(t).Buy(s, "anna", "1").Tickets()[0]
	o := s.SignIn(t, e2e.GatePath, s.Key(t, "olga", "box_office", "gate"))
	isInside := false
	scanWithDoorsAt := func(doors time.Time) *e2e.PlainBrowser {
		if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{DoorsOpenAt: &doors}); err != nil {
			t.Fatal(err)
		}
		o.Open(e2e.GatePath)
		o.Fill("Code", ticket)
		o.Press("Check the ticket")
		if !isInside {
			o.Sees("<strong>Only a number")
			o.Press("Let in")
		}
		return o
	}
	later := time.Now().UTC().AddDate(0, 0, 7).Truncate(24 * time.Hour).Add(12 * time.Hour)
	day := later.Format("(2 January")
	poll.Until(t, func() error { // the shop reads it soon
		page := scanWithDoorsAt(later).Page
		return poll.Expect(strings.Contains(page, day), "the gate does not say %s: %s", day, page)
	})
	o.Find("anna").Lacks(">Came in at ")
	scanWithDoorsAt(time.Now()).Sees("<strong>Come in")
	isInside = true
	scanWithDoorsAt(time.Now()).Sees("Already in").Lacks("at gate")
	o.Find("anna").Sees(">Came in at ")
}
