package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// means are the ways of paying outside the provider, with the names of their columns.
var means = []struct {
	key  string
	name words.Label
}{
	{sale.Cash, "Cash"},
	{sale.Terminal, "Card terminal"},
	{sale.Bank, "Bank transfer"},
	{sale.Gift, "Gift card"},
	{sale.Credit, "Moved between orders"},
	{sale.OldTill, "At the till"},
}

func (b *Books) dayOf(milliseconds int64) Day {
	at := time.UnixMilli(milliseconds).In(b.Zone)
	_, ahead := at.Zone()
	return Day((at.Unix() + int64(ahead)) / secondsOfDay)
}

// Payments returns the money that moved outside the payment provider, by day, means and till.
func (b *Books) Payments(ctx context.Context, q *Query) (*Table, error) {
	type key struct {
		day                   Day
		means, till, currency string
	}
	condition, args := q.Condition("p.event", []any{q.From.UnixMilli(), q.Until.UnixMilli()})
	sums := map[key][2]int64{}
	for scan := range b.Store.Rows(ctx, `select m.at, m.means, case m.means when 'gift' then '' else m.till end,
		m.currency, m.amount, m.payment = m.corrects || '/wrong' from payments m join purchases p on p.purchase = m.purchase
		where m.at >= $1 and m.at < $2 and (p.sold_at > 0 or m.means != 'gift') and `+condition, args...) {
		var k key
		var at, amount int64
		var undoes bool
		if err := scan(&at, &k.means, &k.till, &k.currency, &amount, &undoes); err != nil {
			return nil, err
		}
		k.day = b.dayOf(at)
		sum := sums[k]
		if (amount > 0) != undoes {
			sum[0] += amount
		} else {
			sum[1] -= amount
		}
		sums[k] = sum
	}
	t := &Table{Columns: labels("Day", "Means", "Till", "Paid", "Given back", "Takings")}
	t.note("Money counts on the day on which it moved. The payment provider’s money is not in this report.")
	for _, k := range slices.SortedFunc(maps.Keys(sums), func(a, b key) int {
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.means+" "+a.till+a.currency, b.means+" "+b.till+b.currency))
	}) {
		name, sum := any(k.means), sums[k]
		for _, m := range means {
			if m.key == k.means {
				name = m.name
			}
		}
		cells := []any{k.day, name, k.till, Money(sum[0]), Money(sum[1]), Money(sum[0] - sum[1])}
		t.Rows = append(t.Rows, Row{k.currency, cells})
	}
	return t, nil
}

// taxed is a row of a report whose columns for VAT are not known before all rows are read.
type taxed struct {
	Row
	bill  sale.Bill
	after []any // the cells behind the VAT
}

// withVAT returns a table with a bill's total, and for each rate the sum that has it and the VAT in that sum.
func withVAT(rows []taxed, before, after []any) *Table {
	var rates []int
	for i := range rows {
		for _, tax := range rows[i].bill.Taxes() {
			rates = append(rates, tax.Rate)
		}
	}
	rates = slices.Compact(slices.Sorted(slices.Values(rates)))
	t := &Table{Columns: append(before, labels("Total", "Without a rate of VAT")...)}
	for _, rate := range rates {
		percent := english.TaxRate(rate)
		t.Columns = append(t.Columns, words.NewText("Net at %s", percent), words.NewText("VAT %s", percent))
	}
	t.Columns = append(t.Columns, after...)
	for i := range rows {
		r, total, untaxed := &rows[i], int64(0), int64(0)
		for _, l := range r.bill {
			if total += l.Quantity * l.Price; l.VAT == 0 {
				untaxed += l.Quantity * l.Price
			}
		}
		taxes := slices.Repeat([]any{Money(0)}, 2*len(rates))
		for _, tax := range r.bill.Taxes() {
			at := 2 * slices.Index(rates, tax.Rate)
			taxes[at], taxes[at+1] = Money(tax.Gross-tax.Amount), Money(tax.Amount)
		}
		t.Rows = append(t.Rows, Row{r.Currency, slices.Concat(r.Cells, []any{Money(total), Money(untaxed)}, taxes, r.after)})
	}
	return t
}

// Orders returns each order that this shop sold in the period, as it is today: its VAT, and how it was paid.
func (b *Books) Orders(ctx context.Context, q *Query) (*Table, error) {
	after, sums := labels("Payment provider"), ""
	for _, m := range means {
		after = append(after, m.name)
		sums += `, cast(coalesce((select sum(amount) from payments m where m.purchase = p.purchase and means = '` + m.key +
			`'), 0) as bigint)`
	}
	condition, args := q.Condition("event", []any{q.From.UnixMilli(), q.Until.UnixMilli()})
	var rows []taxed
	for scan := range b.Store.Rows(ctx, `select sold_at, purchase, event, currency, bill,
		captured - refunded - charged_back`+sums+` from purchases p
		where sold_at >= $1 and sold_at < $2 and sold_at > 0 and payer = '' and `+condition+`
		order by sold_at, purchase limit `+strconv.Itoa(maxLines+1), args...) {
		var r taxed
		var soldAt int64
		var purchase, event, bill string
		paid := make([]Money, len(after))
		into := []any{&soldAt, &purchase, &event, &r.Currency, &bill}
		for i := range paid {
			into = append(into, &paid[i])
		}
		if err := scan(into...); err != nil {
			return nil, err
		}
		if err := json.Unmarshal([]byte(cmp.Or(bill, "null")), &r.bill); err != nil {
			return nil, err
		}
		open := Money(0)
		for _, l := range r.bill {
			open += Money(l.Quantity * l.Price)
		}
		for _, sum := range paid {
			r.after, open = append(r.after, sum), open-sum
		}
		r.Cells, r.after = []any{b.dayOf(soldAt), purchase, event}, append(r.after, open)
		rows = append(rows, r)
	}
	if len(rows) > maxLines {
		return nil, ErrTooMuch
	}
	t := withVAT(rows, labels("Day", "Order", "Event"), append(after, words.Label("Not paid")))
	t.note("Each order stands as it is today, less what was refunded. Below 0, “Not paid” is owed to the customer.")
	return t, nil
}

// Invoices returns the invoices and credit notes that were written in the period.
func (b *Books) Invoices(ctx context.Context, q *Query) (*Table, error) {
	condition, args := q.Condition("p.event", []any{q.From.UnixMilli(), q.Until.UnixMilli()})
	var rows []taxed
	for scan := range b.Store.Rows(ctx, `select i.at, i.number, i.purchase, p.event, i.currency, i.bill
		from invoices i join purchases p on p.purchase = i.purchase where i.at >= $1 and i.at < $2 and `+condition+`
		order by i.number limit `+strconv.Itoa(maxLines+1), args...) {
		var r taxed
		var at int64
		var number, purchase, event, bill string
		if err := scan(&at, &number, &purchase, &event, &r.Currency, &bill); err != nil {
			return nil, err
		}
		if err := json.Unmarshal([]byte(bill), &r.bill); err != nil {
			return nil, err
		}
		r.Cells = []any{b.dayOf(at), number, purchase, event}
		rows = append(rows, r)
	}
	if len(rows) > maxLines {
		return nil, ErrTooMuch
	}
	return withVAT(rows, labels("Day", "Invoice", "Order", "Event"), nil), nil
}
