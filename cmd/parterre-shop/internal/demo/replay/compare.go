package replay

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/httpapi/client"
)

// Totals compare what the core has sold with what the payment provider took.
type Totals struct {
	Places, Captured, Refunded int64
	Differences                []string // each about one purchase

	currencies []string // of the orders
}

// Money writes one of the totals' amounts, in the orders' currency if they have only one.
func (t *Totals) Money(amount int64) string {
	switch {
	case amount == 0:
		return "nothing"
	case len(t.currencies) == 0:
		return fmt.Sprintf("%d minor units", amount)
	case len(t.currencies) == 1:
		return t.currencies[0] + " " + i18n.Decimal(amount, t.currencies[0])
	}
	return fmt.Sprintf("%d minor units of %s", amount, strings.Join(t.currencies, " and "))
}

// Compare compares the core's orders with the provider's payments, purchase by purchase. owed is what the shop still
// owes for each purchase, since refunds have failed, and outside what it has got outside the provider; nil = nothing.
func Compare(
	ctx context.Context, core *client.Client, bank *fakestripe.Provider, owed, outside map[string]int64, events ...string,
) (*Totals, error) {
	t, orders := &Totals{}, map[string]int64{}
	for _, event := range events {
		const maxPerPage = 1000
		for o, err := range core.AllOrders(ctx, event, client.ListQuery{Limit: maxPerPage}) {
			if err != nil {
				return nil, err
			}
			orders[o.Reference] += o.Total // the new owner of passed-on tickets has an order with the payer's reference
			if o.Total != 0 && !slices.Contains(t.currencies, o.Currency) {
				t.currencies = append(t.currencies, o.Currency)
			}
			for i := range o.Places {
				t.Places += int64(max(o.Places[i].Quantity, 1))
			}
		}
	}
	for purchase, paid := range outside {
		orders[purchase] -= paid
	}
	for purchase, money := range bank.Books() {
		beyond := money.Captured - money.Refunded - orders[purchase]
		if beyond < 0 || max(0, beyond-money.ChargedBack) != owed[purchase] || money.Reserved != 0 || money.Payments > 1 {
			t.Differences = append(t.Differences,
				fmt.Sprintf("%s: the provider has %+v, the order costs %d, the shop owes %d",
					purchase, money, orders[purchase], owed[purchase]))
		}
		t.Captured, t.Refunded = t.Captured+money.Captured, t.Refunded+money.Refunded
		delete(orders, purchase)
	}
	for purchase, total := range orders {
		if total != 0 {
			t.Differences = append(t.Differences, fmt.Sprintf("%s: nobody has paid %d", purchase, total))
		}
	}
	return t, nil
}

// settleTime is how long the shop may take until the last purchase is settled: payments may come after a hold's end.
const settleTime = 2 * time.Minute

// Agree compares until there are no differences any more, or it has taken too long.
func Agree(ctx context.Context, core *client.Client, bank *fakestripe.Provider, events ...string) (t *Totals, err error) {
	for end := time.Now().Add(settleTime); ; {
		t, err = Compare(ctx, core, bank, nil, nil, events...)
		if err != nil {
			return t, err
		}
		if len(t.Differences) == 0 || time.Now().After(end) {
			return t, nil
		}
		if err := jobs.Sleep(ctx, time.Second); err != nil {
			return t, err
		}
	}
}
