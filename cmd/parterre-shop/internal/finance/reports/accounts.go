package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const giftCard i18n.Label = "Gift card"

// means are the accounts into which buyers pay, with the names of their columns.
var means = []struct {
	account string
	name    i18n.Label
}{
	{journal.Provider, "Payment provider"},
	{journal.Cash, "Cash"},
	{journal.Terminal, "Card terminal"},
	{journal.Bank, "Bank transfer"},
	{journal.GiftCards, giftCard},
	{journal.Moved, "Moved between orders"},
	{journal.OldTill, "At the till"},
}

// meansOf returns the place among the means of the account through which a line pays for a purchase, and the amount
// that it pays; -1 = it is no such line.
func meansOf(l *journal.Line) (place int, amount int64) {
	for i, m := range means {
		if l.Kind != journal.KindSale && l.Into(journal.Buyers) != 0 && l.Into(m.account) != 0 {
			return i, l.Into(m.account)
		}
	}
	return -1, 0
}

// ofPurchases returns the condition for the journal's rows of the period. Unless the query is about the whole shop, it
// takes only the rows of purchases that were for its events at the period's end.
func (q *Query) ofPurchases() (which string, args []any) {
	if q.Events == "" && len(q.Allowed) == 0 {
		return journal.InPeriod, q.period()
	}
	condition, args := q.Condition(`case when p.cart_event != '' and p.sold_at >= $2 then p.cart_event else p.event end`,
		q.period())
	allowed, args := q.whollyAllowed(`sold.at < $2`, args)
	return journal.InPeriod + ` and exists (select 1 from purchases p
		where p.purchase = replace(subject, '` + journal.OfImport + `', '') and ` + condition + allowed + `)`, args
}

// whollyAllowed returns a further condition that leaves out a purchase p if it has bought something at an event that is
// not allowed. Only the rows sold of the journal that meet the condition when count. Payments cannot be split by events.
func (q *Query) whollyAllowed(when string, args []any) (string, []any) {
	if len(q.Allowed) == 0 {
		return "", args
	}
	condition, args := (&Query{Allowed: q.Allowed}).Condition("sold.event", args)
	return ` and not exists (select 1 from postings sold
		where sold.subject = p.purchase and sold.event != '' and ` + when + ` and not (` + condition + `))`, args
}

// Payments returns the money that buyers have paid and got back, and the drawers' own money: by day, means and till.
func (b *Books) Payments(ctx context.Context, q *Query) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	type key struct {
		day            Day
		name           i18n.Label
		till, currency string
	}
	sums := map[key][2]Money{}
	which, args := q.ofPurchases()
	for l, err := range journal.Sum(ctx, b.Store, which+` and kind != 'sale'`, args, journal.ByQuarter, journal.ByKind,
		journal.ByDebit, journal.ByCredit, journal.ByTill, journal.ByUndoing, journal.ByReversal) {
		if err != nil {
			return nil, err
		}
		k := key{q.dayOf(l.At), journal.TitleOf(l.Credit).Name, l.Till, l.Currency}
		place, amount := meansOf(&l)
		switch {
		case place >= 0:
			k.name = means[place].name
		case l.Debit == journal.Cash:
			amount = l.Amount
		default:
			continue
		}
		sum := sums[k]
		if (amount > 0) != l.Undoes && l.Credit != journal.Provider { // a refund that has failed is no payment
			sum[0] += Money(amount)
		} else {
			sum[1] -= Money(amount)
		}
		sums[k] = sum
	}
	t := &Table{Columns: labels("Day", "Means", "Till", "Paid", "Given back", "Takings")}
	t.note("Money counts on the day on which it moved: that of a gift card when the card was bought. Floats and cash " +
		"to the safe are not revenue. The provider’s fees and payouts are in the journal.")
	for _, k := range slices.SortedFunc(maps.Keys(sums), func(x, y key) int {
		return cmp.Or(cmp.Compare(x.day, y.day), cmp.Compare(x.name, y.name), cmp.Compare(x.till, y.till),
			cmp.Compare(x.currency, y.currency))
	}) {
		sum := sums[k]
		takings := sum[0] - sum[1]
		if k.name == journal.TitleOf(journal.Safe).Name || k.name == giftCard {
			takings = 0
		}
		t.Rows = append(t.Rows, Row{k.currency, []any{k.day, k.name, k.till, sum[0], sum[1], takings}})
	}
	return t, nil
}

// taxed is a row of a report whose columns for VAT are not known before all rows are read.
type taxed struct {
	Row
	bill  sale.Bill
	vat   []sale.Tax // that an invoice states; nil = that of the bill
	after []any      // the cells behind the VAT
}

// withVAT returns a table with a bill's total, and for each rate the sum that has it and the VAT in that sum.
func withVAT(rows []taxed, before, after []any) *Table {
	var rates []int
	for i := range rows {
		if rows[i].vat == nil {
			rows[i].vat = rows[i].bill.Taxes()
		}
		for _, tax := range rows[i].vat {
			rates = append(rates, tax.Rate)
		}
	}
	rates = slices.Compact(slices.Sorted(slices.Values(rates)))
	t := &Table{Columns: append(before, labels("Total", "Without a rate of VAT")...)}
	for _, rate := range rates {
		percent := english.TaxRate(rate)
		t.Columns = append(t.Columns, i18n.NewText("Net at %s", percent), i18n.NewText("VAT %s", percent))
	}
	t.Columns = append(t.Columns, after...)
	for i := range rows {
		r, total, untaxed := &rows[i], int64(0), int64(0)
		for _, l := range r.bill {
			total += l.Quantity * l.Price
			if l.VAT == 0 {
				untaxed += l.Quantity * l.Price
			}
		}
		taxes := slices.Repeat([]any{Money(0)}, 2*len(rates))
		for _, tax := range r.vat {
			at := 2 * slices.Index(rates, tax.Rate)
			taxes[at], taxes[at+1] = Money(tax.Gross-tax.Amount), Money(tax.Amount)
		}
		t.Rows = append(t.Rows, Row{r.Currency, slices.Concat(r.Cells, []any{Money(total), Money(untaxed)}, taxes, r.after)})
	}
	return t
}

// Invoices returns the invoices and credit notes that were written in the period.
func (b *Books) Invoices(ctx context.Context, q *Query) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	condition, args := q.Condition("p.event", q.period())
	allowed, args := q.whollyAllowed(`sold.at < $2`, args)
	var rows []taxed
	for scan := range b.Store.Rows(ctx, `select i.at, i.printed, i.purchase, p.event, i.currency, i.bill, i.taxes
		from invoices i join purchases p on p.purchase = i.purchase and i.unrecorded = 0
		where i.at >= $1 and i.at < $2 and `+condition+allowed+`
		order by i.number limit `+strconv.Itoa(MaxLines+1), args...) {
		var r taxed
		var at int64
		var number, purchase, event, bill, vat string
		if err := scan(&at, &number, &purchase, &event, &r.Currency, &bill, &vat); err != nil {
			return nil, err
		}
		if err := json.Unmarshal([]byte(cmp.Or(vat, "null")), &r.vat); err != nil {
			return nil, err
		}
		if err := json.Unmarshal([]byte(bill), &r.bill); err != nil {
			return nil, err
		}
		r.Cells = []any{q.dayOf(at), number, purchase, event}
		rows = append(rows, r)
	}
	if len(rows) > MaxLines {
		return nil, errTooManyLines
	}
	t := withVAT(rows, labels("Day", "Invoice", "Order", "Event"), nil)
	t.eventKeys = 3
	return t, nil
}
