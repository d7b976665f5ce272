package operations

import (
	"errors"
	"log/slog"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/internal/testing/poll"
)

// changedShop is today's shop on the data that cmd/parterre-shop/testdata/recorders has written. The recorder has
// checked that its release showed the sums below.
type changedShop struct {
	*e2e.House
	given struct {
		OperatorKey  string
		NodeTime     time.Time // far in the future, so that the holds of open carts last
		Pages, Cards map[string]string
	}
}

func TestAReleasesChangesGoOnWithTheSameSums(t *testing.T) {
	t.Parallel()
	fixture := "changes-" + (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		s := openChangedShop(t, released.Unpack(t, file))
		s.Run(t, "a returned card", s.keepsCardReturned) // before settling notes its reason
		s.Run(t, "settling again moves no money", s.settlesAgain)
		s.Run(t, "an open exchange of one ticket", s.exchangesTicket)
		s.Run(t, "an open exchange that credits a shared fee", s.exchangesWithFee)
		s.Run(t, "an open exchange of a season", s.exchangesSeason)
		s.Run(t, "an open exchange of a season at the till", s.exchangesAtTill)
		s.Run(t, "subscriptions with moved and refunded evenings", s.renews)
		s.Run(t, "a blocked card that was partly spent", s.replacesBlockedCard)
		s.Run(t, "a shared fee that was refunded", s.returnsWithoutFee)
		s.Run(t, "settling again still moves no money", s.settlesAgain)
	})
}

// Only settling can tell whether a used card was blocked before it was returned.
func TestAnUpgradeSettlesTheOrderOfAUsedCardThatWasReturned(t *testing.T) {
	t.Parallel()
	released.Each(t, "changes-sqlite.tar.gz", func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		keys, err := store.ReadKeys(filepath.Join(dir, "shop.keys"))
		e2e.Succeeds(t, err)
		db, err := store.OpenAsIs(filepath.Join(dir, "shop.db"), keys, nil)
		e2e.Succeeds(t, err)
		_, err = db.Exec(`update codes set balance = 1000 where balance = amount`)
		e2e.Succeeds(t, errors.Join(err, db.Close()))

		db, err = store.Open(t.Context(), filepath.Join(dir, "shop.db"), keys, slog.New(slog.DiscardHandler))
		e2e.Succeeds(t, err)
		steps, err := db.Texts(t.Context(), `select p.step from codes join purchases p using (purchase)
			where ended_why = '' order by balance`)
		e2e.Succeeds(t, errors.Join(err, db.Close()))
		if !slices.Equal(steps, []string{"settle", "done"}) {
			t.Errorf("the orders of the returned and the blocked card have the steps %v", steps)
		}
	})
}

func openChangedShop(t *testing.T, dir string) *changedShop {
	s, stored := &changedShop{}, e2e.NewStoredShop(t, dir)
	released.ReadJSON(t, filepath.Join(dir, "given.json"), &s.given)
	db, err := store.OpenAsIs(stored.Database, migrate(t, stored, dir), nil)
	e2e.Succeeds(t, err)
	_, err = db.Exec(`update purchases set created = $1 where step = 'cart'`, time.Now().UnixMilli())
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, db.Close())

	ahead := time.Until(s.given.NodeTime)
	node := startStoredNode(t, dir, s.given.OperatorKey, func(c *cluster.Config) {
		c.ClockMillis = func() int64 { return time.Now().Add(ahead).UnixMilli() }
	})
	street := e2e.OpenAt(t, node, stored.Use)
	e2e.Succeeds(t, street.Bank.Load(released.Read(t, filepath.Join(dir, "payments.json"))))
	s.House = &e2e.House{Street: street, DB: street.OpenBooks(t), Olga: street.SignIn(t, "/staff/", s.given.OperatorKey)}
	return s
}

func (s *changedShop) page(t *testing.T, name string) *e2e.Buyer {
	t.Helper()
	return e2e.NewBuyer(t).Get(s.Shop + s.given.Pages[name])
}

func (s *changedShop) awaitSettled(t *testing.T) {
	t.Helper()
	s.Becomes(t, 0, `select count(*) from purchases where step not in ('done', 'cart', 'failed')`)
}

// has waits until an order has a number of tickets, and the provider has taken and refunded two amounts for it.
func (s *changedShop) has(t *testing.T, name string, tickets int, captured, refunded int64) {
	t.Helper()
	s.awaitSettled(t)
	poll.Until(t, func() error {
		b := s.page(t, name)
		money := s.Bank.Books()[b.CartID()]
		return poll.Expect(len(b.Tickets()) == tickets && money.Captured == captured && money.Refunded == refunded,
			"%s has %d tickets and %+v, want %d, %d and %d", name, len(b.Tickets()), money, tickets, captured, refunded)
	})
}

func (s *changedShop) settlesAgain(t *testing.T) {
	const postings = `select count(*) from postings`
	s.awaitSettled(t)
	before := e2e.NumberOf(t, s.DB, postings)
	e2e.Succeeds(t, s.DB.ExecTx(`update purchases set step = 'settle', due = 1 where step = 'done'`))
	s.awaitSettled(t)
	if after := e2e.NumberOf(t, s.DB, postings); after != before {
		t.Errorf("the journal had %d rows and has %d", before, after)
	}
	s.Becomes(t, 0, `select count(*) from purchases where outstanding != 0`)
	s.Becomes(t, 0, `select count(*) from money_cases`)
	s.BooksAgree()
}

func (s *changedShop) exchangesTicket(t *testing.T) {
	s.page(t, "anna's cart").Says("−"+e2e.Francs("50.00"), "Pay "+e2e.Francs("20.00")).Pay("anna")
	s.has(t, "anna's cart", 1, 2000, 0)
	s.has(t, "anna", 1, 10350, 0)
}

func (s *changedShop) exchangesWithFee(t *testing.T) {
	s.page(t, "gina's cart").Says("−"+e2e.Francs("53.50"), "get "+e2e.Francs("23.50")+" back").Confirms("gina")
	s.has(t, "gina's cart", 1, 0, 0)
	s.has(t, "gina", 1, 10350, 2350)
}

func (s *changedShop) exchangesSeason(t *testing.T) {
	s.page(t, "ben's cart").Says("−"+e2e.Francs("250.50"), "get "+e2e.Francs("120.00")+" back").Confirms("ben")
	s.has(t, "ben's cart", 3, 0, 0)
	s.has(t, "ben", 0, 25050, 12000)
}

func (s *changedShop) exchangesAtTill(t *testing.T) {
	s.Olga.Open(s.given.Pages["carl's cart"])
	s.Olga.Reads("Exchange −130.50", "57.00")
	s.Olga.Fill("Why", "He moves away")
	s.Olga.Press("Cash")
	s.Olga.AwaitsSale("Paid CHF 0.00")
	s.has(t, "carl", 0, 13050, 5700)
}

// renews checks that Dora and Emil keep their own seats, and Ben his new one. Carl has given his seat up.
func (s *changedShop) renews(t *testing.T) {
	s.has(t, "dora", 2, 13050, 4350)
	s.has(t, "emil", 2, 13050, 4350)
	for _, event := range []string{"now:a", "now:b", "now:c"} {
		s.AwaitCopy(t, event)
	}
	s.Olga.Open("/staff/renewal")
	s.Olga.Fills("Season that ends", s.Olga.OptionWith("The season with now:"),
		"Next season", s.Olga.OptionWith("Season ticket (next:"), "Kept until", "1 April 2099, 12:00")
	s.Olga.Press("Keep the seats")
	s.Olga.Reads("3 seats kept")
	for name, seat := range map[string]string{"dora": "A-9-1", "emil": "A-9-2", "ben's cart": "A-7-1"} {
		b := s.page(t, name).Sees("Keep your seats for next season").Send("Renew", url.Values{})
		if got := b.Sees("Pay " + e2e.Francs("87.00")).Pay("subscriber").Places(); !slices.Equal(got, []string{seat, seat}) {
			t.Errorf("%s renews %v, want %s twice", name, got, seat)
		}
	}
}

// openCard checks that a gift card pays for nothing, and opens its page for staff.
func (s *changedShop) openCard(t *testing.T, name string) {
	e2e.NewBuyer(t).Get(s.Shop + "/c/" + s.given.Cards[name]).Says("no longer valid")
	s.Olga.Open("/staff/gift-cards")
	s.Olga.Fill("Code", s.given.Cards[name])
	s.Olga.Press("Show its balance")
}

func (s *changedShop) replacesBlockedCard(t *testing.T) {
	fred := s.page(t, "fred")
	fred.GiveBack(fred.Tickets()...).Sees("Please ask the box office about it")
	s.Olga.ReloadsUntil("/staff/money", "Why was that card blocked?")
	s.Olga.Reads("CHF 30.00")
	s.openCard(t, "blocked")
	s.Olga.Reads("Blocked CHF 20.00", "Ended without a reason")
	s.Olga.Press("Give it a new code")
	s.Olga.Press("Give it a new code")
	s.Becomes(t, 5000, `select sum(balance) from codes where kind = 'gift_card' and until = 0`)
}

func (s *changedShop) keepsCardReturned(t *testing.T) {
	s.has(t, "hana", 0, 5000, 5000)
	s.openCard(t, "returned")
	s.Olga.Says("Returned after its purchase").Lacks("Give it a new code")
}

func (s *changedShop) returnsWithoutFee(t *testing.T) {
	s.has(t, "ida", 2, 15350, 5350)
	ida := &e2e.PlainBrowser{Buyer: s.page(t, "ida"), Shop: s.Shop}
	ida.Get(ida.At.Path + "/return?" + url.Values{"ticket": ida.Tickets()}.Encode())
	ida.Press("Return and get CHF 100.00 back")
	s.has(t, "ida", 0, 15350, 15350)
}
