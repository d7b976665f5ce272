//go:build peers

package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/poll"
)

const seatPrice = 50_00 // of a gift card, too

// story is what a guest does, in two halves between which a backup may fall.
type story struct {
	title         string
	first, second func(*guest)
}

var stories = []story{
	{"card", (*guest).chooseSeats, (*guest).payByCard},
	{"paying", func(g *guest) { g.chooseSeats(); g.checkOut() }, (*guest).enterCard},
	{"return", (*guest).buySeats, (*guest).returnToCard},
	{"lines", func(g *guest) { g.chooseSeats(); g.chooseAt(shoptest.Parking); g.payByCard() }, (*guest).returnToCard},
	{"exchange", (*guest).buySeats, (*guest).exchangeOne},
	{"transfer", (*guest).buySeats, (*guest).passOneOn},
	{"till", (*guest).goToTill, (*guest).payCash},
	{"gift", (*guest).buyGift, func(g *guest) { g.chooseAt(shoptest.Parking); g.redeem(g.gift).confirms(g.name) }},
	{"giftback", (*guest).payWithGiftAndCard, func(g *guest) { g.returnToCard(); g.returnOne() }},
	{"invoice", (*guest).orderOnInvoice, (*guest).payInvoice},
	{"creditnote", (*guest).orderOnInvoice, func(g *guest) { g.returnOne(); g.sees("Credit note"); g.owes -= seatPrice }},
}

// guest is a browser that lives through a story, and remembers what the shop has shown to it.
type guest struct {
	*plainBrowser
	story
	d          *drill
	name       string
	isFinished bool
	isHeard    bool // the story is over, and is being judged
	// isForgotten says that neither the cluster nor the database may know the end of the story.
	isForgotten bool

	links    map[string]string // by purchase
	seen     map[string]*seenTicket
	invoices [][]string // matches of invoiceLink
	gifts    map[string]bool

	gift, reference string
	statement       string // the bank's file with the guest's transfer
	owes            int64  // for the invoice with that reference
	outside         int64  // the most that the guest may have paid, or promised, without a card
}

type seenTicket struct {
	purchase           string
	isForgotten        bool // its sale may be
	isOffered, isEnded bool // the guest has asked to give it up, and has seen that happen
}

func (d *drill) newGuest(s story, timing string) *guest {
	g := &guest{
		plainBrowser: &plainBrowser{buyer: newBuyer(d.t), shop: "http://" + d.shops[len(d.guests)%2].address},
		story:        s, d: d, name: fmt.Sprint(s.title, "-", timing, "-", len(d.guests)),
		links: map[string]string{}, seen: map[string]*seenTicket{}, gifts: map[string]bool{},
	}
	g.http.Transport, d.guests = g, append(d.guests, g)
	return g
}

func (g *guest) begin() { g.first(g) }
func (g *guest) end()   { g.second(g); g.isFinished = true }
func (g *guest) live()  { g.begin(); g.end() }

// until waits for a condition. The disaster ends the guest's story here.
func (g *guest) until(what string, is func() bool) {
	poll.Until(g.t, func() error {
		if g.d.isDown.Load() {
			runtime.Goexit()
		}
		return poll.Expect(is(), "%s waits in vain for %s", g.name, what)
	}, poll.Every(50*time.Millisecond))
}

// RoundTrip repeats a request until the shop has time for it, and notes what the answer shows.
func (g *guest) RoundTrip(r *http.Request) (answer *http.Response, err error) {
	if g.d.recovered.IsZero() {
		g.isForgotten = g.d.isForgetting.Load()
	}
	var page []byte
	g.until(r.URL.Path, func() bool {
		again := r.Clone(r.Context())
		if r.GetBody != nil {
			again.Body, _ = r.GetBody() // it is in memory
		}
		if answer, err = http.DefaultTransport.RoundTrip(again); err == nil {
			page, err = io.ReadAll(answer.Body)
			_ = answer.Body.Close()
		}
		return err == nil && answer.StatusCode != http.StatusServiceUnavailable && answer.StatusCode != http.StatusConflict
	})
	answer.Body = io.NopCloser(bytes.NewReader(page))
	if link := orderPath.FindStringSubmatch(r.URL.Path); link != nil {
		g.links[link[1]] = link[0]
		g.note(link[1], string(page))
	}
	return answer, nil
}

var (
	orderPath        = regexp.MustCompile(`^/o/(\w+)\.[^/]+$`)
	invoiceLink      = regexp.MustCompile(`/o/(\w+)\.[^/"]+/invoices/(\d+)"`)
	invoiceReference = regexp.MustCompile(`Reference: ([^<]+)`)
)

func (g *guest) note(purchase, page string) {
	g.invoices = append(g.invoices, invoiceLink.FindAllStringSubmatch(page, -1)...)
	for _, code := range cardCode.FindAllString(page, -1) {
		g.gifts[code] = true
	}
	for _, name := range (&buyer{page: page}).tickets() {
		if g.seen[name] == nil && !g.isHeard {
			g.seen[name] = &seenTicket{purchase: purchase, isForgotten: g.isForgotten}
		}
	}
}

func (g *guest) chooseSeats() {
	g.get(g.shop+"/e/"+shoptest.Event).send("quantity", url.Values{"quantity": {"2"}}).sees("Your cart")
}

func (g *guest) chooseAt(event string) {
	g.get(g.shop+"/e/"+event).send(`name="where"`, url.Values{"where": {"area:Parking"}, "quantity": {"1"}}).
		sees("Your cart")
}

func (g *guest) checkOut() { g.sees("checkout").send("checkout", who(g.name)).goToPayment() }

func (g *guest) enterCard() {
	g.send("card", url.Values{"card": {fakestripe.Good}}).sees(`class="ticket"`)
	g.until("the capture", func() bool { return g.d.bank.Books()[g.cartID()].Captured > 0 })
}

func (g *guest) payByCard() { g.checkOut(); g.enterCard() }
func (g *guest) buySeats()  { g.chooseSeats(); g.payByCard() }

func (g *guest) buyGift() {
	g.chooseAt(giftEvent)
	g.payByCard()
	g.gift = cardCode.FindString(g.sees("Balance").page)
}

func (g *guest) payWithGiftAndCard() {
	g.buyGift()
	g.chooseSeats()
	g.redeem(g.gift).sees("Pay " + chf("50.00"))
	g.payByCard()
}

// giveUp does something with the order's first ticket, and waits until the order no longer has it.
func (g *guest) giveUp(do func(ticket string)) {
	order, name := g.at.Path, g.sees(`class="ticket"`).tickets()[0]
	g.seen[name].isOffered = true
	do(name)
	g.until("the end of "+name, func() bool { return !strings.Contains(g.get(order).sees(`class="manage"`).page, name) })
	g.seen[name].isEnded = true
}

func (g *guest) returnOne() { g.giveUp(func(name string) { g.giveBack(name) }) }

func (g *guest) returnToCard() {
	g.returnOne()
	g.until("the refund", func() bool { return g.d.bank.Books()[g.cartID()].Refunded > 0 })
}

func (g *guest) exchangeOne() {
	g.giveUp(func(name string) {
		g.exchanges("", name).send("quantity", url.Values{"quantity": {"2"}})
		g.payByCard()
	})
}

func (g *guest) passOneOn() {
	g.giveUp(func(name string) {
		g.get(g.send("Create a link", url.Values{"ticket": {name}}).link("/take/"))
		purchase, _, _ := strings.Cut(hidden.FindStringSubmatch(g.page)[2], ".")
		g.links[purchase] = "" // the disaster may take the answer
		g.send("Accept the tickets", who(g.name)).sees(`class="ticket"`)
	})
}

func (g *guest) signIn() {
	g.take(g.http.PostForm(g.shop+"/staff/sign-in", url.Values{"key": {g.d.staffKey}}))
}

func (g *guest) goToTill() {
	g.signIn()
	g.links[g.holds("2")] = ""
}

func (g *guest) payCash() {
	g.outside = 2 * seatPrice
	g.press("Cash")
	g.press("The order")
	g.press("As the customer sees it")
	g.sees(`class="ticket"`)
}

func (g *guest) orderOnInvoice() {
	g.outside = 2 * seatPrice
	g.chooseSeats()
	g.redeem("schools").send("by=bank", bankBuyer(g.name)).sees("Reference: ")
	g.reference, g.owes = invoiceReference.FindStringSubmatch(g.page)[1], g.outside
}

func (g *guest) importStatement() {
	g.signIn()
	kind, file := bankForm(g.t, g.statement)
	g.take(g.http.Post(g.shop+"/staff/bank", kind, bytes.NewReader(file)))
}

func (g *guest) payInvoice() {
	order := g.at.Path
	g.statement = statement(fmt.Sprint(g.owes/100, ".00"), g.reference)
	g.importStatement()
	g.until("the codes of a paid invoice", func() bool { return strings.Contains(g.get(order).page, ticketCode) })
	g.owes = 0
}
