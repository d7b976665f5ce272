//go:build peers

package app

import (
	"math"
	"testing"

	dto "github.com/prometheus/client_model/go"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestAWriteWithoutRoomShowsPostgresDiskAsFull(t *testing.T) {
	c := &Config{Database: storetest.Postgres(t)}
	db := storetest.Open(t, c.Database)
	freeAfter := func(code string) float64 {
		if db.ExecTx(`do 'begin raise `+code+`; end'`) == nil {
			t.Fatal("no error for ", code)
		}
		succeeds(t, db.ExecTx(`update shop set invoices = invoices`))
		var m dto.Metric
		succeeds(t, c.diskMetric(db).Write(&m))
		return m.GetGauge().GetValue()
	}
	if other, full := freeAfter("unique_violation"), freeAfter("disk_full"); !math.IsNaN(other) || full != 0 {
		t.Errorf("%v bytes are free after another error, and %v on a full disk", other, full)
	}
	if db.WasFullWithin(0) {
		t.Error("the disk stays full for ever")
	}
}
