package main

import (
	"database/sql"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	anyTicketNumber = regexp.MustCompile(`([0-9A-Z]{26})-\d`)
	anyOrderLink    = regexp.MustCompile(`(?i)(?:/o/|%2Fo%2F)([0-9A-Z]{26})\.`)
)

// readWhole sends a request, and follows redirects within the shop. It returns the last status, and all that the
// answers reveal: their addresses, and the text of the last page or PDF file.
func (b *buyer) readWhole(method, address string, fields url.Values) (status int, text string) {
	b.t.Helper()
	body := fields.Encode()
	if method == http.MethodGet && body != "" {
		address, body = address+"?"+body, ""
	}
	request, err := http.NewRequestWithContext(b.t.Context(), method, address, strings.NewReader(body))
	succeeds(b.t, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	browser := *b.http
	browser.CheckRedirect = func(next *http.Request, before []*http.Request) error {
		text += next.URL.String() + "\n"
		if next.URL.Host != request.URL.Host || len(before) == 10 {
			return http.ErrUseLastResponse
		}
		return nil
	}
	answer, err := browser.Do(request)
	succeeds(b.t, err)
	defer func() { _ = answer.Body.Close() }()
	file, err := io.ReadAll(answer.Body)
	succeeds(b.t, err)
	if answer.Header.Get("Content-Type") == "application/pdf" {
		return answer.StatusCode, text + wordsOfPDF(b.t, file)
	}
	return answer.StatusCode, text + string(file)
}

// linkAudit opens the links of purchases, and compares what they show with the owners that the cluster names.
type linkAudit struct {
	*testing.T
	shop string
	db   *store.Store
	core *client.Client
}

// run opens every link of every purchase that has failed or expired, or has given or taken tickets. It returns how many
// of them name another purchase's order.
func (a *linkAudit) run() (namingOthers int) {
	ids, err := a.db.Texts(a.Context(), `select purchase from purchases
		where step = 'failed' or payer != '' or purchase in (select payer from purchases)`)
	succeeds(a.T, err)
	sales := &sale.Sale{Store: a.db}
	for _, id := range ids {
		p, err := sales.Find(a.Context(), id)
		succeeds(a.T, err)
		own, foreign := a.ticketsNamedBy(p)
		if len(foreign) > 0 {
			namingOthers++
		}
		values := map[string][]string{"{link}": {sales.Link(id, p.Edition)}, "{ticket}": foreign, "{number}": {"1"}}
		for _, route := range storefront.AllRoutes(&site.Server{}) {
			if !strings.HasPrefix(route.Pattern, "GET /o/{link}") {
				continue
			}
			for _, path := range fillWildcards(strings.TrimPrefix(route.Pattern, "GET "), values) {
				a.open(p, route.Pattern, path, own)
			}
		}
	}
	return namingOthers
}

// ticketsNamedBy returns the valid tickets of the orders that a purchase names, by whether the cluster has it as their
// buyer.
func (a *linkAudit) ticketsNamedBy(p *sale.Purchase) (own, foreign []string) {
	names, err := a.db.Texts(a.Context(), `select purchase from purchases where $1 in (purchase, joined)`, p.ID)
	succeeds(a.T, err)
	for _, part := range p.Parts() {
		if part.Hold == "" {
			continue
		}
		o, err := a.core.Order(a.Context(), part.Event, part.Hold)
		if code := client.CodeOf(err); code == client.CodeUnknownOrder || code == client.CodeInvalid {
			continue
		}
		succeeds(a.T, err)
		for _, place := range o.Places {
			if slices.Contains(names, o.Buyer) {
				own = append(own, place.Ticket)
			} else {
				foreign = append(foreign, place.Ticket)
			}
		}
	}
	return own, foreign
}

// open opens one link in a browser that has seen nothing else.
func (a *linkAudit) open(p *sale.Purchase, pattern, path string, own []string) {
	status, text := newBuyer(a.T).readWhole(http.MethodGet, a.shop+path, nil)
	isPDF := strings.HasSuffix(pattern, "/tickets.pdf")
	hasNothing := isPDF && len(own) == 0 || strings.HasSuffix(pattern, ".ics") && p.SoldAt == 0
	if hasNothing || strings.Contains(pattern, "{ticket}") {
		if status != http.StatusNotFound {
			a.Errorf("%s of a purchase in the step %s: %d, want 404", path, p.Step, status)
		}
		return
	}
	if status >= http.StatusInternalServerError {
		a.Errorf("%s: %d", path, status)
	}
	if isPDF && !p.HidesCodes() && !strings.Contains(text, own[0]) {
		a.Errorf("%s lacks its own ticket %s", path, own[0])
	}
	for _, number := range anyTicketNumber.FindAllStringSubmatch(text, -1) {
		if !slices.ContainsFunc(own, func(ticket string) bool { return strings.HasPrefix(ticket, number[1]) }) {
			a.Errorf("%s shows a ticket of the order %s, and owns %v", path, number[1], own)
		}
	}
	for _, link := range anyOrderLink.FindAllStringSubmatch(text, -1) {
		if link[1] != p.ID {
			a.Errorf("%s has the link of the purchase %s", path, link[1])
		}
	}
}

func orderOfTicket(number string) string {
	order, _, _ := strings.Cut(number, "-")
	return order
}

func openHouseWithWallets(t *testing.T) *house {
	google, err := wallet.ReadGoogle(newAccount(t), "3388")
	succeeds(t, err)
	return openHouse(t, func(c *config) { c.wallets = site.Wallets{Google: google, Apple: &wallet.Apple{}} })
}

func TestNamingAnOrderIsNotOwningIt(t *testing.T) {
	h := openHouseWithWallets(t)
	anna := newBuyer(t).buy(h.street, "anna", "4")
	annasPage, annasID, tickets := anna.at.String(), anna.cartID(), anna.tickets()
	annasOrder := orderOfTicket(tickets[0])

	offer := anna.send("Create a link", url.Values{"ticket": tickets[:1]}).link("/take/")
	first, second := newBuyer(t).get(offer), newBuyer(t).get(offer)
	if seen := offer + first.page; strings.Contains(seen, annasOrder) || strings.Contains(seen, annasID) {
		t.Errorf("%s reveals a number by which a gate finds the giver's other tickets", offer)
	}
	first.send("Accept the tickets", who("ben")).sees("Your tickets")
	second.send("Accept the tickets", who("eve")).sees("Order not completed").says("Somebody else was faster")

	chooser := newBuyer(t).get(h.shop + "/e/" + shoptest.Event)
	chooser.send("quantity", url.Values{"hold": {annasOrder}}).sees("Order not completed")

	// A link that names a ticket of another order, as after a recovery, begins no purchase.
	stale := h.shop + "/take/" + h.db.Link("take", annasID+"~"+first.tickets()[0])
	form := who("eve")
	form.Set("id", h.db.Link("begin", "STALE"))
	if _, text := newBuyer(t).readWhole(http.MethodPost, stale, form); !strings.Contains(text, "no longer available") {
		t.Errorf("a link with another order's ticket leads to %.300s", text)
	}

	audit := &linkAudit{t, h.shop, h.db, h.core}
	if naming := audit.run(); naming != 2 {
		t.Errorf("%d purchases name another purchase's order, want 2", naming)
	}

	h.olga.open("/staff/orders")
	h.olga.find("eve@buyer.test").says("No tickets").lacks("3 tickets")
	for _, id := range []string{second.cartID(), chooser.cartID()} {
		page := h.shop + "/staff/orders/" + id
		h.olga.get(page).lacks(annasOrder).lacks("has another owner")
		printed, _ := h.olga.readWhole(http.MethodGet, page+"/tickets.pdf", nil)
		sent, _ := h.olga.readWhole(http.MethodPost, page, url.Values{"do": {"send"}, "mail": {"eve@buyer.test"}, "why": {"Lost"}})
		if printed != http.StatusNotFound || sent != http.StatusNotFound {
			t.Errorf("staff print a failed purchase with %d, and send it with %d", printed, sent)
		}

		// Settling may happen at any time, and an earlier release may have queued a mail.
		succeeds(t, h.db.ExecTx(`update purchases set step = 'settle', due = 1 where purchase = $1`, id))
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'failed' and sold_at = 0`, id)
		succeeds(t, h.db.Tx(func(tx *sql.Tx) error { return sale.AddMail(tx, id+".again", id, sale.MailTickets) }))
		h.becomes(t, 0, `select count(*) from mails where purchase = $1 and due is not null`, id)

		// The rule also holds for a row that counts as sold.
		succeeds(t, h.db.ExecTx(`update purchases set sold_at = 1 where purchase = $1`, id))
	}
	audit.run()
	for _, m := range h.box.Mails() {
		if m.To == "eve@buyer.test" {
			t.Errorf("the second person got %q", m.Subject)
		}
	}
	if left := anna.get(annasPage).sees("Your tickets").tickets(); !slices.Equal(left, tickets[1:]) {
		t.Errorf("the giver has %v, want %v", left, tickets[1:])
	}
}

func TestTheFormThatBeganAPurchaseDoesNotLeadToItsCorrectedLink(t *testing.T) {
	s := open(t)
	form := url.Values{"quantity": {"1"}} // send adds the hidden fields
	anna := newBuyer(t).get(s.shop+"/e/"+shoptest.Event).send("quantity", form).sees("Your cart")
	anna.send("checkout", who("ana")).send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
	anna.send("/address", url.Values{"mail": {"anna@buyer.test"}}).sees("Your tickets")

	_, text := newBuyer(t).readWhole(http.MethodPost, s.shop+"/e/"+shoptest.Event, form)
	if anyOrderLink.MatchString(text) || !strings.Contains(text, "out of date") {
		t.Errorf("the old form leads to %.300s", text)
	}
}

// The link of a cart that was left stands in the address of the event's page, which people send to their friends.
func TestTheLinkOfAnEndedCartDoesNotLeadToThePurchaseThatFollowed(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).choose(s, "1")
	ended := anna.at.String()
	anna.send("/leave", url.Values{}).sees("/again").send("/again", url.Values{}).pay("anna")

	newBuyer(t).get(ended).send("/again", url.Values{}).sees("<h1").lacks(anna.cartID())
	if _, text := newBuyer(t).readWhole(http.MethodPost, ended+"/again", nil); strings.Contains(text, anna.cartID()) {
		t.Errorf("a form without its secret leads to %.300s", text)
	}
}

// A mistyped address brings the link of an exchange to a stranger.
func TestOnlyTheBrowserThatBeganAnExchangeGetsTheOldOrdersLink(t *testing.T) {
	s := open(t)
	anna := newBuyer(t)
	oldOrders := map[string]string{} // by the pages of their exchanges
	for range 2 {
		old := anna.buy(s, "anna", "2").cartID()
		anna.get(anna.at.Path + "/exchange?ticket=" + anna.tickets()[0])
		anna.get("/e/" + shoptest.Event + "?" + anna.at.RawQuery)
		oldOrders[anna.send("quantity", url.Values{"quantity": {"1"}}).sees("/checkout").at.String()] = old
	}
	for exchange, old := range oldOrders {
		stranger := newBuyer(t).get(exchange).lacks(old)
		stranger.send("/leave", url.Values{}).sees("open their order and begin again").lacks(old)
		anna.get(exchange).says(old, "/again")
	}
}
