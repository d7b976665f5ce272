package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// The Seagull begins next. Its button 4 is an adult in category 1, for 60.00, and an order has a fee of 3.50.
const (
	seagull = "house:seagull"
	tempest = "house:tempest"
)

// putHallOf makes a chart with so many categories. Each has two rows of 20 seats.
func (s *street) putHallOf(t *testing.T, name string, categories int) (prices []map[string]int64) {
	t.Helper()
	var kinds, sections []string
	prices = []map[string]int64{{}, {}, {}}
	for i := range categories {
		title := strings.Replace(fmt.Sprint("Category ", i), "Category 0", "Premium", 1)
		kinds = append(kinds, fmt.Sprintf(`{"key": "%d", "name": %q, "color": %q}`, i, title,
			[]string{"#d55e00", "#e69f00", "#009e73", "#56b4e9"}[i%4]))
		sections = append(sections, fmt.Sprintf(`{"key": "%c", "name": "Stalls", "category": "%d", "rows": [
			{"key": "%d", "seats": {"count": 20, "y": %[3]d, "dx": 1}}, {"key": "%d", "seats": {"count": 20, "y": %[4]d, "dx": 1}}]}`,
			'A'+i, i, 2*i+1, 2*i+2))
		for k, first := range []int64{7500, 4500, 3500} {
			prices[k][fmt.Sprint(i)] = first * int64(max(5-i, 1)) / 5
		}
	}
	hall := fmt.Sprintf(`{"categories": [%s], "sections": [%s]}`, strings.Join(kinds, ","), strings.Join(sections, ","))
	_, err := s.core.PutChart(t.Context(), name, client.Drawing(hall))
	succeeds(t, err)
	return prices
}

func (h *house) putPlay(t *testing.T, key, name string, categories int, begins time.Time) {
	t.Helper()
	hall := fmt.Sprint("of-", categories)
	prices := h.putHallOf(t, hall, categories)
	h.putEvent(t, key, func(s *client.Settings) {
		s.Chart, s.Name, s.StartsAt, s.Prices = hall, &name, &begins, prices[0]
		s.TicketTypes = []client.TicketType{{Key: "adult"}, {Key: "student", Prices: prices[1]}, {Key: "child", Prices: prices[2]}}
	})
}

// openTill opens a house with two plays in a hall of four categories, and with a programme.
func openTill(t *testing.T) *house {
	h := openHouse(t, func(*config) {})
	h.putPlay(t, seagull, "The Seagull", 4, time.Now().Add(20*time.Minute))
	h.putPlay(t, tempest, "The Tempest", 4, time.Now().Add(24*time.Hour))
	const stall = `{"categories": [{"key": "P"}], "areas": [{"key": "Booklet", "category": "P", "capacity": 100}]}`
	_, err := h.core.PutChart(t.Context(), "stall", client.Drawing(stall))
	succeeds(t, err)
	_, err = h.core.PutEvent(t.Context(), "house:programme", client.Settings{
		Chart: "stall", Name: new("Programme"), Currency: "CHF", Prices: map[string]int64{"P": 800}, State: "on_sale",
	})
	succeeds(t, err)
	makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "WELCOME", Percent: 2000})
	makeCode(t, h.db, &codes.Code{Kind: codes.GiftCard, Name: "LAZY-PRESENT", Amount: 5000, Currency: "CHF"})
	h.olga.open("/staff/sell")
	h.olga.sees("Programme")
	return h
}

// named returns the element with a label that only screen readers read.
func (b *plainBrowser) named(label string) *html.Node {
	b.t.Helper()
	found := b.all(func(n *html.Node) bool { has, _ := attribute(n, "aria-label"); return strings.HasPrefix(has, label) })
	if len(found) == 0 {
		b.t.Fatalf("%s has no %q: %s", b.at, label, b.page)
	}
	return found[0]
}

// button returns a button by the beginning of its text.
func (b *plainBrowser) button(text string) *html.Node {
	b.t.Helper()
	found := b.all(func(n *html.Node) bool { return n.Data == "button" && strings.HasPrefix(textOf(n), text) })
	if len(found) == 0 {
		b.t.Fatalf("%s has no price %q: %s", b.at, text, b.page)
	}
	return found[0]
}

func (b *plainBrowser) taps(prices ...string) {
	b.t.Helper()
	for _, text := range prices {
		b.use(b.button(text))
	}
}

// formWith returns what the till sends when a button is pressed.
func formWith(button *html.Node) url.Values {
	form := button
	for form.Data != "form" {
		form = form.Parent
	}
	values := valuesOf(form)
	name, _ := attribute(button, "name")
	value, _ := attribute(button, "value")
	values.Set(name, value)
	return values
}

// holdsOf returns the open holds of an event.
func (s *street) holdsOf(t *testing.T, event string) []client.Hold {
	t.Helper()
	page, err := s.core.Holds(t.Context(), event, client.ListQuery{}, client.Strong())
	succeeds(t, err)
	return page.Holds
}

func (s *street) heldSeats(t *testing.T, event string) (seats []string) {
	t.Helper()
	for _, h := range s.holdsOf(t, event) {
		for _, p := range h.Places {
			seats = append(seats, p.Seat)
		}
	}
	return slices.Sorted(slices.Values(seats))
}

const (
	adult   = "Category 1 Adult"
	student = "Category 1 Student"
	booked  = `select coalesce(sum(amount), 0) from payments where purchase = $1 and means != 'gift'`
)

func (h *house) booksAgree() {
	h.olga.t.Helper()
	h.olga.open("/staff/reports/comparison")
	h.olga.sees("agree to the cent")
}

func TestTwoTicketsTakeThreeTaps(t *testing.T) {
	h := openTill(t)
	o := h.olga
	o.taps(adult, adult)
	if holds := h.holdsOf(t, seagull); len(holds) != 1 || len(holds[0].Places) != 2 || !holds[0].Together {
		t.Errorf("the party does not sit together: %+v", holds)
	}
	again := formWith(o.button("Cash"))
	o.press("Cash")
	o.reads("Paid CHF 123.50", "Last sale: 2 tickets", "Tap a price once")
	o.press("200")
	o.reads("Change: CHF 76.50")
	o.press("Cash")
	o.take(o.http.PostForm(h.shop+"/staff/sell", again))
	o.reads("Paid CHF 123.50", "Tap a price once")
	o.open("/staff/till")
	o.reads("In the drawer: CHF 123.50")
	if sold := h.soldAt(t, seagull); sold != 2 {
		t.Errorf("%d seats are sold", sold)
	}
	h.booksAgree()
}

func TestOneFieldTakesAllTyping(t *testing.T) {
	h := openTill(t)
	o := h.olga
	o.entersRefused("WELCOME", "Choose the tickets first")
	o.enters("1")
	o.fill("Name", "Anna Muster")
	o.press("Card")
	earlier := "/staff/orders/" + o.tillState("last")
	h.awaitCopy(t, seagull)
	tickets, err := h.db.Texts(t.Context(), `select ticket from tickets`)
	succeeds(t, err)

	o.enters("2*4")
	o.enters("welcome")
	o.press("Waive")
	o.enters("lazy-present")
	o.reads("Promo code WELCOME −24.00", "−50.00", "2 tickets CHF 46.00")
	for _, text := range []string{tickets[0] + "/ABCDEFGHJKMNPQRS", "muster"} {
		if o.enters(text); o.at.Path != earlier {
			t.Errorf("%s leads to %s", text, o.at)
		}
		o.press("Till")
		o.reads("2 tickets CHF 46.00")
	}
	for text, why := range map[string]string{
		"0*4": "1 to 99 times", "100*4": "1 to 99 times", "99999999999999999999*4": "1 to 99 times", "77": "no such button",
		"4006381333931": "is no code", "<b>": "“<b>” is no code", strings.Repeat("x", 301): "at most 300", "=5": "not paid in cash",
	} {
		o.entersRefused(text, why)
		o.reads("2 tickets CHF 46.00")
	}

	const balance = `select balance from codes where kind = 'gift_card'`
	h.run(t, "the gift card follows the total", func(t *testing.T) {
		o.use(o.named("Remove Stalls"))
		o.reads("−48.00", "1 ticket CHF 0.00")
		h.becomes(t, 200, balance)
		o.taps(adult)
		o.reads("−50.00", "2 tickets CHF 46.00")
	})
	h.run(t, "each can be taken out again", func(t *testing.T) {
		o.use(o.named("Remove the gift card"))
		o.reads("2 tickets CHF 96.00")
		h.becomes(t, 5000, balance)
		o.use(o.named("Remove the promo code"))
		o.press("Charge it")
		o.reads("2 tickets CHF 123.50")
		h.becomes(t, 0, `select used from codes where kind = $1`, codes.Plain)
	})
	h.run(t, "a scan among the other dates is no search, and stays out of the address", func(t *testing.T) {
		o.press("Other dates")
		o.enters("LAZY-PRESENT")
		o.reads("2 tickets CHF 73.50")
		o.use(o.named("Remove the gift card"))
		if o.enters(tickets[0] + "/ABCDEFGHJKMNPQRS"); o.at.Path != earlier {
			t.Errorf("a ticket leads to %s", o.at)
		}
		o.press("Till")
	})
	h.run(t, "a code's link is pasted", func(t *testing.T) {
		makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "FRÜHLING", Percent: 1000})
		o.enters(h.shop + "/c/" + url.PathEscape("FRÜHLING"))
		o.reads("2 tickets CHF 111.50")
		o.use(o.named("Remove the promo code"))
	})
	h.run(t, "a scanner of another country reads a gift card", func(t *testing.T) {
		swapsYAndZ := func(k string) bool { return strings.Contains(k, "xzy") }
		keyboard := []rune(scancode.Keyboards()[slices.IndexFunc(scancode.Keyboards(), swapsYAndZ)])
		o.enters(strings.Map(func(r rune) rune { return keyboard[strings.IndexRune(scancode.Alphabet, r)] }, "LAZY-PRESENT"))
		o.reads("2 tickets CHF 73.50")
	})
	h.run(t, "the history says who waived the fee", func(t *testing.T) {
		o.press("Waive")
		o.press("Cash")
		o.reads("Paid CHF 70.00")
		o.press("The order")
		o.reads("Booking fee waived", "olga")
		h.booksAgree()
	})
}

func TestTheTillSellsOnlyWhatItShowed(t *testing.T) {
	h := openTill(t)
	o := h.olga
	h.run(t, "an old total", func(t *testing.T) {
		o.taps(adult)
		other := o.tab(h.street, "/staff/sell")
		o.taps(adult)
		other.pressRefused("Cash", http.StatusConflict, "If you have taken CHF 63.50, hand it back")
		other.reads("2 tickets CHF 123.50")
		h.becomes(t, 0, booked, o.tillState("cart"))
	})
	h.run(t, "other seats for the same total", func(t *testing.T) {
		other := o.tab(h.street, "/staff/sell")
		o.use(o.named("Remove Stalls"))
		o.picks("B-3-1")
		o.reads("2 tickets CHF 123.50")
		other.pressRefused("Card", http.StatusConflict, "Nothing is booked")
		other.press("Card")
		other.reads("Paid CHF 123.50")
		o.fill("Seats", "B-3-2")
		o.pressRefused("Add to the cart", http.StatusConflict, "was sold or cleared")
	})
	h.run(t, "another tab has sold the cart in another way", func(t *testing.T) {
		o.open("/staff/sell")
		o.taps(adult)
		other := o.tab(h.street, "/staff/sell")
		o.press("Card")
		other.pressRefused("Cash", http.StatusConflict, "If you have taken CHF 63.50, hand it back")
	})
	h.run(t, "a caller's cart does not come back to the till", func(t *testing.T) {
		o.taps("Premium Adult")
		cart := o.tillState("cart")
		o.sendsLink("Name", "Carl", "Email", "carl@buyer.test")
		mail := h.mail(t, "carl@buyer.test", "Your reservation").Text
		if !regexp.MustCompile(`(?s)The Seagull.*\d\d:\d\d.*Row \d.*Total.*78\.50`).MatchString(mail) {
			t.Errorf("the mail does not say what is to be paid: %s", mail)
		}
		link := regexp.MustCompile(`http\S+/o/\S+`).FindString(mail)
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'pay' and busy = 0`, cart)
		carl := newBuyer(t).get(link)
		carl.take(carl.http.PostForm(h.shop+carl.at.Path+"/update", nil))
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'cart'`, cart)
		o.open("/staff/sell")
		o.reads("Tap a price once")
		carl.take(carl.http.PostForm(h.shop+carl.at.Path+"/leave", nil))
	})
	h.run(t, "a gift card pays no more than the seats that are left", func(t *testing.T) {
		o.open("/staff/sell")
		o.taps(adult, "Add-ons Programme")
		o.enters("lazy-present")
		succeeds(t, h.core.Release(t.Context(), seagull, h.holdsOf(t, seagull)[0].Hold))
		o.pressRefused("Cash", http.StatusConflict, "If you have taken CHF 21.50, hand it back")
		o.reads("−8.00", "1 ticket CHF 0.00")
		o.press("Clear cart")
	})
	h.run(t, "the seats are gone", func(t *testing.T) {
		o.open("/staff/sell")
		o.taps(adult, adult)
		cart, seats := o.tillState("cart"), h.heldSeats(t, seagull)
		succeeds(t, h.core.Release(t.Context(), seagull, h.holdsOf(t, seagull)[0].Hold))
		_, err := h.core.Sell(t.Context(), seagull, client.SaleRequest{Selection: client.Selection{Seats: seats}})
		succeeds(t, err)
		o.refusedWith = http.StatusConflict
		o.press("Cash")
		o.refusedWith = 0
		o.reads("Nothing is booked. If you have taken CHF 123.50, hand it back", "Tap a price once")
		h.becomes(t, 0, `select count(*) from payments where purchase = $1`, cart)
	})
	h.run(t, "the cart's time has run out", func(t *testing.T) {
		o.taps(adult)
		cart := o.tillState("cart")
		succeeds(t, h.db.ExecTx(`update purchases set due = 1, pay_until = 1 where purchase = $1`, cart))
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'failed'`, cart)
		o.pressRefused("Cash", http.StatusConflict, "If you have taken CHF 63.50, hand it back")
		h.becomes(t, 0, booked, cart)
	})
	h.run(t, "a tap that is sent many times counts once", func(t *testing.T) {
		for count := range 3 {
			form := formWith(o.button(adult))
			var all sync.WaitGroup
			for range 4 {
				all.Go(func() {
					if answer, err := o.http.PostForm(h.shop+"/staff/sell", form); err == nil {
						_ = answer.Body.Close()
					}
				})
			}
			all.Wait()
			o.take(o.http.PostForm(h.shop+"/staff/sell", form))
			if seats := h.heldSeats(t, seagull); len(seats) != count+1 {
				t.Fatalf("%d taps hold %v", count+1, seats)
			}
		}
		o.press("Cash")
		o.reads("Paid CHF 183.50")
	})
}

func TestTheTillKeepsAPartyTogether(t *testing.T) {
	h := openTill(t)
	o := h.olga
	var others []string
	for seat := 1; seat <= 20; seat++ {
		if others = append(others, fmt.Sprint("B-4-", seat)); !slices.Contains([]int{5, 6, 15}, seat) {
			others = append(others, fmt.Sprint("B-3-", seat))
		}
	}
	_, err := h.core.Sell(t.Context(), seagull, client.SaleRequest{Selection: client.Selection{Seats: others}, Override: true})
	succeeds(t, err)
	o.taps(adult, student)
	has := func(want ...string) {
		t.Helper()
		if seats := h.heldSeats(t, seagull); !slices.Equal(seats, want) {
			t.Fatalf("%v are held, want %v", seats, want)
		}
	}
	has("B-3-5", "B-3-6")
	o.fill("Scan or type", "4")
	o.pressRefused("Enter", http.StatusConflict, "not enough free seats side by side")
	has("B-3-5", "B-3-6")
	o.reads("2 tickets CHF 99.50")
	o.press("Take seats that are apart")
	has("B-3-15", "B-3-5", "B-3-6")
	o.reads("Sold out", "3 tickets CHF 159.50")

	o.picks("A-2-1=child")
	o.fill("Seats", "B-4-1")
	o.pressRefused("Add to the cart", http.StatusConflict, "not free")
	o.pressRefused("Cash", http.StatusUnprocessableEntity, "not in the cart yet")
	o.press("Best seats")
	o.taps("Premium Adult", "Premium Adult")
	if seats := h.heldSeats(t, seagull); len(seats) != 6 || !slices.Contains(seats, "A-2-1") {
		t.Errorf("%v are held", seats)
	}
	o.press("Clear cart")
	has()
}

func TestTheTillSellsTheWholeProgramme(t *testing.T) {
	day := time.Now().UTC().Day()
	h := openTill(t)
	o := h.olga
	shoptest.OpenSeason(t, h.core)
	h.run(t, "two dates and an add-on have one fee", func(t *testing.T) {
		o.taps(adult, "Add-ons Programme", "Add-ons Programme")
		o.open("/staff/sell?date=" + tempest)
		o.taps(student)
		o.reads("2 × Booklet 16.00", "Booking fees Waive 3.50", "4 tickets CHF 115.50")
		if time.Now().UTC().Day() == day { // else midnight has passed
			o.sees(`<small class="few">Tomorrow`)
		}
		o.press("Cash")
		if date := o.tillState("date"); date != seagull {
			t.Errorf("%s is chosen after the sale", date)
		}
	})
	h.run(t, "an add-on alone", func(*testing.T) {
		o.taps("Add-ons Programme")
		o.press("Card")
		o.reads("Paid CHF 8.00")
	})
	h.run(t, "an add-on from the other dates gets no discount either", func(*testing.T) {
		o.open("/staff/sell?date=house:programme")
		o.enters("1")
		o.entersRefused("WELCOME", "This code")
		o.reads("1 ticket CHF 8.00")
		o.press("Clear cart")
	})
	h.run(t, "a subscription", func(t *testing.T) {
		o.press("Other dates")
		o.enters("TEMPÉST")
		o.says("The Tempest").lacks("Opening night")
		o.press("Other dates")
		o.sees("%2Fseason%2F")
		o.use(o.all(func(n *html.Node) bool { to, _ := attribute(n, "href"); return strings.Contains(to, "season") })[0])
		o.enters("3*1")
		o.use(o.named("Remove A"))
		each := int64(len(shoptest.Season)) * 25
		o.reads(fmt.Sprintf("2 tickets CHF %d.00", 2*each))
		o.fill("Scan or type", "99*1")
		o.pressRefused("Enter", http.StatusConflict, "This selection is not possible")
		o.reads(fmt.Sprintf("2 tickets CHF %d.00", 2*each))
		o.press("Cash")
		for _, event := range shoptest.Season {
			if sold, held := h.soldAt(t, event), h.heldSeats(t, event); sold != 2 || len(held) > 0 {
				t.Errorf("%s: %d seats are sold, and %v held", event, sold, held)
			}
		}
	})
	h.run(t, "a subscription without a group", func(t *testing.T) {
		shows := []string{"hamlet", "lear"}
		h.putShows(t, shows...)
		o.subscription("", "Spring", "20", shows...)
		h.awaitSubscription(t, "Spring", 2)
		_, err := h.core.Sell(t.Context(), "lear", client.SaleRequest{Selection: client.Selection{Seats: []string{"A-9-1"}}})
		succeeds(t, err)
		has := func(count int) {
			t.Helper()
			if first, second := h.heldSeats(t, "hamlet"), h.heldSeats(t, "lear"); len(first) != count || !slices.Equal(first, second) {
				t.Errorf("%v and %v are held, want %d", first, second, count)
			}
		}
		o.open("/staff/sell?view=dates&find=spring")
		o.use(o.all(func(n *html.Node) bool { return n.Data == "a" && strings.Contains(textOf(n), "Spring") })[0])
		o.enters("1")
		o.enters("2*1")
		has(3)
		o.use(o.named("Remove A"))
		o.picks("A-9-2")
		o.fill("Seats", "A-9-1")
		o.pressRefused("Add to the cart", http.StatusConflict, "Sorry, someone else has just taken these tickets")
		has(3)
		o.press("Best seats")
		o.use(o.named("Remove A · Row 9 · Seat 2"))
		o.reads("2 performances", "2 tickets CHF 151.00")
		o.press("Cash")
		if has(0); h.soldAt(t, "hamlet") != 2 || h.soldAt(t, "lear") != 3 {
			t.Error("other seats are sold")
		}
	})
	h.run(t, "a till that begins without the fee", func(*testing.T) {
		o.open("/staff/till")
		o.fill("Begin each sale without the booking fee", "")
		o.press("Use this till")
		o.press("Till")
		o.taps(adult)
		o.reads("1 ticket CHF 60.00")
		o.press("Cash")
		h.booksAgree()
	})
	h.run(t, "the date that has begun stays chosen for half an hour", func(t *testing.T) {
		for _, c := range []struct {
			since time.Duration
			want  string
		}{{20 * time.Minute, seagull}, {40 * time.Minute, tempest}} {
			begins := time.Now().Add(-c.since)
			_, err := h.core.PatchEvent(t.Context(), seagull, client.Settings{StartsAt: &begins, Name: new(c.since.String())})
			succeeds(t, err)
			o.open("/staff/sell?view=dates")
			o.sees(c.since.String())
			o.open("/staff/sell?view=dates") // the cached events may have expired in the middle of that page
			if date := o.tillState("date"); date != c.want {
				t.Errorf("after %s, %s is chosen", c.since, date)
			}
		}
	})
}

// awaitsSale opens the till again while its last sale is under way, as its script does, and then reads a text.
func (b *plainBrowser) awaitsSale(text string) {
	b.t.Helper()
	waits := func() bool { return strings.Contains(b.page, "data-waits") }
	poll.Until(b.t, func() error {
		if waits() {
			b.get(b.at.String())
		}
		return poll.Expect(!waits(), "the sale still waits: %s", b.page)
	})
	b.reads(text)
}

func TestAnExchangeComesIntoTheTillsCart(t *testing.T) {
	h := openTill(t)
	o := h.olga
	o.picks("B-3-1, B-3-2, B-3-3, B-3-4")
	o.fill("Name", "Anna Muster")
	o.press("Cash")
	exchanges := func(seat string) {
		o.t.Helper()
		o.enters("muster")
		o.fill("Stalls · Row 3 · Seat "+seat, "")
		o.press("Exchange these tickets")
	}
	h.run(t, "only the ticked tickets are exchanged", func(*testing.T) {
		o.enters("muster")
		order := o.at.Path
		o.pressRefused("Exchange these tickets", http.StatusUnprocessableEntity, "at least one ticket")
		o.fills("Stalls · Row 3 · Seat 1", "", "Stalls · Row 3 · Seat 3", "")
		o.press("Exchange these tickets")
		o.says("Row 3 · Seat 1").says("Row 3 · Seat 3").lacks("Seat 2")
		o.taps("Premium Adult", "Premium Adult")
		o.reads("Exchange −120.00", "2 tickets CHF 30.00")
		o.press("Clear cart")
		o.open(order)
		o.press("Exchange")
		o.taps("Premium Adult")
		o.reads("Exchange −243.50", "Back to the customer 165.00")
		o.press("Clear cart")
	})
	h.run(t, "the customer pays the difference", func(*testing.T) {
		o.taps("Premium Adult")
		exchanges("1")
		o.pressRefused("Cash", http.StatusUnprocessableEntity, "not in the cart yet")
		o.press("Add the exchange to this cart")
		o.reads("Row 3 · Seat 1", "Exchange −60.00", "1 ticket CHF 15.00")
		o.pressRefused("Cash", http.StatusUnprocessableEntity, "“Why” is empty")
		o.fills("Why", "Nearer", "Name", "")
		o.press("Cash")
		o.awaitsSale("Paid CHF 15.00")
		o.lacks("Refund CHF")
	})
	h.run(t, "an even exchange", func(*testing.T) {
		exchanges("3")
		o.taps(adult)
		o.fills("Why", "Nearer", "Name", "")
		o.press("Cash")
		o.awaitsSale("Paid CHF 0.00")
	})
	h.run(t, "an exchange is left", func(t *testing.T) {
		exchanges("2")
		o.taps(adult)
		o.press("Clear cart")
		o.lacks("Seat 2")
	})
	h.run(t, "a ticket that is refunded meanwhile pays nothing", func(t *testing.T) {
		o.picks("B-4-1, B-4-2")
		o.press("Card")
		order := o.tillState("last")
		o.press("The order")
		o.fill("Stalls · Row 4 · Seat 1", "")
		o.press("Exchange these tickets")
		o.taps("Premium Adult")
		other := o.tab(h.street, "/staff/orders/"+order)
		other.fills("Stalls · Row 4 · Seat 1", "", "Why", "Ill")
		other.press("Refund")
		other.press("Yes, refund")
		cart := o.tillState("cart")
		o.fill("Why", "Nearer")
		o.press("Card")
		o.awaitsSale("Nothing was sold. Hand back CHF 15.00")
		h.becomes(t, 0, `select count(*) from payments where purchase = $1 and means = 'credit'`, cart)
	})
	isRefused := func(t *testing.T, form url.Values, what string) {
		t.Helper()
		if status := o.status(o.http.PostForm(h.shop+"/staff/sell", form)); status != http.StatusConflict {
			t.Errorf("%s is answered with %d", what, status)
		}
	}
	h.run(t, "the customer gets the difference", func(t *testing.T) {
		exchanges("2")
		o.open("/staff/sell?" + strings.Replace(o.at.RawQuery, "seagull", "tempest", 1))
		o.taps(student)
		o.reads("Back to the customer 24.00", "1 ticket CHF 0.00")
		o.fill("Why", "Another day")
		o.press("Cash")
		o.awaitsSale("To refund: CHF 24.00")
		again, other := formWith(o.button("Refund CHF 24.00 by card")), formWith(o.button("Refund CHF 24.00 by card"))
		other.Set("refund", strings.Replace(other.Get("refund"), "2400", "2500", 1))
		isRefused(t, other, "another sum")
		o.press("Refund CHF 24.00 in cash")
		o.awaitsSale("Refunded: CHF 24.00")
		isRefused(t, again, "a second refund")
		o.press("The order")
		h.becomes(t, 0, `select count(*) from mails where due is not null`)
		o.open(o.at.Path)
		o.lacks("not sent")
		o.open("/staff/till")
		o.reads("In the drawer: CHF 234.50")
		h.booksAgree()
	})
	cheaper := func(key string) {
		o.t.Helper()
		o.press("Exchange")
		o.taps(key)
		o.fill("Why", "Cheaper")
	}
	h.run(t, "a second exchange refunds what the first order was paid", func(*testing.T) {
		o.open("/staff/sell?date=" + seagull)
		o.taps("Premium Adult")
		o.press("Cash")
		for _, c := range [][2]string{{adult, "15.00"}, {student, "24.00"}} {
			o.press("The order")
			cheaper(c[0])
			o.reads("Back to the customer " + c[1])
			o.press("Cash")
			o.awaitsSale("To refund: CHF " + c[1])
			o.press("Refund CHF " + c[1] + " in cash")
			o.awaitsSale("Refunded: CHF " + c[1])
		}
		h.booksAgree()
	})
	h.run(t, "nothing goes back for a ticket that is refunded meanwhile", func(*testing.T) {
		o.open("/staff/sell?date=" + seagull)
		o.picks("A-2-19, A-2-20")
		o.press("Card")
		order := o.tillState("last")
		o.press("The order")
		o.fill("Stalls · Row 2 · Seat 19", "")
		o.press("Exchange these tickets")
		o.taps(student)
		o.reads("Back to the customer 39.00")
		other := o.tab(h.street, "/staff/orders/"+order)
		other.fills("Stalls · Row 2 · Seat 19", "", "Why", "Ill")
		other.press("Refund")
		other.press("Yes, refund")
		o.open(o.at.RequestURI())
		o.says("Only valid tickets").lacks("Back to the customer")
		o.press("Clear cart")
	})
	h.run(t, "a form that comes twice books one of two equal refunds", func(t *testing.T) {
		o.open("/staff/sell?date=" + seagull)
		o.taps(adult)
		o.press("Cash")
		for _, key := range []string{"Premium Adult", "Premium Student"} { // each order has taken 15.00 too much
			o.press("The order")
			cheaper(key)
			o.press("Cash")
			o.awaitsSale("CHF 15.00")
		}
		again := formWith(o.button("Refund CHF 15.00 in cash"))
		o.press("Refund CHF 15.00 in cash")
		o.awaitsSale("To refund: CHF 15.00")
		isRefused(t, again, "the first refund's form")
		o.press("Refund CHF 15.00 in cash")
		o.awaitsSale("Refunded: CHF 30.00")
		h.booksAgree()
	})
	h.run(t, "the refund is proposed in the way in which the customer paid", func(*testing.T) {
		for button, means := range map[string]string{"Cash": "cash", "Card": "terminal"} {
			o.open("/staff/sell?date=" + seagull)
			o.taps(adult)
			o.press(button)
			o.press("The order")
			cheaper(student)
			o.press("Cash")
			o.awaitsSale("To refund: CHF 24.00")
			o.says(`class="main" name="refund" value="` + means).says(`class="plainly" name="refund"`)
		}
	})
	h.run(t, "staff hand nothing back of what was paid online", func(t *testing.T) {
		berta := newBuyer(t).get(h.shop+"/e/"+seagull).send("type:adult", url.Values{"type:adult": {"1"}}).pay("berta")
		o.open("/staff/orders/" + berta.cartID())
		cheaper(student)
		o.reads("Refunded automatically 39.00")
		o.lacks("Back to the customer")
		o.press("Cash")
		o.awaitsSale("Paid CHF 0.00")
		o.lacks("Refund CHF")
	})
}

func TestAnInvoiceFromTheTillReachesItsCustomer(t *testing.T) {
	o := openOffice(t)
	purchase := o.holds("2")
	o.press("Invoice")
	o.fills("Name", "Frau Lehmann", "Language", "German")
	o.fillAddress("Schule Rain", "Dorfstrasse 3", "3073", "Gümligen", "CH")
	o.press("Make the invoice")
	o.reads("sent to nobody")
	o.press("No, go back")
	o.fill("Email", "rain@school.test")
	o.press("Make the invoice")
	o.reads("Invoiced CHF 25.00")
	o.mailSays(&class{mail: "rain@school.test"}, "Rechnung 1")
	o.open("/staff/orders/" + purchase)
	o.reads("Frau Lehmann")

	old := o.holds("1") // as a release's page sends it
	o.take(o.http.PostForm(o.street.shop+"/staff/orders/"+old+"/invoice", url.Values{
		"to_name": {"Firm"}, "to_postcode": {"3000"}, "to_town": {"Bern"}, "to_country": {"CH"}, "mail": {"firm@buyer.test"},
	}))
	o.reads("Invoiced CHF 12.50")

	paid := "/staff/orders/" + o.holds("1")
	o.press("Cash")
	for range 2 { // the form of a paid order's invoice is sent twice
		o.take(o.http.PostForm(o.street.shop+paid+"/invoice", url.Values{
			"to_name": {"Firm"}, "to_postcode": {"3000"}, "to_town": {"Bern"}, "to_country": {"CH"},
		}))
		if o.at.Path != paid {
			t.Errorf("it leads to %s", o.at)
		}
	}
}

func TestTheTillOfAKeyShowsOnlyItsEvents(t *testing.T) {
	h := openTill(t)
	h.olga.taps(adult)
	h.olga.fill("Name", "Anna Muster")
	h.olga.press("Cash")
	h.olga.taps(adult)
	theirs, last := formWith(h.olga.button("Cash")), h.olga.tillState("last")
	makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "GULLS", Scope: seagull, Percent: 1000})

	pia := h.signIn(t, "/staff/sell", h.keyFor(t, "pia", []string{tempest}, "box_office"))
	for _, query := range []string{"view=dates", "cart=" + theirs.Get("cart"), "cart=" + last, "last=" + last, ""} {
		pia.open("/staff/sell?" + query)
		pia.says("The Tempest").lacks("Seagull").lacks("Programme").lacks("63.50")
	}
	pia.taps(adult)
	for _, text := range []string{"muster", last, "GULLS"} {
		pia.entersRefused(text, "is no code")
	}
	own := formWith(pia.button(adult))
	own.Set("date", seagull)
	for _, form := range []url.Values{theirs, own} {
		if status := pia.status(pia.http.PostForm(h.shop+"/staff/sell", form)); status != http.StatusNotFound {
			t.Errorf("%s is answered with %d", form.Encode(), status)
		}
	}
	if seats := h.heldSeats(t, seagull); len(seats) != 1 || h.soldAt(t, seagull) != 1 {
		t.Errorf("%v are held", seats)
	}
}

func TestARefusedCurrencyCostsTheTillNoSeat(t *testing.T) {
	h := openTill(t)
	o := h.olga
	h.putEvent(t, "euro", func(s *client.Settings) { s.Currency = "EUR" })
	o.taps(adult)
	o.open("/staff/sell?date=euro")
	o.fill("Scan or type", "1")
	o.pressRefused("Enter", http.StatusConflict, "cart first")
	o.reads("1 ticket CHF 63.50")
	o.lacks("not held any more")
	if held := h.holdsOf(t, "euro"); len(held) > 0 {
		t.Errorf("%+v are held", held)
	}

	succeeds(t, h.core.Release(t.Context(), seagull, h.holdsOf(t, seagull)[0].Hold))
	o.open("/staff/sell?date=" + tempest)
	o.taps(student)
	o.reads("not held any more", "1 ticket CHF 39.50")
}

func TestTheTillTakesThePaymentFormsOfAReleasedShop(t *testing.T) {
	h := openTill(t)
	o := h.olga
	send := func(path, form string) {
		values, err := url.ParseQuery(form)
		succeeds(t, err)
		o.take(o.http.PostForm(h.shop+"/staff/"+path, values))
	}
	for _, id := range []string{"left", "paid"} {
		send("events/"+seagull+"/sell", "id="+id+"&places=&type:adult=1&type:student=1&type:child=&category=1&language=en")
	}
	send("orders/left/pay", "sum=9950&pay=leave")
	send("orders/paid/pay", "sum=9950&pay=gift&card=lazy-present")
	send("orders/paid/pay", "sum=4950&pay=cash&given=100")
	o.reads("Change: CHF 50.50")
	h.becomes(t, 4950, booked, "paid")
	if seats := h.heldSeats(t, seagull); len(seats) > 0 {
		t.Errorf("%v are held", seats)
	}
	o.open("/staff/orders/paid/sold?given=5000")
	o.reads("Change: CHF 0.50")

	const buyer = "&given=&card=&name=Carl&mail=carl@buyer.test&language=de&minutes=120"
	for _, id := range []string{"card", "comp", "link"} {
		send("events/"+seagull+"/sell", "id="+id+"&places=&type:adult=1&category=&language=en")
		o.open("/staff/orders/" + id + "/pay")
		o.reads("1 ticket CHF 78.50")
	}
	send("orders/card/pay", "sum=7850&pay=terminal"+buyer)
	o.reads("Card CHF 78.50")
	send("orders/comp/pay", "sum=7850&pay=free"+buyer)
	o.press("Yes, issue comps")
	o.reads("Paid CHF 0.00")
	send("orders/link/pay", "sum=7850&pay=link"+buyer)
	o.reads("The customer pays here")

	send("orders/card/exchange/"+seagull, "id=instead&places=A-2-19, A-2-20=child&type:adult=&category=&language=de")
	o.reads("Exchange −78.50", "2 tickets CHF 35.00")
	send("orders/instead/pay", "sum=3500&pay=cash&why=Nearer"+buyer)
	o.awaitsSale("Paid CHF 35.00")
	h.booksAgree()
}
