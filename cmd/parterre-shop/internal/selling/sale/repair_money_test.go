package sale

import (
	"database/sql"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestARecoverySkipsNoPaymentOfACartThatItCannotRead(t *testing.T) {
	t.Parallel()
	s := &Sale{Store: storetest.Open(t, storetest.Database(t))}
	err := s.Store.Tx(func(tx *sql.Tx) error {
		if _, err := insert(tx, &Purchase{ID: "p1", Event: "show"}, Cart); err != nil {
			return err
		}
		_, err := tx.Exec(`update purchases set lines = 'no JSON'`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	paid := &pay.Payment{ID: "pi_1", About: pay.About{Purchase: "p1"}, State: pay.Paid}
	if _, err := (&Repair{sale: s}).adopt(t.Context(), "stripe", paid); err == nil {
		t.Error("the recovery goes on without the payment")
	}
}
