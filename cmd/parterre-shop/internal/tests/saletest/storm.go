package saletest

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
	StormSeed = flag.Uint64("storm-seed", 1, "the seed of a storm")
	stormSize = flag.Int("storm-purchases", 120, "how many purchases a storm sells at least")
)

// Storm is a house in which one thing happens after the other, as a seed decides.
type Storm struct {
	*World
	*rand.Rand
	T    *testing.T
	Ctx  context.Context
	Sale *sale.Sale // is never killed
	// kills has dice of its own: the number of a step's calls may vary, and must not change the deeds that follow.
	kills *rand.Rand

	Size     int      // in purchases
	Without  []string // deeds
	Serial   int
	nights   int
	Happened map[string]int
	// Noted is the money that the clerks, the bank's files and the payouts have moved, and waived what staff have
	// waived, by the kind of case. The shop's tables have no part in them.
	Noted, waived sheet
	transfers     []bankRow       // all that the house's bank has booked
	unread        int             // the first of them that no file has had
	Rows          map[string]bool // of the journal, as last seen

	imported map[string]*sale.OldOrder // by purchase
}

const (
	stormTill      = "Foyer"
	stormTicketFee = 99
	stormCoin      = 5
	donationEvent  = "tour:donation"
	// StormAge is how much earlier the first half took place, and how late the provider lists its movements.
	StormAge = 3 * 24 * time.Hour
)

// stormShows have prices that no coin pays.
var stormShows = map[string]int64{"gala": 4933, "opera": 12000, "play": 3501, "talk": 1249}

// stormRates are the rates of VAT that are not 2.6 %.
var stormRates = map[string]int{shoptest.Parking: 810, "play": 810, "talk": 0, GiftEvent: 0, donationEvent: 0}

func NewStormIn(t *testing.T, w *World) *Storm {
	ctx := t.Context()
	m := &Storm{
		World: w, Rand: rand.New(rand.NewPCG(*StormSeed, 0)), T: t, Ctx: ctx, Sale: w.NewShop(t, http.DefaultTransport),
		kills: rand.New(rand.NewPCG(*StormSeed, 1)), Happened: map[string]int{}, Noted: sheet{}, waived: sheet{},
		Size: *stormSize, imported: map[string]*sale.OldOrder{},
	}
	w.Bank.Fees, w.Bank.Ago = fakestripe.Fees{Rate: 290, Fixed: 30, Dispute: 2000, DisputeBack: 1500}, StormAge
	w.SellGiftCards(t)
	w.SetVAT(t, 260)
	w.Code(t, "FIFTH", codes.Code{Percent: 20_00})
	fees := client.Settings{Fees: append([]client.Fee{{Key: "system", Per: "ticket", Amount: stormTicketFee}}, OrderFee.Fees...)}
	for event, price := range stormShows {
		w.PutEvent(t, event, price)
		must(t, PatchEvent(ctx, m.Sale.Core, event, fees))
	}
	must(t, PatchEvent(ctx, m.Sale.Core, GiftEvent, OrderFee))
	_, err := m.Sale.Core.PutEvent(ctx, donationEvent, client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 1500}, State: "on_sale",
	})
	tables := shows.Tables{Store: w.DB}
	must(t, err, shows.Show{Kind: shows.Donation}.Save(w.DB, donationEvent, shows.KindColumn),
		tables.SaveCoins(shows.Coins{"CHF": stormCoin}))
	for _, event := range []string{shoptest.Parking, "play", "talk"} {
		must(t, tables.SaveRates(event, shows.Rates{"": stormRates[event]}))
	}
	return m
}

func (m *Storm) Sold() int { return len(m.Purchases(`sold_at > 0 and payer = ''`)) }

func (m *Storm) SellUntil(purchases int) {
	for m.Sold() < purchases {
		m.Day()
	}
}

// Missing returns what has yet to happen for the storm to have all that it is about.
func (m *Storm) Missing() []string {
	all := []string{
		"kill", "card", "cash", "terminal", "rounding", "invoice", "transfer", "listed transfer", "code", "gift card pays",
		"gift card sold", "season", "donation", "dispute", "refund_failed", "waived missing", "waived give_back", "payout",
		"refund waits", "several lines", "code for several lines", "credit pays", "plan refused", "plan outdated",
		"add-on follows", "payer refunded", "payer's credit", "evening exchanged", "dearer type", "refund to a gift card",
		"refund blocked", "debt shrinks",
	}
	for i := range deeds {
		all = append(all, deeds[i].name)
	}
	return slices.DeleteFunc(all, func(what string) bool { return m.Happened[what] > 0 })
}

// note counts the things that have happened.
func (m *Storm) note(things map[string]bool) {
	for what, hasHappened := range things {
		if hasHappened {
			m.Happened[what]++
		}
	}
}

// Day does deeds at random, and what a house does at night.
func (m *Storm) Day() {
	var deck []*deed
	for i := range deeds {
		weight := deeds[i].weight
		if m.Happened[deeds[i].name] == 0 { // so that no storm waits long for a rare deed
			weight += m.nights / 2
		}
		deck = append(deck, slices.Repeat([]*deed{&deeds[i]}, weight)...)
	}
	for range max(20, m.Size/20) {
		if d := pick(m, deck...); !slices.Contains(m.Without, d.name) && d.do(m) {
			m.Happened[d.name]++
		}
		m.work()
	}
	m.readBankFile()
	m.closeTill()
	m.payOut()
	m.Bank.Pass(1)
	m.CatchUp()
	const perJudge = 400 // purchases: a long storm is not judged every night
	m.nights++
	if m.nights%(1+m.Size/perJudge) == 0 {
		m.Judge()
	}
}

// pick returns one of some things, or the zero value if there are none.
func pick[T any](m *Storm, all ...T) (one T) {
	if len(all) > 0 {
		one = all[m.IntN(len(all))]
	}
	return one
}

func (m *Storm) oneIn(n int) bool { return m.IntN(n) == 0 }

func (m *Storm) newID() string {
	m.Serial++
	return fmt.Sprintf("p%06d", m.Serial)
}

func (m *Storm) Texts(query string, args ...any) []string {
	m.T.Helper()
	all, err := m.DB.Texts(m.Ctx, query, args...)
	must(m.T, err)
	return all
}

func (m *Storm) Purchases(which string) []string {
	m.T.Helper()
	return m.Texts(`select purchase from purchases where ` + which + `
		order by case when request like '%"old":%' then created else 0 end, purchase`) // no seed decides an import's ID
}

// refusals are a part of life. Any other error ends the storm.
var refusals = []error{
	sale.ErrCardEmpty, sale.ErrCardForCard, sale.ErrPassedOn, sale.ErrTouched,
	sale.ErrNoInvoice, sale.ErrCorrectedOften, sale.ErrTooSmall, codes.ErrChanged,
}

// act runs a function on a shop that may be killed before or after one of its calls. It reports whether the shop took
// the request, which it writes down before its first call.
func (m *Storm) act(do func(*sale.Sale) error) (isTaken bool) {
	m.T.Helper()
	const maxCalls = 8
	c, ended := &Crash{Answered: m.kills.IntN(2) == 0}, make(chan error, 1)
	if m.kills.IntN(4) > 0 { // else it lives, since some steps need more calls
		c.Call = 1 + m.kills.IntN(maxCalls)
	}
	shop := m.NewShop(m.T, c)
	go func() {
		defer close(ended)
		ended <- do(shop)
	}()
	err := <-ended
	if c.At != "" {
		m.Happened["kill"]++
	}
	if !slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) }) {
		must(m.T, err)
	}
	return err == nil
}

// insist acts until the shop has lived to the end of a function.
func (m *Storm) insist(do func(*sale.Sale) error) {
	m.T.Helper()
	for isDone := false; !isDone; {
		m.act(func(s *sale.Sale) error {
			err := do(s)
			isDone = true
			return err
		})
	}
}

// wake ends a purchase's wait, or the claim of a shop that was killed.
func (m *Storm) wake(id string) {
	must(m.T, m.DB.ExecTx(`update purchases set due = 1 where purchase = $1 and due is not null`, id))
	m.act(func(s *sale.Sale) error {
		s.Queue().Run(m.Ctx, id)
		return nil
	})
}

// work finishes all that does not wait for a buyer or a bank.
func (m *Storm) work() {
	const underWay = `select purchase from purchases where due is not null
		and (busy = 1 or due = 1 or step not in ('cart', 'owed', 'pay', 'arriving'))`
	for range 100 {
		ids := m.Texts(underWay)
		if len(ids) == 0 {
			return
		}
		for _, id := range slices.Sorted(slices.Values(ids)) {
			m.wake(id)
		}
	}
	m.T.Fatalf("this purchase does not end: %+v", m.Purchase(m.T, m.Texts(underWay)[0]))
}

// CatchUp lets the shop learn of all that has happened in the cluster and at the provider.
func (m *Storm) CatchUp() {
	for _, id := range m.Purchases(`step in ('pay', 'arriving')`) {
		m.act(func(s *sale.Sale) error { return s.LookAtPayment(m.Ctx, id) })
	}
	m.work()
	m.Copy()
	for found := 1; found > 0; m.work() { // a payment can cover a refund that has waited
		m.insist(func(s *sale.Sale) (err error) {
			found, err = s.Reconcile(m.Ctx, time.Now().Add(time.Hour))
			return err
		})
	}
	m.act(m.importMovements)
}

func (m *Storm) importMovements(s *sale.Sale) error {
	return (&payouts.Importer{Store: m.DB, Providers: s.Providers()}).Import(m.Ctx)
}

// Copy runs the copier until it has all changes of the cluster.
func (m *Storm) Copy() {
	ctx, stop := context.WithCancel(m.Ctx)
	copier := &salesdb.Copier{
		API: m.Sale.Core, DB: m.DB.DB, Log: Silent, Count: func(int, int, int) {}, Write: m.DB.Background,
		Also: m.Sale.Follow, Inspect: m.Sale.Inspect,
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		if err := copier.Run(ctx); err != nil {
			m.T.Error(err)
		}
	})
	for isCopied := false; !isCopied && !m.T.Failed(); time.Sleep(10 * time.Millisecond) {
		for _, at := range m.Texts(`select position from positions`) {
			page, err := m.Sale.Core.Changes(m.Ctx, 0, client.After{Position: at})
			must(m.T, err)
			isCopied = len(page.Changes) == 0
		}
	}
}

// Age moves all rows so far into the past, where they can be closed. Nothing but this test can change them.
func (m *Storm) Age() {
	m.checkEarlierRows()
	for _, columns := range []string{
		`postings set at = at - $1`, `payments set at = at - $1, booked = booked - $1`, `invoices set at = at - $1`,
	} {
		must(m.T, m.DB.ExecTx(`update `+columns, StormAge.Milliseconds()))
	}
	m.Rows = nil
	m.checkEarlierRows()
}

func (m *Storm) cancelEvent(event string) {
	m.insist(func(s *sale.Sale) error { return s.CancelEvent(m.Ctx, s.Core, event, 0) })
	for len(m.Texts(`select event from cancelled_events where due is not null`)) > 0 {
		must(m.T, m.DB.ExecTx(`update cancelled_events set due = 1 where due is not null`))
		m.act(func(s *sale.Sale) error {
			s.CancelledEvents().Run(m.Ctx, event)
			return nil
		})
	}
	for _, id := range m.Purchases(fmt.Sprint(isReserved, ` and due <= `, time.Now().UnixMilli())) {
		m.wake(id)
	}
	m.CatchUp()
}
