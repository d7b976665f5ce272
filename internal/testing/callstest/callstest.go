package callstest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/testing/poll"
)

type event struct {
	t   *testing.T
	url string
}

type answer struct {
	status       int
	Hold, States string
	Places       []struct{ Seat string }
	Orders       []answer
}

// Check tries the server at a URL.
func Check(t *testing.T, url string) {
	create := func(name string, holdSeconds int) event {
		e := event{t, url + "/v1/events/" + name}
		const body = `{"rows":[["a","b"],["c","d","e","f","g","h"],["i"]],"hold_ttl_seconds":%d}`
		e.want(201, "", e.send("PUT", "", rand.Text(), fmt.Sprintf(body, holdSeconds)))
		return e
	}
	create("steps", 3600).checkSteps()
	create("expiry", 1).checkExpiry()
	create("rush", 3600).checkRush()
}

func (e event) checkSteps() {
	e.want(409, "", e.best(7))
	five := e.want(201, "cdefg", e.best(5))
	e.want(409, "", e.send("POST", "/holds", rand.Text(), `{"seats":["a","c"]}`))
	var apart answer
	for range 2 {
		apart = e.want(201, "bi", e.send("POST", "/holds", "repeated", `{"seats":["b","i"]}`))
		e.want(201, "bi", e.confirm(apart))
	}
	e.await("fshhhhhfs")
	e.want(409, "", e.best(6))
	for _, hold := range []answer{five, five, apart} {
		e.want(204, "", e.send("DELETE", "/holds/"+hold.Hold, rand.Text(), ""))
	}
	e.want(410, "", e.confirm(five))
	e.want(201, "cdefgh", e.best(6))
	e.await("fshhhhhhs")
	if orders := e.send("GET", "/orders", "", "").Orders; len(orders) != 1 || len(orders[0].Places) != 2 {
		e.t.Errorf("the orders are %+v", orders)
	}
}

func (e event) checkExpiry() {
	expired := e.want(201, "cdefgh", e.best(6))
	// On a busy machine the next hold may expire, too.
	poll.For(e.t, "the expired seats are sold", func() bool {
		next := e.best(6)
		return next.status == 201 && e.confirm(next).status == 201
	})
	e.want(410, "", e.confirm(expired))
	e.await("ffssssssf")
}

func (e event) checkRush() {
	var granted atomic.Int64
	var all sync.WaitGroup
	for range 40 {
		guard.Process("a test must fail").GoIn(&all, func() { granted.Add(int64(len(e.best(1).Places))) })
	}
	all.Wait()
	if granted.Load() != 9 {
		e.t.Errorf("40 shoppers got %d of 9 seats", granted.Load())
	}
	e.await("hhhhhhhhh")
}

func (e event) best(quantity int) answer {
	return e.send("POST", "/holds", rand.Text(), fmt.Sprintf(`{"best_available":{"quantity":%d}}`, quantity))
}

func (e event) confirm(a answer) answer {
	return e.send("POST", "/orders", "pay-"+a.Hold, fmt.Sprintf(`{"hold":%q,"reference":"p1"}`, a.Hold))
}

func (e event) await(states string) {
	poll.For(e.t, "the map shows "+states, func() bool { return e.send("GET", "/seats", "", "").States == states })
}

func (e event) want(status int, seats string, a answer) answer {
	e.t.Helper()
	got := ""
	for _, p := range a.Places {
		got += p.Seat
	}
	if a.status != status || got != seats {
		e.t.Fatalf("got %d with the seats %q, want %d with %q", a.status, got, status, seats)
	}
	return a
}

func (e event) send(method, path, key, body string) (a answer) {
	request, err := http.NewRequestWithContext(e.t.Context(), method, e.url+path, strings.NewReader(body))
	if err != nil {
		e.t.Error(err)
		return a
	}
	request.Close = true
	request.Header.Set("Idempotency-Key", key)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		e.t.Error(err)
		return a
	}
	defer response.Body.Close()
	_ = json.NewDecoder(response.Body).Decode(&a) // some answers have no body
	a.status = response.StatusCode
	return a
}

// Serve runs a server until the test ends, and returns its URL.
func Serve(t *testing.T, serve func(context.Context, net.Listener) error) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	guard.Process("a test must fail").GoIn(&serving, func() {
		defer listener.Close()
		if err := serve(t.Context(), listener); err != nil {
			t.Error(err)
		}
	})
	return "http://" + listener.Addr().String()
}
