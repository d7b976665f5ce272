package sale

import "testing"

// Reports add up what the shop has beyond the cluster's books, also once the cluster has forgotten the event.
func TestFeesThatStayDueAreRemembered(t *testing.T) {
	bill := Bill{{Event: "gala", Category: "1", Quantity: 1, Price: 5000}, {Event: "gala", Quantity: 1, Price: 350, Kept: true}}
	now := &soldOrders{}
	now.addFromStoredBill(bill, "gala")
	if _, sum := now.bill.kept(); sum != 350 || now.total != 5350 || len(now.bill.keptSince(bill)) > 0 {
		t.Errorf("%d stay due of %d", sum, now.total)
	}
}
