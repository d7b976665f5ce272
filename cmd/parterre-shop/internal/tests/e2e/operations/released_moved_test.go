package operations

import (
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
)

// movedFixture begins the names of the fixtures that TestRecordReleaseShopThatMovedIn writes.
const movedFixture = "moved-"

const refundIBAN = "CH93 0076 2011 6238 5295 7"

// givenAfterMove is what a shop that has moved in from another system has given out.
type givenAfterMove struct {
	Sealed map[string]string // a hash of each sealed value, by column and row

	Record                          string // the page of a customer's record
	LostCard, NewCard, BlockedCard  string
	OwedPurchase, CancelledPurchase string
}

// TestRecordReleaseShopThatMovedIn records a shop with imports, customers' records, a reservation, ended gift cards,
// payments by PayPal and a cancelled performance.
func TestRecordReleaseShopThatMovedIn(t *testing.T) {
	recordShop(t, movedFixture, func(t *testing.T, node string, stored *e2e.StoredShop) *givenOut {
		s := e2e.OpenAt(t, node, func(c *app.Config) {
			stored.Use(c)
			c.Zone = time.UTC
		})
		out := &givenOut{
			OperatorKey: s.Key(t, "operator", "operator", "planner", "box_office"),
			Orders:      map[string]*e2e.GivenOrder{}, Moved: &givenAfterMove{},
		}
		h := &e2e.House{Street: s, DB: s.OpenBooks(t), Olga: s.SignIn(t, "/staff/", out.OperatorKey)}
		h.PutClub(t)
		for i, event := range []string{"play", "show", "rained-off"} {
			h.PutEvent(t, event, func(s *client.Settings) {
				s.StartsAt = new(time.Date(2090, 3, 1+i, 19, 30, 0, 0, time.UTC))
			})
		}

		recordImports(h.Olga)
		recordTill(out.Moved, h.Olga)
		recordEndedCards(t, out.Moved, h)
		recordChangedOrders(t, out, h)
		h.BooksAgree()
		recordPayPal(t, out.Moved, h)
		h.SetsAgainstTouts("play", e2e.PersonField, "4", "Only payment methods that identify the payer", "yes")
		h.Becomes(t, 1, `select count(*) from purchases where step not in ('done', 'failed')`) // the reservation
		out.Moved.Sealed = hashSealedValues(t, h.DB)
		return out
	})
}

// recordImports imports each kind of file. It leaves additions to an earlier import, an import that was taken back, and
// a preview.
func recordImports(b *e2e.PlainBrowser) {
	const heading = "Order;Date;Seat;Price;Barcode;Name;Email\n"
	b.MovesIn("customers", "Name;Phone;Email;Newsletter\n"+
		"Cleo Clausen;044 555 01 24;cleo@old.test;yes\nDora Distel;044 555 01 25;dora@old.test;no\n")
	b.MovesIn("tickets", heading+"1;1.3.2090;A-1-1;40;old/0001;Anna Amsel;anna@old.test\n2;1.3.2090;A-1-2;40;;;\n")
	b.MovesIn("tickets", heading+"2;1.3.2090;A-1-2;40;old/0002;Ben Buche;ben@old.test\n")
	b.MovesIn("cards", "Code;Balance\nGUTSCHEIN-1042;20\n")
	b.MovesIn("cards", "Code;Balance\nX7KQ93MZD4TA;10\n",
		"The codes of the gift cards are", "Random: they also count online")

	b.MovesIn("tickets", heading+"3;1.3.2090;A-2-1;4000;old/0003;Emil Erle;\n")
	b.TakesImportBack()
	b.PreviewsFile("tickets", heading+"4;1.3.2090;A-3-1;40;old/0004;Fritz Farn;\n")
}

// recordTill makes a customer's record and a reservation, and chooses a ticket printer's paper.
func recordTill(given *givenAfterMove, b *e2e.PlainBrowser) {
	b.Open("/staff/orders")
	b.Press("Customers")
	b.Press("New customer")
	b.Fills("Name", "Heidi Müller", "Telephone", "044 555 01 23", "Note", "Needs an aisle seat")
	b.Press("Save")
	given.Record = b.At.Path

	b.HoldsAt("show", "2")
	b.Press("Reserve")
	b.Fills("Name", "Rosa Muster", "Telephone", "044 000 01 23", "Keep until", "1 March 2090, 19:00")
	b.Press("Keep the seats")
	b.Reads("Reserved until")

	b.Sets("/staff/paper", "Paper at the till", "82x150")
}

// recordEndedCards gives one gift card a new code. It blocks another for fraud, whose ticket is then returned.
func recordEndedCards(t *testing.T, given *givenAfterMove, h *e2e.House) {
	end := func(code string, buttons ...string) {
		h.Olga.Open("/staff/gift-cards")
		h.Olga.Fill("Code", code)
		h.Olga.Press("Show its balance")
		for _, button := range buttons {
			h.Olga.Press(button)
		}
	}
	h.SellGiftCards(t)

	_, given.LostCard = h.BuyGiftCard(t, "lotte")
	end(given.LostCard, "Give it a new code", "Give it a new code")
	given.NewCard = e2e.CardCode.FindString(h.Mail(t, "lotte@buyer.test", "Your gift card has a new code").Text)

	_, given.BlockedCard = h.BuyGiftCard(t, "giver")
	fred := h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Redeem(given.BlockedCard).
		Send("checkout", e2e.Who("fred")).Sees("Your tickets")
	end(given.BlockedCard, "Block for fraud", "Block it")
	fred.GiveBack(fred.Tickets()...)
	h.Mail(t, "fred@buyer.test", "Tickets returned")
}

// recordChangedOrders leaves an order with a returned ticket, an order with an exchanged ticket, and a refunded order
// of a cancelled performance.
func recordChangedOrders(t *testing.T, out *givenOut, h *e2e.House) {
	gina := h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Pay("gina")
	order := gina.At.String()
	gina.GiveBack(gina.Tickets()[0])
	h.Mail(t, "gina@buyer.test", "Tickets returned")
	buyers := map[string]*e2e.Buyer{"gina": gina.Get(order)}

	hans := h.Cart(e2e.NewBuyer(t), "show", "adult", "1", "child", "1").Pay("hans")
	buyers["hans before his exchange"] = e2e.NewBuyer(t).Get(hans.At.String())
	hans.Exchanges("", hans.TicketOf("Child")).Send("type:adult", url.Values{"type:adult": {"1"}, "type:child": {"0"}})
	buyers["hans"] = hans.Sees("You give back").Pay("hans")
	h.Mail(t, "hans@buyer.test", "Your new tickets")

	out.Moved.CancelledPurchase = h.Cart(e2e.NewBuyer(t), "rained-off", "adult", "1").Pay("ida").CartID()
	h.AwaitCopy(t, "rained-off")
	h.Olga.Open("/staff/events/rained-off/cancel")
	h.Olga.CancelsForGood()
	h.Becomes(t, 48_50, `select refunded from purchases where purchase = $1`, out.Moved.CancelledPurchase)

	for name, b := range buyers {
		out.Orders[name] = &e2e.GivenOrder{Path: b.At.Path, Tickets: b.Get(b.At.String()).Tickets()}
	}
}

// recordPayPal leaves a refund that is owed to a bank account, and a payment whose money has stayed at PayPal.
func recordPayPal(t *testing.T, given *givenAfterMove, h *e2e.House) {
	jan := h.Cart(e2e.NewBuyer(t), "show", "adult", "2").PayBy("jan", fakestripe.OldPayPal).Sees("Your tickets")
	given.OwedPurchase = jan.CartID()
	h.Olga.AsksToRefundOne(given.OwedPurchase)
	h.Olga.Agrees("Ill")
	accountLink := regexp.MustCompile(`http\S+/account\?key=[\w.-]+`)
	jan.Get(accountLink.FindString(h.Mail(t, "jan@buyer.test", "We need a bank account").Text)).
		Send("iban", url.Values{"holder": {"Jan"}, "iban": {refundIBAN}})
	h.Mail(t, "jan@buyer.test", "We have the bank account")
	h.Olga.Open("/staff/money")
	h.Olga.Press("Download the list of transfers")

	h.Bank.SettlesAtPayPal = true
	h.Cart(e2e.NewBuyer(t), "show", "adult", "1").PayBy("kim", fakestripe.PayPal).Sees("Your tickets")
	h.Mail(t, "kim@buyer.test", "Your ticket")
	e2e.Succeeds(t, h.Parts(t).Payouts.Import(t.Context()))
	h.Becomes(t, 1, `select count(*) from kept_at_paypal`)
}

// Today's shop goes on with a release's imports, customers' records, reservations, ended cards and owed refunds.
func TestAReleasedShopThatMovedInGoesOn(t *testing.T) {
	t.Parallel()
	fixture := movedFixture + (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir, out := released.Unpack(t, file), &givenOut{}
		released.ReadJSON(t, filepath.Join(dir, "given.json"), out)
		given, stored := out.Moved, e2e.NewStoredShop(t, dir)
		db, err := store.OpenAsIs(stored.Database, migrate(t, stored, dir), nil)
		e2e.Succeeds(t, err)
		checkSealedValues(t, given.Sealed, db) // before the shop deletes what has expired since the recording
		e2e.Succeeds(t, db.Close())

		s := open(t, stored, dir, out)
		h := &e2e.House{Street: s, DB: s.OpenBooks(t), Olga: s.SignIn(t, "/staff/", out.OperatorKey)}
		for name, order := range out.Orders {
			got := e2e.NewBuyer(t).Get(s.Shop + order.Path).Tickets()
			if len(got) == 0 || !slices.Equal(got, order.Tickets) {
				t.Errorf("%s had the tickets %v and has %v", name, order.Tickets, got)
			}
		}

		olga := h.Olga
		olga.Find("old/0001").Says("Anna Amsel", "anna@old.test")
		olga.Find("old/0002").Says("Ben Buche", "ben@old.test")
		olga.Get(s.Shop+given.Record).Says("Heidi Müller", "044 555 01 23", "Needs an aisle seat")
		olga.Get(s.Shop + "/staff/orders/" + given.OwedPurchase).Says(refundIBAN)
		olga.Find(given.CancelledPurchase).Sees("Refunded: " + e2e.Francs("48.50"))
		olga.Open("/staff/sell?date=show")
		olga.Reads("Reservations", "Rosa Muster")

		redeem := func(code string) *e2e.Buyer { return h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Redeem(code) }
		redeem("GUTSCHEIN-1042").Sees("We do not know this code")
		redeem("X7KQ93MZD4TA").Sees("Pay " + e2e.Francs("83.50"))
		redeem(given.NewCard).Sees("Pay " + e2e.Francs("43.50"))
		for _, code := range []string{given.LostCard, given.BlockedCard} {
			e2e.NewBuyer(t).Get(s.Shop + "/c/" + code).Sees("no longer valid")
		}
	})
}
