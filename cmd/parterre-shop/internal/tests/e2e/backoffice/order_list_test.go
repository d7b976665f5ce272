package backoffice

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

var listedOrder = regexp.MustCompile(`<td id="of-(\w+)"`)

// lists checks the orders that the list has for a query.
func lists(b *e2e.PlainBrowser, query string, want ...string) {
	b.T.Helper()
	b.Open("/staff/orders?" + query)
	var got []string
	for _, found := range listedOrder.FindAllStringSubmatch(b.Page, -1) {
		got = append(got, found[1])
	}
	if !slices.Equal(got, want) {
		b.T.Errorf("%q lists %v, want %v", query, got, want)
	}
}

func TestTheListOfOrdersKeepsToItsFiltersAndToTheKey(t *testing.T) {
	office := e2e.OpenOfficeIn(t, time.FixedZone("UTC+2", 2*60*60))
	o := office.PlainBrowser
	h := &e2e.House{Street: office.Street, DB: office.DB, Olga: o}
	first, second := h.PutDates(t, "plays")
	both := h.TwoDates(t, first, second).Pay("anna").CartID()
	walkUp := o.SellsTo("", "", "A-30-1")
	invoiced := office.Invoices("rain", "2").Purchase
	o.Holds("1") // a cart is no order
	link := o.Holds("1")
	o.SendsLink("Name", "Lina Link", "Email", "lina@buyer.test")
	h.Becomes(t, 1, `select count(*) from purchases where step = 'pay'`)
	h.AwaitCopy(t, second)
	h.AwaitCopy(t, shoptest.Event)
	lateEvening := time.Date(2020, 3, 1, 22, 30, 0, 0, time.UTC).UnixMilli()
	e2e.Succeeds(t, h.DB.ExecTx(`update purchases set sold_at = $1 where purchase = $2`, lateEvening, both))

	lists(o, "", link, invoiced, walkUp, both)
	o.Says("Lina Link", "Walk-up sale", "Unpaid: CHF", "The Seagull, The Tempest", sale.ShortNumber(both))
	lists(o, "date="+second, both)
	lists(o, "date="+shoptest.Event, link, invoiced, walkUp)
	lists(o, "state=unpaid", link, invoiced)
	lists(o, "state=unpaid&date="+first)
	lists(o, "state=reserved")
	lists(o, "day=2020-03-01")
	lists(o, "day=2020-03-02", both)
	o.Fill("Name, email, ticket or number", "lina")
	o.Press("Find the order")
	o.Says("History")
	if got := o.Status(o.HTTP.Get(h.Shop + "/staff/orders?day=soon")); got != http.StatusUnprocessableEntity {
		t.Errorf("a day that is none: %d", got)
	}

	clerk := func(name string, events ...string) *e2e.PlainBrowser {
		return h.SignIn(t, "/staff/orders", h.KeyFor(t, name, events, "box_office"))
	}
	lists(clerk("pia", "plays*"), "", both)
	otto := clerk("otto", first, shoptest.Event)
	lists(otto, "", link, invoiced, walkUp)
	lists(otto, "date="+first)
}

func TestAReservationIsListedUntilItIsTakenOrReleased(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	o := h.Olga
	reserves := func(name string) string {
		id := o.Holds("2")
		o.Press("Reserve")
		o.Fills("Name", name, "Telephone", "555 01 23")
		o.Press("Keep the seats")
		return id
	}
	taken, released := reserves("Tina Taken"), reserves("Rita Released")
	lists(o, "state=unpaid")
	lists(o, "state=reserved&date="+shoptest.Event, released, taken)
	o.Press("Rita Released")
	o.Says("Reserved until", "555 01 23", "Seat").Lacks("tickets.pdf")
	o.Press("Release")
	o.Send("sure", url.Values{"sure": {"yes"}})
	lists(o, "", taken)

	o.Press("Tina Taken")
	o.Send("/take", url.Values{})
	o.Press("Cash")
	o.AwaitsSale("Paid")
	lists(o, "state=reserved")
	lists(o, "", taken)
	o.Press("Tina Taken")
	o.Says(">Print<").Lacks("/release")
}
