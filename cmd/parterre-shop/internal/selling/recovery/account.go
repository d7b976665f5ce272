package recovery

import (
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// This file checks that the shop is connected to the same account at the payment provider as before the restore. It
// asks the provider for a few of the shop's latest payments.

// sampledPayments is how many payments are asked for at most. An account that has none of them counts as another one.
const sampledPayments = 5

// UnknownPayment returns one of the shop's latest payments if the provider's account has none of them, or else "". A
// recovery with another account would miss all that was paid since the backup.
func (r *Recovery) UnknownPayment(ctx context.Context) (unknown string, _ error) {
	latest, err := r.latestPayments(ctx)
	if err != nil {
		return "", err
	}

	for _, paid := range latest {
		provider := r.sale.Providers().Named(paid.provider)
		if provider == nil {
			continue
		}

		// One known payment proves that this is the right account.
		_, err := provider.Read(ctx, paid.payment)
		if err == nil {
			return "", nil
		}
		if !errors.Is(err, pay.ErrUnknown) {
			return "", fmt.Errorf("reading a payment of %s: %w", paid.provider, err)
		}
		unknown = paid.payment
	}
	return unknown, nil
}

type onlinePayment struct{ provider, payment string }

// latestPayments returns a few recent payments. It prefers any few from r.records, the cluster's records that are newer
// than the database. If those have no payment, it returns the newest online payments of the database.
func (r *Recovery) latestPayments(ctx context.Context) ([]onlinePayment, error) {
	var latest []onlinePayment
	for _, rec := range r.records {
		if rec.Provider != "" && len(latest) < sampledPayments {
			latest = append(latest, onlinePayment{provider: rec.Provider, payment: rec.Payment})
		}
	}
	if len(latest) > 0 {
		return latest, nil
	}

	return store.All(r.sale.Store.Rows(ctx, `select provider, payment from purchases where payment not in ('', $1, $2)
		order by created desc limit $3`, sale.AtTill, sale.ByInvoice, sampledPayments),
		func(p *onlinePayment) []any { return []any{&p.provider, &p.payment} })
}
