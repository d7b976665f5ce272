package main

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// house is a shop with a signed-in manager, whose tests make an event each.
type house struct {
	*street
	db   *store.Store
	olga *plainBrowser
}

func openHouse(t *testing.T, change func(*config)) *house {
	s := openAt(t, shoptest.StartNode(t), change)
	s.putClub(t)
	return &house{s, s.openBooks(t), s.signIn(t, "/staff/", s.key(t, "olga", "box_office", "planner"))}
}

// putClub makes the chart "club", with six standing places.
func (s *street) putClub(t *testing.T) {
	const club = `{"categories": [{"key": "1", "name": "Stalls"}],
		"areas": [{"key": "Floor", "category": "1", "capacity": 6}]}`
	if _, err := s.core.PutChart(t.Context(), "club", client.Drawing(club)); err != nil {
		t.Fatal(err)
	}
}

// run runs an example.
func (h *house) run(t *testing.T, name string, example func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		h.olga.t = t
		example(t)
	})
}

// putEvent puts an event on sale: adults pay 45.00, children 22.50, and an order 3.50.
func (h *house) putEvent(t *testing.T, key string, change func(*client.Settings)) {
	t.Helper()
	settings := client.Settings{
		Chart: "hall", StartsAt: new(time.Now().AddDate(0, 1, 0)), Currency: "CHF", State: "on_sale",
		Prices:      map[string]int64{"1": 4500},
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(2250))}},
		Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 350, PaidOnly: true}},
	}
	if change != nil {
		change(&settings)
	}
	if _, err := h.core.PutEvent(t.Context(), key, settings); err != nil {
		t.Fatal(err)
	}
}

// makeCode makes a code on an event's page. fields are names and values, one after the other.
func (h *house) makeCode(event, code string, fields ...string) {
	h.olga.t.Helper()
	h.olga.open("/staff/events/" + event + "/codes")
	h.olga.fill("Code", code)
	for i := 0; i < len(fields); i += 2 {
		h.olga.fill(fields[i], fields[i+1])
	}
	h.olga.press("Make the code")
}

// cart ends in a cart with places of some types, such as "adult", "2".
func (h *house) cart(b *buyer, event string, types ...string) *buyer {
	b.t.Helper()
	fields := url.Values{}
	for i := 0; i < len(types); i += 2 {
		fields.Set("type:"+types[i], types[i+1])
	}
	if b.get(h.shop + "/e/" + event); strings.Contains(b.page, "area:Floor") {
		fields.Set("where", "area:Floor")
	}
	return b.send(`name="where"`, fields)
}

// redeem types a code into a cart.
func (b *buyer) redeem(code string) *buyer {
	b.t.Helper()
	b.take(b.http.PostForm(b.resolve(b.at.Path+"/code"), url.Values{"code": {code}}))
	return b
}

func (b *buyer) giveBack(tickets ...string) *buyer {
	b.t.Helper()
	b.take(b.http.PostForm(b.resolve(b.at.Path+"/return"), url.Values{"ticket": tickets}))
	return b
}

// becomes waits until a query's only value is as wanted.
func (h *house) becomes(t *testing.T, want int64, query string, args ...any) {
	t.Helper()
	poll.Until(t, func() error {
		var got int64
		err := h.db.QueryRow(query, args...).Scan(&got)
		return poll.Expect(err == nil && got == want, "%s %v: %d, not %d: %v", query, args, got, want, err)
	})
}

const usedOf = `select used from codes where name = $1`

func chf(amount string) string { return "CHF\u00a0" + amount }

func TestCodes(t *testing.T) {
	h := openHouse(t, func(c *config) { c.addressHeader = "X-Real-IP" })
	for name, example := range map[string]func(*testing.T){
		"3 a discount is the same everywhere":         h.discountIsTheSameEverywhere,
		"4 prices are rounded, and free has no fee":   h.pricesAreRounded,
		"5 the last uses go to the dearest places":    h.lastUsesGoToTheDearest,
		"6 a buyer has only so many":                  h.buyerHasOnlySoMany,
		"7 a hidden type needs its code":              h.hiddenTypeNeedsItsCode,
		"8 returned tickets give their uses back":     h.returnsGiveUsesBack,
		"an exchange may use a code that is used up":  h.exchangeKeepsItsCode,
		"a presale is open for as many as it says":    h.presaleHasItsLimit,
		"codes count only where and when they should": h.codesCountWhereTheyShould,
		"staff make many codes at once":               h.staffMakeManyCodes,
		"guessing is slow":                            h.guessingIsSlow,
	} {
		h.run(t, name, example)
	}
	h.run(t, "an old key sells, and staff read the command", func(t *testing.T) {
		h.key(t, "shop", "seller")
		h.olga.open("/staff/codes")
		h.olga.sees("parterre key make shop --role box_office --role planner")
		newBuyer(t).buy(h.street, "otto", "1")
	})
}

func (h *house) discountIsTheSameEverywhere(t *testing.T) {
	h.putEvent(t, "three", nil)
	h.makeCode("three", "SUMMER27", "Percent off", "20")
	b := h.cart(newBuyer(t), "three", "adult", "1", "child", "1").sees(chf("71.00")).redeem(" 5ümmer-27")
	b.sees("Pay " + chf("57.50")).sees("−" + chf("13.50"))
	b.send("remove=code", url.Values{}).sees("Pay " + chf("71.00"))
	h.becomes(t, 0, usedOf, "SUMMER27")
	fields := who("anna")
	fields.Set("code", "SUMMER27") // Enter in the field presses Pay
	id := b.send("checkout", fields).sees("Pay " + chf("57.50")).pay("anna").cartID()
	order, _, _ := strings.Cut(b.tickets()[0], "-")
	sold, err := h.core.Order(t.Context(), "three", order)
	if money := h.bank.Books()[id]; err != nil || sold.Total != 5750 || money.Captured != 5750 {
		t.Errorf("the core has %+v, the provider %+v: %v", sold, money, err)
	}
	h.becomes(t, 1, `select count(*) from purchases where purchase = $1
		and bill like '%"price":3600%' and bill like '%"price":1800%' and bill like '%"price":350%'`, id) // the receipt's lines
	h.olga.open("/staff/events/three/codes")
	h.olga.sees(chf("13.50")).sees(chf("57.50"))
}

func (h *house) pricesAreRounded(t *testing.T) {
	for currency, want := range map[string]string{"CHF": "30.20", "EUR": "30.18"} {
		event := "four-" + strings.ToLower(currency)
		h.putEvent(t, event, func(s *client.Settings) { s.Currency, s.Prices["1"], s.Fees = currency, 3550, nil })
		h.makeCode(event, "FIFTEEN"+currency, "Percent off", "15 %")
		h.cart(newBuyer(t).get(h.shop+"/c/fifteen"+currency), event, "adult", "1").sees(want)
	}
	h.putEvent(t, "four", func(s *client.Settings) {
		s.Fees = append(s.Fees, client.Fee{Key: "system", Per: "ticket", Amount: 100, PaidOnly: true})
	})
	h.makeCode("four", "PRESS", "Percent off", "100")
	b := h.cart(newBuyer(t), "four", "adult", "2").redeem("press").send("checkout", who("paul")).sees("Your tickets")
	if money := h.bank.Books()[b.cartID()]; money.Payments > 0 {
		t.Errorf("the provider was asked: %+v", money)
	}
	h.becomes(t, 0, `select sum(t.price + t.fees + o.fees) from tickets t join orders o on o.order_id = t.order_id
		where t.event = 'four'`)
}

func (h *house) lastUsesGoToTheDearest(t *testing.T) {
	for _, chart := range []string{"hall", "club"} {
		event := "five-" + chart
		h.putEvent(t, event, func(s *client.Settings) { s.Chart = chart })
		h.makeCode(event, "TEN"+chart, "Or CHF off each ticket", "10", "Tickets for each code", "3")
		b := h.cart(newBuyer(t), event, "child", "1", "adult", "4").redeem("TEN" + chart).sees("for 3 of 5 tickets")
		b.sees("Pay " + chf("176.00")).pay("eva")
		h.becomes(t, 3, `select count(*) from tickets where event = $1 and price = 3500`, event)
		h.cart(newBuyer(t), event, "adult", "1").redeem("TEN" + chart).sees("This code is used up")
	}
}

func (h *house) buyerHasOnlySoMany(t *testing.T) {
	h.putEvent(t, "six", nil)
	h.makeCode("six", "PAIR", "Percent off", "20", "Tickets for each customer", "2")
	b := newBuyer(t).get(h.shop + "/c/PAIR")
	h.cart(b, "six", "adult", "3").sees("for 2 of 3 tickets").pay("ben")
	h.cart(b, "six", "adult", "1").sees("Pay "+chf("39.50")).send("checkout", who("Ben"))
	b.sees("Pay " + chf("48.50")).sees("for each buyer: 2")
	if money := h.bank.Books()[b.cartID()]; money.Payments > 0 {
		t.Errorf("the provider was asked: %+v", money)
	}
	b.pay("ben")
	h.becomes(t, 2, usedOf, "PAIR")
}

var formID = regexp.MustCompile(`name="id" value="([^.]+)\.`)

// holdByHand holds a seat for the page's purchase, as the seat map's token allows it.
func (h *house) holdByHand(b *buyer, event string, r client.HoldRequest) url.Values {
	b.t.Helper()
	token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(b.page)
	r.Buyer = formID.FindStringSubmatch(b.page)[1]
	hold, err := h.core.As(token[1]).Hold(b.t.Context(), event, r)
	if err != nil {
		b.t.Fatal(err)
	}
	return url.Values{"hold": {hold.Hold}}
}

func (h *house) hiddenTypeNeedsItsCode(t *testing.T) {
	h.putEvent(t, "seven", nil)
	h.olga.open("/staff/events/seven/prices")
	h.olga.fill("Name of ticket type 2", "patron")
	h.olga.fill("Stalls, type 2", "5")
	h.olga.fill("For whom type 2 is", "Customers with a code")
	h.olga.press("Set the prices")
	h.makeCode("seven", "PATRON", "patron", "yes", "Tickets for each code", "2")
	patron := func(seat string) client.Selection {
		return client.Selection{Tickets: []client.SeatTicket{{Seat: seat, Type: "code-patron"}}}
	}

	b := newBuyer(t).get(h.shop + "/e/seven")
	if strings.Contains(b.page, "patron") {
		t.Error("the page shows the hidden type")
	}
	b.send(`name="where"`, h.holdByHand(b, "seven", client.HoldRequest{Selection: patron("A-1-1")}))
	b.sees("need a valid code")
	h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'failed' and payment = ''`, b.cartID())

	b.get(h.shop+"/e/seven").send("/code", url.Values{"code": {"patron"}}).sees("type:code-patron")
	h.cart(b, "seven", "code-patron", "3").sees("left for fewer tickets")
	h.cart(b, "seven", "code-patron", "1", "adult", "1").sees("Pay " + chf("53.50"))
	b.send("remove=code", url.Values{}).sees("need their code")

	// The seat map can still change the hold: the sum stays, but a place needs a second use.
	var hold string
	if err := h.db.QueryRow(`select hold from purchases where purchase = $1`, b.cartID()).Scan(&hold); err != nil {
		t.Fatal(err)
	}
	held, err := h.core.GetHold(t.Context(), "seven", hold)
	for i := 0; err == nil && i < len(held.Places); i++ {
		_, err = h.core.Change(t.Context(), "seven", hold, client.ChangeRequest{Add: new(patron(held.Places[i].Seat))})
	}
	if err != nil {
		t.Fatal(err)
	}
	b.send("checkout", who("tim")).send("card", url.Values{"card": {fakestripe.Good}}).sees("The price has changed")
	h.becomes(t, 0, usedOf, "PATRON")
	h.cart(b, "seven", "code-patron", "2").sees("Pay " + chf("13.50")).pay("pat")
}

func (h *house) returnsGiveUsesBack(t *testing.T) {
	h.putEvent(t, "eight", nil)
	h.makeCode("eight", "THREE", "Percent off", "20")
	b := h.cart(newBuyer(t), "eight", "adult", "3").redeem("THREE").pay("cleo")
	order, tickets := b.at.String(), b.tickets()
	h.becomes(t, 3, usedOf, "THREE")
	b.giveBack(tickets[0]).sees(chf("36.00"))
	h.becomes(t, 2, usedOf, "THREE")
	b.get(order).sees(`name="ticket"`) // an order that is being settled shows no tickets
	offer := b.send("/pass", url.Values{"ticket": tickets[1:2]}).link("/take/")
	newBuyer(t).get(offer).send("Accept the tickets", who("dan")).sees("Your tickets")
	h.becomes(t, 0, `select count(due) from purchases where event = 'eight'`)
	h.becomes(t, 2, usedOf, "THREE")
	h.becomes(t, 1800, `select sum(discount) from purchases where event = 'eight'`)
}

func (h *house) exchangeKeepsItsCode(t *testing.T) {
	h.putEvent(t, "swap", nil)
	h.makeCode("swap", "ONCE", "Percent off", "20", "Tickets for each code", "1")
	order := h.cart(newBuyer(t), "swap", "adult", "1").redeem("ONCE").pay("finn").at.Path
	b := h.cart(newBuyer(t), "swap?instead="+order, "adult", "1").sees("Exchange now").says(chf("39.50"))
	h.cart(newBuyer(t), "swap?instead="+order, "adult", "1").sees("Pay " + chf("9.00")).sees("used up")
	b.confirms("finn")
	h.becomes(t, 1, usedOf, "ONCE")
	newBuyer(t).get(h.shop+"/e/swap?instead="+b.at.Path).send("Redeem", url.Values{"code": {"WRONG"}}).says("Instead of")

	h.olga.open("/staff/orders/" + b.cartID())
	h.olga.press("Exchange")
	h.olga.enters("2*1")
	h.olga.says("Promo code ONCE")
	h.olga.fill("Why", "A guest of the house")
	h.olga.press("Comp")
	h.olga.press("Yes, issue comps")
	h.becomes(t, 1, `select count(*) from purchases where event = 'swap' and sold_at > 0 and amount = 0`)
}

func (h *house) presaleHasItsLimit(t *testing.T) {
	h.putEvent(t, "early", func(s *client.Settings) { s.SaleOpensAt = new(time.Now().AddDate(0, 0, 7)) })
	_, err := h.core.PutAllotment(t.Context(), "early", "fans", client.AllotmentRequest{
		Add:     &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}},
		OpensAt: &client.Moment{Time: time.Now().Add(-time.Hour)},
	})
	if err != nil {
		t.Fatal(err)
	}
	h.makeCode("early", "FANS", "fans", "yes", "Tickets for each code", "2")
	h.cart(newBuyer(t), "early", "adult", "1").sees("Order not completed")

	b := newBuyer(t).get(h.shop + "/c/FANS")
	fields := h.holdByHand(b, "early", client.HoldRequest{Selection: client.Selection{Seats: []string{"A-7-1"}}})
	fields.Set("id", regexp.MustCompile(`name="id" value="([^"]+)"`).FindStringSubmatch(b.page)[1])
	if got := b.status(http.PostForm(h.shop+"/e/early", fields)); got != http.StatusNotFound {
		t.Errorf("a form without the code's cookie takes a place of the presale: %d", got)
	}
	h.cart(b, "early", "adult", "3").sees("left for fewer tickets")
	h.cart(b, "early", "adult", "2").sees("Row 7").pay("gil")
	b.get(h.shop + "/e/early").sees("This code is used up")
	h.cart(b, "early", "adult", "1").sees("Order not completed")
}

func (h *house) codesCountWhereTheyShould(t *testing.T) {
	h.putEvent(t, "here", nil)
	h.makeCode("here", "HERE", "Percent off", "10")
	h.makeCode("here", "LATER", "Percent off", "10", "From", "1 January 2099, 10:00")
	h.makeCode(shoptest.Event, "TOUR", "Percent off", "10", "Counts for", "All events of the group tour")
	b := newBuyer(t).choose(h.street, "1").redeem("HERE").sees("not valid for these tickets")
	b.redeem("LATER").sees("not valid yet").redeem("TOUR").sees("Pay " + chf("45.00"))
	b.take(b.http.PostForm(b.resolve(b.at.Path+"/add"), url.Values{
		"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"},
	}))
	b.sees("Pay " + chf("60.00")) // the car park costs what it did

	h.olga.open("/staff/events/" + shoptest.Event + "/codes")
	h.olga.press("End it now")
	batch := h.olga.at.String()
	h.olga.press("End it now")
	h.olga.sees("TOUR has ended")
	h.olga.take(h.olga.http.PostForm(batch, url.Values{"do": {"end"}, "sure": {"yes"}})) // without a Referer
	h.olga.sees("New promo code")
	newBuyer(t).get(h.shop + "/c/TOUR").sees("no longer valid")
	b.pay("hugo")
	h.becomes(t, 6000, `select captured from purchases where purchase = $1`, b.cartID())

	h.olga.fill("Code", "h-e-r-e")
	h.olga.fill("Percent off", "120")
	h.olga.pressRefused("Make the code", http.StatusUnprocessableEntity, "up to 100")
	h.olga.fill("Percent off", "12,5")
	h.olga.pressRefused("Make the code", http.StatusUnprocessableEntity, "exists already")
	other := h.signIn(t, "/staff/codes", h.keyFor(t, "other", []string{"other:*"}, "planner"))
	if strings.Contains(other.page, "HERE") {
		t.Error("a key for other events sees the code")
	}
}

func (h *house) staffMakeManyCodes(t *testing.T) {
	h.putEvent(t, "many", nil)
	h.makeCode("many", "Raffle", "Percent off", "50", "Tickets for each code", "1", "Unique codes", "250")
	h.olga.press("Download 250 codes")
	found := regexp.MustCompile(`(?m)^(\w{4}-\w{4}-\w{4}),http\S+/c/`).FindAllStringSubmatch(h.olga.page, -1)
	if len(found) != 250 {
		t.Fatalf("the file has %d codes: %s", len(found), h.olga.page)
	}
	h.cart(newBuyer(t), "many", "adult", "1").redeem(found[249][1]).sees("Pay " + chf("26.00"))
	h.cart(newBuyer(t), "many", "adult", "1").redeem("Raffle").sees("do not know this code")
}

func (h *house) guessingIsSlow(t *testing.T) {
	h.putEvent(t, "guess", nil)
	h.makeCode("guess", "SECRET", "Percent off", "10")
	try := func(address, code string) *buyer {
		b := newBuyer(t)
		r, _ := http.NewRequest(http.MethodGet, h.shop+"/c/"+code, nil) // the address is right
		r.Header.Set("X-Real-IP", address)
		b.take(b.http.Do(r))
		return b
	}
	for range 10 {
		try("192.0.2.1", "wrong").sees("do not know this code")
	}
	try("192.0.2.1", "SECRET").sees("Too many wrong codes")
	try("192.0.2.1", "5ECRET").sees("Too many wrong codes")
	try("192.0.2.2", "SECRET").sees("Your code is saved")
	try("192.0.2.2", "5ECRET").sees("Your code is saved")
}

// The shop has no --address-header, and the guesser's proxy names no address.
func TestAGuesserDoesNotBlockTheCodesOfCarts(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "guess", nil)
	h.makeCode("guess", "SECRET", "Percent off", "10")
	b, guesser := h.cart(newBuyer(t), "guess", "adult", "1"), newBuyer(t)
	_, err := h.db.Exec(`update purchases set created = created - 60000`)
	succeeds(t, err)
	poll.For(t, "guessing to be slowed down", func() bool {
		return strings.Contains(guesser.get(h.shop+"/c/wrong").page, "Too many wrong codes")
	}, poll.Every(0))
	b.redeem("SECRET").says("Pay " + chf("44.00"))
}
