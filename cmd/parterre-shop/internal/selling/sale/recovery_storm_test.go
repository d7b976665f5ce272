package sale_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// facts returns what a recovery must keep, without the names of tickets. The valid tickets are read from the cluster.
func (m *storm) facts(more ...string) map[string]bool {
	all := map[string]bool{}
	for _, query := range append(more,
		`select concat_ws(' ', 'card', code, amount, balance) from codes where purchase != '' and until = 0`,
		`select concat_ws(' ', 'counter', invoices) from shop`,
		`select concat_ws(' ', 'series', series, issued) from invoice_series`,
		`select concat_ws(' ', 'paid', purchase, means, case means when 'gift' then till else '' end, sum(amount))
			from payments where purchase != '' group by purchase, means, case means when 'gift' then till else '' end
			having sum(amount) != 0`,
		`select concat_ws(' ', 'exchange', purchase, sum(tickets), sum(prices)) from exchanges group by purchase`,
		`select concat_ws(' ', 'totals', event, sum(tickets_sold - tickets_returned), sum(takings))
			from sales group by event`,
		`select concat_ws(' ', 'sales', credit, event, sum(amount), sum(vat)) from postings where kind = 'sale'
			group by credit, event having sum(amount) != 0`) {
		for _, fact := range m.texts(query) {
			all[fact] = true
		}
	}
	invoices, err := m.s.InvoicesBelow(m.ctx, 0, m.serial*10)
	must(m.t, err)
	for _, i := range invoices {
		all[fmt.Sprintln("invoice", i.Printed, i.Reference, i.Purchase, i.Total(), i.Taxes())] = true
	}
	for id, money := range m.bank.Books() {
		all[fmt.Sprintln("bank", id, money.Captured, money.Refunded)] = true
	}
	valid := map[string]bool{}
	for e, err := range m.s.Core.AllEvents(m.ctx) {
		must(m.t, err)
		for o, err := range m.s.Core.AllOrders(m.ctx, e.Event, client.ListQuery{Limit: 1000}, client.Strong()) {
			must(m.t, err)
			for _, place := range o.Places {
				valid[place.Ticket] = true
			}
		}
	}
	for _, id := range m.purchases(`sold_at > 0`) {
		var places []string
		for _, t := range m.ticketsOf(m.t, id) {
			places = append(places, fmt.Sprint(t.Event, " ", t.Place, " ", t.Type, " ", t.Price, valid[t.Name]))
		}
		if p := m.find(m.t, id); len(places) > 0 {
			slices.Sort(places)
			all[fmt.Sprintln("tickets", id, p.Edition, p.Billing, p.IsSeason(), places)] = true
		}
	}
	all[fmt.Sprint("valid ", len(valid))] = true
	return all
}

func (m *storm) hasFacts(want map[string]bool, more ...string) {
	m.t.Helper()
	got := m.facts(more...)
	all := maps.Clone(got)
	maps.Copy(all, want)
	for _, fact := range slices.Sorted(maps.Keys(all)) {
		if got[fact] != want[fact] {
			m.t.Errorf("%s: %s", map[bool]string{true: "lost", false: "new "}[want[fact]], strings.TrimSpace(fact))
		}
	}
	m.t.Logf("%d facts", len(want))
}

// calm ends all carts and lets all refunds go out, so that nothing is under way that would change a fact.
func (m *storm) calm() {
	const topUp = 100_000_00
	m.noted.add("", "assets:provider_other", -topUp)
	m.bank.SetBalance(m.bank.Balance() + topUp)
	m.bank.Pass(10)
	for _, id := range m.purchases(`step in ('cart', 'pay')`) {
		m.runOutOfTime(m.find(m.t, id))
	}
	m.catchUp()
	for _, c := range m.casesOf(sale.CaseRefused, 1) {
		must(m.t, m.s.RetryCase(m.ctx, c, clerk))
	}
	m.catchUp()
}

// lostWithABackup are the deeds of which no record tells.
var lostWithABackup = []string{
	"gift card given", "gift card blocked", "used gift card blocked", "gift card ends in a cart", "provider fails",
}

func TestTheDatabaseOfLastNight(t *testing.T) {
	d := newDisaster(t)
	m := newStormIn(t, d.world)
	m.sellUntil(m.size / 6)
	d.backUpDatabase()
	m.without = lostWithABackup
	m.sellUntil(m.size / 2)
	m.calm()
	want := m.facts()
	must(t, m.s.CheckHistory(m.ctx))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	m.calm()
	m.hasFacts(want)
}

func TestTheClusterOfLastNight(t *testing.T) {
	const journal = `select concat_ws(' ', 'journal', count(*)) from journal where subject not like '%/%'`
	const mails = `select 'mail ' || mail from mails where template != 'replaced'`
	d := newDisaster(t)
	m := newStormIn(t, d.world)
	m.sellUntil(m.size / 6)
	d.backUpCluster()
	m.sellUntil(m.size / 2)
	m.calm()
	want := m.facts(journal, mails)
	d.restoreCluster()
	m.s.Core = d.s.Core
	d.recover(sale.ErrOlderCluster)
	m.catchUp()
	if m.hasFacts(want, journal, mails); len(m.casesOf(sale.CaseRestored, 0)) > 0 {
		t.Errorf("%+v", m.casesOf(sale.CaseRestored, 0)[0])
	}
	m.sellUntil(m.size * 2 / 3) // the storm goes on, and its books are judged
	m.judge()
}
