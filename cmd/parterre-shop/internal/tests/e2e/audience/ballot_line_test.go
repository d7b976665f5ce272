package audience

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	ballotEntries = flag.Int("ballot-entries", 200, "entries of TestABallotSellsEachPlaceOnce; a twentieth are a tout's")
	ballotPlaces  = flag.Int("ballot-places", 20, "its places, in rows of 20")
)

// Example 13. All pages and tokens are from before the ballot, so that no page can stand in for the cluster's refusal.
func TestABallotKeepsPlacesAndPrices(t *testing.T) {
	h, ctx := e2e.OpenBallotHouse(t, shoptest.Season[0]), t.Context()
	shoptest.OpenSeason(t, h.Core)
	page := h.Shop + "/e/" + h.Event
	anna := e2e.NewBuyer(t).Get(page).Send(`id="choice"`, url.Values{"type:adult": {"1"}, "quantity": {"1"}}).Pay("anna")
	ticket := anna.Tickets()[0]
	anna.Get(page + "?instead=" + url.QueryEscape(anna.At.Path+",0,"+ticket[strings.LastIndex(ticket, "-")+1:]))
	anna.Says("Instead of")
	e2e.NewBuyer(t).Get(h.Shop).Sees("/season/league/season") // the list of events is cached
	ben, cleo := e2e.NewBuyer(t).Get(page), e2e.NewBuyer(t).Get(h.Shop+"/season/league/season")
	tokens := tokensBeside(h, ben)
	setTypes := func(types ...client.TicketType) {
		_, err := h.Core.PatchEvent(ctx, h.Event, client.Settings{TicketTypes: types})
		e2e.Succeeds(t, err)
	}
	setTypes(client.TicketType{Key: "adult"})
	b := h.Open()
	setTypes(client.TicketType{Key: "adult"}, client.TicketType{Key: "season", Price: new(int64(2500))})
	e2e.NewBuyer(t).Get(h.Shop).Sees("/season/league/season")

	for _, who := range []*e2e.Buyer{anna, ben, cleo} {
		who.Send(`id="choice"`, url.Values{"type:adult": {"1"}, "quantity": {"1"}})
	}
	for buyer, token := range tokens {
		for allotment, want := range map[string]string{"open": client.CodeSeatUnavailable, "waiting": client.CodeNotAllowed} {
			request := e2e.SeatsNamed("A-9-9")
			request.Buyer, request.Allotments = buyer, []string{allotment}
			if _, err := h.Core.As(token).Hold(ctx, h.Event, request); client.CodeOf(err) != want {
				t.Errorf("%s takes from %s: %v", buyer, allotment, err)
			}
		}
	}
	h.Becomes(t, 3, `select count(*) from purchases where step = 'failed'`)
	hasPlaces(h, 0, 1)

	// The shop's first look allots the places again, which would make an open page stale.
	h.Becomes(t, 1, `select count(*) from watched_events where event = $1 and kept != ''`, h.Event)
	h.Olga.Open("/staff/events/" + h.Event + "/allotments")
	h.Olga.Press("Open “Waiting list” to everybody")
	h.Olga.PressRefused("Yes, open them", http.StatusUnprocessableEntity, "The ballot keeps")
	for field, dearer := range map[string]string{
		"Stalls, adult": "40.05", "Booking fee for each order": "1", "Booking fee for each ticket": "1",
	} {
		h.Olga.Open("/staff/events/" + h.Event + "/prices")
		h.Olga.Fill(field, dearer)
		h.Olga.PressRefused("Set the prices", http.StatusUnprocessableEntity, "cannot rise")
	}
	h.Olga.Open("/staff/events/" + h.Event + "/prices")
	h.Olga.Fill("Stalls, adult", "30")
	h.Olga.Press("Set the prices")

	e2e.Succeeds(t, h.Enter(b, "Dora Fan", "dora@buyer.test", 2))
	h.Reach(b.Closes, ballot.Review)
	h.Reach(b.Draws, ballot.Drawn)
	dora := e2e.NewBuyer(t).Get(e2e.LinkIn(h.Mail(t, "dora@buyer.test", e2e.OfferSubject), "o"))
	dora.Says("Dora Fan", e2e.Francs("60.00")).Lacks(`name="mail"`).Pay("tout")
	who, err := h.Service.Post.Tickets.Sale.Buyer(ctx, dora.CartID())
	e2e.Succeeds(t, err)
	if who.Name+who.Mail != "Dora Fandora@buyer.test" {
		t.Errorf("the tickets are for %v", who)
	}
}

// tokensBeside returns the tokens of a page's seat map, of an embedded one, and of another shop, by their buyers.
func tokensBeside(h *e2e.BallotHouse, page *e2e.Buyer) map[string]string {
	var embedded struct {
		ID  string
		Map struct{ Token string }
	}
	site := e2e.NewBuyer(h.T)
	site.Take(site.HTTP.PostForm(h.Shop+"/embed/e/"+h.Event+"/map", nil))
	own, err := h.Core.BuyerToken(h.T.Context(), h.Event, client.BuyerTokenRequest{Buyer: "app", Seconds: 3600})
	e2e.Succeeds(h.T, errors.Join(err, json.Unmarshal([]byte(site.Page), &embedded)))
	find := func(pattern string) string { return regexp.MustCompile(pattern).FindStringSubmatch(page.Page)[1] }
	return map[string]string{
		find(`name="id" value="(\w+)`): find(` token="(.*?)"`), strings.Split(embedded.ID, ".")[0]: embedded.Map.Token,
		"app": own.Token,
	}
}

func hasPlaces(h *e2e.BallotHouse, held, sold int) {
	h.T.Helper()
	a, err := h.Core.Availability(h.T.Context(), h.Event, client.Strong())
	e2e.Succeeds(h.T, err)
	if a.Total.Free != 0 || a.Total.Held != int64(held) || a.Total.Sold != int64(sold) {
		h.T.Errorf("the places are %+v, want %d held and %d sold", a.Total, held, sold)
	}
}

// Example 15, with `make shop-ballot`. Some people say no, and some cards are refused.
func TestABallotSellsEachPlaceOnce(t *testing.T) {
	h, ctx := e2e.OpenBallotHouse(t, "blue-hour"), t.Context()
	h.PutHalls(*ballotPlaces)
	b, began := h.Open(), time.Now()
	note := func(what string) { t.Logf("%s after %.1f s", what, time.Since(began).Seconds()) }
	var entering errgroup.Group
	entering.SetLimit(32)
	for i := range *ballotEntries {
		address := fmt.Sprintf("fan%d@home%d.test", i, i)
		if i%20 == 0 {
			address = fmt.Sprintf("fan%d@tout.test", i)
		}
		entering.Go(func() error { return h.Enter(b, rand.Text(), address, []int{4, 2, 1, 2, 3}[i%5]) })
	}
	e2e.Succeeds(t, entering.Wait())
	note("all had entered")
	stop := keepBuying(h)
	defer stop()
	h.Reach(b.Closes, ballot.Review)
	groups, err := h.Service.Groups(ctx, h.Read())
	e2e.Succeeds(t, err)
	if len(groups) != 1 || groups[0].Size != int64(*ballotEntries/20) {
		t.Fatalf("the groups are %+v", groups)
	}
	e2e.Succeeds(t, h.Service.CountAsOne(ctx, h.Read(), groups[0].ID, "olga"))
	shrinks(h, `select count(*) from entry_mails where due is not null`)
	hasPlaces(h, 0, 0)

	began = time.Now()
	h.Reach(b.Draws, ballot.Drawn)
	shrinks(h, `select count - lined from ballots`)
	note("all ranks were in line")
	shrinks(h, fmt.Sprintf(`select %d - coalesce(sum(quantity), 0) from subscribers s where event = 'blue-hour'
		and offer != '' and (select step from notices where notice = s.offer || '.offer') = 'done'`, *ballotPlaces))
	note("the first offers for all places were mailed, too,")
	checkFirstOffers(h)
	answerOffers(h)
	note("all places were sold")
	shrinks(h, `select count - ranks_told from ballots`)
	shrinks(h, `select count(*) from entry_mails where due is not null`)
	note("all ranks were mailed")
	stop()
	shrinks(h, `select count(*) from purchases where due is not null`)
	shrinks(h, `select count(*) from entries where state = 'offered'`)
	hasPlaces(h, 0, *ballotPlaces)
	checkRanks(h)
	checkBooks(h)
}

// shrinks waits until a number is not above 0, for as long as it changes.
func shrinks(h *e2e.BallotHouse, query string) {
	h.T.Helper()
	pause := 20*time.Millisecond + time.Duration(*ballotEntries)*5*time.Microsecond
	for was, end := 0, time.Now(); ; time.Sleep(pause) {
		var is int
		e2e.Succeeds(h.T, h.DB.QueryRow(query).Scan(&is))
		switch {
		case is <= 0:
			return
		case is != was:
			was, end = is, time.Now().Add(e2e.Patience)
		case time.Now().After(end):
			h.T.Fatalf("%s stays %d", query, is)
		}
	}
}

// keepBuying buys at the fair, and asks for a place of the ballot, until it is stopped.
func keepBuying(h *e2e.BallotHouse) (stop func()) {
	ctx, cancel := context.WithCancel(h.T.Context())
	var buying sync.WaitGroup
	buying.Go(func() {
		var took []time.Duration
		for goesOn := true; goesOn; goesOn = jobs.Sleep(ctx, time.Second) == nil {
			began := time.Now()
			e2e.NewBuyer(h.T).Get(h.Shop+"/e/fair").Send("type:adult", url.Values{"type:adult": {"1"}, "where": {"area:Floor"}}).
				Pay(fmt.Sprint("other", len(took)))
			took = append(took, time.Since(began).Round(time.Millisecond))
			request := client.HoldRequest{Buyer: "hunter", BestAvailable: &client.BestAvailable{Quantity: 1}}
			if _, err := h.Core.Hold(h.T.Context(), h.Event, request); !client.Refused(err) {
				h.T.Errorf("a program asks for a place: %v", err)
			}
		}
		slices.Sort(took)
		h.T.Logf("%d other purchases, from page to ticket: median %v, longest %v", len(took), took[len(took)/2],
			took[len(took)-1])
	})
	return func() {
		cancel()
		buying.Wait()
	}
}

// answerOffers follows the links of the offers until all places are sold.
func answerOffers(h *e2e.BallotHouse) {
	var answering errgroup.Group
	answering.SetLimit(4)
	seen := map[string]bool{}
	for sold, end := 0, time.Now().Add(e2e.Patience); sold < *ballotPlaces; time.Sleep(100 * time.Millisecond) {
		for _, m := range h.Box.Mails() {
			if !strings.HasPrefix(m.Subject, e2e.OfferSubject) || seen[m.ID] {
				continue
			}
			seen[m.ID], end = true, time.Now().Add(e2e.Patience)
			turn := len(seen) % 20
			answering.Go(func() error {
				switch b := e2e.NewBuyer(h.T).Get(e2e.LinkIn(m, "o")); turn {
				case 1:
					b.Send("/leave", url.Values{})
				case 2:
					b.Send("checkout", url.Values{}).Send("card", url.Values{"card": {fakestripe.Stolen}})
				default:
					b.Pay("")
				}
				return nil
			})
		}
		e2e.Succeeds(h.T, errors.Join(answering.Wait(),
			h.DB.QueryRow(`select count(*) from tickets where event = $1`, h.Event).Scan(&sold)))
		if time.Now().After(end) {
			h.T.Fatalf("no offer came after %d places were sold", sold)
		}
	}
}

// checkFirstOffers goes through the ranks before anybody has answered. An entry must have an offer if, and only if, the
// earlier ranks have left enough seats side by side.
func checkFirstOffers(h *e2e.BallotHouse) {
	t, ctx, b := h.T, h.T.Context(), h.Read()
	record, err := h.Service.Record(ctx, b)
	e2e.Succeeds(t, err)
	ranks, err := h.Chain.Draw(record)
	e2e.Succeeds(t, err)
	hall := []byte(strings.Repeat("|"+strings.Repeat(".", 20), *ballotPlaces/20)) // a dot is a free seat
	for rank := uint64(1); slices.Contains(hall, '.'); rank++ {
		e, err := h.Service.Numbered(ctx, b, ranks.At(rank))
		e2e.Succeeds(t, err)
		isDue := e.State != ballot.Aside && strings.Contains(string(hall), strings.Repeat(".", e.Quantity))
		if isDue != (e.Offer != "") {
			t.Fatalf("rank %d wants %d seats of %s, and is %s", rank, e.Quantity, hall, e.State)
		} else if !isDue {
			continue
		}
		p, err := h.Service.Post.Tickets.Sale.Find(ctx, e.Offer)
		e2e.Succeeds(t, err)
		for _, place := range p.Lines[0].Places {
			var row, seat int
			_, err := fmt.Sscanf(place.Seat, "A-%d-%d", &row, &seat)
			e2e.Succeeds(t, err)
			hall[(row-1)*21+seat] = 'x'
		}
	}
}

// checkRanks computes the ranks from the public record. No entry may have had an offer while an earlier entry still
// waited for as many places or fewer.
func checkRanks(h *e2e.BallotHouse) {
	t, ctx := h.T, h.T.Context()
	record, err := h.Service.Record(ctx, h.Read())
	e2e.Succeeds(t, err)
	ranks, err := h.Chain.Draw(record)
	e2e.Succeeds(t, err)
	ids, err := h.DB.Texts(ctx, `select purchase from purchases where event = $1 order by created`, h.Event)
	e2e.Succeeds(t, err)
	offers, told, states := map[string][]*sale.Purchase{}, map[string][]string{}, map[ballot.State]int{}
	for _, id := range ids {
		p, err := h.Service.Post.Tickets.Sale.Find(ctx, id)
		e2e.Succeeds(t, err)
		offers[p.Request.Entry] = append(offers[p.Request.Entry], p)
	}
	for _, m := range h.Box.Mails() {
		if strings.HasPrefix(m.Subject, "Your rank") {
			told[m.To] = append(told[m.To], m.Text)
		}
	}
	var waitedUntil [5]int64 // by quantity, the longest of all earlier ranks
	for rank := uint64(1); rank <= record.Count && !t.Failed(); rank++ {
		e, err := h.Service.Numbered(ctx, &ballot.Ballot{Name: record.Ballot}, ranks.At(rank))
		e2e.Succeeds(t, err)
		states[e.State]++
		own, mails, first, bought := offers[e.ID], told[e.Address], int64(math.MaxInt64), 0
		for _, p := range own {
			first = min(first, p.Created)
			if p.SoldAt > 0 {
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
	t.Logf("%d offers; the entries are %v", len(ids), states)
	if states[ballot.Aside] != *ballotEntries/20-1 {
		t.Error("the tout does not count as one")
	}
}

// checkBooks compares the cluster's orders, the bank, the shop's tickets and its journal.
func checkBooks(h *e2e.BallotHouse) {
	totals, err := replay.Compare(h.T.Context(), h.Core, h.Bank, nil, nil, h.Event, "fair")
	e2e.Succeeds(h.T, err)
	if len(totals.Differences) > 0 || totals.Refunded > 0 {
		h.T.Errorf("%+v", totals)
	}
	h.Becomes(h.T, int64(*ballotPlaces), `select count(distinct place) from tickets where event = $1`, h.Event)
	h.Becomes(h.T, totals.Places, `select count(*) from tickets`)
	h.Becomes(h.T, totals.Captured, `select sum(captured) from purchases`)
	h.Becomes(h.T, totals.Captured, `select sum(amount) from postings where credit in ($1, $2)`, journal.Tickets,
		journal.Fees)
	h.Becomes(h.T, totals.Captured, `select sum(amount) from postings where debit = $1 and credit = $2`,
		journal.Provider, journal.Buyers)
	h.T.Logf("%d tickets and %s agree", totals.Places, totals.Money(totals.Captured))
}
