package setup

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
)

func TestARestoreThatCannotStoreItsProgressAsksForARepeat(t *testing.T) {
	for _, failsAfterUnpacking := range []bool{false, true} {
		r := &restoreRun{}
		save := func() error {
			if r.progress.IsUnpacked == failsAfterUnpacking {
				return syscall.ENOSPC
			}
			return nil
		}

		err := r.unpackWithProgress(t.Context(), func(context.Context) error { return nil }, save)
		if !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "run the same command again") {
			t.Errorf("after unpacking = %t: %v", failsAfterUnpacking, err)
		}
	}
}

func TestARepeatedRestoreNamesTheEventsThatItHasPaused(t *testing.T) {
	two := pausedEvents([]*cluster.Rebuilt{{Paused: []string{"gala"}}, {}, {Paused: []string{"tour:bern"}}})
	for _, c := range []struct {
		paused  []string
		hasShop bool
		want    string
	}{
		{two, false, "parterre event state on_sale gala tour:bern\n"},
		{two, true, "has paused: gala tour:bern\n"},
		{pausedEvents([]*cluster.Rebuilt{{}}), false, "No event was on sale."},
		{nil, false, "event list --state paused"},
	} {
		stored, err := json.Marshal(restoreProgress{Paused: c.paused})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		r := &restoreRun{setupRun: &setupRun{out: &out}}
		if err := json.Unmarshal(stored, &r.progress); err != nil {
			t.Fatal(err)
		}

		r.printPausedEvents(c.hasShop)
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("want %q, got %q", c.want, &out)
		}
	}
}

func TestARestoredHostNamesLostWithdrawalsBeforeTheSale(t *testing.T) {
	var out strings.Builder
	r := &restoreRun{setupRun: &setupRun{out: &out}, progress: restoreProgress{Paused: []string{"gala"}}}
	r.printStepsBeforeSale(false)
	wantAdviceBeforeSale(t, out.String())
}

func TestARestoredHostSaysThatRevokedKeysMayWorkAgain(t *testing.T) {
	for _, hasShop := range []bool{false, true} {
		var out strings.Builder
		(&restoreRun{setupRun: &setupRun{out: &out}}).printStepsBeforeSale(hasShop)
		if !strings.Contains(out.String(), "parterre key list") {
			t.Errorf("with a shop = %t:\n%s", hasShop, &out)
		}
	}
}

func TestARestoreSpeaksOfPausedEventsOnlyIfItHasPausedAny(t *testing.T) {
	for _, hasShop := range []bool{false, true} {
		for _, paused := range [][]string{{}, {"gala"}} {
			var out strings.Builder
			r := &restoreRun{setupRun: &setupRun{out: &out}, progress: restoreProgress{Paused: paused}}
			r.printStepsBeforeSale(hasShop)

			hasPaused := len(paused) > 0
			saysPaused, saysNone := strings.Contains(out.String(), "are paused"), strings.Contains(out.String(), "No event")
			if saysPaused != hasPaused || saysNone == hasPaused {
				t.Errorf("with a shop = %t, paused %v:\n%s", hasShop, paused, &out)
			}
		}
	}
}

func TestARestoreNamesTheTimeAfterWhichOrdersAreLost(t *testing.T) {
	end := time.Date(2027, 3, 1, 20, 4, 5, 0, time.Local)
	for want, restored := range map[string][]node.LogEnd{
		"after 2027-03-01 20:04:05": {{Millis: end.UnixMilli()}, {Millis: end.Add(-time.Hour).UnixMilli()}},
		"after the archive's end":   nil,
	} {
		var out strings.Builder
		r := &restoreRun{setupRun: &setupRun{out: &out}, progress: restoreProgress{Restored: restored}}
		r.printLostOrders()
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q, got %q", want, &out)
		}
	}
}

func TestARestoreSaysHowManyInvoiceNumbersItSkipsBeforeItAsks(t *testing.T) {
	for _, c := range []struct {
		name           string
		hasShop, joins bool
		nextInvoices   []string
		wantsAdvice    bool
	}{
		{name: "a shop", hasShop: true, wantsAdvice: true},
		{name: "no shop"},
		{name: "survivors", hasShop: true, joins: true},
		{name: "a given number", hasShop: true, nextInvoices: []string{"350"}},
	} {
		var out strings.Builder
		r := &restoreRun{setupRun: &setupRun{out: &out}, progress: restoreProgress{Joins: c.joins}}
		r.copy.content = &offsite.Copy{About: offsite.About{HasShop: c.hasShop}}
		r.recovery.NextInvoices = c.nextInvoices

		r.printDataAge("Sales up to noon")
		hasAdvice := strings.Contains(out.String(), "continue 10000 above") && strings.Contains(out.String(), "--next-invoice")
		if hasAdvice != c.wantsAdvice {
			t.Errorf("%s: %q", c.name, &out)
		}
	}
}

// An empty host refuses --backup, so the advice also names --restore.
func TestAFailingBucketAdvisesHowToGiveOtherCredentials(t *testing.T) {
	err := backupAddress("s3://backups").explain(syscall.EACCES)
	if !errors.Is(err, syscall.EACCES) {
		t.Fatalf("the cause is lost: %v", err)
	}
	for _, want := range []string{"`--restore ADDRESS` if you are restoring", "otherwise with `--backup ADDRESS`"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("want %q in: %v", want, err)
		}
	}
}
