package cluster

import "testing"

func TestWhatWasShippedToAFormerAddressDoesNotCount(t *testing.T) {
	n := &Node{}
	n.cfg.Facts = func() Facts { return Facts{Archive: "present"} }

	for address, index := range map[string]uint64{"former": 9, "present": 5} {
		r := &report{}
		r.Archive = address
		r.Shipped = index
		n.noteArchived(r)
	}
	if shipped := n.shipping.shipped.Load(); shipped != 5 {
		t.Errorf("got %d, want 5", shipped)
	}
}
