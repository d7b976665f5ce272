package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// mayHaveTickets reports whether a purchase that looks unfinished may have been finished before a recovery.
func (p *Purchase) mayHaveTickets() bool {
	return p.doubted > 0 && p.SoldAt == 0 && p.HasProvider() && p.Request.Instead == ""
}

// keepsWhatIsLeft reports whether a purchase keeps its other lines when one is lost. Once the money is taken, undoing
// them would void tickets that the buyer may have.
func (s *Sale) keepsWhatIsLeft(ctx context.Context, p *Purchase) (bool, error) {
	if !p.mayHaveTickets() {
		return false, nil
	}
	money, err := s.readPayment(ctx, p)
	return err == nil && money.Kept() > 0, err
}

// sellWhatIsLeft returns the step that marks such a purchase as sold, and leaves the rest of its money to staff.
func (p *Purchase) sellWhatIsLeft(sold *sold) work.Next {
	return work.Next{Step: Settle, Write: store.InOrder(
		p.set(`sold_at = $2, lost = $3, reason = '', refused = ''`, work.Now(), asJSON{append(p.lost, sold.never...)}),
		p.doubt(0, whySeats), p.tellOfLoss,
		func(tx *sql.Tx) error { return p.tellOfTickets(tx, p.mailName(sold)) },
	)}
}

func (p *Purchase) tellOfLoss(tx *sql.Tx) error {
	return AddMail(tx, p.ID+"."+MailLost, p.ID, MailLost)
}
