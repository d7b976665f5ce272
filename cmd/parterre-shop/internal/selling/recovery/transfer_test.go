package recovery_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Each transfer is stopped after another of its calls, or finishes. Neither the copier nor the giver has seen it when
// the cluster is lost. Half of the givers have their orders in the backup.
func TestATransferSurvivesARestoreAtEveryCall(t *testing.T) {
	const calls = 7
	d, ctx := newDisaster(t), t.Context()
	var givers [2 * calls]*saletest.Counter
	for i := range givers {
		if i == calls {
			d.backUpCluster()
		}
		givers[i] = d.buys(fmt.Sprint("giver", i), saletest.BestOf(shoptest.Event, 2))
	}
	var given [len(givers)]sale.Ticket
	for i, giver := range givers {
		given[i] = giver.TicketAt(5000)
		isKilled := d.killed(1+i%calls, func(s *sale.Sale) error {
			return s.TakeOver(ctx, giver.Now(), []string{given[i].Name}, fmt.Sprint("friend", i), "en", saletest.Ann)
		})
		if isKilled && i == calls-1 {
			t.Fatal("a transfer has more calls")
		}
	}
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.Rest()
	for i, giver := range givers {
		kept := d.TicketsOf(t, giver.ID)
		taken := d.TicketsOf(t, fmt.Sprint("friend", i))
		if len(kept) != 1 || len(taken) != 1 || taken[0].Place != given[i].Place {
			t.Errorf("%s has %d tickets, and the friend has %+v", giver.ID, len(kept), taken)
		}
		for _, ticket := range slices.Concat(kept, taken) {
			if !d.isValid(ticket) {
				t.Errorf("%s: the shop shows the ticket %s, which the cluster lacks", giver.ID, ticket.Name)
			}
		}
	}
}
