package sale

import (
	"database/sql"
	"errors"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestNumbersGoOnInEachSeriesAndBeginAgainWithTheYear(t *testing.T) {
	s := &Sale{Store: storetest.Open(t, storetest.Database(t)), Zone: time.FixedZone("east", 3600)}
	eve := time.Date(2026, time.December, 31, 22, 59, 59, 0, time.UTC).UnixMilli()
	yearly := remittance.Numbering{Prefix: "R{year}/", First: 458, FirstIn: "R2026/"}
	for _, c := range []struct {
		numbering remittance.Numbering
		at        int64
		want      string
	}{
		{remittance.Numbering{}, eve, "1"},
		{yearly, eve, "R2026/0458"},
		{yearly, eve + 1000, "R2027/0001"},
		{yearly, eve, "R2026/0459"}, // from a shop whose clock is behind
		{remittance.Numbering{Prefix: "R2027/"}, eve, "R2027/0002"},
		{remittance.Numbering{First: 1}, eve, "2"},
		{remittance.Numbering{First: 900}, eve, "3"},
	} {
		var got string
		err := s.Store.Tx(func(tx *sql.Tx) (err error) {
			got, err = takeNumber(tx, &c.numbering, s.local(c.at))
			return err
		})
		if err != nil || got != c.want {
			t.Errorf("got %s, want %s: %v", got, c.want, err)
		}
	}
}

func TestOnlyNumberingsThatCannotClashAreTaken(t *testing.T) {
	s := &Sale{Store: storetest.Open(t, storetest.Database(t))}
	if err := s.Store.ExecTx(`insert into invoice_series (series, issued) values ('A-', 7)`); err != nil {
		t.Fatal(err)
	}
	for _, prefix := range []string{"1", "A1", "{year}", "-A", "=A", "A B", "É-", "{jahr}-", "RF", "1-RF-", "A_"} {
		if _, err := s.ReadNumbering(t.Context(), prefix, 0, &remittance.Numbering{}); !errors.Is(err, ErrPrefix) {
			t.Errorf("%q: %v", prefix, err)
		}
	}
	for _, c := range []struct {
		prefix string
		first  int64
		want   error
	}{
		{"", 1000, nil},
		{"re-{Year}.", 5, nil},
		{"a-", 0, nil},
		{"a-", 3, nil}, // as it was
		{"a-", 20, ErrSeriesBegun},
		{"B", 1_000_000_000, ErrFirstTooHigh},
		{strings.Repeat("B", MaxPrefix+1), 0, ErrPrefix},
	} {
		old := &remittance.Numbering{Prefix: "A-", First: 3, FirstIn: "A-"}
		if _, err := s.ReadNumbering(t.Context(), c.prefix, c.first, old); !errors.Is(err, c.want) {
			t.Errorf("%q from %d: %v", c.prefix, c.first, err)
		}
	}
}

func TestNoNumberIsSkippedOrRepeatedWhileThePrefixChanges(t *testing.T) {
	s := &Sale{Store: storetest.Open(t, storetest.Database(t))}
	err := s.Store.Tx(func(tx *sql.Tx) error {
		_, err := insert(tx, &Purchase{ID: "p"}, Owed)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	prefixes, undone := []string{"", "A", "A1-", "1-"}, errors.New("the transaction fails")
	var shops sync.WaitGroup
	for shop := range 4 {
		shops.Go(func() {
			random := rand.New(rand.NewPCG(1, uint64(shop)))
			for range 15 {
				numbering := remittance.Numbering{Prefix: prefixes[random.IntN(len(prefixes))]}
				outcome := []error{nil, nil, undone}[random.IntN(3)]
				err := errors.Join(s.SetAccount(&remittance.Account{Numbering: numbering}), s.Store.Tx(func(tx *sql.Tx) error {
					return errors.Join(s.writeInvoice(tx, &Invoice{Purchase: "p"}), outcome)
				}))
				if !errors.Is(err, outcome) {
					t.Error(err)
				}
			}
		})
	}
	shops.Wait()
	all, err := s.readInvoices(t.Context(), `purchase = $1 order by number`, "p")
	if err != nil || len(all) < 20 {
		t.Fatal(len(all), err)
	}
	counts := map[string]int64{}
	for _, i := range all {
		prefix := i.Account.Prefix
		counts[prefix]++
		key, err := s.InvoiceKey(t.Context(), strings.ToLower(prefix)+strconv.FormatInt(counts[prefix], 10))
		if err != nil {
			t.Fatal(err)
		}
		if i.Printed != printedNumber(prefix, counts[prefix]) || key != i.Number {
			t.Errorf("invoice %d is %s, and found as %d", i.Number, i.Printed, key)
		}
	}
}
