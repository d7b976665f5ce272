package sale

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/base32"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file imports orders from the ticket system that a venue has used before ("old orders"). Each becomes a purchase
// like a sale at the till. The old system has taken its money, so it is booked with the means of payment Opening. An
// unpaid order becomes a reservation.
//
// The purchase begins in the step MoveIn, so the queue finishes or undoes it after a crash. Purchase.Import (the column
// imported) has the name of the import. It is emptied when the order is refused, or when staff take the import back:
// the purchase has then "left its import".

// ImportedOrder is an old order that the shop has.
type ImportedOrder struct {
	ID, Import string // the purchase, and the import that has brought it
	IsNew      bool   // this call has imported it
	Differs    bool   // it was imported with other places or prices
	Difference ImportDifference
	// Tickets has the ticket of each place of the old order at each of its events. A ticket that has ended is "". Only
	// [Sale.Import] fills it in, and only for a paid order that does not differ.
	Tickets [][]string
}

// ImportDifference says how an old order differs from its purchase. It is empty if only one of them is paid.
type ImportDifference struct {
	// OnlyAsked has the places that only the old order has, and OnlyHere those that only the purchase has.
	OnlyAsked, OnlyHere []PlaceAt
	// Asked and Here are the sums of the single tickets if these differ, or else those of the subscriptions.
	Asked, Here int64
	Currency    string
	IsOwed      bool // Asked and Here are what was left to pay of a reservation instead
}

// PlaceAt is a seat, a table or an area at an event.
type PlaceAt struct{ Event, Label string }

// Reasons why an old order cannot be imported, besides those of a cart and the codes of the core.
const (
	ReasonBelowFee = "below_fee"        // a price does not cover the event's fees per ticket
	ReasonTooOften = "too_many_imports" // the order was taken back [MaxImports] times
	ReasonHolderID = "holder_taken"     // another order has the number of an order to which it has passed tickets on
	ReasonOffered  = "offered"          // its sale could resell a ticket that is on offer
)

// ImportRefusal says why one order cannot be imported. Nothing of it is sold or held.
type ImportRefusal struct {
	Event  string // "" = the reason concerns the whole order
	Reason string
	Place  string // the seat, table or area, for ReasonOffered
}

func (r *ImportRefusal) Error() string {
	return fmt.Sprintf("sale: the order cannot be imported: %s at %q", r.Reason, r.Event)
}

// MaxImports is how often one order can be imported and taken back. Each time it gets another purchase.
const MaxImports = 16

// Import sells or reserves all places of an old order, or none. If the order was imported before, it only fills in the
// details that its buyer lacks. It returns an [ImportRefusal] if the order cannot be had, and ErrBusy if the order is
// still under way.
func (s *Sale) Import(ctx context.Context, o *OldOrder) (*ImportedOrder, error) {
	p, err := s.findOrBeginImport(ctx, o)
	if err != nil {
		return nil, err
	}

	found, err := s.compareImport(ctx, p, o)
	if err != nil {
		return found, err
	}
	if found.Differs {
		return found, nil
	}

	if err := s.completeBuyer(p, o.buyer()); err != nil {
		return found, err
	}
	if err := s.completeOldNumber(p, o); err != nil {
		return found, err
	}
	if !p.IsPaidBefore() {
		return found, nil
	}
	if found.Tickets, err = s.ticketsFor(ctx, p, o); err != nil {
		return found, err
	}
	return found, s.passOnImported(ctx, p, o, found.Tickets)
}

// findOrBeginImport returns the purchase of an old order, once it is sold or reserved.
func (s *Sale) findOrBeginImport(ctx context.Context, o *OldOrder) (*Purchase, error) {
	id, exists, err := s.purchaseFor(ctx, o.Key)
	if err != nil {
		return nil, err
	}
	if !exists {
		return s.beginImport(ctx, id, o)
	}

	// An earlier import of this order may have been interrupted, so it is finished first.
	s.Queue().Run(ctx, id)
	p, err := s.awaitImport(ctx, id)
	if err != nil {
		return nil, err
	}
	if p.Import == "" { // its holds have expired since that crash, so it has failed, and the import begins again
		return s.findOrBeginImport(ctx, o)
	}
	return p, nil
}

// purchaseFor returns the ID of the purchase that has an old order, or else the ID that it is to get. The ID is "" if
// the order has used up all its MaxImports IDs. The IDs are keyed hashes of the order's key, so a repeated import finds
// its purchase, even after a recovery.
func (s *Sale) purchaseFor(ctx context.Context, key string) (id string, exists bool, _ error) {
	const idLength = 26
	ids := make([]string, MaxImports)
	for i := range ids {
		hash := s.Store.HashCode(fmt.Sprint("old order ", i, " ", key)) // with its spaces, this equals no promo code
		ids[i] = base32.StdEncoding.EncodeToString(hash)[:idLength]
	}

	// An ID is spent if its purchase has had its places, and has left its import since. A refused import spends none.
	isSpent := map[string]bool{}
	for batch := range store.Batches(ids) {
		for scan := range s.Store.Rows(ctx, `select purchase, imported != ''
			from purchases where not (`+wasRefused+`) and purchase`+store.InBatch, batch...) {
			if err := scan(&id, &exists); err != nil {
				return "", false, err
			}
			if exists {
				return id, exists, nil
			}
			isSpent[id] = true
		}
	}

	for _, next := range ids {
		if !isSpent[next] {
			return next, false, nil
		}
	}
	return "", false, nil
}

// wasRefused is SQL that reports whether an import has ended before it had all its places. It may begin again.
const wasRefused = `step = 'failed' and pay_until = 0 and payment = ''`

// beginImport writes the purchase of an old order, and works on it.
func (s *Sale) beginImport(ctx context.Context, id string, o *OldOrder) (*Purchase, error) {
	if id == "" {
		return nil, &ImportRefusal{Reason: ReasonTooOften}
	}
	lines, err := s.linesFor(ctx, o)
	if err != nil {
		return nil, err
	}

	bill, err := s.OldBillOf(ctx, o)
	if err != nil {
		return nil, err
	}

	old := &record.Old{ReserveUntil: o.ReserveUntil, Places: len(o.Places), Holders: len(o.Holders)}
	if err := s.linkExchanges(ctx, id, o.Exchanges, old); err != nil {
		return nil, err
	}

	asked := &Purchase{ID: id, Language: o.Language, Lines: lines, Import: o.Import}
	waivesFee := o.IsFeePaid || (bill != nil && bill.Fee == 0)
	asked.Request = Request{ByStaff: true, WaivesFee: waivesFee, Old: old, OldBill: bill}
	if err := s.change(ctx, id, func(tx *sql.Tx) error { return s.writeImport(tx, asked, MoveIn, o) }); err != nil {
		return nil, err
	}

	// A purchase that has left its import by now was refused.
	p, err := s.awaitImport(ctx, id)
	if err != nil {
		return nil, err
	}
	if p.Import == "" {
		refusal := &ImportRefusal{Reason: cmp.Or(p.Reason, client.CodeHoldExpired)}
		if len(p.Refused) > 0 {
			refusal.Event = p.Refused[0].Event
			refusal.Place = p.Refused[0].Place
		}
		return nil, refusal
	}

	p.IsNew = asked.IsNew
	return p, nil
}

// writeImport writes the row of an import and its buyer, unless another request was faster. It sets IsNew.
func (s *Sale) writeImport(tx *sql.Tx, p *Purchase, step string, o *OldOrder) (err error) {
	if p.IsNew, err = insert(tx, p, step); err != nil {
		return err
	}

	if p.IsNew {
		if err := p.set(`imported = $2`, p.Import)(tx); err != nil {
			return err
		}
		action := &orderhistory.Action{Who: o.Who, What: "Imported from the old system"}
		if len(o.Blocked) > 0 {
			action.What = "Imported from the old system, where these tickets were blocked: %s"
			action.Values = []any{strings.Join(o.Blocked, ", ")}
		}
		if err := s.History().Add(tx, p.ID, action); err != nil {
			return err
		}
		if err := p.writeImportedExchanges(tx); err != nil {
			return err
		}
		return s.writeOldBuyer(tx, p.ID, o)
	}

	// The row of a refused import is used again. Raising its round gives it new idempotency keys for the core.
	p.IsNew, err = store.Changed(tx.Exec(`update purchases set step = $2, due = $3, created = $3, tries = 0,
		round = round + 1, version = version + 1, event = $4, hold = '', request = $5, lines = $6, language = $7,
		imported = $8, payer = $9, refused = '', reason = '', currency = '' where purchase = $1 and `+wasRefused,
		p.ID, step, jobs.Now(), p.Event, asJSON{&p.Request}, asJSON{p.Lines}, p.Language, p.Import, p.Payer))
	if err != nil {
		return err
	}
	if !p.IsNew {
		return nil
	}
	if err := p.writeImportedExchanges(tx); err != nil {
		return err
	}
	return s.writeOldBuyer(tx, p.ID, o)
}

// writeOldBuyer stores the buyer and the number of an old order.
func (s *Sale) writeOldBuyer(tx *sql.Tx, id string, o *OldOrder) error {
	if err := s.writePerson(tx, id, o.buyer()); err != nil {
		return err
	}
	if !o.hasNumber() {
		return nil
	}
	return s.writeOldNumber(id, o.Number)(tx)
}

// awaitImport returns an imported purchase once it is sold, reserved or ended, or else ErrBusy.
func (s *Sale) awaitImport(ctx context.Context, id string) (*Purchase, error) {
	p, err := s.Await(ctx, id, tillPatience)
	if err != nil {
		return nil, err
	}

	if p.Import == "" { // it has ended and has no places, even if it is due to be settled once more
		return p, nil
	}

	// A paid order is finished when it is sold, and a reservation when it has its deadline.
	isUnfinished := p.SoldAt == 0 && (p.IsPaidBefore() || p.PayUntil == 0)
	if p.IsTakenBack() || isUnfinished {
		return nil, ErrBusy
	}
	return p, nil
}

// completeBuyer fills in the details that a purchase's buyer lacks, as after a recovery, from the buyer of the old
// order. If staff have corrected the mail address, the old address is not used. If they have given a reservation to
// another person, nothing is filled in.
func (s *Sale) completeBuyer(p *Purchase, old Person) error {
	stored, err := s.BuyerOf(p)
	if err != nil {
		return err
	}
	if !p.IsPaidBefore() && stored.Name != "" && !nameindex.Agree(stored.Name, old.Name) {
		return nil
	}

	if p.IsCorrected() {
		old.Mail = ""
	}
	completed := Person{Name: cmp.Or(stored.Name, old.Name), Mail: cmp.Or(stored.Mail, old.Mail)}
	completed.Customer = cmp.Or(stored.Customer, old.Customer)
	if completed == stored || p.Step == jobs.Failed {
		return nil
	}

	return s.Store.Tx(func(tx *sql.Tx) error {
		// The update changes nothing. It locks the row, and finds out whether staff have corrected the address or taken
		// the import back since p was read.
		isSame, err := store.Changed(tx.Exec(`update purchases set edition = edition
			where purchase = $1 and edition = $2 and imported != ''`, p.ID, p.Edition))
		if err != nil {
			return err
		}
		if !isSame {
			return nil
		}
		return s.writePerson(tx, p.ID, completed)
	})
}

// IsPaidBefore reports whether the purchase was sold by another system, which has booked its income.
func (p *Purchase) IsPaidBefore() bool {
	return p.Request.Old != nil && p.Request.Old.ReserveUntil == 0
}
