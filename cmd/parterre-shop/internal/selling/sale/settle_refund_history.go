package sale

import (
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// noteRefunds writes the money that has gone back since the last settling into the history, whether or not a mail tells
// of it. A cart that gives a gift card's share back has refunded nothing.
func (s *Sale) noteRefunds(tx *sql.Tx, p *Purchase, l *ledger) error {
	h := s.History()
	// The provider's sum Refunded rises with each refund, and falls when one fails. So the refunds that were made are
	// the change of the sum plus the failures: if 30 were refunded and an earlier refund of 10 has failed, the sum has
	// risen by 20. The failures are those that the ledger has newly found, and at least as much as the sum has fallen.
	change := l.money.Refunded - p.Refunded
	failed := max(l.newlyFailed(), -change)
	if err := h.AddRefund(tx, p.ID, orderhistory.Refunded, change+failed); err != nil {
		return err
	}
	if err := h.AddRefund(tx, p.ID, orderhistory.RefundFailed, failed); err != nil {
		return err
	}

	if p.SoldAt == 0 {
		return nil
	}
	if err := h.AddRefund(tx, p.ID, orderhistory.ToGiftCard, l.toGiftCard); err != nil {
		return err
	}
	return h.AddRefund(tx, p.ID, orderhistory.ToEarlier, l.toCredit)
}
