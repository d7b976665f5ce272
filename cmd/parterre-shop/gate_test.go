package main

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const gatePath = "/staff/gate/" + shoptest.Event

// sellSeats sells the first seats of the hall in one order.
func (s *street) sellSeats(t *testing.T, count int) (order string, tickets []string) {
	t.Helper()
	var seats client.Selection
	for i := range count {
		seats.Seats = append(seats.Seats, fmt.Sprint("A-1-", i+1))
	}
	sold, err := s.core.Sell(t.Context(), shoptest.Event, client.SaleRequest{Selection: seats})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range sold.Places {
		tickets = append(tickets, p.Ticket)
	}
	return sold.Order, tickets
}

// newSteward returns a browser that is signed in with a key for gates only.
func (s *street) newSteward(t *testing.T, name string) *plainBrowser {
	t.Helper()
	return s.signIn(t, gatePath, s.key(t, name, "gate"))
}

func TestAGateSaysWhatAStewardCanDo(t *testing.T) {
	var lists atomic.Int32 // of events that were asked for
	node := proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/events" {
			lists.Add(1)
		}
		return false
	})
	s := openAt(t, node, func(*config) {})
	signer := s.openBooks(t).TicketSigner
	order, tickets := s.sellSeats(t, 4)
	_, err := s.core.CancelTickets(t.Context(), shoptest.Event, order, tickets[1:2])
	if err == nil {
		_, err = s.core.SplitOrder(t.Context(), shoptest.Event, order, client.OrderSplitRequest{Tickets: tickets[2:3]})
	}
	if err == nil {
		_, err = s.core.CheckIn(t.Context(), shoptest.Event, tickets[3], client.Scan{Gate: "N2"})
	}
	if err != nil {
		t.Fatal(err)
	}
	codeOf := func(i int) string { return ticket.Code(signer, shoptest.Event, tickets[i]) }
	_, stranger, _ := ed25519.GenerateKey(nil)
	steward := s.newSteward(t, "stella")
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
		steward.fill("Gate", "S1")
		steward.fill("Code", c.code)
		steward.press("Check the ticket")
		if !strings.Contains(steward.page, c.want) {
			t.Errorf("%s: no %q in %s", c.name, c.want, steward.page)
		}
	}
	for _, c := range [][2]string{{"Check out", "<strong>Checked out</strong>"}, {"Check the ticket", "<strong>Come in</strong>"}} {
		steward.fill("Code", codeOf(0))
		steward.press(c[0])
		if !strings.Contains(steward.page, c[1]) {
			t.Errorf("%s: %s", c[0], steward.page)
		}
	}
	steward.get(s.shop + gatePath).sees("<strong>2</strong> of 3 are in")

	t.Run("many tickets of another event need one list of events", func(t *testing.T) {
		scans := make([]map[string]string, 20)
		for i := range scans {
			scans[i] = map[string]string{"id": fmt.Sprint(i), "code": ticket.Code(signer, shoptest.Parking, tickets[0])}
		}
		before := lists.Load()
		var answers []struct{ More string }
		if err := steward.exchange(scans, &answers); err != nil ||
			!strings.HasPrefix(answers[19].More, "This is for tour:parking, ") {
			t.Errorf("%v %v", answers, err)
		}
		if got := lists.Load() - before; got >= int32(len(scans)) {
			t.Errorf("the cluster was asked for %d lists", got)
		}
	})
	t.Run("a key for one event learns no title of another", func(t *testing.T) {
		una := s.signIn(t, gatePath, s.keyFor(t, "una", []string{shoptest.Event}, "gate"))
		una.fill("Code", ticket.Code(signer, shoptest.Parking, tickets[0]))
		una.press("Check the ticket")
		una.sees("This is for another event.")
		una.get(s.shop + gatePath + "/tickets.json").lacks(shoptest.Parking)
		steward.get(s.shop + gatePath + "/tickets.json").sees(shoptest.Parking)
	})
	t.Run("the list is compressed only if the browser wants that", func(t *testing.T) {
		for accepted, want := range map[string]string{"br, gzip": "gzip", "gzip;q=0": ""} {
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.shop+gatePath+"/tickets.json", nil)
			r.Header.Set("Accept-Encoding", accepted)
			answer, err := steward.http.Do(r)
			if steward.status(answer, err) != http.StatusOK || answer.Header.Get("Content-Encoding") != want {
				t.Errorf("%s: %s with %v", accepted, answer.Status, answer.Header)
			}
		}
	})
	t.Run("other events are for others", func(t *testing.T) {
		otto := s.signIn(t, "/staff/gate/", s.keyFor(t, "otto", []string{"league:*"}, "gate"))
		if got := otto.status(otto.http.Get(s.shop + gatePath + "/tickets.json")); got != http.StatusForbidden {
			t.Error(got)
		}
	})
}

// Staff who may see names find a visitor without a phone by name or seat.
func TestTicketsAreFoundWithoutTheirCodes(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "2").tickets()
	newBuyer(t).buy(s, "=ben", "1")
	b := s.signIn(t, gatePath+"/tickets", s.key(t, "olga", "gate", "box_office"))
	b.fill("Seat, name or ticket", "Anna")
	b.fill("Gate", "desk")
	b.press("Find")
	if strings.Contains(b.page, "=ben") || strings.Count(b.page, "<td>anna</td>") != 2 {
		t.Errorf("not anna's tickets: %s", b.page)
	}
	b.press("Let in")
	if !strings.Contains(b.page, "<strong>Come in</strong>") {
		t.Errorf("%s", b.page)
	}
	b.get(s.shop + gatePath + "/tickets").sees("at gate desk")
	b.get(s.shop + gatePath + "/tickets.csv")
	for _, cells := range []string{anna[0] + ",anna,", ",'=ben,"} {
		if !strings.Contains(b.page, cells) {
			t.Errorf("no %s in %s", cells, b.page)
		}
	}

	steward := s.newSteward(t, "stella")
	for _, list := range []string{"/tickets", "/tickets.csv", "/tickets.json"} {
		steward.get(s.shop + gatePath + list)
		if strings.Contains(steward.page, "anna") || !strings.Contains(steward.page, anna[0]) {
			t.Errorf("%s: %s", list, steward.page)
		}
	}
}

// scan sends tickets as a phone does, again until all are decided, and returns those that were let in rightly.
func (b *plainBrowser) scan(t *testing.T, gate string, offline bool, tickets []string) (good []string) {
	type scan struct {
		ID      string `json:"id"`
		Code    string `json:"code"`
		Gate    string `json:"gate"`
		Offline bool   `json:"offline"`
	}
	areDecided := len(tickets) == 0 || poll.ComesTrue(func() bool {
		scans := make([]scan, len(tickets))
		for i, name := range tickets {
			scans[i] = scan{gate + "-" + name, name, gate, offline}
		}
		var answers []struct{ Good, Open bool }
		if err := b.exchange(scans, &answers); err != nil || len(answers) != len(tickets) {
			t.Log(gate, err)
			return false
		}
		var open []string
		for i, a := range answers {
			if a.Open {
				open = append(open, tickets[i])
			} else if a.Good {
				good = append(good, tickets[i])
			}
		}
		tickets = open
		return len(tickets) == 0
	})
	if !areDecided {
		t.Errorf("gate %s: %d scans are not decided", gate, len(tickets))
	}
	return good
}

func (b *plainBrowser) exchange(scans, answers any) error {
	body, err := json.Marshal(scans)
	if err != nil {
		return err
	}
	answer, err := b.http.Post(b.shop+gatePath+"/scans", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", answer.StatusCode)
	}
	return json.NewDecoder(answer.Body).Decode(answers)
}

// Two gates scan the same tickets, one of them without a connection: it sends what it has let in later.
func TestTwoGatesOfWhichOneIsOffline(t *testing.T) {
	s := open(t)
	scanAtTwoGates(t, s, s.newSteward(t, "north"), s.newSteward(t, "south"), s.sellMany(t, 300))
}

// sellMany sells tickets, five in an order.
func (s *street) sellMany(t *testing.T, count int) (tickets []string) {
	t.Helper()
	const each = 5
	for len(tickets) < count {
		sales := make([]client.Operation, min(client.MaxBatch, (count-len(tickets))/each))
		for i := range sales {
			body := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: each}}
			sales[i] = client.Operation{Op: client.OpSale, Event: shoptest.Event, Body: body}
		}
		outcomes, err := s.core.Batch(t.Context(), sales)
		if err != nil {
			t.Fatal(err)
		}
		for i := range outcomes {
			order, err := outcomes[i].Order()
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range order.Places {
				tickets = append(tickets, p.Ticket)
			}
		}
	}
	return tickets
}

func scanAtTwoGates(t *testing.T, s *street, north, south *plainBrowser, tickets []string) {
	t.Helper()
	backwards := slices.Clone(tickets)
	slices.Reverse(backwards)
	var in [2][]string
	var gates sync.WaitGroup
	gates.Go(func() {
		for some := range slices.Chunk(tickets, 10) {
			in[0] = append(in[0], north.scan(t, "N1", false, some)...)
		}
	})
	gates.Go(func() {
		for some := range slices.Chunk(backwards, 100) {
			in[1] = append(in[1], south.scan(t, "S1", true, some)...)
		}
	})
	gates.Wait()
	all := slices.Concat(in[0], in[1])
	slices.Sort(all)
	if once := len(slices.Compact(slices.Clone(all))); len(all) != len(tickets) || once != len(tickets) {
		t.Errorf("%d tickets let %d people in, with %d of them", len(tickets), len(all), once)
	}
	t.Logf("%d came in at N1, %d at S1", len(in[0]), len(in[1]))
	north.get(s.shop + gatePath).sees(fmt.Sprintf("<strong>%d</strong> of ", len(tickets)))
	for i, gate := range []string{"N1", "S1"} {
		row := fmt.Sprintf(`<th scope="row">%s</th><td>%d</td>`, gate, len(in[i]))
		if len(in[i]) > 0 && !strings.Contains(north.page, row) {
			t.Errorf("no %s in %s", row, north.page)
		}
	}
}

func TestTheGateNamesADistantDayAndTheOrderShowsTheScan(t *testing.T) {
	s := open(t)
	ticket := newBuyer(t).buy(s, "anna", "1").tickets()[0]
	o := s.signIn(t, gatePath, s.key(t, "olga", "box_office", "gate"))
	scanWithDoorsAt := func(doors time.Time) *plainBrowser {
		if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{DoorsOpenAt: &doors}); err != nil {
			t.Fatal(err)
		}
		o.open(gatePath)
		o.fill("Code", ticket)
		o.press("Check the ticket")
		return o
	}
	later := time.Now().UTC().AddDate(0, 0, 7).Truncate(24 * time.Hour).Add(12 * time.Hour)
	day := later.Format("(2 January")
	poll.Until(t, func() error { // the shop reads it soon
		page := scanWithDoorsAt(later).page
		return poll.Expect(strings.Contains(page, day), "the gate does not say %s: %s", day, page)
	})
	o.find("anna").lacks("Was scanned")
	scanWithDoorsAt(time.Now()).sees("<strong>Come in")
	scanWithDoorsAt(time.Now()).sees("at gate without a name")
	o.find("anna").sees("Was scanned at check-in")
}
