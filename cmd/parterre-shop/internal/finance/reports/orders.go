package reports

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// orderDay is what the journal has of a purchase on one day.
type orderDay struct {
	taxed
	day              Day
	first            int64 // the time of its first row
	purchase         string
	paid             []Money // by each of the means
	cards, donations Money
	total            Money // of its bill
	isImported       bool  // on this day, or taken back
}

func (o *orderDay) add(l *journal.Line) {
	o.Currency, o.first = l.Currency, min(o.first, l.At)
	if place, amount := meansOf(l); place >= 0 {
		o.paid[place] += Money(amount)
	}
	if l.Kind != journal.KindSale && l.Kind != journal.KindImported {
		return
	}
	o.total += Money(l.Amount)
	o.isImported = o.isImported || l.Kind == journal.KindImported
	o.bill = append(o.bill, sale.BillLine{Quantity: 1, Price: l.Amount, VAT: l.Rate})
	o.cards, o.donations = o.cards-Money(l.Into(journal.GiftCards)), o.donations-Money(l.Into(journal.Donations))
	if l.Rate == 0 {
		return
	}
	i := slices.IndexFunc(o.vat, func(t sale.Tax) bool { return t.Rate == l.Rate })
	if i < 0 {
		i, o.vat = len(o.vat), append(o.vat, sale.Tax{Rate: l.Rate})
	}
	o.vat[i].Gross, o.vat[i].Amount = o.vat[i].Gross+l.Amount, o.vat[i].Amount+l.VAT
}

// isEmpty reports whether nothing has changed, as when a cart gave its gift card's share back, or an order was
// only imported.
func (o *orderDay) isEmpty() bool {
	hasNoSale := len(o.bill) == 0 || o.isImported && o.total == 0
	return hasNoSale && !slices.ContainsFunc(o.paid, func(sum Money) bool { return sum != 0 })
}

// maxOrderRows bounds how many rows of the journal are summed up for the orders. An order has about three.
const maxOrderRows = 10 * MaxLines

// orderDays returns the days of the query's purchases, in the order of their first rows.
func (b *Books) orderDays(ctx context.Context, q *Query) ([]*orderDay, error) {
	which, args := q.ofPurchases()
	which += ` and (debit = 'buyers' or credit = 'buyers' or kind = 'imported' and event != '')`
	if err := b.checkRows(ctx, maxOrderRows, which, args); err != nil {
		return nil, err
	}
	type key struct {
		purchase string
		day      Day
	}
	found := map[key]*orderDay{}
	for l, err := range journal.Sum(ctx, b.Store, which, args,
		journal.ByTime, journal.BySubject, journal.ByKind, journal.ByDebit, journal.ByCredit, journal.ByRate) {
		if err != nil {
			return nil, err
		}
		k := key{strings.TrimPrefix(l.Subject, journal.OfImport), q.dayOf(l.At)}
		if found[k] == nil {
			found[k] = &orderDay{day: k.day, first: l.At, purchase: k.purchase, paid: make([]Money, len(means))}
		}
		found[k].add(&l)
		if len(found) > MaxLines {
			return nil, errTooManyLines
		}
	}
	all := slices.SortedFunc(maps.Values(found), func(x, y *orderDay) int {
		return cmp.Or(cmp.Compare(x.first, y.first), cmp.Compare(x.purchase, y.purchase))
	})
	return slices.DeleteFunc(all, (*orderDay).isEmpty), nil
}

// Orders returns a row for each order and each day on which it was sold, changed or paid: its VAT, and how it was paid.
func (b *Books) Orders(ctx context.Context, q *Query) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	days, err := b.orderDays(ctx, q)
	if err != nil {
		return nil, err
	}
	facts, err := b.describe(ctx, days)
	if err != nil {
		return nil, err
	}
	var rows []taxed
	for _, o := range days {
		open := o.total
		for _, sum := range o.paid {
			o.after, open = append(o.after, sum), open-sum
		}
		event, invoice := facts[o.purchase].on(q, o.day)
		o.Cells = []any{o.day, o.purchase, event}
		o.after = append(o.after, open, invoice, o.cards, o.donations)
		rows = append(rows, o.taxed)
	}
	var after []any
	for _, m := range means {
		after = append(after, m.name)
	}
	t := withVAT(rows, labels("Day", "Order", "Event"),
		append(after, labels("Not paid", "Invoice", "Gift cards sold", "Donations")...))
	t.AfterCurrency, t.eventKeys = 3, 2
	t.note("An order has a row for each day on which it was sold, refunded or paid. Its rows add up to the order as it " +
		"is today. If their sum of “Not paid” is below 0, it is owed to the customer.")
	return t, nil
}

// orderFacts are what the rows of a purchase name beside the journal.
type orderFacts struct {
	event, cartEvent, invoice string
	soldAt, invoicedAt        int64
}

// on returns the event and the first invoice that the purchase had at the end of a day.
func (f orderFacts) on(q *Query, day Day) (event, invoice string) {
	if q.dayOf(f.soldAt) > day {
		f.event = cmp.Or(f.cartEvent, f.event)
	}
	if q.dayOf(f.invoicedAt) > day {
		f.invoice = ""
	}
	return f.event, f.invoice
}

// describe returns the facts of each purchase.
func (b *Books) describe(ctx context.Context, days []*orderDay) (map[string]orderFacts, error) {
	var purchases []string
	for _, o := range days {
		purchases = append(purchases, o.purchase)
	}
	all := map[string]orderFacts{}
	for batch := range store.Batches(purchases) {
		for scan := range b.Store.Rows(ctx, `select p.purchase, p.event, p.cart_event, p.sold_at,
				coalesce(i.printed, ''), coalesce(i.at, 0)
			from purchases p left join invoices i on i.number = (select min(number) from invoices where purchase = p.purchase)
				and i.unrecorded = 0
			where p.purchase`+store.InBatch, batch...) {
			var purchase string
			var f orderFacts
			if err := scan(&purchase, &f.event, &f.cartEvent, &f.soldAt, &f.invoice, &f.invoicedAt); err != nil {
				return nil, err
			}
			all[purchase] = f
		}
	}
	return all, nil
}
