package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file sends a purchase's record, its signed summary, to its orders in the cluster. That happens in two ways:
//
//   - The step Confirm sends a record with each order that it makes (purchase_confirm.go).
//   - keepRecord runs in each settling, and before some changes of sold tickets. If the newest record is out of date,
//     the first order gets a new one, with the next serial number.

// keepRecord brings a purchase's record up to date, and only then publishes its new invoices. So the cluster has each
// number that anybody has seen, and no restore of the database gives it out again.
func (s *Sale) keepRecord(ctx context.Context, p *Purchase, sold *soldOrders) (err error) {
	// Build the record as it should be now, and write it if the cluster has another.
	var invoices Invoices
	if p.Billing != "" {
		if invoices, err = s.readInvoices(ctx, `purchase = $1 order by number`, p.ID); err != nil {
			return err
		}
	}

	r, err := s.recordOf(ctx, p, invoices)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(p.Events(), sold.kinds.isGiftCard) {
		if err := s.recordEndedCards(ctx, r); err != nil {
			return err
		}
	}
	if err := s.rewriteRecord(ctx, p, sold, r); err != nil {
		return err
	}

	// A purchase without orders has nowhere to keep its record. So the number of the newest invoice is noted in another
	// purchase's order: if this purchase has a new invoice, or if a restored cluster has lost its orders.
	if len(sold.orders) == 0 && len(invoices) > 0 && (invoices.Last().isUnrecorded || len(p.lost) > 0) {
		if err := s.noteLastInvoice(ctx); err != nil {
			return err
		}
	}

	// Publish the invoices that have waited for the record.
	for i := range invoices {
		if !invoices[i].isUnrecorded {
			continue
		}
		if err := s.Store.Tx(invoices[i].publish); err != nil {
			return err
		}
	}
	return nil
}

// rewriteRecord gives the first order of a purchase the record r, unless the newest record of its orders says the same.
// r comes with the serial number of the row.
func (s *Sale) rewriteRecord(ctx context.Context, p *Purchase, sold *soldOrders, r *record.Record) error {
	// The record goes to the first line that has an order. Own is the index of that line.
	r.Own = slices.IndexFunc(p.Lines, func(l *Line) bool { return len(sold.byLine[l]) > 0 })
	if r.Own < 0 {
		return nil
	}

	// Add what only the settled orders tell: the event whose shared fee stays due, and the kinds of the events.
	r.KeptFeeOf = sold.keptFeeOf
	r.Kinds = map[string]string{} // which events sell gift cards or donations; the step Confirm does not know that
	for _, l := range p.Lines {
		if kind := sold.kinds[l.Event]; kind != "" {
			r.Kinds[l.Event] = string(kind)
		}
	}

	isUpToDate, err := s.isRecordUpToDate(*r, sold.orders)
	if err != nil {
		return err
	}
	if isUpToDate {
		return nil
	}

	r.Serial++
	first := sold.byLine[p.Lines[r.Own]][0]
	_, err = s.sendRecord(r, func(m client.Metadata) error { return s.replaceRecord(ctx, p, first, m) })
	return err
}

// replaceRecord raises the serial number in a purchase's row, and then puts the record m in place of the order's. In
// the other sequence, a crash could leave the record ahead of its row, which would look like an older database.
func (s *Sale) replaceRecord(ctx context.Context, p *Purchase, o *client.Order, m client.Metadata) error {
	isRaised, err := s.Store.ChangeTx(`update purchases set recorded = recorded + 1
		where purchase = $1 and recorded = $2`, p.ID, p.recorded)
	if err != nil {
		return err
	}
	if !isRaised { // somebody else has raised the number since p was read
		return ErrBusy
	}

	// A record is spread over several names of the metadata. The old one may have used more, and "" deletes those.
	for i := len(m); i < record.MaxNames; i++ {
		m[record.Name(i)] = ""
	}
	_, err = s.Core.SetOrderMetadata(ctx, o.Event, o.Order, m)
	return err
}

// isRecordUpToDate reports whether the newest record of some orders says the same as r. It returns ErrOlderDatabase if
// that record is newer than r.
func (s *Sale) isRecordUpToDate(r record.Record, orders []*client.Order) (bool, error) {
	// Find the newest record. The orders may have different ones, since only the first is rewritten.
	var newest *record.Record
	var newestText string
	for _, o := range orders {
		stored, err := record.Read(s.Store.Keys, o.Metadata)
		if err != nil {
			return false, err
		}
		if stored != nil && stored.Purchase == r.Purchase && stored.IsNewer(newest) {
			newest = stored
			newestText = record.Text(o.Metadata)
		}
	}

	switch {
	case newest != nil && newest.Serial > r.Serial:
		return false, ErrOlderDatabase
	case newest == nil || len(newest.Lines) != len(r.Lines):
		return false, nil
	}

	// The stamp has the serial number and the state of the sale. A different stamp alone is no reason to rewrite the
	// record, so the comparison leaves it out. r is a copy, so the caller keeps its own stamp.
	r.Stamp = newest.Stamp
	m, _ := r.Metadata(s.Store.Keys) // sendRecord reports the error
	return record.Text(m) == newestText, nil
}

// recordPause is how long the shop sends no record after a cluster has refused one with CodeUpgradePending. Records
// need feature level 5.
const recordPause = time.Minute

// sendRecord turns a record into metadata, and calls send with that. It reports false if the record is too large, or
// the cluster cannot keep records yet. That must stop no sale, so it is no error. With any other error it reports true,
// since the record may have arrived.
func (s *Sale) sendRecord(r *record.Record, send func(client.Metadata) error) (isSent bool, err error) {
	if jobs.Now() < s.noRecordsUntil.Load() {
		return false, nil
	}

	// Both calls can find that the record does not fit, so their errors are judged together.
	m, err := r.Metadata(s.Store.Keys)
	if err == nil {
		err = send(m)
	}

	problem, _ := errors.AsType[*client.Problem](err)
	switch {
	case client.CodeOf(err) == client.CodeUpgradePending:
		s.noRecordsUntil.Store(jobs.Now() + recordPause.Milliseconds())
	case errors.Is(err, record.ErrTooLarge), problem != nil && problem.Status == http.StatusUnprocessableEntity:
		// The record does not fit. That is logged below.
	default:
		return true, err
	}

	s.Log.Warn("the cluster keeps no record of a purchase: run parterre-shop check", "purchase", r.Purchase, "error", err)
	return false, nil
}

// publish shows an invoice, and queues its mail.
func (i *Invoice) publish(tx *sql.Tx) error {
	if _, err := tx.Exec(`update invoices set unrecorded = 0 where number = $1`, i.Number); err != nil {
		return err
	}

	mail := fmt.Sprintf("%s.invoice.%d", i.Purchase, i.Number)
	_, err := addNews(tx, mail, i.Purchase, MailInvoice, &News{Invoice: i.Number})
	return err
}
