package bankimport

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Entry is a transfer on the list, about which staff have to decide.
type Entry struct {
	ID          string
	Day         time.Time
	Amount      int64  // below 0 = it has left the account
	Currency    string // "" = it is not known, and the amount is in hundredths
	Payer, Text string
	Reason      i18n.Label // "" = it was not kept
	Proposed    []sale.Unpaid
	// NeedsCare says that one click must not book it, and IsStranger that nothing ties it to any invoice.
	NeedsCare, IsStranger bool
}

// Listed returns a page of the transfers that nobody has booked, the newest first.
func (im Import) Listed(ctx context.Context, skip, limit int) (list []Entry, err error) {
	all, err := im.openTransfers(ctx, `order by at desc, transfer limit $1 offset $2`, limit, skip)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}

	proposer, err := im.newProposer(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range all {
		e := Entry{
			ID: t.id, Day: time.UnixMilli(t.at).UTC(), Amount: t.amount, Currency: t.currency,
			Payer: t.about.Payer, Text: t.about.Text, Reason: t.reasonText(),
			NeedsCare: t.needsCare(),
		}
		if t.reason == former && t.amount < 0 {
			e.Reason = reasonTexts[takenBack]
		}
		if e.Proposed, err = proposer.propose(ctx, t); err != nil {
			return nil, err
		}
		e.IsStranger = len(e.Proposed) == 0 && t.amount > 0 && t.reason != sumOnly && t.reason != doubted
		list = append(list, e)
	}
	return list, nil
}

func (t *transfer) needsCare() bool {
	return slices.Contains([]reason{maybeTwice, sumOnly, otherAccount, doubted, cameBack, paidByHand}, t.reason)
}

// NeedsCare reports whether a transfer is listed, and one click must not book it. A later file can make it so.
func (im Import) NeedsCare(ctx context.Context, id string) (bool, error) {
	open, err := im.openTransfers(ctx, `and transfer = $1`, id)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(open, (*transfer).needsCare), nil
}

// ErrNoInvoice says that staff have named an invoice that does not exist, or has another currency than the transfer.
var ErrNoInvoice = errors.New("banking: there is no such invoice in that currency")

// Book books a listed transfer for the invoices that staff have typed, by their numbers or their references. Each gets
// what it lacks, and the last gets the rest, also if that is too much.
func (im Import) Book(ctx context.Context, id, typed, who string) error {
	open, err := im.openTransfers(ctx, `and transfer = $1`, id)
	if err != nil {
		return err
	}
	if len(open) == 0 {
		return ErrGone
	}
	t := open[0]
	purchases, err := im.TypedPurchases(ctx, typed)
	if err != nil {
		return err
	}
	var ids []string
	for _, p := range purchases {
		amount, fits := amountIn(t.amount, t.currency, p.Currency)
		if !fits {
			return ErrNoInvoice
		}
		t.amount, t.currency = amount, p.Currency
		if !slices.Contains(ids, p.ID) {
			ids = append(ids, p.ID)
		}
	}
	err = im.book(ctx, t, ids, who, func([]sale.Purchase) error { return nil })
	for i := 0; i < len(ids) && err == nil; i++ {
		im.Sale.Queue().Run(context.WithoutCancel(ctx), ids[i])
	}
	return err
}

// amountIn works like [bankfile.Row.AmountIn], for an amount with a sign.
func amountIn(amount int64, own, currency string) (int64, bool) {
	size, fits := (&bankfile.Row{Amount: max(amount, -amount), Currency: own}).AmountIn(currency)
	if amount < 0 {
		size = -size
	}
	return size, fits
}

// TypedPurchases returns the purchases of the invoices that staff have typed. There is at least one.
func (im Import) TypedPurchases(ctx context.Context, typed string) (purchases []*sale.Purchase, err error) {
	named, hasOthers, err := im.invoicesIn(ctx, typed)
	if err != nil {
		return nil, err
	}

	if len(named) == 0 && !hasOthers {
		for number := range strings.FieldsFuncSeq(typed, func(r rune) bool {
			return unicode.IsSpace(r) || strings.ContainsRune(",;+&#", r)
		}) {
			if !strings.ContainsFunc(number, unicode.IsDigit) { // such as "invoice" or "and"
				continue
			}
			key, err := im.Sale.InvoiceKey(ctx, number)
			if err != nil {
				return nil, err
			}
			named = append(named, invoice{number: key})
		}
	}

	for _, invoice := range named {
		p, err := im.Sale.FindByInvoice(ctx, invoice.number)
		if errors.Is(err, sale.ErrNotFound) {
			return nil, ErrNoInvoice
		}
		if err != nil {
			return nil, err
		}
		purchases = append(purchases, p)
	}
	if hasOthers || len(named) == 0 {
		return nil, ErrNoInvoice
	}
	return purchases, nil
}

// SetAside takes transfers off the list that are for no invoice, and forgets their payers.
func (im Import) SetAside(ctx context.Context, ids []string) error {
	var all []*transfer
	for _, id := range ids {
		open, err := im.openTransfers(ctx, `and transfer = $1`, id)
		if err != nil {
			return err
		}
		all = append(all, open...)
	}
	return im.Sale.Store.Tx(func(tx *sql.Tx) error {
		for _, t := range all {
			if err := unlessGone(t.decide(tx, stateAside, t.reason)); err != nil {
				return err
			}
		}
		return nil
	})
}
