package barcodes

import (
	"context"
	"database/sql"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Table has the barcodes of all events.
type Table struct{ Store *store.Store }

// Ticket is a ticket with the barcodes that a file gives it.
type Ticket struct {
	Event string
	Name  string // "" = it is not imported yet, or has ended
	Codes []string
	// AddedBy is the import that brings the barcodes, if an earlier import has brought the ticket.
	AddedBy string
}

// Match says how a ticket's barcodes compare with the stored ones.
type Match int

// The results of a comparison.
const (
	Here    Match = iota // all of them are stored
	New                  // some are missing, and can be stored
	Differs              // the ticket has other barcodes
	Taken                // one of them opens the event's door for another order
	Ended                // one of them belonged to a returned ticket of another order
)

const sealedAs = "barcode"

func (t Table) hash(text string) string {
	const hashBytes = 16
	return hex.EncodeToString(t.Store.HashCode("barcode " + Key(text))[:hashBytes])
}

func orderOf(ticket string) string {
	order, _, _ := strings.Cut(ticket, "-")
	return order
}

// Compare returns a match for each ticket, and writes nothing.
func (t Table) Compare(ctx context.Context, tickets ...Ticket) ([]Match, error) {
	return t.CompareOrder(ctx, "", tickets...)
}

// CompareOrder works like Compare for the tickets of a purchase that exists. They need no names.
func (t Table) CompareOrder(ctx context.Context, purchase string, tickets ...Ticket) (matches []Match, _ error) {
	for _, ticket := range tickets {
		match, _, err := t.compare(ctx, t.Store, purchase, ticket)
		if err != nil {
			return nil, err
		}
		matches = append(matches, match)
	}
	return matches, nil
}

// compare returns a ticket's match, and the barcodes to store. A barcode of another ticket of the same order is here
// already, since a later file may list standing places in another sequence.
func (t Table) compare(
	ctx context.Context, db store.Querier, purchase string, ticket Ticket,
) (_ Match, missing []string, _ error) {
	for _, code := range ticket.Codes {
		if err := Check(code); err != nil {
			return 0, nil, err
		}
		holders, err := t.holders(ctx, db, ticket.Event, code)
		if err != nil {
			return 0, nil, err
		}
		isOwn := func(h holder) bool { return h.order == orderOf(ticket.Name) || purchase != "" && h.owner == purchase }
		switch {
		case slices.ContainsFunc(holders, isOwn):
		case slices.ContainsFunc(holders, func(h holder) bool { return h.keepsCode }):
			return Taken, nil, nil
		case len(holders) > 0:
			return Ended, nil, nil
		default:
			missing = append(missing, code)
		}
	}
	if len(missing) == 0 {
		return Here, nil, nil
	}
	if ticket.Name != "" && len(missing) == len(ticket.Codes) {
		const others = `select 1 from brought_codes where event = $1 and order_id = $2 and ticket = $3 limit 1`
		for scan := range store.RowsIn(ctx, db, others, ticket.Event, orderOf(ticket.Name), ticket.Name) {
			return Differs, nil, scan(new(int))
		}
	}
	return New, missing, nil
}

// holder is an order that has a ticket with some code.
type holder struct {
	order, owner string
	keepsCode    bool // its ticket is valid, or lives on under another name
}

// holders returns the orders at an event that have a text as a barcode, or as the code that this shop has printed.
func (t Table) holders(ctx context.Context, db store.Querier, event, code string) ([]holder, error) {
	const query = `select o.order_id, o.buyer, t.cancelled_at is null or t.cancelled_why in ('changed', 'split')
		from brought_codes b join tickets t on t.event = b.event and t.order_id = b.order_id and t.ticket = b.ticket
		join orders o on o.event = b.event and o.order_id = b.order_id where b.hash = $1 and b.event = $2
		union all select order_id, buyer, true from orders where event = $2 and order_id = $3`
	rows := store.RowsIn(ctx, db, query, t.hash(code), event, orderOf(strings.ToUpper(Key(code))))
	return store.All(rows, func(h *holder) []any { return []any{&h.order, &h.owner, &h.keepsCode} })
}

// Bring stores the new barcodes of tickets in one transaction, and returns a match for each ticket. It skips tickets
// without a name.
func (t Table) Bring(ctx context.Context, tickets ...Ticket) ([]Match, error) {
	matches := make([]Match, len(tickets))
	if !slices.ContainsFunc(tickets, func(ticket Ticket) bool { return len(ticket.Codes) > 0 }) {
		return matches, nil
	}
	ctx = context.WithoutCancel(ctx) // other writers may share the transaction
	return matches, t.Store.Tx(func(tx *sql.Tx) (err error) {
		for i, ticket := range tickets {
			if ticket.Name == "" {
				continue
			}
			if matches[i], err = t.bring(ctx, tx, ticket); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t Table) bring(ctx context.Context, tx *sql.Tx, ticket Ticket) (Match, error) {
	match, missing, err := t.compare(ctx, tx, "", ticket)
	if err != nil {
		return 0, err
	}

	// The condition protects a row that another process has written since the comparison.
	const insert = `insert into brought_codes (hash, event, order_id, ticket, code, added_by)
		values ($1, $2, $3, $4, $5, nullif($6, ''))
		on conflict (hash, event) do update set order_id = $3, ticket = $4, code = $5, added_by = nullif($6, '')
		where brought_codes.ticket = $4 or not exists (select 1 from tickets t where t.event = $2
			and t.order_id = brought_codes.order_id and t.ticket = brought_codes.ticket)`
	for _, code := range missing {
		sealed := t.Store.Seal(code, sealedAs, ticket.Event+" "+ticket.Name)
		isStored, err := store.Changed(tx.Exec(insert,
			t.hash(code), ticket.Event, orderOf(ticket.Name), ticket.Name, sealed, ticket.AddedBy))
		if err != nil {
			return Taken, err
		}
		if !isStored {
			return Taken, nil
		}
	}
	return match, nil
}

// Forget deletes the barcodes of a purchase whose import was taken back.
func (t Table) Forget(purchase string) error {
	return t.Store.ExecTx(`delete from brought_codes
		where (event, order_id) in (select event, order_id from orders where buyer = $1)`, purchase)
}

// ForgetAdded deletes the barcodes that an import has added to the tickets of earlier imports.
func (t Table) ForgetAdded(ctx context.Context, importName string) (err error) {
	for hasDeleted := true; hasDeleted && err == nil; {
		err = t.Store.Background(ctx, func(tx *sql.Tx) (err error) {
			hasDeleted, err = store.Changed(tx.Exec(`delete from brought_codes where (hash, event) in (
				select hash, event from brought_codes where added_by = $1 limit $2)`, importName, store.Portion))
			return err
		})
	}
	return err
}
