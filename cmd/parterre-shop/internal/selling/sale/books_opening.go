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

const (
	// openedAtOnce is how many purchases or codes one transaction opens.
	openedAtOnce = 200
	// tellOpeningEvery is how often a long opening is logged.
	tellOpeningEvery = 10 * time.Second
)

// OpenBooks writes the opening entries of a database that an earlier version has left: each purchase as it stands, on
// the day of its sale, and then the gift cards. Nothing may be sold or settled before it has returned.
//
// Each portion commits together with its position. So a shop that was killed goes on from there, and shops that start
// at once share the work. Once the books are open, it does nothing.
func OpenBooks(ctx context.Context, db *store.Store, log *slog.Logger) error {
	for told := (time.Time{}); ; {
		var isOpen bool
		err := db.Background(ctx, func(tx *sql.Tx) (err error) {
			isOpen, err = openPortion(ctx, tx)
			return err
		})
		if err == nil && !isOpen && time.Since(told) > tellOpeningEvery {
			err, told = logOpening(ctx, db, log), time.Now()
		}
		if err != nil {
			return err
		}
		if isOpen {
			return nil
		}
	}
}

// logOpening logs how much is left to open.
func logOpening(ctx context.Context, db *store.Store, log *slog.Logger) error {
	var position string
	if err := db.QueryRowContext(ctx, `select opening from shop where books_opened = 0`).Scan(&position); err != nil {
		return store.Optional(err)
	}
	what, query := "purchases_left", `select count(*) from purchases where purchase > $1`
	if code, isAtCards := strings.CutPrefix(position, journal.OfCard); isAtCards {
		what, query, position = "codes_left", `select count(*) from codes where code > $1`, code
	}
	var left int64
	err := db.QueryRowContext(ctx, query, position).Scan(&left)
	if err == nil {
		log.Info("writing the opening entries of the books; this happens once", what, left)
	}
	return err
}

// openPortion opens the next purchases or codes, and reports whether the books were open before.
func openPortion(ctx context.Context, tx *sql.Tx) (isOpen bool, err error) {
	var position string
	err = tx.QueryRow(`update shop set opening = opening where books_opened = 0 returning opening`).Scan(&position)
	if err != nil {
		return errors.Is(err, sql.ErrNoRows), store.Optional(err)
	}
	if code, isAtCards := strings.CutPrefix(position, journal.OfCard); isAtCards {
		return false, openCards(ctx, tx, code)
	}
	return false, openPurchases(ctx, tx, position)
}

func openPurchases(ctx context.Context, tx *sql.Tx, after string) error {
	k, err := readEventKinds(ctx, tx)
	if err != nil {
		return err
	}
	some, err := readPurchaseTotals(tx, `purchase > $1 order by purchase limit $2`, after, openedAtOnce)
	if err != nil {
		return err
	}
	var lines []journal.Line
	position := journal.OfCard
	for i := range some {
		t := &some[i]
		for _, row := range t.rows(k) {
			lines = append(lines, journal.Line{Subject: t.purchase, At: t.at, Row: row})
		}
		position = t.purchase
		if t.outstanding == 0 && t.due() > t.waived { // 0.2.0 has only logged a missing sum
			if err := settleAgain(ctx, tx, t.purchase, t.purchase); err != nil {
				return err
			}
		}
	}
	if err = journal.Open(tx, lines); err == nil {
		_, err = tx.Exec(`update shop set opening = $1`, position)
	}
	return err
}

func openCards(ctx context.Context, tx *sql.Tx, after string) error {
	last, unsettled, err := codes.OpenBooks(ctx, tx, after, openedAtOnce)
	for i := 0; i < len(unsettled) && err == nil; i++ {
		err = settleAgain(ctx, tx, unsettled[i], unsettled[i])
	}
	switch {
	case err != nil:
	case last == "":
		_, err = tx.Exec(`update shop set opening = '', books_opened = $1`, jobs.Now())
	default:
		_, err = tx.Exec(`update shop set opening = $1`, journal.OfCard+last)
	}
	return err
}
