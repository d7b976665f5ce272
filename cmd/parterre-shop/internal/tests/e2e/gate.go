package e2e

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// GatePath is the gate of the usual event.
const GatePath = "/staff/gate/" + shoptest.Event

// LetIn finds the buttons with which the gate's search lets somebody in.
var LetIn = regexp.MustCompile(`aria-label="Let in ([^"]*)"`)

// These return what arrives of a code from a scanner that is set to the United States. The key for + is one for accents.
var (
	OnAGermanKeyboard = strings.NewReplacer("+A", "À", "+E", "È", "+ ", "`", "+", "`",
		"Y", "Z", "Z", "Y", "-", "ß", "/", "-", ":", "Ö", "*", "(").Replace
	onAFrenchKeyboard = strings.NewReplacer("1", "&", "2", "é", "3", `"`, "4", "'", "5", "(", "6", "-", "7", "è", "8", "_",
		"9", "ç", "0", "à", "A", "Q", "Q", "A", "W", "Z", "Z", "W", "M", "?", "-", ")", "/", "!", ":", "M", ".", ":",
		"$", "4", "%", "5", "*", "8").Replace
	// fromAGermanScanner is the reverse: the phone is set to the United States.
	fromAGermanScanner = strings.NewReplacer("Y", "Z", "Z", "Y", "-", "/", "/", "&", ":", ">", "*", "}", "+", "]").Replace
)

// StewardsLink finds the link with which a steward signs in.
var StewardsLink = regexp.MustCompile(`/staff/steward/\w+`)

// ScanAtTwoGates scans the same tickets at two gates at once, and checks whom they let in.
func ScanAtTwoGates(t *testing.T, s *Street, north, south *PlainBrowser, tickets []string) {
	t.Helper()
	backwards := slices.Clone(tickets)
	slices.Reverse(backwards)
	var in [2][]string
	var gates sync.WaitGroup
	gates.Go(func() {
		for some := range slices.Chunk(tickets, 10) {
			in[0] = append(in[0], north.Scan(t, "N1", false, some)...)
		}
	})
	gates.Go(func() {
		for some := range slices.Chunk(backwards, 100) {
			in[1] = append(in[1], south.Scan(t, "S1", true, some)...)
		}
	})
	gates.Wait()
	all := slices.Concat(in[0], in[1])
	slices.Sort(all)
	if once := len(slices.Compact(slices.Clone(all))); len(all) != len(tickets) || once != len(tickets) {
		t.Errorf("%d tickets let %d people in, with %d of them", len(tickets), len(all), once)
	}
	t.Logf("%d came in at N1, %d at S1", len(in[0]), len(in[1]))
	north.Get(s.Shop + GatePath).Sees(fmt.Sprintf("<strong>%d</strong> of ", len(tickets)))
	for i, gate := range []string{"N1", "S1"} {
		row := fmt.Sprintf(`<th scope="row">%s</th><td>%d</td>`, gate, len(in[i]))
		if len(in[i]) > 0 && !strings.Contains(north.Page, row) {
			t.Errorf("no %s in %s", row, north.Page)
		}
	}
}

// Mistypings returns ways in which a code can arrive, all of which let its owner in.
func Mistypings() []func(code string) string {
	return []func(string) string{
		strings.ToLower, OnAGermanKeyboard, onAFrenchKeyboard, fromAGermanScanner,
		func(code string) string { return strings.ToLower(OnAGermanKeyboard(code)) },
		func(code string) string { return OnAGermanKeyboard(code[:len(code)-3] + "+ A") }, // the space is swallowed
		func(code string) string {
			name, _, _ := strings.Cut(code, "/")
			return strings.NewReplacer("0", "O", "1", "l", "-", " ").Replace(name)
		},
	}
}

// SellSeats sells the first seats of the hall in one order.
func (s *Street) SellSeats(t *testing.T, count int) (order string, tickets []string) {
	t.Helper()
	var seats client.Selection
	for i := range count {
		seats.Seats = append(seats.Seats, fmt.Sprint("A-1-", i+1))
	}
	sold, err := s.Core.Sell(t.Context(), shoptest.Event, client.SaleRequest{Selection: seats})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range sold.Places {
		tickets = append(tickets, p.Ticket)
	}
	return sold.Order, tickets
}

// NewSteward returns a browser that is signed in with a key for gates only.
func (s *Street) NewSteward(t *testing.T, name string) *PlainBrowser {
	t.Helper()
	return s.SignIn(t, GatePath, s.Key(t, name, "gate"))
}

// Scan sends confirmed numbers as a phone does, again until all are decided, and returns those let in rightly.
func (b *PlainBrowser) Scan(t *testing.T, gate string, offline bool, tickets []string) (good []string) {
	type scan struct {
		ID        string `json:"id"`
		Code      string `json:"code"`
		Gate      string `json:"gate"`
		Offline   bool   `json:"offline"`
		Confirmed bool   `json:"confirmed"`
	}

	areDecided := len(tickets) == 0 || poll.ComesTrue(func() bool {
		scans := make([]scan, len(tickets))
		for i, name := range tickets {
			scans[i] = scan{gate + "-" + name, name, gate, offline, true}
		}

		var answers []struct{ Good, Open bool }
		if err := b.Exchange(scans, &answers); err != nil {
			t.Log(gate, err)
			return false
		}
		if len(answers) != len(tickets) {
			t.Logf("%s: %d answers to %d scans", gate, len(answers), len(tickets))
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

// Exchange sends scans as the gate's script does, and reads the answers.
func (b *PlainBrowser) Exchange(scans, answers any) error {
	return b.ExchangeAt(GatePath, scans, answers)
}

// ExchangeAt works like Exchange, at the check-in with a path.
func (b *PlainBrowser) ExchangeAt(path string, scans, answers any) error {
	body, err := json.Marshal(scans)
	if err != nil {
		return err
	}
	answer, err := b.HTTP.Post(b.Shop+path+"/scans", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", answer.StatusCode)
	}
	return json.NewDecoder(answer.Body).Decode(answers)
}

// SellMany sells tickets, five in an order.
func (s *Street) SellMany(t *testing.T, count int) (tickets []string) {
	t.Helper()
	const each = 5
	for len(tickets) < count {
		sales := make([]client.Operation, min(client.MaxBatch, (count-len(tickets))/each))
		for i := range sales {
			body := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: each}}
			sales[i] = client.Operation{Op: client.OpSale, Event: shoptest.Event, Body: body}
		}
		outcomes, err := s.Core.Batch(t.Context(), sales)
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

// SellsTo sells a seat at the till, and returns the number of the purchase.
func (b *PlainBrowser) SellsTo(name, mail, seat string) (id string) {
	b.T.Helper()
	id = rand.Text()
	b.Take(b.HTTP.PostForm(b.Shop+"/staff/events/"+shoptest.Event+"/sell", url.Values{
		"id": {id}, "places": {seat}, "name": {name}, "mail": {mail}, "pay": {"till"},
	}))
	b.Sees("1 ticket")
	return id
}
