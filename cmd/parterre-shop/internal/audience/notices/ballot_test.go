package notices

import (
	"cmp"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// round1000 is drand's signature of that round. Ten entries of "blue-hour" then rank 9, 7, 2, 6, 5, 3, 1, 10, 4, 8.
const round1000 = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125" +
	"e342b73a8dd2bacbe47e4b6b63ed5e39"

// lottery is a show with a ballot, which is drawn by round 1000. The address of an entry begins with its rank.
type lottery struct {
	*world
	*Notify
	name  string
	dates []string
	now   time.Time
	bank  *fakestripe.Provider
	payAt string
	ids   map[int]string // of the entries, by rank
}

// show makes dates with one row of seats each.
func (w *world) show(name string, seats ...int) *lottery {
	w.t.Helper()
	l := &lottery{world: w, name: name, bank: fakestripe.New(), ids: map[int]string{}}
	provider := httptest.NewServer(l.bank)
	w.t.Cleanup(provider.Close)
	l.payAt, l.now = provider.URL, beacon.Quicknet().TimeOf(1000).Add(-4*time.Hour)
	l.Notify = l.shopThat(&crash{})
	for i, count := range seats {
		event := fmt.Sprint(name, "-", i)
		_, err := w.core.PutChart(w.t.Context(), event, client.Drawing(fmt.Sprintf(`{"categories": [{"key": "1"}],
			"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": %d, "dx": 1}}]}]}`, count)))
		_, failed := w.core.PutEvent(w.t.Context(), event, client.Settings{
			Chart: event, StartsAt: new(time.Now().AddDate(0, 1, i)), Currency: "CHF", Prices: map[string]int64{"1": 5000},
			State: "on_sale",
		})
		w.must(err, failed, shows.Show{DateOf: shows.ShowScope(name)}.Save(w.store, event, shows.DateOfColumn))
		l.dates = append(l.dates, event)
	}
	return l
}

func (l *lottery) shopThat(c *crash) *Notify {
	n := l.shop(c)
	n.Post.Tickets.Catalog.Store = l.store
	n.Post.Tickets.Sale.Pay = &stripe.Client{URL: l.payAt, HTTP: &http.Client{Transport: c}}
	n.Ballots.Ballots = &ballot.Ballots{
		Post: n.Post, Log: n.Log, Source: ballot.Source{Now: func() time.Time { return l.now }},
		Keep: n.KeepAgain, Touch: NoteBallot, Left: LeaveLines, Offer: n.AfterDraw,
	}
	n.Post.Tickets.Sale.Audience = withBallots{n.Post.Tickets.Sale.Audience, n.Ballots}
	return n
}

// withBallots adds the entries of ballots to a sale's audience.
type withBallots struct {
	sale.Audience
	line ballot.Line
}

func (a withBallots) ClaimEntry(entry, purchase string) (bool, error) {
	return a.line.Claim(entry, purchase)
}

func (withBallots) EndEntry(tx *sql.Tx, entry, purchase string) error {
	return EndEntry(tx, entry, purchase)
}

func (l *lottery) save(n *Notify) error {
	e, err := l.Post.Tickets.Catalog.Event(l.t.Context(), l.dates[0], client.Strong())
	return cmp.Or(err, n.Ballots.Save(l.t.Context(), e, ballot.Settings{
		Opens: l.now, Closes: l.now.Add(time.Hour), Draws: l.now.Add(4 * time.Hour), OfferHours: 2,
	}, nil))
}

func (l *lottery) read() *ballot.Ballot {
	l.t.Helper()
	b, err := l.Ballots.Named(l.t.Context(), l.name)
	l.must(err)
	return b
}

// enter opens the ballot, enters for all dates, and closes it. The quantities are in the order of the coming ranks.
func (l *lottery) enter(quantities ...int) *lottery {
	l.t.Helper()
	ctx, count := l.t.Context(), uint64(len(quantities))
	ranks, err := beacon.Quicknet().Draw(&beacon.Record{Ballot: l.name, Count: count, Round: 1000, Signature: round1000})
	l.must(err, l.save(l.Notify))
	for number := range count {
		rank := int(ranks.Of(number + 1))
		l.must(l.Ballots.Enter(ctx, l.read(), &ballot.Request{
			Wish:    ballot.Wish{Dates: l.dates, Quantity: quantities[rank-1], Category: "1", Name: "Fan"},
			Address: fmt.Sprintf("%d@%s.test", rank, l.name), Language: "en",
		}))
		l.ids[rank] = l.list(`select entry from entries where number = 0`)[0]
		l.must(l.Ballots.Confirm(ctx, l.entry(rank)))
	}
	l.now = l.now.Add(time.Hour)
	l.must(l.store.ExecTx(`delete from entry_mails`), l.Ballots.Look(ctx, l.name))
	return l
}

func (l *lottery) draw() *lottery {
	l.t.Helper()
	l.now = l.read().Draws
	l.must(l.Ballots.Paste(l.t.Context(), l.read(), round1000))
	return l
}

func (l *lottery) entry(rank int) *ballot.Entry {
	l.t.Helper()
	e, err := l.Ballots.ByID(l.t.Context(), l.ids[rank])
	l.must(err)
	return e
}

// run lets the leases of some rows end, and works on them.
func (l *lottery) run(q *jobs.Queue, which string, args ...any) {
	ids, err := l.store.Texts(l.t.Context(), `update `+q.Table+` set due = 1 where due is not null and `+which+
		` returning `+q.Key, args...)
	if err != nil {
		l.t.Error(err)
	}
	for _, id := range slices.Sorted(slices.Values(ids)) {
		q.Run(l.t.Context(), id)
	}
}

func (l *lottery) lookAtDates(n *Notify) { l.run(n.events(), `event like $1`, l.name+"-_") }

// workOnce makes one step of each kind. The lines come before the purchases, whose calls may be under way.
func (l *lottery) workOnce(n *Notify) {
	if err := n.Ballots.Look(l.t.Context(), l.name); err != nil {
		l.t.Error(err)
	}
	l.run(n.Ballots.Mails(), `true`)
	l.lookAtDates(n)
	l.run(n.Post.Tickets.Sale.Queue(), `event like $1 and step != 'cart'`, l.name+"-_")
	l.run(n.notices(), `true`)
}

// states returns the entries' states by rank.
func (l *lottery) states() string {
	var all []string
	for rank := range len(l.ids) {
		all = append(all, string(l.entry(rank+1).State))
	}
	return strings.Join(all, " ")
}

// becomes lets the shop work, and then expects the entries' states by rank.
func (l *lottery) becomes(want string) *lottery {
	l.t.Helper()
	for range 2 {
		l.workOnce(l.Notify)
	}
	for i := 0; i < len(l.ids) && l.states() != want; i++ { // a slow machine makes one offer in a look
		l.workOnce(l.Notify)
	}
	if got := l.states(); got != want {
		l.t.Fatalf("%s: the entries are %q, want %q", l.name, got, want)
	}
	return l
}

// mailed returns the mails in their order, as "1:offer" and "2:rank". A mail that is sent again counts once.
func (l *lottery) mailed() (all []string) {
	seen := map[string]bool{}
	for _, m := range l.box.Mails() {
		to, isOwn := strings.CutSuffix(m.To, "@"+l.name+".test")
		switch {
		case !isOwn || seen[m.ID]:
		case strings.HasPrefix(m.Subject, "We are keeping"):
			all = append(all, to+":offer")
		case strings.Contains(m.Text, "rank "+to+" of"):
			all = append(all, to+":rank")
		}
		seen[m.ID] = true
	}
	return all
}

func (l *lottery) offer(rank int) *sale.Purchase {
	l.t.Helper()
	p, err := l.Post.Tickets.Sale.Find(l.t.Context(), l.entry(rank).Offer)
	l.must(err)
	return p
}

// pay pays for an offer at the provider. The shop does not know that yet.
func (l *lottery) pay(rank int, card string) *lottery {
	l.t.Helper()
	who, err := l.Entrant(l.t.Context(), l.offer(rank))
	l.must(err, l.Post.Tickets.Sale.Checkout(l.t.Context(), l.offer(rank).ID, who))
	if !l.bank.Pay(l.offer(rank).Payment, card) {
		l.t.Fatalf("rank %d cannot pay %+v", rank, l.offer(rank))
	}
	return l
}

func (l *lottery) letPass(rank int) *lottery {
	l.run(l.Post.Tickets.Sale.Queue(), `purchase = $1`, l.entry(rank).Offer)
	return l
}

// places counts the places of all dates as the public sees them.
func (l *lottery) places() (sum client.Counts) {
	l.t.Helper()
	for _, event := range l.dates {
		a, err := l.core.Availability(l.t.Context(), event, client.Strong())
		l.must(err)
		sum.Free, sum.Held, sum.Sold = sum.Free+a.Total.Free, sum.Held+a.Total.Held, sum.Sold+a.Total.Sold
	}
	return sum
}

func (l *lottery) expect(what string, got, want any) {
	l.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		l.t.Fatalf("%s: %s: %v, want %v", l.name, what, got, want)
	}
}

func (l *lottery) setState(date int, state string) *lottery {
	l.t.Helper()
	_, err := l.core.PatchEvent(l.t.Context(), l.dates[date], client.Settings{State: state})
	l.must(err)
	return l
}

func (l *lottery) closeSaleIn(days int) *lottery {
	l.t.Helper()
	closes := time.Now().AddDate(0, 0, days)
	_, err := l.core.PatchEvent(l.t.Context(), l.dates[0], client.Settings{SaleClosesAt: &closes})
	l.must(err)
	return l
}

func TestABallotSellsByRank(t *testing.T) {
	w := newWorld(t)
	for name, example := range map[string]func(){
		"9 an entry that is set aside moves no rank": w.asideIsSkipped,
		"11 the next who fits is served":             w.nextEntryThatFits,
		"how offers end":                             w.offersEnd,
		"latecomers wait for all ranks":              w.latecomersWait,
		"a cancelled date costs no rank":             w.cancelledDateCostsNoRank,
		"nor does it during a payment":               w.cancelledWhilePaying,
		"a lost hold costs no rank":                  w.lostHoldCostsNoRank,
		"nor does a busy mail server":                w.busyMailServerCostsNoRank,
		"nor does a late mail":                       w.lateMailCostsNoRank,
		"a sale that ends too early opens no places": w.closedSaleKeepsPlaces,
		"nor does one that had ended before":         w.ballotOfClosedSaleKeepsPlaces,
		"places that open later are kept":            w.laterPlacesAreKept,
	} {
		t.Run(name, func(t *testing.T) {
			w.t = t
			example()
		})
	}
}

func (w *world) asideIsSkipped() {
	l, ctx := w.show("blue-hour", 1).enter(1, 1, 1, 1, 1, 1, 1, 1, 1, 1), w.t.Context()
	groups, err := l.Ballots.Groups(ctx, l.read())
	w.must(err)
	w.must(l.Ballots.CountAsOne(ctx, l.read(), groups[0].ID, "olga"))
	for _, number := range []uint64{2, 3, 4, 5, 6, 8, 9, 10} {
		w.must(l.Ballots.Restore(ctx, l.read(), number))
	}
	w.must(w.store.ExecTx(`delete from entry_mails`))
	l.now = l.read().Seals
	l.expect("a sealed ballot refuses", l.Ballots.CountAsOne(ctx, l.read(), groups[0].ID, "olga") != nil, true)
	const states = "aside offered in in in in in in in in"
	l.draw().becomes(states).becomes(states)
	l.expect("numbers and rank", []uint64{l.entry(1).Number, l.entry(2).Number, l.entry(2).Rank}, "[7 3 2]")
	mails := l.mailed()
	slices.Sort(mails[1:])
	l.expect("mails", mails, "[2:offer 10:rank 3:rank 4:rank 5:rank 6:rank 7:rank 8:rank 9:rank]")
	standing, err := l.StandingOf(ctx, l.entry(5))
	w.must(err)
	l.expect("the standing of rank 5", standing, Standing{Ahead: 2, Reached: 2})
}

func (w *world) nextEntryThatFits() {
	l, ctx := w.show("fits", 6), w.t.Context()
	sold, err := w.core.Sell(ctx, l.dates[0], client.SaleRequest{
		Selection: client.Selection{Seats: []string{"A-1-1", "A-1-2", "A-1-3"}},
	})
	w.must(err)
	l.enter(4, 2, 2).draw().becomes("in offered in").letPass(2)
	_, err = w.core.CancelOrder(ctx, l.dates[0], sold.Order)
	w.must(err)
	l.becomes("offered left offered")
	l.expect("rank 1 came first", l.offer(1).Created <= l.offer(3).Created, true)
}

func (w *world) offersEnd() {
	l, ctx := w.show("ends", 1).enter(1, 1, 1, 1, 1, 1).draw(), w.t.Context()
	w.must(l.Ballots.Look(ctx, l.name))
	l.lookAtDates(l.Notify)
	l.letPass(1).becomes("offered in in in in in") // its mail had not gone out
	l.pay(1, fakestripe.Stolen).becomes("offered in in in in in")
	l.pay(1, fakestripe.Stolen).becomes("left offered in in in in")
	w.must(l.Ballots.Withdraw(ctx, l.entry(3)), l.Ballots.Withdraw(ctx, l.entry(2)))
	l.becomes("left left left offered in in")
	id := w.list(`select subscriber from subscribers where entry = '` + l.ids[4] + `'`)[0]
	w.must(l.Decide(w.store.Link(linkPurpose, id), false))
	l.becomes("left left left left offered in").pay(5, fakestripe.Good).becomes("left left left left bought in")
	l.expect("the line", w.list(`select entry from subscribers where event = 'ends-0'`), []string{l.ids[6]})
}

func (w *world) latecomersWait() {
	l := w.show("late", 3).enter(1, 1)
	w.must(l.Subscribe(w.t.Context(), &Subscriber{Event: l.dates[0], Language: "en", Mail: "x@late.test"}),
		w.store.ExecTx(`update subscribers set confirmed = 1, created = 1 where confirmed = 0`))
	l.becomes("in in").draw().lookAtDates(l.Notify)
	l.expect("places before the ranks are in line", l.places(), client.Counts{})
	l.becomes("offered offered").becomes("offered offered")
	l.expect("the order", w.list(`select s.entry from subscribers s join purchases p on p.purchase = s.offer
		where s.event = 'late-0' order by p.created, s.rank`), []string{l.ids[1], l.ids[2], ""})
}

func (w *world) cancelledDateCostsNoRank() {
	l := w.show("off", 1, 1).enter(1, 1, 1).draw().becomes("offered offered in")
	l.setState(0, cancelled).becomes("in offered in").letPass(2).becomes("offered left in")
	l.setState(0, "paused").setState(0, "on_sale") // with no look in between
	l.expect("places once it is sold again", l.places(), client.Counts{Held: 1})
	l.becomes("offered left offered")
	_, err := w.core.PatchEvent(w.t.Context(), l.dates[0], client.Settings{StartsAt: new(time.Now().AddDate(0, -1, 0))})
	w.must(err)
	l.becomes("offered left in")
	l.expect("the line of a past date", w.list(`select entry from subscribers where event = 'off-0'`), "[]")
}

func (w *world) cancelledWhilePaying() {
	l := w.show("paying", 2, 2).enter(1, 1).draw().becomes("offered offered").pay(1, fakestripe.Good)
	unpaid := l.offer(2).ID
	w.must(l.Post.Tickets.Sale.Checkout(w.t.Context(), unpaid, sale.Person{Name: "Fan", Mail: "2@paying.test"}))
	w.must(w.store.ExecTx(`update purchases set pay_until = 1 where purchase = $1`, unpaid))
	l.setState(0, cancelled).becomes("offered offered")
	l.expect("the dates of the offers", []string{l.offer(1).Event, l.offer(2).Event}, "[paying-1 paying-1]")
	l.pay(1, fakestripe.Stolen).becomes("offered offered") // this is its first refusal
}

// The person has paid in time, but the hold is gone.
func (w *world) lostHoldCostsNoRank() {
	l := w.show("lost", 1).enter(1, 1).draw().becomes("offered in").pay(1, fakestripe.Good)
	first := l.offer(1)
	w.must(w.core.Release(w.t.Context(), first.Event, first.Hold))
	l.run(l.Post.Tickets.Sale.Queue(), `purchase = $1`, first.ID)
	l.becomes("offered in").pay(1, fakestripe.Good).becomes("bought in")
}

func (w *world) busyMailServerCostsNoRank() {
	w.box.Set(fakesmtp.Throttling)
	defer w.box.Set(fakesmtp.None)
	l := w.show("busy", 1).enter(1, 1).draw().becomes("offered in")
	for _, hours := range []int{1, 1, 1, 1, 23, 21} {
		w.must(w.store.ExecTx(`update notices set created = created - $1 where event = 'busy-0'`, hours*3600_000))
		l.letPass(1).becomes("offered in")
	}
	l.letPass(1).becomes("left offered") // or one address could keep the seat for good
}

func (w *world) lateMailCostsNoRank() {
	w.box.Set(fakesmtp.Throttling)
	l := w.show("slow", 1).enter(1, 1).draw().becomes("offered in")
	first := l.offer(1).ID
	w.must(w.store.ExecTx(`update purchases set created = 2 * created - pay_until where purchase = $1`, first))
	w.box.Set(fakesmtp.None)
	l.expect("it has a new offer", l.becomes("offered in").offer(1).ID != first, true)
	l.expect("mails", slices.Sorted(slices.Values(l.becomes("offered in").mailed())), "[1:offer 2:rank]")
	l.letPass(1).becomes("left offered")
}

func (w *world) closedSaleKeepsPlaces() {
	l := w.show("closed", 2).enter(1).becomes("in")
	for _, days := range []int{-1, 7} {
		l.expect("open places before the next look", l.closeSaleIn(days).places().Free, 0)
		l.expect("staff may open them", l.becomes("in").CheckOpening(w.t.Context(), l.dates[0]) == nil, days < 0)
	}
	l.draw().becomes("offered")
}

func (w *world) ballotOfClosedSaleKeepsPlaces() {
	l := w.show("ended", 2).closeSaleIn(-1).enter(1)
	l.expect("open places before any look", l.places().Free, 0)
	w.must(w.core.DeleteAllotment(w.t.Context(), l.dates[0], catalog.Waiting)) // as if the shop had died while saving
	l.expect("open places at the reopening", l.becomes("in").closeSaleIn(7).places().Free, 0)
	l.draw().becomes("offered").becomes("offered").closeSaleIn(-1).becomes("offered")
	w.must(l.KeepAgain(w.t.Context(), l.dates[0]))
	l.expect("places for the box office once the list is over", l.places().Free, 1)
}

func (w *world) laterPlacesAreKept() {
	l, ctx := w.show("kept", 3), w.t.Context()
	press := func(r client.AllotmentRequest) {
		_, err := w.core.PutAllotment(ctx, l.dates[0], "press", r)
		w.must(err)
	}
	isOpen := func(when string, want int) {
		l.lookAtDates(l.Notify)
		l.expect("open places "+when, l.places().Free, want)
	}
	press(client.AllotmentRequest{Add: &client.AllottedPlaces{Selection: client.Selection{Seats: []string{"A-1-1"}}}})
	w.must(l.save(l.Notify))
	l.expect("open places before any look", l.places().Free, 0)
	w.must(l.Ballots.Remove(ctx, l.read()))
	isOpen("without the ballot", 2)
	w.must(l.save(l.Notify))
	isOpen("with a new ballot", 0)
	w.must(w.core.DeleteAllotment(ctx, l.dates[0], catalog.Waiting))
	isOpen("after the allotment was deleted", 0)
	press(client.AllotmentRequest{ReleasesAt: &client.Moment{Time: time.Now()}})
	isOpen("after a release", 0)
	l.enter(3).draw().becomes("offered")
}

func TestAnEntryGetsTheBestSeatsThatLeaveNoSingleSeat(t *testing.T) {
	var free []catalog.Seat
	for rank, position := range []int{0, 1, 2, 10, 11, 12, 13, 20, 21} {
		free = append(free, catalog.Seat{Rank: rank, Position: position})
	}
	for wish, want := range map[Wish]int{{Quantity: 2, isRanked: true}: 10, {Quantity: 2}: 20} {
		if got := wish.together(free)[0].Position; got != want {
			t.Errorf("%+v begins at %d, want %d", wish, got, want)
		}
	}
}
