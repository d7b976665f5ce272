//go:build peers

package operations

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// stock has a cluster's valid tickets by their names.
type stock map[string]soldPlace

type soldPlace struct {
	purchase, event, place string
	price                  int64
}

func (d *drill) readStock() stock {
	all := stock{}
	for _, event := range drillEvents {
		for o, err := range d.core.AllOrders(d.t.Context(), event, client.ListQuery{}, client.Strong()) {
			e2e.Succeeds(d.t, err)
			for _, p := range o.Places {
				all[p.Ticket] = soldPlace{o.Buyer, event, p.Seat + p.Area, p.Price}
			}
		}
	}
	return all
}

var invoiceFile = regexp.MustCompile(`^(?:invoice|credit-note)-(\d+)\.pdf$`)

// invoices returns the purchases for which guests and the mailbox have seen each number.
func (d *drill) invoices() map[int][]string {
	all := map[int][]string{}
	add := func(purchase, digits string) {
		if number, _ := strconv.Atoi(digits); !slices.Contains(all[number], purchase) {
			all[number] = append(all[number], purchase)
		}
	}
	for _, g := range d.guests {
		for _, link := range g.invoices {
			add(link[1], link[2])
		}
	}
	for _, m := range d.box.Mails() {
		for _, file := range m.Files {
			if name := invoiceFile.FindStringSubmatch(file.Name); name != nil {
				add(strings.Split(m.ID, ".")[0], name[1])
			}
		}
	}
	return all
}

// hearing compares what a guest has seen with the system that has come back.
type hearing struct {
	*guest
	now   stock // the guest's
	bank  map[string]fakestripe.Money
	items []string // the kinds of the guest's open items
	mails []*fakesmtp.Mail
	keys  *store.Keys
	// heir spends the guest's gift cards.
	heir *guest
}

// openItems returns the items that staff see on their page.
func (d *drill) openItems() []sale.Case {
	clerk := e2e.NewBuyer(d.t).Get("http://"+d.shops[0].address+e2e.MoneyPage).
		Send(`name="key"`, url.Values{"key": {d.clerk}})
	items := d.listed(clerk, sale.CaseKinds...)
	for i := range items { // not every ID names its purchase
		row := d.db.QueryRow(`select purchase from money_cases where id = $1`, items[i].ID)
		e2e.Succeeds(d.t, row.Scan(&items[i].Purchase))
	}
	return items
}

func (d *drill) judge() {
	guests, now, bank, items := d.guests, d.readStock(), d.bank.Books(), d.openItems()
	keys, err := store.ReadKeys(d.args[slices.Index(d.args, "--keys")+1])
	e2e.Succeeds(d.t, err)
	var hearings []func()
	counts := map[string]int{}
	for _, g := range guests {
		h := &hearing{guest: g, now: maps.Clone(now), bank: bank, keys: keys, heir: d.newGuest(g.story, "afterwards")}
		maps.DeleteFunc(h.now, func(_ string, p soldPlace) bool { return !g.has(p.purchase) })
		for _, item := range items {
			if g.has(item.Purchase) {
				h.items = append(h.items, item.Kind)
				counts["items "+item.Kind]++
			}
		}
		h.mails = slices.DeleteFunc(slices.Clone(d.box.Mails()), func(m *fakesmtp.Mail) bool {
			return m.To != g.name+"@buyer.test"
		})
		g.isHeard = true
		counts["interrupted"] += store.Bit(!g.isFinished)
		counts["beyond both backups"] += store.Bit(g.isForgotten)
		hearings = append(hearings, func() { h.checkTickets(); h.checkMoney(); h.checkOffice(); h.checkGate() })
	}
	for _, s := range stories { // the shop sells again, and writes new invoices
		hearings = append(hearings, d.newGuest(s, "afterwards").live)
	}
	d.together(hearings)
	invoices := d.invoices()
	for number, purchases := range invoices {
		if len(purchases) > 1 {
			d.t.Errorf("invoice %d went to %v", number, purchases)
		}
	}
	d.t.Logf("%d guests, %d tickets before and %d after, %d invoice numbers; %v",
		len(guests), len(d.lost), len(now), len(invoices), counts)
}

func (g *guest) has(purchase string) bool {
	_, has := g.links[purchase]
	return has
}

// isCertain reports whether the story has ended, and the cluster or the database has kept all of it.
func (g *guest) isCertain() bool { return g.isFinished && !g.isForgotten }

func (h *hearing) fault(format string, values ...any) {
	h.T.Helper()
	h.T.Errorf("%s: %s (purchases %v, finished %t, forgotten %t, open items %v)", h.name, fmt.Sprintf(format, values...),
		slices.Sorted(maps.Keys(h.links)), h.isFinished, h.isForgotten, h.items)
}

// checkTickets checks that the guest has the same places, can see them, and has heard of new tickets.
func (h *hearing) checkTickets() {
	kept := 0
	for name, seen := range h.seen {
		if seen.isOffered || seen.isForgotten {
			continue
		}
		kept++
		if !slices.Contains(slices.Collect(maps.Values(h.now)), h.d.lost[name]) {
			h.fault("the ticket for %+v is lost", h.d.lost[name])
		}
	}
	if h.isCertain() && len(h.now) != kept {
		h.fault("it had %d tickets, and has %v", kept, h.now)
	}
	isTold := slices.ContainsFunc(h.mails, func(m *fakesmtp.Mail) bool {
		return m.At.After(h.d.recovered) && len(m.Files) > 0
	})
	for name, p := range h.now {
		if link := h.links[p.purchase]; link != "" {
			if page := h.finalPage(link); !strings.Contains(page, name) {
				h.fault("the order's link does not show %s: %s", name, page)
			}
		}
		isNew := h.seen[name] == nil && p.event != giftEvent && h.owes == 0
		if h.isFinished && isNew && !isTold && len(h.items) == 0 && !h.importsAgain() {
			h.fault("nobody was told of the new ticket %s", name)
		}
	}
}

// finalPage returns an order's page. While the shop works on that order, the page says "One moment", and reloads
// itself.
func (h *hearing) finalPage(link string) string {
	tab := &e2e.Buyer{T: h.T, HTTP: h.HTTP, At: &url.URL{}}
	h.until("the end of the page One moment", func() bool {
		return !strings.Contains(tab.Get(h.Shop+link).Page, "<title>One moment")
	})
	return tab.Page
}

// checkMoney checks that the bank has only finished what was under way, and that tickets and gift cards are worth what
// the guest has paid. An open item excuses a difference only if the story's end is in doubt.
func (h *hearing) checkMoney() {
	var paid, worth int64
	for purchase := range h.links {
		was, is := h.d.money[purchase], h.bank[purchase]
		if h.isFinished && is != was || is.Payments > 1 || is.Reserved > 0 && len(h.items) == 0 {
			h.fault("the bank had %+v, and has %+v", was, is)
		}
		paid += is.Captured - is.Refunded
	}
	for _, p := range h.now {
		if p.event != giftEvent {
			worth += p.price
		}
	}
	left := h.spendGifts()
	if len(h.gifts) > 0 && worth+left > max(paid, seatPrice) && left > 0 {
		h.fault("a gift card pays twice: %d more, after %d were paid for tickets of %d", left, paid, worth)
	} else if has := worth + left; (has < paid || has > paid+h.outside) && (h.isCertain() || len(h.items) == 0) {
		h.fault("it has paid %d by card, for tickets of %d and gift cards of %d", paid, worth, left)
	}
	isNeedless := func(kind string) bool { return kind != sale.CaseRestored }
	if h.isCertain() && slices.ContainsFunc(h.items, isNeedless) {
		h.fault("staff are asked about money that is in order")
	}
}

// spendGifts tries each code that a page or a mail has shown, and returns how much they have paid.
func (h *hearing) spendGifts() (sum int64) {
	for _, m := range h.mails {
		h.note("", m.Text)
	}
	for code := range h.gifts {
		h.heir.chooseSeats()
		h.heir.Redeem(code)
		if strings.Contains(h.heir.Page, "Pay with the gift card") {
			h.heir.Confirms(h.heir.name)
		} else {
			h.heir.payByCard()
		}
		sum += 2*seatPrice - h.d.bank.Books()[h.heir.CartID()].Captured
	}
	return sum
}

// checkGate pays an open invoice by its old reference, and shows all tickets for seats at the gate.
func (h *hearing) checkGate() {
	if h.isCertain() && h.owes > 0 && len(h.now) > 0 {
		h.payInvoice()
	}
	h.signIn()
	for name, p := range h.now {
		if h.isCertain() && p.event == shoptest.Event {
			h.gateReads(cmp.Or(h.barcode, h.codeOf(name)), "Come in")
		}
	}
	for name, seen := range h.seen {
		_, isValid := h.now[name]
		const lost = "Sold here, but lost in a recovery"
		switch {
		case seen.isEnded && !h.isForgotten:
			h.gateSays(name, "Returned", "Exchanged", "Transferred", lost)
		case !isValid && !seen.isOffered && h.d.lost[name].event == shoptest.Event && h.reference == "":
			h.gateSays(name, lost)
		}
	}
}

func (h *hearing) codeOf(name string) string {
	return ticket.Code(h.keys.TicketSigner, shoptest.Event, name)
}

func (h *hearing) gateSays(name string, words ...string) { h.gateReads(h.codeOf(name), words...) }

func (h *hearing) gateReads(code string, words ...string) {
	var answers []struct{ Word string }
	e2e.Succeeds(h.T, h.Exchange([]map[string]string{{"id": rand.Text(), "code": code}}, &answers))
	if !slices.Contains(words, answers[0].Word) {
		h.fault("the gate says %q to %s, want %q", answers[0].Word, code, words)
	}
}
