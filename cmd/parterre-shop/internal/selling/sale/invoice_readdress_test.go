package sale

import (
	"database/sql"
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// An invoice never changes, so it must not ask for money that came after the purchase was read.
func TestNoInvoiceIsReplacedFromAStaleRead(t *testing.T) {
	s, stored := &Sale{Store: storetest.Open(t, storetest.Database(t))}, &Purchase{ID: "p"}
	err := s.Store.Tx(func(tx *sql.Tx) error {
		_, err := insert(tx, stored, Owed)
		return errors.Join(err, stored.set(`outstanding = 3000, pay_until = 7`)(tx))
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		outstanding, payUntil int64
		invoices              Invoices
		isStale               bool
	}{
		"as it is stored":      {3000, 7, nil, false},
		"before a transfer":    {5000, 7, nil, true},
		"before a new due day": {3000, 6, nil, true},
		"with other invoices":  {3000, 7, Invoices{{}}, true},
	} {
		read := &Purchase{ID: stored.ID, Outstanding: c.outstanding, PayUntil: c.payUntil}
		err := s.Store.Tx(func(tx *sql.Tx) error {
			return s.replaceInvoices(tx, read, c.invoices, nil, &remittance.Address{})
		})
		want := ErrNoInvoice // this purchase has no buyer
		if c.isStale {
			want = ErrBusy
		}
		if !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", name, err, want)
		}
	}
}
