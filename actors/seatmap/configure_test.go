package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func TestOnlyAPauseOrAKnownVersionUndoesAnEventsCancellation(t *testing.T) {
	cancelledAt := func(level uint8) *largeOrder {
		o := newLargeOrder(t, level, "1")
		o.want(t, CodeOK, inState(SaleCancelled))
		return o
	}

	for _, state := range []SaleState{SaleDraft, SaleOn, SaleClosed} {
		cancelledAt(feature.CancelledEvents-1).want(t, CodeOK, inState(state))

		o := cancelledAt(feature.CancelledEvents)
		if ans := o.want(t, CodeInvalid, inState(state)); ans.Field != "state" || o.m.config.State != SaleCancelled {
			t.Errorf("state %d: the refusal names %q, and the event has state %d", state, ans.Field, o.m.config.State)
		}
		o.want(t, CodeOK, configuring(FieldName, Config{Name: "Called off"}))
		o.want(t, CodeOK, inState(SalePaused))
		o.want(t, CodeOK, inState(state))

		o = cancelledAt(feature.CancelledEvents)
		knowing := inState(state)
		knowing.WithBoxOffice().IfVersion = o.m.SettingsVersion()
		o.want(t, CodeOK, knowing)
	}
}
