package sale_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// sums returns what the postings of each subject add up to.
func (a *accountant) sums() []string {
	a.t.Helper()
	const key = `subject || ' ' || kind || ' ' || debit || '/' || credit || ' ' || event || ' ' || rate || currency`
	sums, err := a.DB.Texts(a.t.Context(), `select `+key+` || ' ' || sum(amount) || ' ' || sum(vat) from postings
		where subject not like 'provider/%' group by `+key+` having sum(amount) != 0 or sum(vat) != 0 order by 1`)
	must(a.t, err)
	return sums
}

// forgetsPostings leaves the database as it is after the migration from an earlier version. No such version could
// import orders, so their fixed entries stay.
func (a *accountant) forgetsPostings() {
	a.t.Helper()
	must(a.t, a.DB.ExecTx(`delete from postings where subject not like 'opening/%'`),
		a.DB.ExecTx(`update shop set books_opened = 0`))
}

func (a *accountant) opens() {
	a.t.Helper()
	must(a.t, sale.OpenBooks(a.t.Context(), a.DB, saletest.Silent))
}

func TestOpeningRefundsMoneyThatWasLeftOnACancelledGiftCard(t *testing.T) {
	a := &accountant{World: saletest.NewWorld(t), t: t}
	a.SellGiftCards(t)
	c, card := a.sellsCard()
	cart := a.holds(card)
	c.IsCancelled()
	cart.TriesAgain()
	c.Exec(`step = 'done', due = null`) // earlier versions did not settle it again
	a.forgetsPostings()
	a.opens()
	c.Finish(t, c.ID)
	c.Has("", 5000)
	a.has("gift_cards", 0)
	a.has("unclaimed", 0)
}

func TestOpeningTellsStaffOfASumThatAnEarlierVersionHasOnlyLogged(t *testing.T) {
	a := &accountant{World: saletest.NewWorld(t), t: t}
	whole, short := a.Counter(t).Pays(fakestripe.Good), a.Counter(t).Pays(fakestripe.Good)
	a.Bank.RefundByHand(short.Now().Payment, 2000)
	short.After(0).Exec(`outstanding = 0`)
	must(t, a.DB.ExecTx(`delete from money_cases`))
	a.forgetsPostings()
	a.opens()
	if whole.Now().Step != jobs.Done {
		t.Error("a purchase that lacks nothing is settled again")
	}
	short.Finish(t, short.ID)
	short.Has("missing 2000", 2000).CheckJournal(t, short.ID)
}

// killedAfterOne is a context that lets one transaction begin: it ends when it has been asked once.
type killedAfterOne struct {
	context.Context
	wasAsked atomic.Bool
}

func (k *killedAfterOne) Err() error {
	if k.wasAsked.Swap(true) {
		return context.Canceled
	}
	return nil
}

// fillAsEarlier writes purchases sold at 1, 2 and so on, and gift cards that were given at 1 and blocked at 2.
func fillAsEarlier(t *testing.T, db *store.Store, purchases, cards int) {
	t.Helper()
	const bill = `[{"event":"e","category":"1","quantity":2,"price":5000,"vat":260}]`
	wanted := &codes.Code{Kind: codes.GiftCard, Batch: "b", Amount: 5000, Currency: "CHF"}
	err := db.Tx(func(tx *sql.Tx) (err error) {
		for i := 1; i <= purchases && err == nil; i++ {
			_, err = tx.Exec(`insert into purchases (purchase, step, created, event, request, currency, bill, captured,
				sold_at) values ($1, 'done', 1, 'e', '', 'CHF', $2, 10000, $3)`, fmt.Sprint("p", i), bill, i)
		}
		return err
	})
	err = errors.Join(err, codes.List{Store: db}.MakeMany(t.Context(), wanted, cards),
		db.ExecTx(`update codes set created = 1, until = 2`), db.ExecTx(`delete from postings`),
		db.ExecTx(`update shop set books_opened = 0`))
	if err != nil {
		t.Fatal(err)
	}
}

func TestOpeningWritesEachEntryOnceThoughShopsAreKilledOrStartTogether(t *testing.T) {
	const purchases, cards = 450, 250
	for name, open := range map[string]func(t *testing.T, shops ...*store.Store){
		"killed after each portion": func(t *testing.T, shops ...*store.Store) {
			kills := 0
			for ; ; kills++ {
				err := sale.OpenBooks(&killedAfterOne{Context: t.Context()}, shops[0], saletest.Silent)
				if !errors.Is(err, context.Canceled) {
					must(t, err)
					break
				}
			}
			if kills < 5 {
				t.Errorf("it was killed %d times only", kills)
			}
		},
		"two at once": func(t *testing.T, shops ...*store.Store) {
			var opening sync.WaitGroup
			errs := make([]error, len(shops))
			for i, shop := range shops {
				opening.Go(func() { errs[i] = sale.OpenBooks(t.Context(), shop, saletest.Silent) })
			}
			opening.Wait()
			must(t, errs...)
		},
	} {
		t.Run(name, func(t *testing.T) {
			database := storetest.Database(t)
			db := storetest.Open(t, database)
			other, err := store.OpenAsIs(database, db.Keys, saletest.Silent)
			must(t, err)
			defer func() { _ = other.Close() }()
			fillAsEarlier(t, db, purchases, cards)
			open(t, db, other)
			must(t, db.ExecTx(`update purchases set captured = 1`),
				sale.OpenBooks(t.Context(), other, saletest.Silent)) // too late
			got, err := db.Texts(t.Context(), `select kind || ' ' || count(*) || ' ' || sum(amount) || ' ' || sum(at)
				from postings group by kind order by kind`)
			want := []string{
				"blocked 250 1250000 500", "given 250 1250000 250", "payment 450 4500000 101475", "sale 450 4500000 101475",
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("the journal has %q, want %q: %v", got, want, err)
			}
		})
	}
}

func TestOpeningTellsHowMuchIsLeft(t *testing.T) {
	t.Parallel()
	db, said := storetest.Open(t, storetest.Database(t)), &strings.Builder{}
	fillAsEarlier(t, db, 250, 3)
	must(t, sale.OpenBooks(t.Context(), db, slog.New(slog.NewTextHandler(said, nil))))
	if !strings.Contains(said.String(), "purchases_left=50") {
		t.Errorf("the log says %q", said)
	}
}
