package sale

import (
	"context"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// The core has one word for a returned ticket, and for a ticket that has ended with its performance or with an unpaid
// invoice. Pages must tell them apart. So a purchase notes the latter as "called off", with the add-ons that have
// followed.

// noteCalledOff returns the function that notes tickets of the purchase, each once.
func (p *Purchase) noteCalledOff(tickets ...string) (note func(*sql.Tx) error) {
	for _, name := range tickets {
		note = store.InOrder(note, store.Statement(`update purchases set called_off = called_off || $2
			where purchase = $1 and called_off not like $3`, p.ID, name+" ", "%"+name+" %"))
	}
	return note
}

// noteCancellations notes the ended tickets whose events are cancelled.
func (p *Purchase) noteCancellations(tx *sql.Tx, ended []EndedTicket) error {
	for _, e := range ended {
		isCancelled, err := isCalledOff(tx, e.Event)
		if err != nil {
			return err
		}
		if !isCancelled {
			continue
		}
		if err := p.noteCalledOff(e.ticket)(tx); err != nil {
			return err
		}
	}
	return nil
}

// isCalledOff reports whether an event is cancelled, even if the copy does not know it yet: see endCancellation.
func isCalledOff(tx *sql.Tx, event string) (is bool, _ error) {
	err := tx.QueryRow(`select exists (select 1 from events where event = $1 and state = $2)
		or exists (select 1 from cancelled_events where event = $1 and step = $3 and due is not null)`,
		event, stateCancelled, cancelOrders).Scan(&is)
	return is, err
}

// CalledOff returns the names of the tickets that a purchase or its giver has noted.
func (s *Sale) CalledOff(ctx context.Context, p *Purchase) ([]string, error) {
	lists, err := s.Store.Texts(ctx, `select called_off from purchases where purchase in ($1, $2)`, p.ID, p.Payer)
	if err != nil {
		return nil, err
	}
	return strings.Fields(strings.Join(lists, " ")), nil
}
