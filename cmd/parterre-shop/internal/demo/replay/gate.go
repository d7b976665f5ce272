package replay

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// Gates are phones of stewards, who let one person in after the other.
type Gates struct {
	Shop   string             // its address
	Key    string             // API key with the role gate
	Signer ed25519.PrivateKey // of the shop's tickets
	Phones int
}

// Entry is the result of letting everybody in.
type Entry struct {
	People  int
	Seconds float64
	Refused map[string]int // by the word that the steward read
}

// PerSecond returns how many people came in each second.
func (e *Entry) PerSecond() float64 { return float64(e.People) / max(e.Seconds, 0.001) }

// LetIn scans all tickets of an event at once. There is no pause between two scans, so the result is the most that this
// number of phones can do.
func (g *Gates) LetIn(ctx context.Context, core *client.Client, event string, r *Result) (*Entry, error) {
	tickets, err := ticketsOf(ctx, core, event)
	if err != nil {
		return nil, err
	}
	steward := g.newSteward(ctx, r)
	defer steward.http.CloseIdleConnections()
	shown := steward.send("/staff/sign-in", url.Values{"key": {g.Key}, "to": {"/staff/gate/"}})
	if shown.status != http.StatusOK {
		return nil, fmt.Errorf("a steward cannot sign in: status %d", shown.status)
	}
	e, began := &Entry{Refused: map[string]int{}}, time.Now()
	var mu sync.Mutex
	var scanning errgroup.Group
	scanning.SetLimit(g.Phones)
	for _, name := range tickets {
		scanning.Go(func() error {
			var word string
			r.time(scan, func() { word = g.scan(steward, event, name) })
			mu.Lock()
			defer mu.Unlock()
			if word == "" {
				e.People++
			} else {
				e.Refused[word]++
			}
			return ctx.Err()
		})
	}
	err = scanning.Wait()
	e.Seconds = time.Since(began).Seconds()
	return e, err
}

// ticketsOf returns all valid tickets of an event.
func ticketsOf(ctx context.Context, core *client.Client, event string) (names []string, err error) {
	const maxPerPage = 1000
	for o, err := range core.AllOrders(ctx, event, client.ListQuery{Limit: maxPerPage}) {
		if err != nil {
			return nil, err
		}
		for i := range o.Places {
			names = append(names, o.Places[i].Ticket)
		}
	}
	return names, nil
}

func (g *Gates) newSteward(ctx context.Context, r *Result) *browser {
	jar, _ := cookiejar.New(nil) // it never fails
	return &browser{
		player: &player{Options: &Options{Shop: g.Shop}, ctx: ctx, Result: r},
		http:   &http.Client{Jar: jar, Transport: &http.Transport{MaxIdleConnsPerHost: g.Phones}},
	}
}

// undecided is the result of a scan that got no answer.
const undecided = "no answer"

// scan shows a ticket, again if need be, and returns why it was refused; "" = it was not.
func (g *Gates) scan(steward *browser, event, name string) (refused string) {
	body, _ := json.Marshal([]map[string]string{ // plain maps
		{"id": rand.Text(), "code": ticket.Code(g.Signer, event, name), "gate": "rehearsal"},
	})
	for range attempts {
		answer := steward.try(&asked{
			method: http.MethodPost, address: "/staff/gate/" + url.PathEscape(event) + "/scans", media: "application/json",
			body: body,
		})
		var said []struct {
			Good, Open bool
			Word       string
		}
		err := json.Unmarshal([]byte(answer.text), &said)
		switch {
		case err != nil || len(said) != 1 || said[0].Open:
		case said[0].Good:
			return ""
		default:
			return said[0].Word
		}
	}
	return undecided
}
