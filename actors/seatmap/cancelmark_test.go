package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func TestACancellationKeepsItsAmountAfterItsKeyIsForgotten(t *testing.T) {
	fees := []Fee{{Key: "post", Per: FeePerOrder, Amount: 7, PaidOnly: true}, {Key: "each", Per: FeePerTicket, Amount: 1}}
	const refund = (MaxPlacesPerHold-1)*101 + 7

	for level, want := range map[uint8]int64{feature.KeptCancellations - 1: 0, feature.KeptCancellations: -refund} {
		o := newLargeOrder(t, level, "1", fees...)
		cancel := func(key byte) (ans Answer) {
			o.m.Do(o.now, &Request{Op: OpCancel, ID: o.id, Key: Key{0xca, 0xfe, key}, CallerKey: true}, &ans)
			return ans
		}
		o.want(t, CodeOK, Request{Op: OpCancel, ID: o.id, Tickets: o.tickets[:1]})
		if first := cancel(1); first.Due != -refund {
			t.Fatalf("level %d: %d is due at first", level, first.Due)
		}

		check := func(when string) {
			t.Helper()
			o.now += KeyLifeMillis
			for range 2 {
				if ans := cancel(1); ans.Code != CodeOK || ans.Due != want || (want != 0 && !ans.Replayed) {
					t.Errorf("level %d, %s: %v, %d is due, replayed: %t", level, when, ans.Code, ans.Due, ans.Replayed)
				}
				if ans := cancel(2); ans.Code != CodeOK || ans.Due != 0 {
					t.Errorf("level %d, %s: another key gets %v, and %d is due", level, when, ans.Code, ans.Due)
				}
			}
		}
		check("a day later")

		o.m = mustRestore(t, o.m.plan, encoded(t, o.m))
		o.m.At(level)
		check("after a snapshot")

		o.want(t, CodeOK, configuring(FieldState, Config{State: SalePaused}))
		o.want(t, CodeOK, moveTo(MoveRequest{To: twoFields(t, "1")}))
		check("after a move")
	}
}

func TestALateRepeatOfACancellationMayNameItsVersion(t *testing.T) {
	o := newLargeOrder(t, feature.KeptCancellations, "1")
	cancel := func(key byte) (ans Answer) {
		o.m.Do(o.now, &Request{
			Op: OpCancel, ID: o.id, Key: Key{0xca, 0xfe, key}, CallerKey: true, BoxOffice: &BoxOfficeRequest{IfVersion: 1},
		}, &ans)
		return ans
	}
	first := cancel(1)
	if first.Code != CodeOK || first.Due >= 0 {
		t.Fatalf("at first: %v, and %d is due", first.Code, first.Due)
	}

	o.now += KeyLifeMillis
	if ans := cancel(1); ans.Code != CodeOK || ans.Due != first.Due {
		t.Errorf("a day later: %v, and %d is due, want %d", ans.Code, ans.Due, first.Due)
	}
	if ans := cancel(2); ans.Code != CodeVersionChanged {
		t.Errorf("another key gets %v", ans.Code)
	}
}
