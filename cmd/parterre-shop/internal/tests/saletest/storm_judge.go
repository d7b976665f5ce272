package saletest

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// sheet has balances by purchase and by the ledger file's name of an account; the purchase "" has all other rows. What
// was sold stands under its account and its event, with a space between, and includes its VAT.
type sheet map[string]map[string]int64

func (s sheet) Add(purchase, account string, amount int64) {
	if s[purchase] == nil {
		s[purchase] = map[string]int64{}
	}
	s[purchase][account] += amount
	if s[purchase][account] == 0 {
		delete(s[purchase], account)
	}
}

func (s sheet) total(account string) (sum int64) {
	for _, has := range s {
		for name, amount := range has {
			name, _, _ = strings.Cut(name, " ")
			if name == account {
				sum += amount
			}
		}
	}
	return sum
}

// checkEarlierRows checks that the journal still has each row that it had at the last look.
func (m *Storm) checkEarlierRows() {
	now := map[string]bool{}
	for _, row := range m.Texts(`select concat_ws(' ', at, voucher, subject, kind, debit, credit, event, till, rate,
		currency, amount, vat) from journal`) {
		now[row] = true
	}
	for row := range m.Rows {
		if !now[row] {
			m.T.Fatalf("this row has changed: %s", row)
		}
	}
	m.Rows = now
}

// ReportsUpTo returns the files of the period that ends with a day.
func (m *Storm) ReportsUpTo(day time.Time) map[string]string {
	b, q := &reports.Books{Store: m.DB, Zone: time.UTC}, &reports.Query{Until: day.AddDate(0, 0, 1)}
	q.From = q.Until.AddDate(0, -1, 0)
	var ledger, journal strings.Builder
	must(m.T, b.WriteLedger(m.Ctx, q, &ledger, nil), b.WriteJournalCSV(m.Ctx, q, &journal, reports.Dialect{}))
	files := map[string]string{"the ledger file": ledger.String(), "Journal": journal.String()}
	for name, report := range map[string]func(context.Context, *reports.Query) (*reports.Table, error){
		"Balances": b.Balances, "Orders": b.Orders, "Payments": b.Payments, "Invoices": b.Invoices,
	} {
		var file strings.Builder
		table, err := report(m.Ctx, q)
		must(m.T, err)
		must(m.T, table.WriteCSV(&file, reports.Dialect{}))
		if len(table.Rows) == 0 {
			m.T.Errorf("%s of the closed period is empty", name)
		}
		files[name] = file.String()
	}
	return files
}

// Judge compares the ledger file of today with what others say, purchase by purchase and account by account. It
// returns the file, with their figures as further assertions.
func (m *Storm) Judge(cancelled ...string) string {
	m.insist(m.importMovements)
	atProvider, err := (&payouts.Importer{Providers: m.Sale.Providers()}).Balance(m.Ctx)
	must(m.T, err)
	var file strings.Builder
	q := &reports.Query{From: time.Now().AddDate(0, -1, 0), Until: time.Now().AddDate(0, 0, 1)}
	must(m.T, (&reports.Books{Store: m.DB, Zone: time.UTC}).WriteLedger(m.Ctx, q, &file, atProvider))
	got, want := m.readLedger(file.String()), m.expected(cancelled)
	for _, purchase := range append(m.Purchases(`true`), "") {
		if !maps.Equal(got[purchase], want[purchase]) {
			m.T.Errorf("purchase %q:\nthe file has %v\nothers say   %v", purchase, got[purchase], want[purchase])
		}
	}
	if moved := got.total("assets:moved"); moved != 0 {
		m.T.Errorf("the money that has moved between orders adds up to %d", moved)
	}
	m.checkOwners()
	m.checkEarlierRows()
	if m.T.Failed() {
		m.T.FailNow()
	}
	m.Happened["refund waits"] += len(m.Purchases(`unfunded > 0`))
	return file.String() + want.assertions(q.Until.UTC())
}

// assertions returns a transaction that asserts each account's total. It leaves out income with VAT in it.
func (s sheet) assertions(day time.Time) string {
	accounts := map[string]bool{}
	for _, has := range s {
		for name := range has {
			name, _, _ = strings.Cut(name, " ")
			accounts[name] = !strings.HasPrefix(name, "income:") || strings.Count(name, ":") == 1
		}
	}
	text := day.Format("\n" + time.DateOnly + " what others say\n")
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		if accounts[name] {
			text += fmt.Sprintf("    %s  0 CHF = %s CHF\n", name, i18n.Decimal(s.total(name), "CHF"))
		}
	}
	return text
}

var ledgerPosting = regexp.MustCompile(`^    (\S+)  (\S+) CHF(?: = (\S+) CHF|  ; kind:\w+(?:, event:(\S+))?)$`)

// readLedger sums a ledger file up. It checks that each transaction balances, and that each assertion holds.
func (m *Storm) readLedger(file string) sheet {
	purchaseOf := map[string]string{}
	for _, pair := range m.Texts(`select voucher || ' ' || subject from journal where subject not like '%/%'`) {
		voucher, purchase, _ := strings.Cut(pair, " ")
		purchaseOf[voucher] = purchase
	}
	cents := func(text string) int64 {
		amount, err := strconv.ParseInt(strings.Replace(text, ".", "", 1), 10, 64)
		must(m.T, err)
		return amount
	}
	all, asserted := sheet{}, 0
	for _, transaction := range strings.Split(strings.TrimSpace(file), "\n\n")[1:] {
		lines := strings.Split(transaction, "\n")
		purchase, sum, sold := purchaseOf[strings.Fields(lines[0])[1]], int64(0), ""
		for _, line := range lines[1:] {
			parts := ledgerPosting.FindStringSubmatch(line)
			if parts == nil {
				m.T.Fatalf("this is no posting: %q", line)
			}
			account, amount, balance, event := parts[1], cents(parts[2]), parts[3], parts[4]
			sum += amount
			switch {
			case balance != "":
				asserted++
				if all.total(account) != cents(balance) {
					m.T.Errorf("%s has %d, and the file asserts %s", account, all.total(account), balance)
				}
			case strings.HasPrefix(account, "liabilities:vat"):
				all.Add(purchase, sold, amount)
			case event != "" && account != "assets:buyers":
				sold = account + " " + event
				account = sold
			}
			all.Add(purchase, account, amount)
		}
		if sum != 0 {
			m.T.Errorf("this does not balance:\n%s", transaction)
		}
	}
	if asserted != 4 {
		m.T.Errorf("the file has %d assertions, want those of buyers, provider, cash and gift cards", asserted)
	}
	return all
}

func rateAt(event string) int64 {
	if rate, isOwn := stormRates[event]; isOwn {
		return int64(rate)
	}
	return 260
}

func vatIn(sum, rate int64) int64 { return (2*sum*rate + 100_00 + rate) / (2 * (100_00 + rate)) }

// withRate returns the name of an account at a rate of VAT.
func withRate(account string, rate int64) string {
	return strings.TrimSuffix(fmt.Sprint(account, ":", float64(rate)/100), ":0")
}

// expected returns what the clerks, the cluster, the provider and the gift cards say. The journal has no part in it.
func (m *Storm) expected(cancelled []string) sheet {
	want, validTickets := sheet{}, map[string]bool{}
	for purchase, has := range m.Noted {
		for account, amount := range has {
			want.Add(purchase, account, amount)
		}
	}
	for e, err := range m.Sale.Core.AllEvents(m.Ctx) {
		must(m.T, err)
		for o, err := range m.Sale.Core.AllOrders(m.Ctx, e.Event, client.ListQuery{Limit: 1000}) {
			must(m.T, err)
			fees := o.Total
			for _, place := range o.Places {
				fees, validTickets[place.Ticket] = fees-place.Price, true
				want.sell(o.Reference, "income:tickets", e.Event, place.Price)
			}
			want.sell(o.Reference, "income:fees", e.Event, fees)
			if o.Total != 0 && slices.Contains(cancelled, e.Event) {
				m.T.Errorf("%s still has tickets for %s", o.Reference, e.Event)
			}
		}
	}
	atBank, takings := m.Bank.Books(), int64(0)
	for _, id := range m.Purchases(`payer = ''`) {
		m.expectOf(m.Purchase(m.T, id), atBank[id], want)
		takings += want[id]["assets:provider"]
	}
	want.Add("", "assets:provider", m.Bank.Balance()-takings)
	want.Add("", "expenses:provider_fees",
		takings-m.Bank.Balance()-want.total("assets:payouts")-want.total("assets:provider_other"))

	var onCards int64
	for scan := range m.DB.Rows(m.Ctx, `select ticket, balance, until > 0 from codes where kind = 'gift_card'`) {
		var ticket string
		var balance int64
		var hasEnded bool
		must(m.T, scan(&ticket, &balance, &hasEnded))
		switch {
		case !hasEnded:
			onCards += balance
		case ticket == "" || validTickets[ticket]: // it is blocked
			want.Add("", "income:unclaimed", -balance)
		}
	}
	want.Add("", "liabilities:gift_cards", -onCards-want.total("liabilities:gift_cards"))
	return want
}

// sell credits a sale to tickets or fees. The tickets of some events are gift cards or donations.
func (s sheet) sell(purchase, account, event string, amount int64) {
	other := map[string]string{GiftEvent: "liabilities:gift_cards", donationEvent: "income:donations"}[event]
	if account == "income:tickets" && other != "" {
		account = other
	}
	s.Add(purchase, withRate(account, rateAt(event))+" "+event, -amount)
}

// expectOf adds the rest of a purchase to what the cluster has sold it, and what clerks have noted.
func (m *Storm) expectOf(p *sale.Purchase, money fakestripe.Money, want sheet) {
	for _, l := range p.Bill {
		if l.Kept { // the cluster has given it back: an order's fee, or the used part of a gift card
			want.sell(p.ID, map[bool]string{true: "income:fees", false: "income:tickets"}[l.IsFee], l.Event,
				l.Quantity*l.Price)
		}
	}
	want.Add(p.ID, "liabilities:gift_cards", p.Payments.By(sale.Gift))
	for i := range p.Payments { // judge checks that these add up to nothing
		if credit := &p.Payments[i]; credit.Source != "" {
			want.Add(p.ID, "assets:moved", credit.Amount)
		}
	}
	due, gross := money.Refunded-money.Captured, map[int64]int64{}
	for name, amount := range want[p.ID] {
		if _, event, isSale := strings.Cut(name, " "); isSale {
			gross[rateAt(event)] -= amount
		}
		due -= amount
	}
	var vat int64
	for rate, sum := range gross {
		share := vatIn(sum, rate)
		want.Add(p.ID, withRate("liabilities:vat", rate), -share)
		vat += share
	}
	m.checkPapers(p, vat)
	want.Add(p.ID, "assets:provider", money.Captured-money.Refunded+p.Unfunded-money.ChargedBack)
	want.Add(p.ID, "expenses:charge_backs", max(0, min(money.ChargedBack, due+money.ChargedBack)))
	want.Add(p.ID, "expenses:written_off", max(0, min(m.waived[p.ID][sale.CaseMissing], due)))
	want.Add(p.ID, "income:unclaimed", -max(0, min(m.waived[p.ID][sale.CaseGiveBack], -due-money.ChargedBack)))
	if p.SoldAt > 0 || p.Step == jobs.Failed {
		want.Add(p.ID, "assets:buyers", p.Outstanding-p.Owed-p.Unfunded)
	} else {
		want.Add(p.ID, "assets:buyers", due)
	}
}

// checkPapers checks that a purchase's invoices and credit notes state its VAT.
func (m *Storm) checkPapers(p *sale.Purchase, vat int64) {
	invoices, err := m.Sale.InvoicesOf(m.Ctx, p)
	must(m.T, err)
	var stated int64
	for i := range invoices {
		for _, tax := range invoices[i].Taxes() {
			stated += tax.Amount
		}
	}
	if len(invoices) > 0 && stated != vat {
		m.T.Errorf("the invoices of %s state %d of VAT, want %d", p.ID, stated, vat)
	}
}

// checkOwners checks that no ticket has two owners, and that a purchase which was not sold has none.
func (m *Storm) checkOwners() {
	owners := map[[2]string]string{}
	for _, id := range m.Purchases(`true`) {
		p := m.Purchase(m.T, id)
		tickets, err := m.Sale.Tickets(m.Ctx, p)
		must(m.T, err)
		for _, t := range tickets {
			key := [2]string{t.Event, t.Name}
			if owners[key] != "" || p.SoldAt == 0 {
				m.T.Errorf("%s in the step %s has the ticket %s; its other owner is %q", id, p.Step, t.Name, owners[key])
			}
			owners[key] = id
		}
	}
}
