//go:build peers

package operations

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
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
	{"reserved", (*guest).reserveAtTill, (*guest).payReserved},
	{"kept", (*guest).leaveReserved, (*guest).openOrder},
	{"imported", (*guest).moveInPaid, (*guest).lookAtImported},
	{"importedunpaid", (*guest).moveInReserved, (*guest).payReserved},
	{"gift", (*guest).buyGift, func(g *guest) { g.chooseAt(shoptest.Parking); g.Redeem(g.gift).Confirms(g.name) }},
	{"giftback", (*guest).payWithGiftAndCard, func(g *guest) { g.returnToCard(); g.returnOne() }},
	{"invoice", (*guest).orderOnInvoice, (*guest).payInvoice},
	{"creditnote", (*guest).orderOnInvoice, func(g *guest) { g.returnOne(); g.Sees("Credit note"); g.owes -= seatPrice }},
}

// guest is a browser that lives through a story, and remembers what the shop has shown to it.
type guest struct {
	*e2e.PlainBrowser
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

	order            string // the purchase that staff have reserved or imported
	oldFile, barcode string // from the old system
	staysReserved    bool   // it must outlast the disaster unpaid
}

type seenTicket struct {
	purchase           string
	isForgotten        bool // its sale may be
	isOffered, isEnded bool // the guest has asked to give it up, and has seen that happen
}

func (d *drill) newGuest(s story, timing string) *guest {
	g := &guest{
		PlainBrowser: &e2e.PlainBrowser{Buyer: e2e.NewBuyer(d.t), Shop: "http://" + d.shops[len(d.guests)%2].address},
		story:        s, d: d, name: fmt.Sprint(s.title, "-", timing, "-", len(d.guests)),
		links: map[string]string{}, seen: map[string]*seenTicket{}, gifts: map[string]bool{},
	}
	g.HTTP.Transport, d.guests = g, append(d.guests, g)
	return g
}

func (g *guest) begin() { g.first(g) }

func (g *guest) end() { g.second(g); g.isFinished = true }

func (g *guest) live() { g.begin(); g.end() }

// until waits for a condition. The disaster ends the guest's story here.
func (g *guest) until(what string, is func() bool) {
	poll.Until(g.T, func() error {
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
	for _, code := range e2e.CardCode.FindAllString(page, -1) {
		g.gifts[code] = true
	}
	for _, name := range (&e2e.Buyer{Page: page}).Tickets() {
		if g.seen[name] == nil && !g.isHeard {
			g.seen[name] = &seenTicket{purchase: purchase, isForgotten: g.isForgotten}
		}
	}
}

func (g *guest) chooseSeats() {
	g.Get(g.Shop+"/e/"+shoptest.Event).Send("quantity", url.Values{"quantity": {"2"}}).Sees("Your cart")
}

func (g *guest) chooseAt(event string) {
	g.Get(g.Shop+"/e/"+event).Send(`name="where"`, url.Values{"where": {"area:Parking"}, "quantity": {"1"}}).
		Sees("Your cart")
}

func (g *guest) checkOut() { g.Sees("checkout").Send("checkout", e2e.Who(g.name)).GoToPayment() }

func (g *guest) enterCard() {
	g.Send("card", url.Values{"card": {fakestripe.Good}}).Sees(`class="ticket"`)
	g.until("the capture", func() bool { return g.d.bank.Books()[g.CartID()].Captured > 0 })
}

func (g *guest) payByCard() { g.checkOut(); g.enterCard() }

func (g *guest) buySeats() { g.chooseSeats(); g.payByCard() }

func (g *guest) buyGift() {
	g.chooseAt(giftEvent)
	g.payByCard()
	g.gift = e2e.CardCode.FindString(g.Sees("Balance").Page)
}

func (g *guest) payWithGiftAndCard() {
	g.buyGift()
	g.chooseSeats()
	g.Redeem(g.gift).Sees("Pay " + e2e.Francs("50.00"))
	g.payByCard()
}

// giveUp does something with the order's first ticket, and waits until the order no longer has it.
func (g *guest) giveUp(do func(ticket string)) {
	order, name := g.At.Path, g.Sees(`class="ticket"`).Tickets()[0]
	g.seen[name].isOffered = true
	do(name)
	g.until("the end of "+name, func() bool { return !strings.Contains(g.Get(order).Sees(`class="manage"`).Page, name) })
	g.seen[name].isEnded = true
}

func (g *guest) returnOne() { g.giveUp(func(name string) { g.GiveBack(name) }) }

func (g *guest) returnToCard() {
	g.returnOne()
	g.until("the refund", func() bool { return g.d.bank.Books()[g.CartID()].Refunded > 0 })
}

func (g *guest) exchangeOne() {
	g.giveUp(func(name string) {
		g.Exchanges("", name).Send("quantity", url.Values{"quantity": {"2"}})
		g.payByCard()
	})
}

func (g *guest) passOneOn() {
	g.giveUp(func(name string) {
		g.Get(g.Send("Create a link", url.Values{"ticket": {name}}).Link("/take/"))
		purchase, _, _ := strings.Cut(e2e.Hidden.FindStringSubmatch(g.Page)[2], ".")
		g.links[purchase] = "" // the disaster may take the answer
		g.Send("Accept the tickets", e2e.Who(g.name)).Sees(`class="ticket"`)
	})
}

func (g *guest) signIn() {
	g.Take(g.HTTP.PostForm(g.Shop+"/staff/sign-in", url.Values{"key": {g.d.staffKey}}))
}

func (g *guest) goToTill() {
	g.signIn()
	g.links[g.Holds("2")] = ""
}

func (g *guest) payCash() {
	g.outside = 2 * seatPrice
	g.Press("Cash")
	g.Press("The order")
	g.Press("As the customer sees it")
	g.Sees(`class="ticket"`)
}

func (g *guest) orderOnInvoice() {
	g.outside = 2 * seatPrice
	g.chooseSeats()
	g.Redeem("schools").Send("by=bank", e2e.BankBuyer(g.name)).Sees("Reference: ")
	g.reference, g.owes = invoiceReference.FindStringSubmatch(g.Page)[1], g.outside
}

func (g *guest) importStatement() {
	g.signIn()
	kind, file := e2e.BankForm(g.T, g.statement)
	g.Take(g.HTTP.Post(g.Shop+"/staff/bank", kind, bytes.NewReader(file)))
}

func (g *guest) payInvoice() {
	order := g.At.Path
	g.statement = e2e.Statement(fmt.Sprint(g.owes/100, ".00"), g.reference)
	g.importStatement()
	g.until("the codes of a paid invoice", func() bool { return strings.Contains(g.Get(order).Page, e2e.TicketCode) })
	g.owes = 0
}
