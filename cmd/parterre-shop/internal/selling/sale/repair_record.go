package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file writes and checks a purchase's record: its signed summary in the metadata of its orders. If the database is
// lost, a recovery writes the purchase's row again from that record. Package record has the format.
//
// recordOf builds a record, and sendRecord sends it. That happens in two ways:
//
//   - The step Confirm sends a record with each order that it makes (purchase_worker.go).
//   - keepRecord runs in each settling, and before some changes of sold tickets. If the newest record is out of date
//     (isKept), rewriteRecord gives the first order a new one, with the next serial number. keepRecord gets the
//     purchase's orders as a soldOrders, whose field "of" has them by line.
//
// The row has that serial number in its column recorded, and is always written before the record. So a row with 3 and a
// record with 2 mean only that a record has not arrived. But a row with 2 and a record with 3 prove that the database
// is older than the cluster. RecordsAhead finds such records, for a recovery and for Inspect, which checks the orders
// that the shop copies from the cluster.

// ErrOlderDatabase says that the cluster has the record of something that the database lacks.
var ErrOlderDatabase = errors.New("the database is older than the cluster, or is the wrong one")

// recordOf returns the record of a purchase with its invoices.
func (s *Sale) recordOf(ctx context.Context, p *Purchase, invoices Invoices) (*record.Record, error) {
	r := &record.Record{
		Stamp:    record.Stamp{Serial: p.recorded, Round: p.round, IsSold: p.SoldAt > 0, Reason: p.Reason},
		Purchase: p.ID, Language: p.Language, Payer: p.Payer, Payment: p.Payment, Amount: p.Amount,
		ByStaff: p.Request.ByStaff, Billing: p.Billing, Edition: p.Edition, OldCodes: p.oldCodes,
		IsSettledByHand: p.isSettledByHand, Sums: p.Payments.sums(), Currency: p.Currency, Entry: p.Request.Entry,
	}
	r.Import = p.Import
	r.Old = p.Request.Old
	r.Change = p.changeUnderWay()
	if p.SoldAt > 0 {
		r.Doubted = p.doubted
	}
	if p.HasProvider() {
		r.Provider = p.Provider
	}
	if q := &p.Request; q.Instead != "" {
		r.Exchange = &record.Exchange{
			Instead: q.Instead, Edition: q.InsteadEdition, Key: q.Exchanged, Worth: p.Worth, Credit: p.Credit,
			IsSwapping: p.Step == Swap, IsSwapped: p.isSwapped, PaidBy: q.PaidBy,
		}
	}

	for _, l := range p.Lines {
		r.Lines = append(r.Lines, l.recorded(p.Bill))
	}

	for _, i := range invoices {
		kept := record.Invoice{
			Number: i.Number, Printed: i.Printed, Reference: i.Reference, At: i.At, Total: i.Total(), ToPay: i.ToPay,
		}
		for _, t := range i.Taxes() {
			kept.Taxes = append(kept.Taxes, [3]int64{int64(t.Rate), t.Gross, t.Amount})
		}
		r.Invoices = append(r.Invoices, kept)
		// These two are of the purchase, but a record has them only if there is an invoice.
		r.PayUntil = p.PayUntil
		r.DueFor = p.dueFor
	}

	if err := s.recordCards(ctx, r); err != nil {
		return nil, err
	}
	return r, nil
}

// recorded returns what a record says of a line. A record has little room, so it leaves out what follows from the rest.
func (l *Line) recorded(bill Bill) *record.Line {
	r := &record.Line{
		ID: l.ID, Event: l.Event, Hold: l.Hold, IsExtra: l.IsExtra, NoFee: l.NoFee,
		Others: len(l.Season.Others), Group: l.Season.Hold,
	}
	r.With = l.With
	r.IsBeside = l.IsBeside
	r.Evenings = l.eveningPrices()
	r.Seats = l.regularSeats()

	// Note the rates of VAT, by category. A rate names its event only if it differs from the rate at the line's first
	// event. Such rates are sorted first, since the first rate that fits counts. For example, three events with 7%, 7%
	// and 19% give two rates: 19% for the third event, and then 7% without an event.
	events := l.Events()
	for _, billed := range bill {
		rate := record.Rate{Event: billed.Event, Category: billed.Category, VAT: billed.VAT}
		if first, has := bill.rateOf(&BillLine{Event: l.Event, Category: rate.Category}); has && first == rate.VAT {
			rate.Event = ""
		}
		if slices.Contains(events, billed.Event) {
			r.Rates = append(r.Rates, rate)
		}
	}
	slices.SortFunc(r.Rates, func(a, b record.Rate) int {
		return cmp.Or(cmp.Compare(a.Category, b.Category), cmp.Compare(b.Event, a.Event))
	})
	r.Rates = slices.Compact(r.Rates)

	if l.ID == l.Hold { // the ID then follows from the hold
		r.ID = ""
	}
	if season := l.Choice.Season; season != nil {
		r.Season = []string{season.ID, season.Group, season.Type}
	}
	return r
}

// sums adds up the payments outside the provider: one sum for each means, gift card and source of credit. So 30 in cash
// and a refund of 10 in cash become one sum of 20. It leaves out the money that this purchase has lent to later
// exchanges of its tickets, since their own records have it.
func (all Payments) sums() (sums []record.Sum) {
	for i := range all {
		m := &all[i]
		// IsOut keeps two kinds apart from the sums that came in: outgoing bank transfers, and refunds to blocked gift
		// cards.
		way := record.Sum{Means: m.Means, Source: m.Source, Amount: m.Amount, IsOut: m.Means == Bank && m.Amount < 0}
		if m.Means == Gift {
			way.Card = m.GiftCard
			way.IsOut = m.isBlocked
		}
		if !m.isLent() {
			sums = append(sums, way)
		}
	}
	return addUp(sums)
}

// addUp merges the sums that were paid in the same way, and drops those that come to 0.
func addUp(parts []record.Sum) (sums []record.Sum) {
	for _, part := range parts {
		at := slices.IndexFunc(sums, func(o record.Sum) bool {
			return o.Means == part.Means && o.Source == part.Source && o.Card == part.Card && o.IsOut == part.IsOut
		})
		if at >= 0 {
			sums[at].Amount += part.Amount
		} else {
			sums = append(sums, part)
		}
	}
	return slices.DeleteFunc(sums, func(o record.Sum) bool { return o.Amount == 0 })
}

// recordCards does two things for a record. It gives the gift cards that have paid names that never change, and it
// notes whether the cards that the purchase has bought have got new codes.
func (s *Sale) recordCards(ctx context.Context, r *record.Record) error {
	// A card's ID changes with its code. So the record names the card by its ticket, or else by its first ID.
	for i := range r.Sums {
		card, err := codes.Find(ctx, s.Store, r.Sums[i].Card)
		if err != nil {
			return err
		}
		if card != nil && card.Ticket != "" {
			r.Sums[i].Ticket = card.Ticket
			r.Sums[i].Card = ""
		} else if card != nil {
			r.Sums[i].Card = card.FirstID()
		}
	}

	// When the buyer's address is corrected, the purchase gets a new edition, and the cards that it has bought get the
	// codes of that edition. HasNewCards says whether a card has such a code. Cards that staff have replaced are noted
	// by recordEndedCards.
	if r.Edition == "" {
		return nil
	}
	bought, err := codes.BoughtBy(ctx, s.Store, r.Purchase)
	if err != nil {
		return err
	}
	r.HasNewCards = slices.ContainsFunc(bought, func(card *codes.Code) bool {
		return card.ID == codes.IDOfTicket(s.Store.Keys, card.Ticket, r.Edition)
	})
	return nil
}

// recordEndedCards adds the gift cards of a record's purchase that staff have replaced or blocked.
func (s *Sale) recordEndedCards(ctx context.Context, r *record.Record) error {
	bought, err := codes.BoughtBy(ctx, s.Store, r.Purchase)
	if err != nil {
		return err
	}
	r.Cards = changedCards(bought)
	return nil
}

// changedCards returns the gift cards that staff have replaced or blocked, in the order of their tickets.
func changedCards(bought []*codes.Code) (changed []record.Card) {
	for _, c := range bought {
		if c.Losses > 0 || c.IsBlocked() {
			changed = append(changed, record.Card{
				Ticket: c.Ticket, Losses: c.Losses, IsBlocked: c.IsBlocked(), Why: c.EndedWhy,
			})
		}
	}
	slices.SortFunc(changed, func(a, b record.Card) int { return cmp.Compare(a.Ticket, b.Ticket) })
	return changed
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
	r.Own = slices.IndexFunc(p.Lines, func(l *Line) bool { return len(sold.of[l]) > 0 })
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

	isKept, err := s.isKept(*r, sold.orders)
	if err != nil {
		return err
	}
	if isKept {
		return nil
	}

	// The record has changed. sendRecord calls this function only if the record fits and records are not paused.
	r.Serial++
	_, err = s.sendRecord(r, func(m client.Metadata) error {
		// The row's serial number rises first. Otherwise a crash could leave the record ahead of its row, which would
		// look like an older database.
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
		first := sold.of[p.Lines[r.Own]][0]
		_, err = s.Core.SetOrderMetadata(ctx, first.Event, first.Order, m)
		return err
	})
	return err
}

// isKept reports whether the newest record of some orders says the same as r. It returns ErrOlderDatabase if that
// record is newer than r.
func (s *Sale) isKept(r record.Record, orders []*client.Order) (bool, error) {
	// Find the newest record. The orders may have different ones, since only the first is rewritten.
	var newest *record.Record
	var text string
	for _, o := range orders {
		kept, err := record.Read(s.Store.Keys, o.Metadata)
		if err != nil {
			return false, err
		}
		if kept != nil && kept.Purchase == r.Purchase && kept.IsNewer(newest) {
			newest = kept
			text = record.Text(o.Metadata)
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
	return record.Text(m) == text, nil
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

// Inspect checks the metadata of orders before salesdb.Copier writes them into the shop's copy. It returns
// ErrOlderDatabase if they name an invoice or a state of a purchase that the database lacks. Otherwise it deletes the
// records from the metadata, since the copy has no use for them.
func (s *Sale) Inspect(ctx context.Context, all []client.Metadata) error {
	last, err := s.InvoiceAhead(ctx, all)
	if err != nil {
		return err
	}
	if last != nil {
		return fmt.Errorf("%w (see the invoice %s)", ErrOlderDatabase, last.Printed)
	}

	ahead, err := s.RecordsAhead(ctx, all)
	if err != nil {
		return err
	}
	for id := range ahead { // any one of them serves as an example
		return fmt.Errorf("%w (see the purchase %s)", ErrOlderDatabase, id)
	}

	for _, m := range all {
		delete(m, lastInvoiceName)
		for i := 0; i < record.MaxNames && len(m) > 0; i++ {
			delete(m, record.Name(i))
		}
	}
	return nil
}

// RecordsAhead returns the newest record of each purchase whose row is older than that record, or missing. all has the
// metadata of some orders. Age is compared by the serial number, and then by the round, which counts the purchase's
// attempts to buy.
func (s *Sale) RecordsAhead(ctx context.Context, all []client.Metadata) (map[string]*record.Record, error) {
	// At first, ahead gets the newest record of every purchase.
	var ids []string
	ahead := map[string]*record.Record{}
	for _, m := range all {
		r, err := record.Read(s.Store.Keys, m)
		if err != nil {
			return nil, err
		}
		if r != nil && r.IsNewer(ahead[r.Purchase]) {
			ahead[r.Purchase] = r
			ids = append(ids, r.Purchase)
		}
	}

	// Then each purchase whose row is up to date is taken out again. A purchase without a row stays.
	for batch := range store.Batches(ids) {
		for scan := range s.Store.Rows(ctx, `select purchase, recorded, round, step from purchases
			where purchase`+store.InBatch, batch...) {
			var row record.Record // only the row's stamp, so that IsNewer can compare it
			var step string
			if err := scan(&row.Purchase, &row.Serial, &row.Round, &step); err != nil {
				return nil, err
			}

			// The step Confirm sends its records without raising the serial. So a row with the same stamp is older,
			// too, if it has not reached that step.
			r := ahead[row.Purchase]
			if row.IsNewer(r) || (!r.IsNewer(&row) && !BeforeConfirm.Has(step)) {
				delete(ahead, row.Purchase)
			}
		}
	}
	return ahead, nil
}
