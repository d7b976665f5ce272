package node

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi"
)

// shop is a cluster with the default limits, and an event at which phones hold seats.
type shop struct {
	t     *testing.T
	nodes []http.Handler
	table *access.Table
	key   string // the shop's own
}

const (
	shopSeats = 2_000
	atShop    = "/v1/events/opening"
)

func newShop(t *testing.T, nodes int) *shop {
	t.Helper()
	c := clustertest.Start(t, nodes, clustertest.Calm())
	c.MakeEvent("opening", shopSeats)
	settings := DefaultConfig()
	options, err := settings.httpOptions()
	if err != nil {
		t.Fatal(err)
	}
	s := &shop{t: t}
	options.Logger = slog.New(slog.NewTextHandler(io.Discard, nil))
	for i := range nodes {
		options.Node = c.Node(i)
		s.nodes = append(s.nodes, httpapi.New(options))
	}
	key := access.Key{Name: "shop", Roles: []string{"seller"}}
	s.key = key.MakeSecret()
	if _, _, err := c.Node(0).PutKey(t.Context(), key); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Node(0).RotateTokenKeys(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.table = c.Node(0).Access()
	return s
}

// token returns a buyer token for a phone.
func (s *shop) token(buyer string) string {
	s.t.Helper()
	text, err := s.table.SignBuyer(access.BuyerToken{
		Event: []byte("opening"), Buyer: []byte(buyer), ExpiresMillis: time.Now().Add(time.Hour).UnixMilli(),
	}, time.Now().UnixMilli())
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

// ask sends a request from an address to a node, and returns the answer with its id, and its status.
func (s *shop) ask(node int, address, token, method, path, body string) (answer struct {
	Hold, Code string
	Places     []struct{}
	Errors     []struct{ Field string }
}, status int,
) {
	s.t.Helper()
	r := httptest.NewRequest(method, atShop+path, strings.NewReader(body))
	r.RemoteAddr = net.JoinHostPort(address, "40000")
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+token)
	w := httptest.NewRecorder()
	s.nodes[node].ServeHTTP(w, r)
	if w.Body.Len() > 0 {
		if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil {
			s.t.Fatalf("%d %s: %v", w.Code, w.Body, err)
		}
	}
	if w.Code == http.StatusTooManyRequests && w.Header().Get("Retry-After") == "" {
		s.t.Errorf("429 without Retry-After: %s", w.Body)
	}
	return answer, w.Code
}

// hoard holds seats until it is refused, and returns how many it got and which limit refused it.
func (s *shop) hoard(node int, address string, tokenOf func(hold int) string) (places int, blamed string) {
	s.t.Helper()
	for hold := 0; places < shopSeats; hold++ {
		answer, status := s.ask(node, address, tokenOf(hold), "POST", "/holds", `{"best_available":{"quantity":8}}`)
		if status == http.StatusTooManyRequests && answer.Code == "too_many_holds" {
			return places, answer.Errors[0].Field
		}
		if status != http.StatusCreated {
			s.t.Fatalf("hold %d: %d %+v", hold, status, answer)
		}
		places += len(answer.Places)
	}
	return places, ""
}

func TestOnePhoneCannotHoldTheHall(t *testing.T) {
	s := newShop(t, 1)
	token := s.token("greedy")
	if places, blamed := s.hoard(0, "192.0.2.1", func(int) string { return token }); places != 16 || blamed != "buyer" {
		t.Errorf("%d places, then %q is refused", places, blamed)
	}
	if _, status := s.ask(0, "192.0.2.1", s.token("honest"), "POST", "/holds", `{"best_available":{"quantity":2}}`); status != 201 {
		t.Errorf("another buyer of the same address: %d", status)
	}
}

func TestInventedBuyersOfOneAddressCannotHoldTheHall(t *testing.T) {
	s := newShop(t, 1)
	invented := func(hold int) string { return s.token(fmt.Sprint("bot", hold)) }
	if places, blamed := s.hoard(0, "2001:db8::1", invented); places != 1_000 || blamed != "address" {
		t.Errorf("%d places, then %q is refused", places, blamed)
	}
	other := func(int) string { return s.token("other") }
	if places, _ := s.hoard(0, "2001:db8::ffff:0:1", other); places != 0 {
		t.Errorf("%d places more for an address of the same network", places)
	}
	if places, _ := s.hoard(0, "2001:db8:0:1::1", other); places == 0 {
		t.Error("no place for another network")
	}
}

func TestAReloadChangesWhatOneClientMayHold(t *testing.T) {
	s, file := newShop(t, 1), filepath.Join(t.TempDir(), "parterre.yaml")
	writeFile(t, file, "node: n1\n")
	var log strings.Builder
	r := reloads(t, &log, "--config", file)
	r.onLimits(func(c *Config) {
		if options, err := c.httpOptions(); err == nil {
			s.nodes[0].(*httpapi.Handler).SetLimits(options.Limits)
		}
	})
	token := s.token("b-1")
	for _, step := range []struct{ most, more int }{{4, 4}, {8, 4}, {6, 0}, {9, 1}} {
		writeFile(t, file, fmt.Sprintf("node: n1\nunpaid-per-buyer: %d\n", step.most))
		r.reloadSettings()
		held := 0
		for held < 100 {
			if _, status := s.ask(0, "192.0.2.1", token, "POST", "/holds", `{"best_available":{"quantity":1}}`); status != 201 {
				break
			}
			held++
		}
		if held != step.more {
			t.Errorf("with a limit of %d: %d places more, want %d", step.most, held, step.more)
		}
	}
	if strings.Contains(log.String(), "restart") {
		t.Error(log.String())
	}
}

// All people in an office open the seat map at once, hold seats, change them, and pay through the shop's server. A
// second group follows, which would exceed the address's limit if paid places still counted.
func TestAnOfficeBehindOneAddressIsNeverRefused(t *testing.T) {
	s := newShop(t, 2)
	for wave := range 2 {
		var office sync.WaitGroup
		for i := range 200 {
			office.Go(func() { s.buy(wave*200 + i) })
		}
		office.Wait()
	}
}

func (s *shop) buy(buyer int) {
	const office = "192.0.2.7"
	token, first := s.token(fmt.Sprint("b-", buyer)), buyer*5+1
	expect := func(what string, status, want int) {
		if status != want {
			s.t.Errorf("buyer %d, %s: %d, want %d", buyer, what, status, want)
		}
	}
	for range 5 {
		_, status := s.ask(0, office, token, "GET", "/availability", "")
		expect("availability", status, http.StatusOK)
	}
	hold, status := s.ask(0, office, token, "POST", "/holds",
		fmt.Sprintf(`{"seats":["S-%d","S-%d","S-%d","S-%d"]}`, first, first+1, first+2, first+3))
	expect("hold", status, http.StatusCreated)
	_, status = s.ask(0, office, token, "PATCH", "/holds/"+hold.Hold,
		fmt.Sprintf(`{"remove":{"seats":["S-%d"]},"add":{"seats":["S-%d"]}}`, first, first+4))
	expect("change", status, http.StatusOK)
	// The payment comes from the shop's server, at another node.
	_, status = s.ask(1, "198.51.100.1", s.key, "POST", "/orders", `{"hold":"`+hold.Hold+`","reference":"psp-1"}`)
	expect("order", status, http.StatusCreated)
}
