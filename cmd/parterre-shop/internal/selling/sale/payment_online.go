package sale

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file answers questions about the shop's online payments as a whole: whether they are possible, whether a
// provider still has payments that matter, and which tickets were paid only in its test mode.
//
// The column purchases.payment has the provider's ID of the payment, or "", AtTill or ByInvoice if no provider takes
// part.

// ErrOffline says that something is left to pay, and that the shop takes no money online.
var ErrOffline = errors.New("sale: the shop takes no online payments")

// IsOnline reports whether buyers can begin an online payment.
func (s *Sale) IsOnline() bool { return s.Pay != nil && !s.IsOffline }

// MinPayment returns the smallest online payment in a currency; 0 = there are no online payments.
func (s *Sale) MinPayment(currency string) int64 {
	if !s.IsOnline() {
		return 0
	}
	return s.Pay.MinPayment(currency)
}

// LivePayment returns the ID of a payment for which the shop still needs a provider; "" = there is none. events are the
// keys of the coming events, whose tickets may still be refunded. Test payments, whose IDs begin with testPrefix, do
// not count.
func (s *Sale) LivePayment(ctx context.Context, provider, testPrefix string, events []string) (string, error) {
	const live = `select payment from purchases where provider = $1 and payment not in ('', $2, $3)
		and payment not like $4 and `
	args := []any{provider, AtTill, ByInvoice, testPrefix + "%"}

	// First: a purchase that has a step due, and is not refunded in full. A stuck purchase does not count, since its
	// payment may belong to a former account at the provider.
	found, err := s.Store.Texts(ctx, live+`due is not null and (captured = 0 or captured > refunded)
		and not exists (select 1 from money_cases c where c.purchase = purchases.purchase and c.kind = $5) limit 1`,
		append(args, CaseStuck)...)
	if err != nil {
		return "", err
	}
	if len(found) > 0 {
		return found[0], nil
	}

	// Second: a purchase that has paid for one of the events, and may yet need a refund.
	for _, event := range events {
		if err := s.Copier.Await(ctx, event); err != nil { // the table orders is a copy, and may lag
			return "", err
		}
		found, err := s.Store.Texts(ctx, live+`captured > refunded
			and purchase in (select buyer from orders where event = $5) limit 1`, append(args, event)...)
		if err != nil {
			return "", err
		}
		if len(found) > 0 {
			return found[0], nil
		}
	}
	return "", nil
}

// PaidInTests returns the purchases that have valid tickets for some events, from a payment whose ID begins with
// testPrefix.
func (s *Sale) PaidInTests(ctx context.Context, testPrefix string, events []string) (all []string, _ error) {
	for _, event := range events {
		if err := s.Copier.Await(ctx, event); err != nil {
			return nil, err
		}
		found, err := s.Store.Texts(ctx, `select p.purchase from orders o cross join purchases p
			where o.event = $1 and p.purchase = o.buyer
			and exists (select 1 from purchases paid
				where paid.purchase in (p.purchase, p.payer) and paid.payment like $2)
			and exists (select 1 from tickets t
				where t.event = o.event and t.order_id = o.order_id and t.cancelled_at is null)`, event, testPrefix+"%")
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}

	slices.Sort(all)
	return slices.Compact(all), nil
}

// CheckKeys returns pay.ErrNoKeys if some purchase was paid online, but the shop has no provider's API keys.
func (s *Sale) CheckKeys(ctx context.Context) error {
	if len(s.Providers()) > 0 {
		return nil
	}

	names, err := s.Store.Texts(ctx, `select provider from purchases where payment not in ('', $1, $2) limit 1`,
		AtTill, ByInvoice)
	if err != nil {
		return err
	}
	if len(names) > 0 {
		return fmt.Errorf("%s has payments of this shop, and %w", names[0], pay.ErrNoKeys)
	}
	return nil
}
