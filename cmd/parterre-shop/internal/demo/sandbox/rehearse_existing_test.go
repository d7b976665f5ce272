package sandbox

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

func TestAShopThatExistsSellsOnlyAnEventForTests(t *testing.T) {
	const shop = "http://127.0.0.1:8090"
	for want, r := range map[string]*Rehearsal{
		"such as load-test-1": {Existing: shop, event: "gala"},
		"may be a real event": {Existing: shop, event: "opera:rehearsal"},
		"needs an --event":    {Existing: shop},
		"the shop's --url":    {Existing: "theatre.example", event: "load-test-1"},
	} {
		r.Replay = &Replay{Speed: 1}
		if err := r.checkExisting(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	r := &Rehearsal{Replay: &Replay{Speed: 1}, Existing: shop, event: "opera:load-test-1"}
	if err := r.checkExisting(); err != nil {
		t.Error(err)
	}
}

func TestARehearsalSoonSaysThatItsProviderHasNoCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Rehearsal{Replay: &Replay{Stage: &Stage{Bank: fakestripe.New()}, paymentHost: "127.0.0.1:7001"}}
		said := &strings.Builder{}
		r.Std.Out = said
		r.warnIfNotCalled()() // a quick shop causes no warning
		stop := r.warnIfNotCalled()
		time.Sleep(2 * usualFirstCall)
		stop()
		if strings.Count(said.String(), "--stripe http://127.0.0.1:7001") != 1 {
			t.Errorf("want one warning: %q", said)
		}
	})
}
