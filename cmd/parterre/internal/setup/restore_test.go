package setup

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

func TestRestoreAdvisesACommandThatRuns(t *testing.T) {
	for at, want := range map[string]string{"2026-12-25 20:07:05": "'2026-12-25 20:07:05'", "20:04": "20:04"} {
		var out strings.Builder
		(&restoreConfig{from: "file:///archive", at: at}).printEnd(&out, nil, 0)
		if !strings.HasSuffix(out.String(), "--from DIR --at "+want+"\n") {
			t.Error(out.String())
		}
	}
}

func TestARestoreFromADirectorySaysThatAnArchiveMayHaveLaterOrders(t *testing.T) {
	var out strings.Builder
	(&restoreConfig{from: "/mnt/copy"}).printEnd(&out, nil, 0)
	for _, want := range []string{"DIRECTORY ENDS AT " + formatMoment(0), "restore the archive instead"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q: %s", want, &out)
		}
	}
}

func TestLaterOrdersHaveNoFormulas(t *testing.T) {
	later, out := &laterOrders{changes: []client.Change{{At: time.Now(), Buyer: "=1+1"}}}, &strings.Builder{}
	if err := later.print(out, "csv"); err != nil || !strings.Contains(out.String(), ",'=1+1,") {
		t.Errorf("%s %v", out, err)
	}
}

func TestNoLaterOrdersAreAnEmptyListInJSON(t *testing.T) {
	var out strings.Builder
	if err := new(laterOrders).print(&out, "json"); err != nil {
		t.Fatal(err)
	}
	if out.String() != "[]\n" {
		t.Errorf("it prints %q", out.String())
	}
}

func TestLaterOrdersCountASellersRefundAtTheResale(t *testing.T) {
	seat := func(was, is string) []client.ChangedPlace {
		return []client.ChangedPlace{{Place: client.Place{Seat: "A-1", Price: 4500}, Was: was, Is: is}}
	}
	seller := &client.ChangedSeller{Order: "o", Buyer: "=ann", Reference: "pay"}
	later := &laterOrders{changes: []client.Change{
		{Type: client.ChangeOfferMade, Seller: seller, Places: seat("sold", "free")},
		{Type: client.ChangeOfferWithdrawn, Seller: seller, Places: seat("free", "sold")},
		{Type: client.ChangeOrderCancelled, Order: "o", Resold: true, Places: seat("held", "held")},
	}}

	var out strings.Builder
	if err := later.print(&out, "csv"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"offer.made,,o,'=ann,pay,0,", "offer.withdrawn,,o,'=ann,pay,0,", "cancelled,,o,,,-4500,0,A-1:held,true\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no line has %q:\n%s", want, &out)
		}
	}
}

// wantAdviceBeforeSale checks that an operator who follows the output in order resells no withdrawn ticket.
func wantAdviceBeforeSale(t *testing.T, out string) {
	t.Helper()
	before, _, found := strings.Cut(out, "event state on_sale gala\n")
	if !found || !strings.Contains(before, "parterre-relay rejoin") || !strings.Contains(before, "order withdraw EVENT --all") {
		t.Errorf("the relay and the withdrawals must come before the sale:\n%s", out)
	}
}

func TestARestoreNamesLostWithdrawalsBeforeTheSale(t *testing.T) {
	var out strings.Builder
	if err := printHowToSellAgain(&out, []string{"gala"}); err != nil {
		t.Fatal(err)
	}
	wantAdviceBeforeSale(t, out.String())
}
