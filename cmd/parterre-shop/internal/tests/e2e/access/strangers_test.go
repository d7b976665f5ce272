package access

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// ownerless are the wildcards that name nothing of a customer. The walk fails for a wildcard that is neither here nor
// among those for which it has a stranger's id.
var ownerless = []string{
	"{$}", "{event}", "{show}", "{group}", "{type}", "{season}", "{chart}", "{form}", "{lang}", "{ballot}", "{picture}",
	"{way}", "{batch}", "{closing}", "{person}", "{allotment}",
	"{picture}/{file}", "/editor/{file...}", "/new-hall/{file...}", "/v1/{path...}", staffaccounts.LinkPath + "{token}",
}

// trespass is a shop in which intruders know all ids of one customer, but none of her links or codes.
type trespass struct {
	*testing.T
	*e2e.House
	inPaths  map[string][]string // her ids, by the wildcards that take them
	inFields []url.Values        // her ids, in the fields that may take them
	secrets  []string            // that no answer may have
	hers     []string            // her purchases
}

func beginTrespass(t *testing.T) *trespass {
	w := &trespass{T: t, House: openHouseWithWallets(t)}
	keepCartsForAnHour(t, w.Street)
	w.SellGiftCards(t)
	sales := w.Parts(t).Sale
	address := remittance.Address{Name: "Theatre", Postcode: "8001", Town: "Zürich", Country: "CH"}
	e2e.Succeeds(t, sales.SetAccount(&remittance.Account{IBAN: "CH9300762011623852957", Address: address}))

	order := e2e.NewBuyer(t).Buy(w.Street, "rosamund", "2")
	purchase, tickets := order.CartID(), order.Tickets()
	address.Name = "rosamund"
	e2e.Succeeds(t, sales.AskForInvoice(t.Context(), w.purchase(purchase), &address))
	w.Becomes(t, 1, `select count(*) from invoices where purchase = $1 and number = 1`, purchase)
	gift, code := w.BuyGiftCard(t, "rosamund")
	cards, err := w.DB.Texts(t.Context(), `select code from codes where purchase = $1`, gift.CartID())
	e2e.Succeeds(t, err)
	cart := e2e.NewBuyer(t).Choose(w.Street, "1")

	w.hers = []string{purchase, cart.CartID(), gift.CartID()}
	w.secrets = []string{"rosamund", code, tickets[1], tickets[0] + "/"} // a ticket's code begins with its number
	for _, b := range []*e2e.Buyer{order, cart, gift} {
		_, signature, _ := strings.Cut(b.At.Path, ".")
		w.secrets = append(w.secrets, signature)
	}
	purchases, holds := w.hers[:2], []string{e2e.OrderOfTicket(tickets[0]), w.purchase(cart.CartID()).Hold}
	records := &customers.Records{Store: w.DB}
	record, err := records.Remember(t.Context(), "", customers.Details{Name: "rosamund", Note: "rosamund is tall"})
	e2e.Succeeds(t, err)
	w.inPaths = map[string][]string{
		"{link}": {purchase, purchase + "~" + tickets[0]}, "{purchase}": purchases, "{hold}": holds,
		"{ticket}": tickets[:1], "{number}": {"1"}, "{card}": cards, "{code}": cards, "{customer}": {record.ID},
	}
	// These fields are tried alone, so that the refusal of one does not hide another.
	alone := map[string][]string{
		"hold": holds, "ticket": tickets[:1], "id": purchases, "cart": purchases, "last": purchases[:1],
		"instead": purchases[:1], "card": cards, "code": cards, "q": tickets[:1], "customer": {record.ID, purchase},
	}
	for _, field := range slices.Sorted(maps.Keys(alone)) {
		for _, id := range alone[field] {
			w.inFields = append(w.inFields, url.Values{field: {id}})
		}
	}
	others := slices.DeleteFunc(fieldsThatPagesRead(t), func(field string) bool { return alone[field] != nil })
	for _, id := range []string{purchase, holds[0], tickets[0], cards[0]} {
		fields := url.Values{}
		for _, field := range others {
			fields.Set(field, id)
		}
		w.inFields = append(w.inFields, fields)
	}
	return w
}

// fieldsThatPagesRead returns the names of the fields that the handlers' source reads, so a new field is tried, too.
func fieldsThatPagesRead(t *testing.T) (fields []string) {
	reading := regexp.MustCompile(`(?:FormValue\(|Field\(|Form\[|(?:Form|[qQ]uery(?:\(\))?)\.Get\()"([a-z_]+)"`)
	read := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, found := range reading.FindAllSubmatch(source, -1) {
			fields = append(fields, string(found[1]))
		}
		return nil
	}

	e2e.Succeeds(t, filepath.WalkDir(e2e.InRepository("cmd/parterre-shop/internal/pages/storefront"), read))
	e2e.Succeeds(t, filepath.WalkDir(e2e.InRepository("cmd/parterre-shop/internal/pages/staff"), read))
	if !slices.Contains(fields, "hold") || !slices.Contains(fields, "cart") {
		t.Fatalf("the handlers read their fields in a way that this test does not know; it found %v", fields)
	}
	return fields
}

func (w *trespass) purchase(id string) *sale.Purchase {
	p, err := (&sale.Sale{Store: w.DB}).Find(w.Context(), id)
	e2e.Succeeds(w.T, err)
	return p
}

// belongings returns what the shop and the cluster have of the customer.
func (w *trespass) belongings() (all []any) {
	for _, id := range w.hers {
		w.Becomes(w.T, 1, `select count(*) from purchases where purchase = $1 and step in ('done', 'cart')`, id)
		p := w.purchase(id)
		owner, err := (&sale.Sale{Store: w.DB}).BuyerOf(p)
		e2e.Succeeds(w.T, err)
		hold, err := w.Core.GetHold(w.Context(), p.Event, p.Hold)
		e2e.Succeeds(w.T, err)
		all = append(all, owner, p.Edition, p.Version(), p.Refunded, hold.State, hold.Places,
			e2e.NumberOf(w.T, w.DB, `select count(*) from invoices where purchase = $1`, id),
			e2e.NumberOf(w.T, w.DB, `select count(*) from staff_actions where purchase = $1`, id),
			e2e.NumberOf(w.T, w.DB, `select count(*) from codes where purchase = $1 and balance = amount and until = 0`, id))
		if p.SoldAt > 0 {
			order, err := w.Core.Order(w.Context(), p.Event, p.Hold, client.Strong())
			e2e.Succeeds(w.T, err)
			all = append(all, order.Places)
		}
	}
	return append(all, e2e.NumberOf(w.T, w.DB, `select count(*) from admissions`),
		e2e.NumberOf(w.T, w.DB, `select count(*) from purchases where gift_card != ''`))
}

// intruder is a user with orders or rights of its own.
type intruder struct {
	*e2e.Buyer
	// own returns valid values for wildcards and fields, with which a request gets past the first checks.
	own func() (map[string][]string, url.Values)
}

// try sends a route each of the customer's ids: in each wildcard of its path, and in its fields.
func (w *trespass) try(i intruder, route string) {
	method, pattern := split(route)
	for _, name := range e2e.Wildcard.FindAllString(pattern, -1) {
		isListed := func(end string) bool { return strings.HasSuffix(end, name) && strings.Contains(pattern, end) }
		if w.inPaths[name] == nil && !slices.ContainsFunc(ownerless, isListed) {
			w.Errorf("%s: give %s a stranger's id, or list it as ownerless", route, name)
		}
		for _, id := range w.inPaths[name] {
			status := w.request(i, method, strings.Replace(pattern, name, url.PathEscape(id), 1), nil)
			explains := endedLinks[route] != 0 || name == "{code}" // its page says that the link or the code is wrong
			if status < http.StatusBadRequest && !explains {
				w.Errorf("%s with a stranger's %s: %d", route, name, status)
			}
		}
	}
	for _, fields := range w.inFields {
		w.request(i, method, pattern, fields)
	}
}

// request sends a request with the intruder's own values and some more fields, and checks the answer for secrets.
func (w *trespass) request(i intruder, method, pattern string, more url.Values) (status int) {
	wildcards, fields := i.own()
	for name, values := range more {
		if len(more) == 1 || !fields.Has(name) {
			fields[name] = values
		}
	}
	path := e2e.FillWildcards(pattern, wildcards)[0]
	status, text := i.ReadWhole(method, w.Shop+path, fields)
	if status >= http.StatusInternalServerError {
		w.Errorf("%s %s with %.200s: %d", method, path, more.Encode(), status)
	}
	for _, secret := range w.secrets {
		if strings.Contains(text, secret) {
			w.Errorf("%s %s with %.200s shows %q", method, path, more.Encode(), secret)
		}
	}
	return status
}

// asCustomer returns an intruder who has the purchase of a browser's page. A cart that has ended is begun again.
func (w *trespass) asCustomer(b *e2e.Buyer) intruder {
	return intruder{b, func() (map[string][]string, url.Values) {
		if p := w.purchase(b.CartID()); p.SoldAt == 0 && !p.IsCart() {
			b.Choose(w.Street, "1")
		}
		wildcards := map[string][]string{
			"/o/{link}": {strings.TrimPrefix(b.At.Path, "/o/")}, "{event}": {shoptest.Event}, "{$}": {""},
		}
		return wildcards, url.Values{"id": {w.DB.Link("begin", rand.Text())}}
	}}
}

// asClerk returns an intruder who has all roles for another event, and does something with an order there.
func (w *trespass) asClerk(does string) intruder {
	key := w.KeyFor(w.T, "clerk-"+does, []string{"other"}, "box_office", "planner", "gate")
	order := e2e.NewBuyer(w.T).Get(w.Shop+"/e/other").Send("quantity", url.Values{"quantity": {"1"}}).Pay("otto")
	return intruder{w.SignIn(w.T, "/staff/", key).Buyer, func() (map[string][]string, url.Values) {
		wildcards := map[string][]string{"{purchase}": {order.CartID()}, "{event}": {"other"}, "{$}": {""}}
		return wildcards, url.Values{
			"do": {does}, "why": {"Asked"}, "sure": {"yes"}, "id": {rand.Text()}, "new_name": {"Otto"},
		}
	}}
}

// bearer sends a seat map's token with each request.
type bearer string

func (token bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", fmt.Sprint("Bearer ", token))
	return http.DefaultTransport.RoundTrip(r)
}

// Ids are no secrets: they stand on tickets, receipts and invoices. No route may show or change what they name.
func TestNoRouteTakesAStrangersID(t *testing.T) {
	w := beginTrespass(t)
	w.PutEvent(t, "other", func(s *client.Settings) { s.TicketTypes = nil })
	before := w.belongings()

	withOrder := w.asCustomer(e2e.NewBuyer(t).Buy(w.Street, "eve", "1"))
	withCart := w.asCustomer(e2e.NewBuyer(t).Choose(w.Street, "1"))
	withMap := intruder{e2e.NewBuyer(t).Get(w.Shop + "/e/" + shoptest.Event), withOrder.own}
	withMap.HTTP.Transport = bearer(regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(withMap.Page)[1])
	for _, route := range storefront.AllRoutes(&site.Server{}) {
		w.try(withOrder, route.Pattern)
		switch {
		case strings.Contains(route.Pattern, "/holds"):
			w.try(withMap, route.Pattern)
		case route.Who != site.ByNodes && route.Scope != site.NoEvents:
			w.try(withCart, route.Pattern)
		}
	}

	clerk := w.asClerk("refund")
	for _, does := range []string{"exchange", "out", "pass"} {
		w.try(w.asClerk(does), "POST /staff/orders/{purchase}")
	}
	const signOut = "POST /staff/sign-out"
	for _, route := range staff.AllRoutes() {
		if route.Pattern != signOut {
			w.try(clerk, route.Pattern)
		}
	}
	clerk.Get(w.Shop + "/staff/orders").Says("Sign out") // the session has lasted

	if diff := cmp.Diff(before, w.belongings()); diff != "" {
		t.Errorf("the customer's orders have changed: %s", diff)
	}
	if (&e2e.LinkAudit{T: t, Shop: w.Shop, DB: w.DB, Core: w.Core}).Run() == 0 {
		t.Error("no request has got so far that a purchase names her order")
	}
}
