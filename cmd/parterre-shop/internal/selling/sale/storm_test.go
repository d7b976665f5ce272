package sale_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	stormSeed = flag.Uint64("storm-seed", 1, "the seed of a storm")
	stormSize = flag.Int("storm-purchases", 120, "how many purchases a storm sells at least")
)

// Buyers and staff do all that moves money, while the shop is killed at random calls. The ledger file then says what
// the bank, the cluster and the clerks say.
func TestTheBooksOfAStorm(t *testing.T) { newStorm(t).blow(nil) }

// storm is a house in which one thing happens after the other, as a seed decides.
type storm struct {
	*world
	*rand.Rand
	t   *testing.T
	ctx context.Context
	s   *sale.Sale // is never killed
	// kills has dice of its own: the number of a step's calls may vary, and must not change the deeds that follow.
	kills *rand.Rand

	size     int      // in purchases
	without  []string // deeds
	serial   int
	nights   int
	happened map[string]int
	// noted is the money that the clerks, the bank's files and the payouts have moved, and waived what staff have
	// waived, by the kind of case. The shop's tables have no part in them.
	noted, waived sheet
	transfers     []bankRow       // all that the house's bank has booked
	unread        int             // the first of them that no file has had
	rows          map[string]bool // of the journal, as last seen
}

const (
	stormTill     = "Foyer"
	stormCoin     = 5
	donationEvent = "tour:donation"
	// stormAge is how much earlier the first half took place, and how late the provider lists its movements.
	stormAge = 3 * 24 * time.Hour
)

// stormShows have prices that no coin pays.
var stormShows = map[string]int64{"gala": 4933, "opera": 12000, "play": 3501, "talk": 1249}

// stormRates are the rates of VAT that are not 2.6 %.
var stormRates = map[string]int{shoptest.Parking: 810, "play": 810, "talk": 0, giftEvent: 0, donationEvent: 0}

func newStorm(t *testing.T) *storm { return newStormIn(t, newWorld(t)) }

func newStormIn(t *testing.T, w *world) *storm {
	ctx := t.Context()
	m := &storm{
		world: w, Rand: rand.New(rand.NewPCG(*stormSeed, 0)), t: t, ctx: ctx, s: w.shop(t, http.DefaultTransport),
		kills: rand.New(rand.NewPCG(*stormSeed, 1)), happened: map[string]int{}, noted: sheet{}, waived: sheet{},
		size: *stormSize,
	}
	w.bank.Fees, w.bank.Ago = fakestripe.Fees{Rate: 290, Fixed: 30, Dispute: 2000, DisputeBack: 1500}, stormAge
	w.sellGiftCards(t)
	w.setVAT(t, 260)
	w.code(t, "FIFTH", codes.Code{Percent: 20_00})
	fees := client.Settings{Fees: append([]client.Fee{{Key: "system", Per: "ticket", Amount: 99}}, orderFee.Fees...)}
	for event, price := range stormShows {
		w.putEvent(t, event, price)
		_, err := m.s.Core.PatchEvent(ctx, event, fees)
		must(t, err)
	}
	_, feeErr := m.s.Core.PatchEvent(ctx, giftEvent, orderFee)
	_, err := m.s.Core.PutEvent(ctx, donationEvent, client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 1500}, State: "on_sale",
	})
	tables := shows.Tables{Store: w.store}
	must(t, feeErr, err, shows.Show{Kind: shows.Donation}.Save(w.store, donationEvent, shows.KindColumn),
		tables.SaveCoins(shows.Coins{"CHF": stormCoin}))
	for _, event := range []string{shoptest.Parking, "play", "talk"} {
		must(t, tables.SaveLayout(&shows.Layout{}, event, shows.Rates{"": stormRates[event]}))
	}
	return m
}

// blow plays the storm. Its first half is closed, and must stay as it is in the second. alsoJudge gets the last
// ledger file, with the storm's own assertions at its end; nil = nobody does.
func (m *storm) blow(alsoJudge func(file string)) {
	m.sellUntil(m.size / 2)
	m.age()
	lastClosed := time.Now().UTC().Add(24*time.Hour - stormAge).Truncate(24 * time.Hour)
	must(m.t, m.s.CloseBooks(lastClosed))
	closed := m.reportsUpTo(lastClosed)
	m.sellUntil(m.size * 3 / 4)
	cancelled := []string{"gala", shoptest.Season[2]}
	for _, event := range cancelled {
		m.cancelEvent(event)
	}
	m.sellUntil(m.size)
	const patience = 100
	for days := 0; len(m.missing()) > 0; days++ {
		if m.day(); days == patience {
			m.t.Fatalf("this never happened: %q", m.missing())
		}
	}
	if file := m.judge(cancelled...); alsoJudge != nil {
		alsoJudge(file)
	}
	for name, file := range m.reportsUpTo(lastClosed) {
		if file != closed[name] {
			m.t.Errorf("%s of the closed period has changed", name)
		}
	}
	m.checkNumbers(m.t)
	m.t.Logf("seed %d: %d purchases, %d kills, %d rows; %v", *stormSeed, m.sold(), m.happened["kill"], len(m.rows),
		m.happened)

	a := &accountant{world: m.world, t: m.t}
	want := a.sums()
	a.forgetsPostings()
	if a.opens(); !slices.Equal(a.sums(), want) {
		m.t.Error("the opening entries of these purchases and gift cards add up to other sums")
	}
}

func (m *storm) sold() int { return len(m.purchases(`sold_at > 0 and payer = ''`)) }

func (m *storm) sellUntil(purchases int) {
	for m.sold() < purchases {
		m.day()
	}
}

// missing returns what has yet to happen for the storm to have all that it is about.
func (m *storm) missing() []string {
	all := []string{
		"kill", "card", "cash", "terminal", "rounding", "invoice", "transfer", "listed transfer", "code", "gift card pays",
		"gift card sold", "season", "donation", "dispute", "refund_failed", "waived missing", "waived give_back", "payout",
		"refund waits", "several lines", "code for several lines", "credit pays",
	}
	for i := range deeds {
		all = append(all, deeds[i].name)
	}
	return slices.DeleteFunc(all, func(what string) bool { return m.happened[what] > 0 })
}

// day does deeds at random, and what a house does at night.
func (m *storm) day() {
	var deck []*deed
	for i := range deeds {
		deck = append(deck, slices.Repeat([]*deed{&deeds[i]}, deeds[i].weight)...)
	}
	for range max(20, m.size/20) {
		if d := pick(m, deck...); !slices.Contains(m.without, d.name) && d.do(m) {
			m.happened[d.name]++
		}
		m.work()
	}
	m.readBankFile()
	m.closeTill()
	m.payOut()
	m.bank.Pass(1)
	m.catchUp()
	const perJudge = 400 // purchases: a long storm is not judged every night
	if m.nights++; m.nights%(1+m.size/perJudge) == 0 {
		m.judge()
	}
}

// pick returns one of some things, or the zero value if there are none.
func pick[T any](m *storm, all ...T) (one T) {
	if len(all) > 0 {
		one = all[m.IntN(len(all))]
	}
	return one
}

func (m *storm) oneIn(n int) bool { return m.IntN(n) == 0 }

func (m *storm) newID() string {
	m.serial++
	return fmt.Sprintf("p%06d", m.serial)
}

func (m *storm) texts(query string, args ...any) []string {
	m.t.Helper()
	all, err := m.store.Texts(m.ctx, query, args...)
	must(m.t, err)
	return all
}

func (m *storm) purchases(which string) []string {
	m.t.Helper()
	return m.texts(`select purchase from purchases where ` + which + ` order by purchase`)
}

// refusals are a part of life. Any other error ends the storm.
var refusals = []error{
	sale.ErrCardUsed, sale.ErrCardKept, sale.ErrCardEmpty, sale.ErrCardForCard, sale.ErrUnpaid, sale.ErrPassedOn,
	sale.ErrNoInvoice, sale.ErrCorrectedOften, sale.ErrTooSmall,
}

// act runs a function on a shop that may be killed before or after one of its calls. It reports whether the shop took
// the request, which it writes down before its first call.
func (m *storm) act(do func(*sale.Sale) error) (isTaken bool) {
	m.t.Helper()
	const mostCalls = 8
	c, ended := &crash{answered: m.kills.IntN(2) == 0}, make(chan error, 1)
	if m.kills.IntN(4) > 0 { // else it lives, since some steps need more calls
		c.n = 1 + m.kills.IntN(mostCalls)
	}
	shop := m.shop(m.t, c)
	go func() {
		defer close(ended)
		ended <- do(shop)
	}()
	err := <-ended
	if c.at != "" {
		m.happened["kill"]++
	}
	if !slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) }) {
		must(m.t, err)
	}
	return err == nil
}

// insist acts until the shop has lived to the end of a function.
func (m *storm) insist(do func(*sale.Sale) error) {
	m.t.Helper()
	for isDone := false; !isDone; {
		m.act(func(s *sale.Sale) error {
			err := do(s)
			isDone = true
			return err
		})
	}
}

// wake ends a purchase's wait, or the claim of a shop that was killed.
func (m *storm) wake(id string) {
	must(m.t, m.store.ExecTx(`update purchases set due = 1 where purchase = $1 and due is not null`, id))
	m.act(func(s *sale.Sale) error {
		s.Queue().Run(m.ctx, id)
		return nil
	})
}

// work finishes all that does not wait for a buyer or a bank.
func (m *storm) work() {
	const underWay = `select purchase from purchases where due is not null
		and (busy = 1 or due = 1 or step not in ('cart', 'owed', 'pay', 'arriving'))`
	for range 100 {
		ids := m.texts(underWay)
		if len(ids) == 0 {
			return
		}
		for _, id := range slices.Sorted(slices.Values(ids)) {
			m.wake(id)
		}
	}
	m.t.Fatalf("this purchase does not end: %+v", m.find(m.t, m.texts(underWay)[0]))
}

// catchUp lets the shop learn of all that has happened in the cluster and at the provider.
func (m *storm) catchUp() {
	for _, id := range m.purchases(`step in ('pay', 'arriving')`) {
		m.act(func(s *sale.Sale) error { return s.LookAtPayment(m.ctx, id) })
	}
	m.work()
	m.copy()
	for found := 1; found > 0; m.work() { // a payment can cover a refund that has waited
		m.insist(func(s *sale.Sale) (err error) {
			found, err = s.Reconcile(m.ctx, time.Now().Add(time.Hour))
			return err
		})
	}
	m.act(m.importMovements)
}

func (m *storm) importMovements(s *sale.Sale) error {
	return (&payouts.Importer{Store: m.store, Providers: s.Providers()}).Import(m.ctx)
}

// copy runs the copier until it has all changes of the cluster.
func (m *storm) copy() {
	ctx, stop := context.WithCancel(m.ctx)
	copier := &salesdb.Copier{
		API: m.s.Core, DB: m.store.DB, Log: silent, Count: func(int, int, int) {}, Write: m.store.Background,
		Also: m.s.Follow, Inspect: m.s.Inspect,
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		if err := copier.Run(ctx); err != nil {
			m.t.Error(err)
		}
	})
	for isCopied := false; !isCopied && !m.t.Failed(); time.Sleep(10 * time.Millisecond) {
		for _, at := range m.texts(`select position from positions`) {
			page, err := m.s.Core.Changes(m.ctx, 0, client.After{Position: at})
			must(m.t, err)
			isCopied = len(page.Changes) == 0
		}
	}
}

// age moves all rows so far into the past, where they can be closed. Nothing but this test can change them.
func (m *storm) age() {
	m.checkEarlierRows()
	for _, columns := range []string{
		`postings set at = at - $1`, `payments set at = at - $1, booked = booked - $1`, `invoices set at = at - $1`,
	} {
		must(m.t, m.store.ExecTx(`update `+columns, stormAge.Milliseconds()))
	}
	m.rows = nil
	m.checkEarlierRows()
}

func (m *storm) cancelEvent(event string) {
	m.insist(func(s *sale.Sale) error { return s.CancelEvent(m.ctx, s.Core, event, 0) })
	for len(m.texts(`select event from cancelled_events where due is not null`)) > 0 {
		must(m.t, m.store.ExecTx(`update cancelled_events set due = 1 where due is not null`))
		m.act(func(s *sale.Sale) error {
			s.CancelledEvents().Run(m.ctx, event)
			return nil
		})
	}
	m.catchUp()
}
