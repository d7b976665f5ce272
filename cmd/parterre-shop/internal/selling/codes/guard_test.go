package codes

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/clients"
)

// A client that tries all the time gets its burst, and then one answer for each pause.
func TestAnHourOfGuessingGetsFewAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		address func(try int) string
		limit   int
	}{
		"one address":            {func(int) string { return "192.0.2.1" }, 10 + 60},
		"one IPv6 network":       {func(try int) string { return fmt.Sprintf("2001:db8::%x", try) }, 10 + 60},
		"made-up earlier hops":   {func(try int) string { return fmt.Sprintf("10.0.0.%d, 192.0.2.1", try%256) }, 10 + 60},
		"no address, or garbage": {func(try int) string { return []string{"", fmt.Sprint("x", try)}[try%2] }, 300 + 3600},
	} {
		g, began, answers := &Guard{}, time.Now(), 0
		for try := range 36_000 {
			network := clients.Reader{Header: "Address"}.Network(&http.Request{Header: http.Header{"Address": {c.address(try)}}})
			if g.Allows(&Try{Address: network}, began.Add(time.Duration(try)*100*time.Millisecond)) {
				answers++
			}
		}
		if answers > c.limit || answers < c.limit-1 {
			t.Errorf("%s: %d answers, want %d", name, answers, c.limit)
		}
	}
}

func TestRightCodesAreNotCounted(t *testing.T) {
	g, now := &Guard{}, time.Now()
	for try := range 1000 {
		if !g.Allows(&Try{Address: "192.0.2.1", Found: word}, now) {
			t.Fatalf("try %d is refused", try)
		}
	}
}

func TestAGuesserOfUnknownAddressDoesNotBlockOtherBuyers(t *testing.T) {
	for name, from := range map[string]func(address string) *http.Request{
		"without a proxy": func(address string) *http.Request {
			return &http.Request{RemoteAddr: address + ":4711", Header: http.Header{"X-Forwarded-For": {"192.0.2.9"}}}
		},
		"behind a proxy": func(address string) *http.Request {
			return &http.Request{RemoteAddr: "10.0.0.1:4711", Header: http.Header{"X-Forwarded-For": {"192.0.2.9", address}}}
		},
	} {
		g, now := &Guard{}, time.Now()
		for try := range 6000 {
			now = now.Add(100 * time.Millisecond)
			g.Allows(tryOf(from("192.0.2.1"), nil), now)
			if !g.Allows(tryOf(from("192.0.2.2"), word), now) {
				t.Fatalf("%s: a buyer is refused after %d tries of another", name, try)
			}
		}
	}
}

func tryOf(r *http.Request, found *Code) *Try {
	t := &Try{Found: found}
	t.Apparent, t.IsOfConnection = clients.Reader{}.Apparent(r)
	return t
}

// Without a proxy no header can tell addresses. The guesser has 1,000 of them.
func TestAGuesserWithManyAddressesBlocksNoDirectConnection(t *testing.T) {
	g, now := &Guard{}, time.Now()
	buyer := &http.Request{RemoteAddr: "192.0.2.2:4711"}
	for try := range 6000 {
		now = now.Add(10 * time.Millisecond)
		g.Allows(tryOf(&http.Request{RemoteAddr: fmt.Sprintf("[2001:db8:%x::1]:4711", try%1000)}, nil), now)
		if !g.Allows(tryOf(buyer, word), now) {
			t.Fatalf("the buyer is refused after %d tries of the guesser", try)
		}
	}
}

func TestForgedAddressesGetNoMoreAnswers(t *testing.T) {
	g, now, answers := &Guard{}, time.Now(), 0
	for try := range 1000 {
		if g.Allows(&Try{Apparent: fmt.Sprintf("2001:db8:%x::1", try)}, now) {
			answers++
		}
	}
	if answers != ofUnknown.burst {
		t.Errorf("%d answers, want %d", answers, ofUnknown.burst)
	}
}

var word = &Code{Name: "SUMMER27", Text: "SUMMER27"}

// The guesser forges addresses, and has 100 old carts and any number of new carts.
func TestAGuesserWhoLooksLikeEverybodyBlocksNoCartAndNoGeneratedCode(t *testing.T) {
	g, began := &Guard{}, time.Now()
	generated := &Code{Name: "Raffle", Text: "7F3K-M2QX-9HTA"}
	for try := range 30_000 {
		now := began.Add(time.Duration(try) * 20 * time.Millisecond)
		forged := fmt.Sprintf("2001:db8:%x::1", try)
		g.Allows(&Try{Apparent: forged, Cart: fmt.Sprint("new", try), CartBegan: now}, now)
		g.Allows(&Try{Apparent: forged, Cart: fmt.Sprint("old", try%100)}, now)
		inCart := &Try{Found: word, Cart: "anna", CartBegan: now.Add(-ofCart.pause)}
		if !g.Allows(inCart, now) || !g.Allows(&Try{Found: generated}, now) {
			t.Fatalf("a buyer is refused after %d tries of another", try)
		}
	}
}

func TestManyCartsGetFewAnswers(t *testing.T) {
	for address, limit := range map[string]int{"": 300 + 600 + 300 + 5*600, "192.0.2.1": 10 + 10} {
		g, began, answers := &Guard{}, time.Now(), 0
		for try := range 30_000 { // in ten minutes
			if g.Allows(&Try{Address: address, Cart: fmt.Sprint(try)}, began.Add(time.Duration(try)*20*time.Millisecond)) {
				answers++
			}
		}
		if answers > limit || answers < limit*9/10 {
			t.Errorf("%q: %d answers, want %d", address, answers, limit)
		}
	}
}
