package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Staff download a list of the refunds that they must transfer. The shop cannot see which of them they have paid, so it
// notes what each list had, and warns of an amount that could be paid twice.

// RefundTransfer is a refund that staff transfer, with what they must check first.
type RefundTransfer struct {
	Case
	To          *RefundAccount // nil = the buyer has named none
	Listed      int64          // the largest amount with which an earlier list may have had it
	IsCorrected bool           // somebody with the order's link has changed its mail address
	IsDisputed  bool
	// MayBeRestored says that the account is older than the shop's start, so a backup may have undone its removal.
	MayBeRestored bool
}

// RefundTransferOf returns the transfer for a case that needs an account.
func (s *Sale) RefundTransferOf(ctx context.Context, c *Case) (t *RefundTransfer, err error) {
	t = &RefundTransfer{Case: *c}
	if t.To, err = s.RefundAccountOf(ctx, c.Purchase); err != nil {
		return nil, err
	}

	err = s.Store.QueryRowContext(ctx, `select listed, corrections > 0,
		exists (select 1 from money_cases where purchase = $1 and kind in ($2, $3)),
		exists (select 1 from refund_accounts where purchase = $1 and edition = p.edition and created < $4)
		from purchases p where purchase = $1`, c.Purchase, CaseDispute, CaseLost, s.Store.OpenedAt.UnixMilli()).
		Scan(&t.Listed, &t.IsCorrected, &t.IsDisputed, &t.MayBeRestored)
	if err != nil {
		return nil, err
	}
	return t, nil
}

// ListRefundTransfers returns the oldest transfers, and notes that those with an account are in a list now.
func (s *Sale) ListRefundTransfers(ctx context.Context, limit int) ([]*RefundTransfer, error) {
	cases, err := s.OpenCases(ctx, CaseTooOld, 0, limit)
	if err != nil {
		return nil, err
	}

	var transfers, unlisted []*RefundTransfer
	for i := range cases {
		t, err := s.RefundTransferOf(ctx, &cases[i])
		if err != nil {
			return nil, err
		}
		transfers = append(transfers, t)
		if t.To != nil && t.Listed < t.Amount {
			unlisted = append(unlisted, t)
		}
	}

	noteOf := func(t *RefundTransfer) func(*sql.Tx) error { return t.noteListed }
	if err := store.WriteEach(s.Store, unlisted, noteOf); err != nil {
		return nil, err
	}
	return transfers, nil
}

// noteListed stores the listed amount with the purchase, since a case goes and comes back when its money is held.
// A case that somebody has listed or settled meanwhile counts as listed before.
func (t *RefundTransfer) noteListed(tx *sql.Tx) error {
	isNoted, err := store.Changed(tx.Exec(`update purchases set listed = $2 where purchase = $1 and listed = $3
		and exists (select 1 from money_cases where id = $4 and settled_at = 0)`, t.Purchase, t.Amount, t.Listed, t.ID))
	if err != nil {
		return err
	}
	if !isNoted {
		t.Listed = t.Amount
	}
	return nil
}

// ForgetRefundAccounts removes a backup's bank accounts, since staff may have removed them later, and asks their buyers
// again. The backup also lacks the later lists. So a payment counts as listed in full if it is too old to refund, or if
// the backup lacks its method.
func (r *Repair) ForgetRefundAccounts(ctx context.Context) error {
	purchases, err := r.sale.Store.Texts(ctx, `select purchase from money_cases c where settled_at = 0 and kind = $1
		and exists (select 1 from refund_accounts a where a.purchase = c.purchase)`, CaseTooOld)
	if err != nil {
		return err
	}

	writes := []func(*sql.Tx) error{
		store.Statement(`delete from refund_accounts`),
		store.Statement(`update purchases set listed = captured
			where captured > 0 and (method = '' or refund_until between 1 and $1)`, jobs.Now()),
	}
	for _, id := range purchases {
		writes = append(writes, func(tx *sql.Tx) error { return notifyOfAccount(tx, id) })
	}
	return r.sale.Store.Tx(store.InOrder(writes...))
}
