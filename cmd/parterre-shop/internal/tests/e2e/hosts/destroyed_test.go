//go:build hostslong

package hosts

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestAServerThatIsDestroyedInMidSaleLosesTenSeconds(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		s, bucket, h := startServices(t, lab), lab.ObjectStore(), lab.Host(1)
		address := bucket.Address("tickets")
		s.setUpShop(h, "", "")
		// The only copy is older than the event, and than the shop's opening.
		key := testhosts.RecoveryKey(h.Run(s.backupCommands("Keep copies elsewhere", address)[0]))
		s.openSale(h)
		e2e.NewBuyer(t).Choose(s.Street, "1").Send("checkout", e2e.Who("paying"))
		boughtAt := map[*e2e.Buyer]time.Time{}
		sellWhile := func(goesOn func() bool) {
			for ; goesOn(); time.Sleep(300 * time.Millisecond) {
				b := e2e.NewBuyer(t).Buy(s.Street, fmt.Sprint("buyer", len(boughtAt)), "1")
				boughtAt[b] = time.Now()
			}
		}
		segments := func() int { return strings.Count(strings.Join(bucket.List("tickets"), " "), "/log/") }
		before := segments()
		sellWhile(func() bool { return segments() < before+2 })
		// The loss is greatest just before a shipment, so the gaps between them bound it.
		shipped := time.Now()
		for range 3 {
			before = segments()
			sellWhile(func() bool { return segments() == before })
			if gap := time.Since(shipped); gap > 9*time.Second {
				t.Errorf("%s have passed between two shipments", gap)
			}
			shipped = time.Now()
		}
		sellWhile(func() bool { return time.Since(shipped) < 2*time.Second })
		destroyed := time.Now()
		h.Replace()

		out := h.Run(answering(key, "yes") + s.backupCommands("Replace a lost server", address)[0])
		e2e.HasAll(t, "the restore", out, "Next invoice: 10000") // although such a copy has no bank account
		s.awaitShop()
		items, lost, oldest := s.staffPage("/staff/money"), 0, time.Duration(0)
		for b, at := range boughtAt {
			if _, page := e2e.NewBuyer(t).ReadWhole(http.MethodGet, b.At.String(), nil); !strings.Contains(page, b.Tickets()[0]) {
				lost++
				oldest = max(oldest, destroyed.Sub(at))
			}
		}
		listed := strings.Count(items.Page, "50.00")
		t.Logf("%d of %d sales are lost, the first from %s before the end; %d are listed", lost, len(boughtAt), oldest, listed)
		if lost == 0 || oldest > 10*time.Second || listed != lost {
			t.Fatalf("the open items are:\n%s", items.Page)
		}
	})
}
