package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
)

// ErrOffline says that something is left to pay, and that the shop takes no money online.
var ErrOffline = errors.New("sale: the shop takes no online payments")

// IsOnline reports whether buyers can begin an online payment.
func (s *Sale) IsOnline() bool { return s.Pay != nil && !s.IsOffline }

// Least returns the smallest online payment in a currency; 0 = there are no online payments.
func (s *Sale) Least(currency string) int64 {
	if !s.IsOnline() {
		return 0
	}
	return s.Pay.Least(currency)
}

// LivePayment returns a provider's payment that is under way, or has money for one of some events; "" = there is none.
// The payments whose names begin with ofTests do not count. A stuck payment is not under way: it may be of a former
// account.
func (s *Sale) LivePayment(ctx context.Context, provider, ofTests string, events []string) (string, error) {
	const live = `select payment from purchases where provider = $1 and payment not in ('', $2, $3)
		and payment not like $4 and `
	args := []any{provider, AtTill, ByInvoice, ofTests + "%"}
	found, err := s.Store.Texts(ctx, live+`due is not null and (captured = 0 or captured > refunded)
		and not exists (select 1 from money_cases c where c.purchase = purchases.purchase and c.kind = $5) limit 1`,
		append(args, CaseStuck)...)
	for i := 0; i < len(events) && len(found) == 0 && err == nil; i++ {
		if s.AwaitCopy != nil {
			err = s.AwaitCopy(ctx, events[i])
		}
		if err == nil {
			found, err = s.Store.Texts(ctx, live+`captured > refunded
				and purchase in (select buyer from orders where event = $5) limit 1`, append(args, events[i])...)
		}
	}
	return cmp.Or(found...), err
}

// CheckKeys returns pay.ErrNoKeys if the shop has online payments, and the keys of no provider.
func (s *Sale) CheckKeys(ctx context.Context) error {
	if len(s.Providers()) > 0 {
		return nil
	}
	names, err := s.Store.Texts(ctx, `select provider from purchases where payment not in ('', $1, $2) limit 1`,
		AtTill, ByInvoice)
	if len(names) > 0 {
		return fmt.Errorf("%s has payments of this shop, and %w", names[0], pay.ErrNoKeys)
	}
	return err
}
