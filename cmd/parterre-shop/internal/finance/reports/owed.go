package reports

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// noteOwed adds to a table's note how much of the money that counts as given back has not reached its buyers. The sum
// is the current sum, whatever days the table is about. Each purchase that is owed money has an open case.
func (b *Books) noteOwed(ctx context.Context, q *Query, t *Table) error {
	which, args := q.ofAnyDate(nil)
	allowed, args := q.whollyAllowed(`true`, args)
	return b.noteBalances(ctx, t, "Counted as refunded, but still owed to customers today: %s. The page Open items "+
		"lists these refunds.", journal.Buyers, -1,
		`select c.purchase from money_cases c left join purchases p on p.purchase = c.purchase
		where settled_at = 0 and c.purchase != '' and `+which+allowed, args)
}

// noteChargedBack adds to a table's note how much buyers' banks have taken back of the purchases of the table's days.
func (b *Books) noteChargedBack(ctx context.Context, q *Query, t *Table) error {
	which, args := q.ofAnyDate(append(q.period(), sale.CaseDispute, sale.CaseLost))
	allowed, args := q.whollyAllowed(`true`, args)
	return b.noteBalances(ctx, t, "Counted as sold, but disputed and taken back by customers’ banks as of today: %s. "+
		"The page Open items lists these disputes.", journal.ChargeBacks, 1,
		`select purchase from purchases p where purchase in (select purchase from money_cases where kind in ($3, $4))
		and sold_at >= $1 and sold_at < $2 and `+which+allowed, args)
}

// noteBalances adds to a table's note the balance of an account. It counts those purchases of a query in which the
// balance has a sign.
func (b *Books) noteBalances(
	ctx context.Context, t *Table, text i18n.Label, account string, sign int64, query string, args []any,
) error {
	purchases, err := b.Store.Texts(ctx, query, args...)
	if err != nil {
		return err
	}
	balances := map[[2]string]int64{}
	for l, err := range journal.SumOf(ctx, b.Store, purchases) {
		if err != nil {
			return err
		}
		balances[[2]string{l.Currency, l.Subject}] += sign * l.Into(account)
	}
	sums := map[string]int64{}
	for key, balance := range balances {
		if balance > 0 {
			sums[key[0]] += balance
		}
	}
	t.noteSums(text, sums)
	return nil
}

// noteGiftCards adds to a table's note what SalesCondition has left out.
func (b *Books) noteGiftCards(ctx context.Context, q *Query, t *Table) error {
	if q.single() {
		return nil
	}
	which, args := q.Condition("event", []any{q.From.Unix(), q.Until.Unix()})
	sums := map[string]int64{}
	for scan := range b.Store.Rows(ctx, `select currency, cast(sum(takings) as bigint) from sales
		where quarter >= $1 and quarter < $2 and `+isGiftCard+` and `+which+` group by currency`, args...) {
		var currency string
		var sum int64
		if err := scan(&currency, &sum); err != nil {
			return err
		}
		sums[currency] = sum
	}
	t.noteSums("Gift cards count when they are used, so their sale is left out: %s.", sums)
	return nil
}

// noteSums adds the sum of each currency to the notes, if there is any.
func (t *Table) noteSums(text i18n.Label, sums map[string]int64) {
	var texts []string
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		texts = append(texts, english.Money(sums[currency], currency))
	}
	if len(texts) > 0 {
		t.note(text, strings.Join(texts, ", "))
	}
}
