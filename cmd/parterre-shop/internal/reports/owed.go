package reports

import (
	"context"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// noteOwed adds to a table's note how much of the money that counts as given back has not reached its buyers. The sum
// is the current sum, whatever days the table is about.
func (b *Books) noteOwed(ctx context.Context, q *Query, t *Table) error {
	which, args := q.Condition("event", []any{
		sale.CaseFailed, sale.CaseRefused, sale.CaseUnclear, sale.CaseUnfunded, sale.CaseGiveBack,
	})
	return b.noteSums(ctx, t, "Counted as refunded, but still owed to customers today: %s. The page Open items lists "+
		"these refunds.",
		`select currency, cast(sum(amount) as bigint) from money_cases
		where settled_at = 0 and kind in ($1, $2, $3, $4, $5) and `+which, args)
}

// noteChargedBack adds to a table's note how much buyers' banks have taken back of the purchases of the table's days.
func (b *Books) noteChargedBack(ctx context.Context, q *Query, t *Table) error {
	which, args := q.Condition("event", []any{sale.CaseDispute, sale.CaseLost, q.From.UnixMilli(), q.Until.UnixMilli()})
	return b.noteSums(ctx, t, "Counted as sold, but disputed and taken back by customers’ banks as of today: %s. The "+
		"page Open items lists these disputes.",
		`select currency, cast(sum(charged_back) as bigint) from purchases
		where purchase in (select purchase from money_cases where kind in ($1, $2))
		and charged_back > 0 and sold_at >= $3 and sold_at < $4 and `+which, args)
}

// noteGiftCards adds to a table's note what SalesCondition has left out.
func (b *Books) noteGiftCards(ctx context.Context, q *Query, t *Table) error {
	if q.single() {
		return nil
	}
	which, args := q.Condition("event", []any{q.From.Unix(), q.Until.Unix()})
	return b.noteSums(ctx, t, "Gift cards count when they are used, so their sale is left out: %s.",
		`select currency, cast(sum(takings) as bigint) from sales
		where quarter >= $1 and quarter < $2 and `+isGiftCard+` and `+which, args)
}

// noteSums adds the sum of each currency that a query finds to a table's note.
func (b *Books) noteSums(ctx context.Context, t *Table, text words.Label, query string, args []any) error {
	var sums []string
	for scan := range b.Store.Rows(ctx, query+` group by currency order by currency`, args...) {
		var currency string
		var sum int64
		if err := scan(&currency, &sum); err != nil {
			return err
		}
		sums = append(sums, english.Money(sum, currency))
	}
	if len(sums) > 0 {
		t.note(text, strings.Join(sums, ", "))
	}
	return nil
}
