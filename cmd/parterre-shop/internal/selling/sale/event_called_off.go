package sale

import (
	"context"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// The core calls a ticket "cancelled" whether its buyer has returned it, its performance was cancelled, or its invoice
// was not paid. Pages must tell the first from the other two. So a purchase notes the tickets of those two as "called
// off", together with add-ons, such as parking, that have ended with them. The column called_off has their names, each
// followed by a space.

// noteCalledOff returns the write that adds tickets to the purchase's list, unless they are in it. It returns nil if
// there are no tickets.
func (p *Purchase) noteCalledOff(tickets ...string) (note func(*sql.Tx) error) {
	for _, name := range tickets {
		note = store.InOrder(note, store.Statement(`update purchases set called_off = called_off || $2
			where purchase = $1 and called_off not like $3`, p.ID, name+" ", "%"+name+" %"))
	}
	return note
}

// noteCancellations notes those of the ended tickets as called off whose events are cancelled.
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

// isCalledOff reports whether an event is cancelled. The copy (the table events) may not know that yet, so a pending
// job that cancels the event's orders counts, too: see endCancellation.
func isCalledOff(tx *sql.Tx, event string) (is bool, _ error) {
	err := tx.QueryRow(`select exists (select 1 from events where event = $1 and state = $2)
		or exists (select 1 from cancelled_events where event = $1 and step = $3 and due is not null)`,
		event, stateCancelled, cancelOrders).Scan(&is)
	return is, err
}

// CalledOff returns the names of the called-off tickets of a purchase. If its tickets came by a transfer, those that
// the payer has noted are included.
func (s *Sale) CalledOff(ctx context.Context, p *Purchase) ([]string, error) {
	lists, err := s.Store.Texts(ctx, `select called_off from purchases where purchase in ($1, $2)`, p.ID, p.Payer)
	if err != nil {
		return nil, err
	}
	return strings.Fields(strings.Join(lists, " ")), nil
}
