package sale

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// The books are the shop's double-entry journal, which earlier releases did not keep. This file fills it once, after an
// upgrade. To "open" a purchase or a code (a row of the table codes, such as a gift card) is to write its first
// entries. The column opening of the table shop has the position that this work has reached. When all is done, the
// books are "open", and the column books_opened has that time.

const (
	// maxOpenedAtOnce is how many purchases or codes one transaction opens.
	maxOpenedAtOnce = 200
	// logOpeningEvery is how often a long opening is logged.
	logOpeningEvery = 10 * time.Second
)

// OpenBooks writes the opening entries of a database that an earlier version has left: each purchase as it stands, on
// the day of its sale, and then the gift cards. Nothing may be sold or settled before it has returned.
//
// Each portion commits together with its position. So a shop that was killed goes on from there, and shops that start
// at once share the work. Once the books are open, it does nothing.
func OpenBooks(ctx context.Context, db *store.Store, log *slog.Logger) error {
	var loggedAt time.Time
	for {
		var isOpen bool
		err := db.Background(ctx, func(tx *sql.Tx) (err error) {
			isOpen, err = openPortion(ctx, tx)
			return err
		})
		if err != nil {
			return err
		}
		if isOpen {
			return nil
		}

		if time.Since(loggedAt) > logOpeningEvery {
			if err := logOpening(ctx, db, log); err != nil {
				return err
			}
			loggedAt = time.Now()
		}
	}
}

// logOpening logs how much is left to open.
func logOpening(ctx context.Context, db *store.Store, log *slog.Logger) error {
	var position string
	if err := db.QueryRowContext(ctx, `select opening from shop where books_opened = 0`).Scan(&position); err != nil {
		return store.Optional(err) // another shop may have finished meanwhile
	}

	what := "purchases_left"
	query := `select count(*) from purchases where purchase > $1`
	if code, isAtCards := strings.CutPrefix(position, journal.OfCard); isAtCards {
		what = "codes_left"
		query = `select count(*) from codes where code > $1`
		position = code
	}
	var left int64
	if err := db.QueryRowContext(ctx, query, position).Scan(&left); err != nil {
		return err
	}

	log.Info("writing the opening entries of the books; this happens once", what, left)
	return nil
}

// openPortion opens the next purchases or codes, and reports whether the books were open before.
func openPortion(ctx context.Context, tx *sql.Tx) (isOpen bool, err error) {
	// The update changes nothing. It locks the row, so that two shops never open the same portion.
	var position string
	err = tx.QueryRow(`update shop set opening = opening where books_opened = 0 returning opening`).Scan(&position)
	if errors.Is(err, sql.ErrNoRows) {
		return true, nil
	}
	if err != nil {
		return false, err
	}

	// The position is the last purchase that was opened, or journal.OfCard and the last code.
	if code, isAtCards := strings.CutPrefix(position, journal.OfCard); isAtCards {
		return false, openCards(ctx, tx, code)
	}
	return false, openPurchases(ctx, tx, position)
}

// openPurchases opens the next purchases after an ID, and moves the position on.
func openPurchases(ctx context.Context, tx *sql.Tx, after string) error {
	kinds, err := readEventKinds(ctx, tx)
	if err != nil {
		return err
	}
	portion, err := readPurchaseTotals(tx, `purchase > $1 order by purchase limit $2`, after, maxOpenedAtOnce)
	if err != nil {
		return err
	}

	var lines []journal.Line
	position := journal.OfCard // if no purchase is left, the codes come next
	for i := range portion {
		t := &portion[i]
		for _, row := range t.rows(kinds) {
			lines = append(lines, journal.Line{Subject: t.purchase, At: t.at, Row: row})
		}
		position = t.purchase

		// Release 0.2.0 only logged that a buyer had paid too little. So the row has nothing outstanding, although more
		// is due than staff have waived. Settling the purchase again lists that for staff.
		if t.outstanding == 0 && t.due() > t.waived {
			if err := settleAgain(ctx, tx, t.purchase, t.purchase); err != nil { // as both payer and owner
				return err
			}
		}
	}

	if err := journal.Open(tx, lines); err != nil {
		return err
	}
	_, err = tx.Exec(`update shop set opening = $1`, position)
	return err
}

// openCards opens the next codes after an ID, and moves the position on. If none is left, the books are open.
func openCards(ctx context.Context, tx *sql.Tx, after string) error {
	last, unsettled, err := codes.OpenBooks(ctx, tx, after, maxOpenedAtOnce)
	if err != nil {
		return err
	}
	for _, id := range unsettled {
		if err := settleAgain(ctx, tx, id, id); err != nil { // the purchase id is both payer and owner
			return err
		}
	}

	if last == "" {
		_, err = tx.Exec(`update shop set opening = '', books_opened = $1`, jobs.Now())
		return err
	}
	_, err = tx.Exec(`update shop set opening = $1`, journal.OfCard+last)
	return err
}
