//go:build peers

package operations

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/commands"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

var purchases = flag.Int("purchases", 200, "purchases while everything is killed")

// asShop names the environment variable that makes the test binary run as the shop.
const asShop = "PARTERRE_TEST_SHOP"

func TestMain(m *testing.M) {
	if os.Getenv(asShop) != "" {
		commands.Main()
		return
	}
	m.Run()
}

// bankDay is how long a day takes at the bank.
const bankDay = 3 * time.Second

// holdSeconds is so short that some buyers pay too late.
const holdSeconds = 10

// storm runs two shops, three nodes and a database, kills them repeatedly, and uses an unreliable payment provider.
type storm struct {
	t     *testing.T
	bank  *fakestripe.Provider
	box   *fakesmtp.Mailbox
	nodes *nodes.Cluster
	core  *client.Client
	db    *sql.DB
	crash func()         // crashes the database; nil = SQLite, in the shop's process
	shops [2]shopProcess // on one database
	args  []string
	env   []string
	clerk string   // a staff member's key
	log   *os.File // what the shops say

	books *store.Store // the database as a shop opens it, once the storm has codes

	buyers, kills atomic.Int64 // so far
}

type shopProcess struct {
	address string
	*process.Process
}

func newStorm(t *testing.T) *storm {
	s := planStorm(t, *purchases)
	s.bank.Chaos, s.bank.Forget = 0.1, 0.3
	s.bank.Second = time.Second
	go s.bank.Run(t.Context(), bankDay)
	s.startShops()
	return s
}

// planStorm starts all but the shops.
func planStorm(t *testing.T, buyers int) *storm {
	t.Parallel()
	s := &storm{t: t, bank: fakestripe.New(), box: &fakesmtp.Mailbox{}}
	s.startNodes(buyers)
	s.clerk = s.makeKey("clerk", "box_office", "operator")
	s.core = s.core.As(s.clerk)
	provider := httptest.NewServer(s.bank)
	t.Cleanup(provider.Close)
	mails := e2e.Listen(t)
	go s.box.Serve(mails)
	for i := range s.shops {
		var err error
		if s.shops[i].address, err = process.FreeAddress(); err != nil {
			t.Fatal(err)
		}
	}
	dir, url := t.ArtifactDir(), "http://"+s.shops[0].address
	s.openLog(filepath.Join(dir, "shop.log"))
	database := s.openDatabase(dir)
	s.args = []string{
		"serve", "--url", url, "--endpoints", strings.Join(s.nodes.Endpoints(), ","),
		"--database", database, "--keys", filepath.Join(dir, "shop.keys"), "--stripe", provider.URL, "--returns", "1h",
		"--google-wallet", e2e.NewAccount(t), "--google-wallet-issuer", "3388",
	}
	for name, value := range map[string]string{
		asShop: "1", stripe.KeyVariable: "sk_test", stripe.WebhookVariable: "whsec_test",
		app.MailVariable: "smtp://" + mails.Addr().String(), cli.KeyVariable: s.makeKey("shop", "box_office", "planner"),
	} {
		s.env = append(s.env, name+"="+value)
	}
	s.bank.Webhook, s.bank.WebhookSecret = url+"/webhooks/payment", "whsec_test"
	return s
}

func (s *storm) startShops() {
	for i := range s.shops {
		s.startShop(i)
		s.t.Cleanup(func() { s.shops[i].Kill() })
	}
}

// startNodes starts three nodes, which sell five seats for each buyer.
func (s *storm) startNodes(buyers int) {
	binary := testbuild.Program(s.t, "parterre")
	var err error
	s.nodes, err = nodes.Start(nodes.Options{Binary: binary, Dir: filepath.Join(s.t.TempDir(), "nodes"), Count: 3})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = s.nodes.Close() })
	if err := s.nodes.WaitReady(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	if s.core, err = client.New(client.Options{Endpoints: s.nodes.Endpoints(), Attempts: 100}); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(s.core.Close)
	poll.For(s.t, "the feature level to be raised", func() bool {
		status, err := s.core.Cluster(s.t.Context())
		return err == nil && status.FeatureLevel == int(feature.Newest)
	})
	const rows = 10
	shoptest.OpenSale(s.t, s.core, rows+buyers/10, holdSeconds)
}

func (s *storm) makeKey(name string, roles ...string) (secret string) {
	key, err := s.core.PutKey(s.t.Context(), name, client.KeySettings{Roles: roles})
	if err != nil {
		s.t.Fatal(err)
	}
	return key.Secret
}

func (s *storm) openLog(path string) {
	var err error
	if s.log, err = os.Create(path); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = s.log.Close() })
}

func (s *storm) openDatabase(dir string) (database string) {
	driver := "sqlite"
	database = filepath.Join(dir, "shop.db")
	if storetest.OnPostgres() {
		driver, database = "pgx", s.startPostgres()
	}
	var err error
	if s.db, err = sql.Open(driver, database); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = s.db.Close() })
	return database
}

func (s *storm) startPostgres() (dsn string) {
	d := pgtest.Start(s.t)
	s.crash = func() {
		if err := d.Crash(s.t.Context()); err != nil {
			s.t.Error(err)
		}
	}
	return d.DSN()
}

func (s *storm) startShop(i int) {
	binary, err := os.Executable()
	if err != nil {
		s.t.Fatal(err)
	}
	isRace := false
	log := func(_, line string) {
		_, _ = fmt.Fprintln(s.log, line)
		isRace = isRace || strings.Contains(line, "DATA RACE")
		if isRace { // the report follows this line
			s.t.Error(line)
		} else if strings.Contains(line, "panic") || strings.Contains(line, "ERROR") ||
			strings.HasPrefix(line, "parterre-shop:") {
			s.t.Log(line)
		}
	}
	args := append(slices.Clone(s.args), "--http", s.shops[i].address)
	command := process.Command{Name: "shop", Path: binary, Args: args, Env: s.env, Log: log}
	if s.shops[i].Process, err = process.Launch(command); err != nil {
		s.t.Fatal(err)
	}
}

// buyersPerKill is how many buyers must arrive for each kill, so that a slow machine does not get more kills.
const buyersPerKill = 25

// kill kills a shop, a node or the database every few seconds until bought is closed. A killed shop's tasks stay leased
// for 15 seconds, so more frequent kills would only make the test longer.
func (s *storm) kill(bought <-chan struct{}) {
	for i := 0; ; {
		select {
		case <-bought:
			return
		case <-time.After(3*time.Second + rand.N(6*time.Second)):
		}
		if s.buyers.Load() < int64(i*buyersPerKill) {
			continue
		}
		s.kills.Add(1)
		switch node := s.nodes.Nodes[rand.IntN(3)]; {
		case i%4 == 1:
			if err := errors.Join(node.Kill(), node.Start()); err != nil {
				s.t.Error(err)
			}
		case i%4 == 3 && s.crash != nil:
			s.crash()
		default:
			s.shops[i/2%2].Kill()
			s.startShop(i / 2 % 2)
		}
		switch i % 8 {
		case 0:
			s.bank.Lapse()
		case 2: // the balance is paid out, and stays negative despite the next sales
			s.bank.SetBalance(-1_000_000)
		case 5:
			s.bank.SetBalance(1_000_000)
		}
		i++
	}
}

// ask repeats a request until a shop answers without an error, as buyers do. It follows no redirects.
func (s *storm) ask(path string, form url.Values) (page, location string) {
	browser := &http.Client{
		Timeout:       20 * time.Second,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	for end := time.Now().Add(5 * e2e.Patience); time.Now().Before(end); time.Sleep(rand.N(500 * time.Millisecond)) {
		address := "http://" + s.shops[rand.IntN(2)].address + path
		send := func() (*http.Response, error) { return browser.PostForm(address, form) }
		if form == nil {
			send = func() (*http.Response, error) { return browser.Get(address) }
		}
		answer, err := send()
		if err != nil {
			continue
		}
		body, err := io.ReadAll(answer.Body)
		_ = answer.Body.Close()
		if err == nil && answer.StatusCode < http.StatusBadRequest {
			return string(body), answer.Header.Get("Location")
		}
	}
	s.t.Errorf("%s: no answer in time", path)
	return "", ""
}

var (
	sessionID = regexp.MustCompile(`/pay/(cs_\w+)`)
	offer     = regexp.MustCompile(`/take/[^"<]+`)
)

// someone is a buyer who does any of the things that buyers do.
type someone struct {
	*storm
	name  string
	order string // its page
}

// choose puts places into a new cart, and reports whether a shop answered. If instead names an order, the new places
// replace that order's places.
func (b *someone) choose(quantity int, instead string) bool {
	page, _ := b.ask("/e/"+shoptest.Event, nil)
	id := e2e.Hidden.FindStringSubmatch(page)
	if id == nil { // ask timed out, and has reported that
		return false
	}
	form := url.Values{"id": id[2:], "quantity": {fmt.Sprint(quantity)}, "instead": {instead}}
	_, b.order = b.ask("/e/"+shoptest.Event, form)
	return true
}

// buy chooses places and pays for them, or abandons the cart.
func (b *someone) buy(instead string) {
	if !b.choose(1+rand.IntN(4), instead) {
		return
	}
	if rand.IntN(5) == 0 {
		b.ask(b.order+"/add", url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"}})
	}
	if rand.IntN(12) == 0 { // leaves the cart
		return
	}
	if b.books != nil && b.useCodes() {
		return
	}
	if payment := b.checkOut(); payment != "" {
		b.pay(payment)
	}
}

// checkOut returns the id of the payment session, or "" if the places were lost or the checkout timed out.
func (b *someone) checkOut() (payment string) {
	poll.ComesTrue(func() bool {
		page, location := b.ask(b.order+"/checkout", e2e.Who(b.name))
		if location == b.order {
			page, _ = b.ask(b.order, nil)
		}
		if found := sessionID.FindStringSubmatch(page + location); found != nil {
			payment = found[1]
			return true
		}
		isPaidByGiftCard := len((&e2e.Buyer{Page: page}).Tickets()) > 0
		return isPaidByGiftCard || strings.Contains(page, "Order not completed")
	}, poll.Limit(e2e.Patience), poll.Every(500*time.Millisecond))
	return payment
}

func (b *someone) pay(payment string) {
	ways := []string{
		fakestripe.Good, fakestripe.Good, fakestripe.Good, fakestripe.Good, fakestripe.AtOnce, fakestripe.AtOnce,
		fakestripe.Closed, fakestripe.Closed,
		fakestripe.Declined, fakestripe.Slow, fakestripe.Bounced, fakestripe.Disputed,
	}
	card := ways[rand.IntN(len(ways))]
	if rand.IntN(8) == 0 { // wait until the hold has expired, or nearly
		time.Sleep(8*time.Second + rand.N(10*time.Second))
	}
	b.bank.Pay(payment, card)
	if card == fakestripe.Declined && rand.IntN(2) == 0 {
		b.bank.Pay(payment, fakestripe.Good)
	}
	if rand.IntN(4) > 0 { // the others close the browser
		b.comeBack()
	}
}

// awaitTickets returns the order's tickets, or none if the order fails or takes too long.
func (b *someone) awaitTickets() []string {
	b.ask(b.order+"/paid", nil)
	var tickets []string
	poll.ComesTrue(func() bool {
		page, _ := b.ask(b.order, nil)
		tickets = (&e2e.Buyer{Page: page}).Tickets()
		return len(tickets) > 0 || strings.Contains(page, "Order not completed")
	}, poll.Limit(e2e.Patience), poll.Every(time.Second))
	return tickets
}

// comeBack waits for the tickets. Then it may return some tickets, pass one on, or exchange them.
func (b *someone) comeBack() {
	switch tickets, chosen := b.awaitTickets(), rand.IntN(9); {
	case len(tickets) == 0:
	case chosen < 3:
		b.ask(b.order+"/return", url.Values{"ticket": tickets[:1+rand.IntN(len(tickets))]})
	case chosen == 3:
		b.passOn(tickets[0])
	case chosen == 4:
		b.buy(b.order)
	default:
		b.isImitated(tickets[0])
	}
}

func (b *someone) passOn(ticket string) {
	page, _ := b.ask(b.order+"/pass", url.Values{"ticket": {ticket}})
	path := offer.FindString(page)
	if path == "" { // the ticket has just been cancelled
		return
	}
	var forms []url.Values
	for _, friend := range []string{"-friend", "-late-friend"} { // both open the link before the first accepts
		page, _ = b.ask(path, nil)
		if id := e2e.Hidden.FindStringSubmatch(page); id != nil {
			form := e2e.Who(b.name + friend)
			form["id"] = id[2:]
			forms = append(forms, form)
		}
	}
	for _, form := range forms {
		b.ask(path, form)
	}
}

// isImitated lets a stranger who has seen a ticket's number send its order as a choice of seats.
func (b *someone) isImitated(ticket string) {
	page, _ := b.ask("/e/"+shoptest.Event, nil)
	if id := e2e.Hidden.FindStringSubmatch(page); id != nil {
		b.ask("/e/"+shoptest.Event, url.Values{"id": id[2:], "hold": {e2e.OrderOfTicket(ticket)}})
	}
}

// Shops, nodes and the database are killed while people buy. At the end the bank, the core and the shop agree about
// each buyer, and the staff's page lists each failed refund. No link shows another purchase's ticket.
func TestMoneyAndTicketsAgreeWhateverIsKilled(t *testing.T) {
	s := newStorm(t)
	s.makeCodes()
	steptest.Watch(t, s.books)
	s.buyEachCase()
	bought := make(chan struct{})
	var killing, buying sync.WaitGroup
	killing.Go(func() { s.kill(bought) })
	const atOnce = 64
	for range atOnce {
		buying.Go(func() {
			for n := s.buyers.Add(1); n <= int64(*purchases); n = s.buyers.Add(1) {
				(&someone{storm: s, name: fmt.Sprint("buyer", n)}).buy("")
			}
		})
	}
	buying.Wait()
	close(bought)
	killing.Wait()
	s.settle()
	s.endInvoices()
	s.compare()
	if (&e2e.LinkAudit{T: t, Shop: "http://" + s.shops[0].address, DB: s.books, Core: s.core}).Run() == 0 {
		t.Error("no purchase has named another purchase's order")
	}
}

// settle waits until no purchase or mail has pending work. On a slow machine mails time out, and the shop puts them
// off for up to hours, so settle lets that time pass.
func (s *storm) settle() {
	const open = `select (select count(*) from purchases where due is not null and (step != 'owed' or pay_until = 1))
		+ (select count(*) from mails where due is not null)`
	left := -1
	poll.Until(s.t, func() error {
		_, _ = s.db.Exec(`update mails set due = 1 where due > 1 and busy = 0 and tries > 0`) // or in the next round
		err := s.db.QueryRow(open).Scan(&left)
		return poll.Expect(left == 0, "%d rows are still open: %v", left, err)
	}, poll.Limit(5*e2e.Patience), poll.Every(time.Second))
}

func (s *storm) compare() {
	ctx, events := s.t.Context(), []string{shoptest.Event, shoptest.Parking}
	clerk := e2e.NewBuyer(s.t).Get("http://"+s.shops[0].address+e2e.MoneyPage).
		Send(`name="key"`, url.Values{"key": {s.clerk}})
	totals := s.agree(clerk)
	for _, event := range events {
		if a, err := s.core.Availability(ctx, event, client.Strong()); err != nil || a.Total.Held != 0 {
			s.t.Errorf("%s: the core says %+v, %v", event, a, err)
		}
	}
	var sales, tickets int64
	err := errors.Join(
		s.db.QueryRow(`select count(*) from purchases where sold_at > 0`).Scan(&sales),
		s.db.QueryRow(`select count(*) from tickets where cancelled_at is null`).Scan(&tickets),
	)
	if err != nil || tickets != totals.Places {
		s.t.Errorf("the shop has %d tickets: %v", tickets, err)
	}
	s.compareCodesAndInvoices()
	s.payByHand(clerk, totals)
	s.checkMails()
	s.t.Logf("%d buyers, %d purchases with tickets, %d kills; %+v; trouble: %v",
		*purchases, sales, s.kills.Load(), *totals, s.bank.Counts())
}

// checkMails checks that every buyer who had tickets or paid got a mail. Tickets that were exchanged before their mail
// went out are named in the mail with the new tickets only.
func (s *storm) checkMails() {
	mailed := map[string]bool{}
	for _, m := range s.box.Mails() {
		purchase, _, _ := strings.Cut(m.ID, ".")
		mailed[purchase] = true
	}
	rows, err := s.db.Query(`select purchase, (select coalesce(max(template || ' ' || step), '') from mails m
			where m.purchase = p.purchase),
		coalesce((select max(purchase) from mails where template = 'exchanged' and news like '%' || p.purchase || '%'), '')
		from purchases p where sold_at > 0 or captured > 0`)
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var purchase, queued, successor string
		if err := rows.Scan(&purchase, &queued, &successor); err != nil {
			s.t.Fatal(err)
		}
		if !mailed[purchase] && (successor == "" || !mailed[successor]) {
			s.t.Errorf("%s: no mail; the table has %q", purchase, queued)
		}
	}
	if err := rows.Err(); err != nil {
		s.t.Error(err)
	}
}
