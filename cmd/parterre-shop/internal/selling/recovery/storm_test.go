package recovery_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/httpapi/client"
)

// facts returns what a recovery must keep, without the names of tickets. The valid tickets are read from the cluster.
func facts(m *saletest.Storm, more ...string) map[string]bool {
	all := map[string]bool{}
	for _, query := range append(more,
		`select concat_ws(' ', 'card', code, amount, balance) from codes where purchase != '' and until = 0`,
		`select concat_ws(' ', 'imported', purchase, imported) from purchases where imported != '' and sold_at > 0`,
		`select concat_ws(' ', 'opening', subject, sum(amount)) from postings where kind = 'imported'
			group by subject having sum(amount) != 0`,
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
		for _, fact := range m.Texts(query) {
			all[fact] = true
		}
	}
	invoices, err := m.Sale.InvoicesBelow(m.Ctx, 0, m.Serial*10)
	must(m.T, err)
	for _, i := range invoices {
		all[fmt.Sprintln("invoice", i.Printed, i.Reference, i.Purchase, i.Total(), i.Taxes())] = true
	}
	for id, money := range m.Bank.Books() {
		all[fmt.Sprintln("bank", id, money.Captured, money.Refunded)] = true
	}
	valid := map[string]bool{}
	for e, err := range m.Sale.Core.AllEvents(m.Ctx) {
		must(m.T, err)
		for o, err := range m.Sale.Core.AllOrders(m.Ctx, e.Event, client.ListQuery{Limit: 1000}, client.Strong()) {
			must(m.T, err)
			for _, place := range o.Places {
				valid[place.Ticket] = true
			}
		}
	}
	for _, id := range m.Purchases(`sold_at > 0`) {
		var places []string
		for _, t := range m.TicketsOf(m.T, id) {
			places = append(places, fmt.Sprint(t.Event, " ", t.Place, " ", t.Type, " ", t.Price, valid[t.Name]))
		}
		if p := m.Purchase(m.T, id); len(places) > 0 {
			slices.Sort(places)
			all[fmt.Sprintln("tickets", id, p.Edition, p.Billing, p.IsSeason(), places)] = true
		}
	}
	all[fmt.Sprint("valid ", len(valid))] = true
	return all
}

func hasFacts(m *saletest.Storm, want map[string]bool, more ...string) {
	m.T.Helper()
	got := facts(m, more...)
	all := maps.Clone(got)
	maps.Copy(all, want)
	for _, fact := range slices.Sorted(maps.Keys(all)) {
		if got[fact] != want[fact] {
			m.T.Errorf("%s: %s", map[bool]string{true: "lost", false: "new "}[want[fact]], strings.TrimSpace(fact))
		}
	}
	m.T.Logf("%d facts", len(want))
}

// calm ends all carts and lets all refunds go out, so that nothing is under way that would change a fact.
func calm(m *saletest.Storm) {
	const topUp = 100_000_00
	m.Noted.Add("", "assets:provider_other", -topUp)
	m.Bank.SetBalance(m.Bank.Balance() + topUp)
	m.Bank.Pass(10)
	for _, id := range m.Purchases(`step in ('cart', 'pay')`) {
		m.RunOutOfTime(m.Purchase(m.T, id))
	}
	m.CatchUp()
	for _, c := range m.CasesOf(sale.CaseRefused, 1) {
		must(m.T, m.Sale.RetryCase(m.Ctx, c, saletest.Clerk))
	}
	m.CatchUp()
}

// lostWithABackup are the deeds of which no record tells.
var lostWithABackup = []string{
	"gift card given", "gift card blocked", "used gift card blocked", "gift card ends in a cart", "provider fails",
	"fraud", "any gift card lost", "block explained", "gift card imported", "gift card taken back",
}

func TestTheDatabaseOfLastNight(t *testing.T) {
	d := newDisaster(t)
	m := saletest.NewStormIn(t, d.World)
	m.SellUntil(m.Size / 6)
	d.backUpDatabase()
	m.Without = lostWithABackup
	m.SellUntil(m.Size / 2)
	calm(m)
	want := facts(m)
	must(t, recovery.CheckHistory(m.Ctx, m.Sale))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	calm(m)
	hasFacts(m, want)
}

func TestTheClusterOfLastNight(t *testing.T) {
	const journal = `select concat_ws(' ', 'journal', count(*)) from journal where subject not like '%/%'`
	const mails = `select 'mail ' || mail from mails where template != 'replaced'`
	d := newDisaster(t)
	m := saletest.NewStormIn(t, d.World)
	m.SellUntil(m.Size / 6)
	d.backUpCluster()
	m.SellUntil(m.Size / 2)
	calm(m)
	want := facts(m, journal, mails)
	d.restoreCluster()
	m.Sale.Core = d.Sale.Core
	d.recover(recovery.ErrOlderCluster)
	m.CatchUp()
	hasFacts(m, want, journal, mails)
	if len(m.CasesOf(sale.CaseRestored, 0)) > 0 {
		t.Errorf("%+v", m.CasesOf(sale.CaseRestored, 0)[0])
	}
	m.SellUntil(m.Size * 2 / 3) // the storm goes on, and its books are judged
	m.Judge()
}
