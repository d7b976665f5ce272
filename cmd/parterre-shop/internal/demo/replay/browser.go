package replay

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/trace"
)

// AddressHeader tells the shop where a browser is, as a proxy does: shop and nodes limit what one address may ask for.
const AddressHeader = "X-Real-IP"

// browser is an event's page on a device. It runs no script, but asks for what the page's script would.
type browser struct {
	*player
	event    *Event
	bot      bool // a bot's waits are not measured, and it does not retry
	http     *http.Client
	from     string // its address
	known    bool   // it has the shop's scripts and the hall's drawing
	name     string // of the purchase that begins on the page; "" = the page has to be opened first
	token    string // of the seat map
	revision string // of the seat map that it shows
	quantity string // the field for the number of places: the first ticket type's, if there are some
	visit    *visit
}

// page is what the browser shows in the end, after all redirects. Without an answer it is empty.
type page struct {
	at     *url.URL
	status int
	header http.Header
	text   string
}

// Patterns that extract values from pages.
var (
	purchaseName = regexp.MustCompile(`name="id" value="([^"]+)"`)
	mapToken     = regexp.MustCompile(` token="([^"]+)"`)
	cartForm     = regexp.MustCompile(`action="([^"]+)/checkout"`)
	paymentLink  = regexp.MustCompile(`href="([^"]+/pay/[^"]+)"`)
	ticketName   = regexp.MustCompile(`name="ticket" value="([^"]+)"`)
	shownTicket  = regexp.MustCompile(`<li class="(ticket)"`) // its code may wait for answers to questions
	countField   = regexp.MustCompile(`name="(quantity|type:[^"]+)"`)
	picture      = regexp.MustCompile(`<img[^>]* src="(/[^"]+)"`)
	refresh      = regexp.MustCompile(`data-refresh="(\d+)"`)
)

func find(what *regexp.Regexp, in string) string {
	if found := what.FindStringSubmatch(in); found != nil {
		return found[1]
	}
	return ""
}

func (s *shopper) newBrowser(e *Event, v *visit) *browser {
	jar, _ := cookiejar.New(nil) // it never fails
	return &browser{player: s.player, event: e, visit: v, from: s.address, http: &http.Client{Transport: s.network, Jar: jar}}
}

func (b *browser) path() string { return "/e/" + url.PathEscape(b.event.Name) }

// open opens the event's page, and its seat map. The first time the browser loads the page's pictures, too.
func (b *browser) open() {
	shown := b.get(eventPage, b.path())
	b.name, b.token = find(purchaseName, shown.text), find(mapToken, shown.text)
	b.quantity = find(countField, shown.text)
	if !b.known {
		for _, found := range picture.FindAllStringSubmatch(shown.text, -1) {
			b.load(found[1])
		}
	}
	b.readMap()
}

// readMap reads what the map shows. The first time the browser has to load the scripts and the hall, too.
func (b *browser) readMap() {
	b.time(seatMap, func() {
		if !b.known {
			b.known = true
			for _, path := range []string{
				"/shop.css", "/shop.js", "/seatmap.js", b.event.api(), "/v1/charts/" + url.PathEscape(b.event.chart) + "/layout",
			} {
				b.load(path)
			}
		}
		b.revision = b.load(b.event.api() + "/seats").header.Get("Parterre-Revision")
	})
}

// followMap reads the changes of the seat map, as the open page does, until stop is called.
func (b *browser) followMap() (stop func()) {
	ctx, cancel := context.WithCancel(b.ctx)
	answer, err := b.do(ctx, &asked{method: http.MethodGet, address: b.event.api() + "/live?after=" + b.revision})
	if err != nil {
		b.countError(noAnswer)
		return cancel
	}
	if answer.StatusCode != http.StatusOK {
		b.countError(answer.StatusCode)
	}
	go func() {
		_, _ = io.Copy(io.Discard, answer.Body) // until it is stopped
		_ = answer.Body.Close()
	}()
	return cancel
}

// choose holds places, by the form or by the map, and returns the cart's address; "" = the places are not available.
func (b *browser) choose(r *trace.Record) (order string) {
	if b.name == "" {
		b.open()
	}
	if r.Way == trace.WayBest {
		wish := url.Values{b.quantity: {strconv.Itoa(int(r.Quantity))}}
		if len(r.Categories) > 0 && int(r.Categories[0]) < len(b.event.Categories) {
			wish.Set("where", "category:"+b.event.Categories[r.Categories[0]])
		}
		return b.begin(hold, wish)
	}
	places := b.event.choose(r, b.event.view(b.ctx, b.Core))
	if len(places.Seats)+len(places.Areas)+len(places.Tables) == 0 {
		return ""
	}
	body, _ := json.Marshal(places) // plain structs
	answer := b.request(hold, &asked{
		method: http.MethodPost, address: b.event.api() + "/holds", media: "application/json", body: body,
	})
	var held struct{ Hold string }
	if answer.status != http.StatusCreated || json.Unmarshal([]byte(answer.text), &held) != nil {
		return ""
	}
	return b.begin(cart, url.Values{"hold": {held.Hold}})
}

// begin sends the form of the event's page. A purchase begins once, so the page must be opened again for the next one.
func (b *browser) begin(step string, wish url.Values) (order string) {
	wish.Set("id", b.name)
	wish.Set("pass", b.visit.pass)
	b.name = ""
	b.time(step, func() { order = b.await(b.send(b.path(), wish), cartForm) })
	return order
}

// checkOut goes from the cart to the payment page, and returns its address; "" = it was too late.
func (b *browser) checkOut(order, mail string) (payment string) {
	b.time(checkout, func() {
		shown := b.send(order+"/checkout", url.Values{"name": {"Shopper"}, "mail": {mail}})
		payment = shown.at.String()
		if !strings.Contains(payment, "/pay/") { // the shop asks to wait for it
			payment = b.await(shown, paymentLink)
		}
	})
	return payment
}

// pay pays, and reports whether the buyer got tickets.
func (b *browser) pay(payment, card string) (hasTickets bool) {
	b.time(ticketPage, func() { hasTickets = b.await(b.send(payment, url.Values{"card": {card}}), shownTicket) != "" })
	return hasTickets
}

func (b *browser) leave(order string)     { b.send(order+"/leave", nil) }
func (b *browser) readOrder(order string) { b.get(orderPage, order) }

func (b *browser) giveBack(order string) {
	if name := find(ticketName, b.get(orderPage, order).text); name != "" {
		b.send(order+"/return", url.Values{"ticket": {name}})
	}
}

// maxRefresh is the longest refresh, in seconds, of a page that waits for the shop. Pages with a longer refresh
// only count down.
const maxRefresh = 5

// pagePatience is how long people look at a page that says that it goes on soon.
const pagePatience = 2 * time.Minute

// await reloads a page as often as the page asks, until the pattern matches; "" = it never will, or takes too long.
func (b *browser) await(shown *page, what *regexp.Regexp) string {
	for end := time.Now().Add(pagePatience); ; {
		if found := find(what, shown.text); found != "" {
			return found
		}
		seconds, err := strconv.Atoi(find(refresh, shown.text))
		if err != nil || seconds > maxRefresh || time.Now().After(end) || !b.sleep(time.Duration(seconds)*time.Second) {
			return ""
		}
		shown = b.get("", shown.at.String())
	}
}

// asked is a request of a browser.
type asked struct {
	method, address, media string
	body                   []byte
	isUnread               bool // all bytes of the answer are received, but neither unpacked nor kept
}

// load gets a file whose content no buyer needs, and returns a page without a text.
func (b *browser) load(address string) *page {
	return b.request("", &asked{method: http.MethodGet, address: address, isUnread: true})
}

func (b *browser) get(step, address string) *page {
	return b.request(step, &asked{method: http.MethodGet, address: address})
}

func (b *browser) send(address string, form url.Values) *page {
	return b.request("", &asked{
		method: http.MethodPost, address: address, media: "application/x-www-form-urlencoded", body: []byte(form.Encode()),
	})
}

// time measures what people wait for.
func (b *browser) time(step string, do func()) {
	if b.bot {
		step = ""
	}
	b.Result.time(step, do)
}

// attempts are how often people press a button before they give up.
const attempts = 5

// request sends a request, and retries until it is answered.
func (b *browser) request(step string, a *asked) (shown *page) {
	b.time(step, func() {
		for range attempts {
			shown = b.try(a)
			if shown.status < 500 && shown.status != http.StatusTooManyRequests || b.bot {
				return
			}
			b.countError(shown.status)
			if !b.sleep(time.Second) {
				return
			}
		}
	})
	return shown
}

// noAnswer stands for the status of an answer that did not come.
const noAnswer = 599

func (b *browser) try(a *asked) *page {
	shown := &page{at: &url.URL{}, status: noAnswer}
	answer, err := b.do(b.ctx, a)
	if err != nil {
		return shown
	}
	defer func() { _ = answer.Body.Close() }()
	var text []byte
	if a.isUnread {
		_, err = io.Copy(io.Discard, answer.Body)
	} else {
		text, err = io.ReadAll(answer.Body)
	}
	if err != nil {
		return shown
	}
	return &page{at: answer.Request.URL, status: answer.StatusCode, header: answer.Header, text: string(text)}
}

// do sends a request once, with the headers of a proxy and of the page's script.
func (b *browser) do(ctx context.Context, a *asked) (*http.Response, error) {
	address := a.address
	if strings.HasPrefix(address, "/") {
		address = b.Shop + address
	}
	request, err := http.NewRequestWithContext(ctx, a.method, address, bytes.NewReader(a.body))
	if err != nil {
		return nil, err
	}
	request.Header.Set(AddressHeader, b.from)
	if a.isUnread { // the transport sends the same header by itself, but then it unpacks the answer
		request.Header.Set("Accept-Encoding", "gzip")
	}
	if a.media != "" {
		request.Header.Set("Content-Type", a.media)
	}
	if b.token != "" && strings.HasPrefix(request.URL.Path, "/v1/") {
		request.Header.Set("Authorization", "Bearer "+b.token)
		if b.visit.pass != "" {
			request.Header.Set("Parterre-Pass", b.visit.pass)
		}
	}
	return b.http.Do(request)
}
