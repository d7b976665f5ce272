package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
	"github.com/parterre/parterre/internal/poll"
)

var (
	ballotEntries = flag.Int("ballot-entries", 200, "entries of TestABallotSellsEachPlaceOnce; a twentieth are a tout's")
	ballotPlaces  = flag.Int("ballot-places", 20, "its places, in rows of 20")
)

// ballotHouse is a shop whose ballots have a chain and a clock of their own.
type ballotHouse struct {
	*house
	t       *testing.T
	event   string
	chain   beacon.Chain
	ahead   atomic.Int64    // of the real clock
	service *ballot.Ballots // of a second process
}

func openBallotHouse(t *testing.T, event string) *ballotHouse {
	drand := fakebeacon.New()
	h := &ballotHouse{t: t, event: event, chain: drand.Chain}
	drand.Now = func() time.Time { return time.Now().Add(time.Duration(h.ahead.Load())) }
	server := httptest.NewServer(drand)
	t.Cleanup(server.Close)
	source := ballot.Source{URL: server.URL, Chain: drand.Chain, Now: drand.Now}
	h.house = openHouse(t, func(c *config) {
		withUsualPauses(c)
		c.beacon = source
	})
	h.service = h.parts(t).Ballots
	mails, err := mailer.Dial(h.mailServer)
	succeeds(t, err)
	h.service.Source, h.service.Post.Server = source, mails
	return h
}

func (h *ballotHouse) open() *ballot.Ballot {
	h.t.Helper()
	e, err := h.service.Post.Tickets.Catalog.Event(h.t.Context(), h.event, client.Strong())
	succeeds(h.t, err)
	now := time.Now()
	succeeds(h.t, h.service.Save(h.t.Context(), e, ballot.Settings{
		Opens: now, Closes: now.Add(24 * time.Hour), Draws: now.Add(48 * time.Hour), OfferHours: 12,
	}, nil))
	return h.read()
}

func (h *ballotHouse) read() *ballot.Ballot {
	h.t.Helper()
	b, err := h.service.Of(h.t.Context(), h.event)
	succeeds(h.t, err)
	return b
}

// enter enters and confirms, without waiting for the mail.
func (h *ballotHouse) enter(b *ballot.Ballot, name, address string, quantity int) error {
	ctx, e := h.t.Context(), &ballot.Entry{Ballot: b, Address: address}
	wish := ballot.Wish{Dates: b.Dates, Quantity: quantity, Category: "1", Name: name}
	return errors.Join(h.service.Enter(ctx, b, &ballot.Request{Wish: wish, Address: address, Language: "en"}),
		h.db.QueryRow(`select entry from entries where mail_hash = $1`, h.db.HashMail(address)).Scan(&e.ID),
		h.service.Post.Store.ExecTx(`delete from entry_mails where due is not null and busy = 0`), h.service.Confirm(ctx, e))
}

// reach moves the clock, and waits for a phase.
func (h *ballotHouse) reach(at time.Time, phase ballot.Phase) {
	h.t.Helper()
	h.ahead.Store(int64(time.Until(at) + 5*time.Second))
	poll.Until(h.t, func() error {
		now := h.read()
		if now.Phase == phase {
			return nil
		}
		succeeds(h.t, h.db.ExecTx(`update ballots set due = 0 where busy = 0`))
		return fmt.Errorf("the ballot is not %s: %+v", phase, now)
	})
}

// Example 13. All pages and tokens are from before the ballot, so that no page can stand in for the cluster's refusal.
func TestABallotKeepsPlacesAndPrices(t *testing.T) {
	h, ctx := openBallotHouse(t, shoptest.Season[0]), t.Context()
	shoptest.OpenSeason(t, h.core)
	page := h.shop + "/e/" + h.event
	anna := newBuyer(t).get(page).send(`id="choice"`, url.Values{"type:adult": {"1"}, "quantity": {"1"}}).pay("anna")
	ticket := anna.tickets()[0]
	anna.get(page + "?instead=" + url.QueryEscape(anna.at.Path+",0,"+ticket[strings.LastIndex(ticket, "-")+1:]))
	anna.says("Instead of")
	newBuyer(t).get(h.shop).sees("/season/league/season") // the list of events is cached
	ben, cleo := newBuyer(t).get(page), newBuyer(t).get(h.shop+"/season/league/season")
	tokens := h.tokensBeside(ben)
	setTypes := func(types ...client.TicketType) {
		_, err := h.core.PatchEvent(ctx, h.event, client.Settings{TicketTypes: types})
		succeeds(t, err)
	}
	setTypes(client.TicketType{Key: "adult"})
	b := h.open()
	setTypes(client.TicketType{Key: "adult"}, client.TicketType{Key: "season", Price: new(int64(2500))})
	newBuyer(t).get(h.shop).sees("/season/league/season")

	for _, who := range []*buyer{anna, ben, cleo} {
		who.send(`id="choice"`, url.Values{"type:adult": {"1"}, "quantity": {"1"}})
	}
	for buyer, token := range tokens {
		for allotment, want := range map[string]string{"open": client.CodeSeatUnavailable, "waiting": client.CodeNotAllowed} {
			request := seatsNamed("A-9-9")
			request.Buyer, request.Allotments = buyer, []string{allotment}
			if _, err := h.core.As(token).Hold(ctx, h.event, request); client.CodeOf(err) != want {
				t.Errorf("%s takes from %s: %v", buyer, allotment, err)
			}
		}
	}
	h.becomes(t, 3, `select count(*) from purchases where step = 'failed'`)
	h.hasPlaces(0, 1)

	// The shop's first look allots the places again, which would make an open page stale.
	h.becomes(t, 1, `select count(*) from watched_events where event = $1 and kept != ''`, h.event)
	h.olga.open("/staff/events/" + h.event + "/allotments")
	h.olga.press("Open “Waiting list” to everybody")
	h.olga.pressRefused("Yes, open them", http.StatusUnprocessableEntity, "The ballot keeps")
	for field, dearer := range map[string]string{
		"Stalls, adult": "40.05", "Booking fee for each order": "1", "Booking fee for each ticket": "1",
	} {
		h.olga.open("/staff/events/" + h.event + "/prices")
		h.olga.fill(field, dearer)
		h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, "cannot rise")
	}
	h.olga.open("/staff/events/" + h.event + "/prices")
	h.olga.fill("Stalls, adult", "30")
	h.olga.press("Set the prices")

	succeeds(t, h.enter(b, "Dora Fan", "dora@buyer.test", 2))
	h.reach(b.Closes, ballot.Review)
	h.reach(b.Draws, ballot.Drawn)
	dora := newBuyer(t).get(linkIn(h.mail(t, "dora@buyer.test", offerSubject), "o"))
	dora.says("Dora Fan", chf("60.00")).lacks(`name="mail"`).pay("tout")
	if who, err := h.service.Post.Tickets.Sale.Buyer(ctx, dora.cartID()); who.Name+who.Mail != "Dora Fandora@buyer.test" {
		t.Errorf("the tickets are for %v: %v", who, err)
	}
}

// The database is from a backup, and nothing was sold since. But staff have ended an offer.
func TestRecoverEndsAStaleOfferWithNothingToRepair(t *testing.T) {
	h, ctx := openBallotHouse(t, "blue-hour"), t.Context()
	h.putHalls()
	b := h.open()
	succeeds(t, h.enter(b, "Dora Fan", "dora@buyer.test", 2))
	h.reach(b.Closes, ballot.Review)
	h.reach(b.Draws, ballot.Drawn)
	h.mail(t, "dora@buyer.test", offerSubject)
	var offer, hold string
	succeeds(t, h.db.QueryRow(`select purchase, hold from purchases`).Scan(&offer, &hold))
	succeeds(t, h.core.Release(ctx, h.event, hold))

	var out strings.Builder
	c := &recovering{settings: newSettings(h.log), isConfirmed: true, out: &out}
	c.database, c.keys, c.core, c.provider = h.database, h.keys, h.config.core, h.provider
	c.url, c.from, c.zone = h.url, h.from, h.zone
	if succeeds(t, c.recover(ctx)); !strings.Contains(out.String(), nothingToRecover) {
		t.Fatal(&out)
	}
	h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and reason = $2`, offer, sale.ReasonOfferEnded)
}

// tokensBeside returns the tokens of a page's seat map, of an embedded one, and of another shop, by their buyers.
func (h *ballotHouse) tokensBeside(page *buyer) map[string]string {
	var embedded struct {
		ID  string
		Map struct{ Token string }
	}
	site := newBuyer(h.t)
	site.take(site.http.PostForm(h.shop+"/embed/e/"+h.event+"/map", nil))
	own, err := h.core.BuyerToken(h.t.Context(), h.event, client.BuyerTokenRequest{Buyer: "app", Seconds: 3600})
	succeeds(h.t, errors.Join(err, json.Unmarshal([]byte(site.page), &embedded)))
	find := func(pattern string) string { return regexp.MustCompile(pattern).FindStringSubmatch(page.page)[1] }
	return map[string]string{
		find(`name="id" value="(\w+)`): find(` token="(.*?)"`), strings.Split(embedded.ID, ".")[0]: embedded.Map.Token,
		"app": own.Token,
	}
}

func (h *ballotHouse) hasPlaces(held, sold int) {
	h.t.Helper()
	a, err := h.core.Availability(h.t.Context(), h.event, client.Strong())
	if succeeds(h.t, err); a.Total.Free != 0 || a.Total.Held != int64(held) || a.Total.Sold != int64(sold) {
		h.t.Errorf("the places are %+v, want %d held and %d sold", a.Total, held, sold)
	}
}

// Example 15, with `make shop-ballot`. Some people say no, and some cards are refused.
func TestABallotSellsEachPlaceOnce(t *testing.T) {
	h, ctx := openBallotHouse(t, "blue-hour"), t.Context()
	h.putHalls()
	b, began := h.open(), time.Now()
	note := func(what string) { t.Logf("%s after %.1f s", what, time.Since(began).Seconds()) }
	var entering errgroup.Group
	entering.SetLimit(32)
	for i := range *ballotEntries {
		address := fmt.Sprintf("fan%d@home%d.test", i, i)
		if i%20 == 0 {
			address = fmt.Sprintf("fan%d@tout.test", i)
		}
		entering.Go(func() error { return h.enter(b, rand.Text(), address, []int{4, 2, 1, 2, 3}[i%5]) })
	}
	succeeds(t, entering.Wait())
	note("all had entered")
	stop := h.keepBuying()
	defer stop()
	h.reach(b.Closes, ballot.Review)
	groups, err := h.service.Groups(ctx, h.read())
	if succeeds(t, err); len(groups) != 1 || groups[0].Size != int64(*ballotEntries/20) {
		t.Fatalf("the groups are %+v", groups)
	}
	succeeds(t, h.service.CountAsOne(ctx, h.read(), groups[0].ID, "olga"))
	h.shrinks(`select count(*) from entry_mails where due is not null`)
	h.hasPlaces(0, 0)

	began = time.Now()
	h.reach(b.Draws, ballot.Drawn)
	h.shrinks(`select count - lined from ballots`)
	note("all ranks were in line")
	h.shrinks(fmt.Sprintf(`select %d - coalesce(sum(quantity), 0) from subscribers s where event = 'blue-hour'
		and offer != '' and (select step from notices where notice = s.offer || '.offer') = 'done'`, *ballotPlaces))
	note("the first offers for all places were mailed, too,")
	h.checkFirstOffers()
	h.answerOffers()
	note("all places were sold")
	h.shrinks(`select count - ranks_told from ballots`)
	h.shrinks(`select count(*) from entry_mails where due is not null`)
	note("all ranks were mailed")
	stop()
	h.shrinks(`select count(*) from purchases where due is not null`)
	h.shrinks(`select count(*) from entries where state = 'offered'`)
	h.hasPlaces(0, *ballotPlaces)
	h.checkRanks()
	h.checkBooks()
}

// putHalls makes the ballot's event, and a fair for other buyers.
func (h *ballotHouse) putHalls() {
	var rows []string
	for i := range *ballotPlaces / 20 {
		rows = append(rows, fmt.Sprintf(`{"key": "%d", "seats": {"count": 20, "y": %d, "dx": 1}}`, i+1, i))
	}
	for event, parts := range map[string]string{
		h.event: `"sections": [{"key": "A", "category": "1", "rows": [` + strings.Join(rows, ",") + `]}]`,
		"fair":  `"areas": [{"key": "Floor", "category": "1", "capacity": 50000}]`,
	} {
		_, err := h.core.PutChart(h.t.Context(), event, client.Drawing(`{"categories": [{"key": "1"}], `+parts+`}`))
		succeeds(h.t, err)
		h.putEvent(h.t, event, func(s *client.Settings) { s.Chart = event })
	}
}

// shrinks waits until a number is not above 0, for as long as it changes.
func (h *ballotHouse) shrinks(query string) {
	h.t.Helper()
	pause := 20*time.Millisecond + time.Duration(*ballotEntries)*5*time.Microsecond
	for was, end := 0, time.Now(); ; time.Sleep(pause) {
		var is int
		switch succeeds(h.t, h.db.QueryRow(query).Scan(&is)); {
		case is <= 0:
			return
		case is != was:
			was, end = is, time.Now().Add(patience)
		case time.Now().After(end):
			h.t.Fatalf("%s stays %d", query, is)
		}
	}
}

// keepBuying buys at the fair, and asks for a place of the ballot, until it is stopped.
func (h *ballotHouse) keepBuying() (stop func()) {
	ctx, cancel := context.WithCancel(h.t.Context())
	var buying sync.WaitGroup
	buying.Go(func() {
		var took []time.Duration
		for goesOn := true; goesOn; goesOn = jobs.Sleep(ctx, time.Second) == nil {
			began := time.Now()
			newBuyer(h.t).get(h.shop+"/e/fair").send("type:adult", url.Values{"type:adult": {"1"}, "where": {"area:Floor"}}).
				pay(fmt.Sprint("other", len(took)))
			took = append(took, time.Since(began).Round(time.Millisecond))
			request := client.HoldRequest{Buyer: "hunter", BestAvailable: &client.BestAvailable{Quantity: 1}}
			if _, err := h.core.Hold(h.t.Context(), h.event, request); !client.Refused(err) {
				h.t.Errorf("a program asks for a place: %v", err)
			}
		}
		slices.Sort(took)
		h.t.Logf("%d other purchases, from page to ticket: median %v, longest %v", len(took), took[len(took)/2],
			took[len(took)-1])
	})
	return func() {
		cancel()
		buying.Wait()
	}
}

// answerOffers follows the links of the offers until all places are sold.
func (h *ballotHouse) answerOffers() {
	var answering errgroup.Group
	answering.SetLimit(4)
	seen := map[string]bool{}
	for sold, end := 0, time.Now().Add(patience); sold < *ballotPlaces; time.Sleep(100 * time.Millisecond) {
		for _, m := range h.box.Mails() {
			if !strings.HasPrefix(m.Subject, offerSubject) || seen[m.ID] {
				continue
			}
			seen[m.ID], end = true, time.Now().Add(patience)
			turn := len(seen) % 20
			answering.Go(func() error {
				switch b := newBuyer(h.t).get(linkIn(m, "o")); turn {
				case 1:
					b.send("/leave", url.Values{})
				case 2:
					b.send("checkout", url.Values{}).send("card", url.Values{"card": {fakestripe.Stolen}})
				default:
					b.pay("")
				}
				return nil
			})
		}
		succeeds(h.t, errors.Join(answering.Wait(),
			h.db.QueryRow(`select count(*) from tickets where event = $1`, h.event).Scan(&sold)))
		if time.Now().After(end) {
			h.t.Fatalf("no offer came after %d places were sold", sold)
		}
	}
}

// checkFirstOffers goes through the ranks before anybody has answered. An entry must have an offer if, and only if, the
// earlier ranks have left enough seats side by side.
func (h *ballotHouse) checkFirstOffers() {
	t, ctx, b := h.t, h.t.Context(), h.read()
	record, err := h.service.Record(ctx, b)
	succeeds(t, err)
	ranks, err := h.chain.Draw(record)
	succeeds(t, err)
	hall := []byte(strings.Repeat("|"+strings.Repeat(".", 20), *ballotPlaces/20)) // a dot is a free seat
	for rank := uint64(1); slices.Contains(hall, '.'); rank++ {
		e, err := h.service.Numbered(ctx, b, ranks.At(rank))
		succeeds(t, err)
		isDue := e.State != ballot.Aside && strings.Contains(string(hall), strings.Repeat(".", e.Quantity))
		if isDue != (e.Offer != "") {
			t.Fatalf("rank %d wants %d seats of %s, and is %s", rank, e.Quantity, hall, e.State)
		} else if !isDue {
			continue
		}
		p, err := h.service.Post.Tickets.Sale.Find(ctx, e.Offer)
		succeeds(t, err)
		for _, place := range p.Lines[0].Places {
			var row, seat int
			_, err := fmt.Sscanf(place.Seat, "A-%d-%d", &row, &seat)
			succeeds(t, err)
			hall[(row-1)*21+seat] = 'x'
		}
	}
}

// checkRanks computes the ranks from the public record. No entry may have had an offer while an earlier entry still
// waited for as many places or fewer.
func (h *ballotHouse) checkRanks() {
	t, ctx := h.t, h.t.Context()
	record, err := h.service.Record(ctx, h.read())
	succeeds(t, err)
	ranks, err := h.chain.Draw(record)
	succeeds(t, err)
	ids, err := h.db.Texts(ctx, `select purchase from purchases where event = $1 order by created`, h.event)
	succeeds(t, err)
	offers, told, states := map[string][]*sale.Purchase{}, map[string][]string{}, map[ballot.State]int{}
	for _, id := range ids {
		p, err := h.service.Post.Tickets.Sale.Find(ctx, id)
		succeeds(t, err)
		offers[p.Request.Entry] = append(offers[p.Request.Entry], p)
	}
	for _, m := range h.box.Mails() {
		if strings.HasPrefix(m.Subject, "Your rank") {
			told[m.To] = append(told[m.To], m.Text)
		}
	}
	var waitedUntil [5]int64 // by quantity, the longest of all earlier ranks
	for rank := uint64(1); rank <= record.Count && !t.Failed(); rank++ {
		e, err := h.service.Numbered(ctx, &ballot.Ballot{Name: record.Ballot}, ranks.At(rank))
		succeeds(t, err)
		states[e.State]++
		own, mails, first, bought := offers[e.ID], told[e.Address], int64(math.MaxInt64), 0
		for _, p := range own {
			if first = min(first, p.Created); p.SoldAt > 0 {
				bought += p.PlaceCount()
			}
		}
		switch {
		case first < slices.Max(waitedUntil[:e.Quantity+1]):
			t.Errorf("rank %d had an offer before an earlier rank", rank)
		case bought != e.Quantity*store.Bit(e.State == ballot.Bought), len(own) > 2:
			t.Errorf("%+v has bought %d places with %d offers", e, bought, len(own))
		case e.State == ballot.Aside && len(own)+len(mails) > 0, e.State == ballot.In && len(own) > 0, len(mails) > 1,
			e.State == ballot.In && !strings.Contains(fmt.Sprint(mails), fmt.Sprintf("rank %d of", rank)):
			t.Errorf("%+v had %d offers, and the mails %q", e, len(own), mails)
		case e.State != ballot.Aside:
			waitedUntil[e.Quantity] = max(waitedUntil[e.Quantity], first)
		}
	}
	if t.Logf("%d offers; the entries are %v", len(ids), states); states[ballot.Aside] != *ballotEntries/20-1 {
		t.Error("the tout does not count as one")
	}
}

// checkBooks compares the cluster's orders, the bank, the shop's tickets and its journal.
func (h *ballotHouse) checkBooks() {
	totals, err := replay.Compare(h.t.Context(), h.core, h.bank, nil, nil, h.event, "fair")
	if succeeds(h.t, err); len(totals.Differences) > 0 || totals.Refunded > 0 {
		h.t.Errorf("%+v", totals)
	}
	h.becomes(h.t, int64(*ballotPlaces), `select count(distinct place) from tickets where event = $1`, h.event)
	h.becomes(h.t, totals.Places, `select count(*) from tickets`)
	h.becomes(h.t, totals.Captured, `select sum(captured) from purchases`)
	h.becomes(h.t, totals.Captured, `select sum(amount) from postings where credit in ($1, $2)`, journal.Tickets, journal.Fees)
	h.becomes(h.t, totals.Captured, `select sum(amount) from postings where debit = $1 and credit = $2`,
		journal.Provider, journal.Buyers)
	h.t.Logf("%d tickets and %s agree", totals.Places, totals.Money(totals.Captured))
}
