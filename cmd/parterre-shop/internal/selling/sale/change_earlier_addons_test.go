package sale_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// movesOn exchanges a purchase's tickets for one event, and leaves its add-ons.
func (h playhouse) movesOn(c *saletest.Counter, from, to string) *saletest.Counter {
	h.T.Helper()
	return h.pays(c.Exchanges(sale.ChangeRequest{Event: from, OnlyTicked: true, ByStaff: c.Now().Payer != ""},
		oneSeat(to)))
}

func TestEarlierAddOnsFollowTheLastNewTicket(t *testing.T) {
	h, show := newPlayhouse(t), shoptest.Event
	first := h.buys(nightOut(oneSeat(show))...)
	last := h.movesOn(h.movesOn(first, show, "dear"), "dear", show)
	h.refunds(last, staffsRefund(last.NamesAt(show)...), 7700)
	h.Has(first, 1, 8900, 7700, "")

	first = h.buys(oneSeat("cheap"), oneSeat("equal"), oneSeat(show), oneAddOn("drink"))
	one, other := h.movesOn(first, "cheap", "dear"), h.movesOn(first, "equal", "dear")
	h.refunds(first, staffsRefund(first.NamesAt(show)...), 5000)
	h.refunds(one, staffsRefund(one.NamesAt("dear")...), 7000)
	h.refunds(other, sale.ChangeRequest{Kind: sale.ToRefund, Event: "dear"}, 8200)

	h.PutEvent(t, "free", 0)
	last = h.movesOn(h.buys(oneSeat(show), oneAddOn("drink")), show, "free") // it has no credit
	h.refunds(last, staffsRefund(last.NamesAt("free")...), 1200)

	first = h.buys(oneSeat(show), oneAddOn("drink"))
	must(t, saletest.Transfer(t.Context(), h.Sale, first.Now(), first.NamesAt(show, "drink"), "ben", saletest.Ann))
	h.Rest()
	last = h.movesOn(&saletest.Counter{World: h.World, Sale: h.Sale, T: t, ID: "ben"}, show, "equal")
	h.refunds(last, staffsRefund(last.NamesAt("equal")...), 6200)
}

func TestEarlierAddOnsThatDoNotFollow(t *testing.T) {
	h := newPlayhouse(t)
	for _, keep := range []func(first *saletest.Counter, request *sale.ChangeRequest){
		func(first *saletest.Counter, request *sale.ChangeRequest) { request.Keep = first.NamesAt("drink") },
		func(first *saletest.Counter, _ *sale.ChangeRequest) { h.scans(first, "drink", true) },
		func(first *saletest.Counter, _ *sale.ChangeRequest) { h.Corrects(t, first.ID, "other@buyer.test") },
		func(_ *saletest.Counter, request *sale.ChangeRequest) {
			request.ByStaff, request.Covers = true, func([]string) bool { return false }
		},
	} {
		first := h.buys(oneSeat("equal"), oneAddOn("drink"))
		last, request := h.movesOn(first, "equal", "dear"), sale.ChangeRequest{Kind: sale.ToRefund, Event: "dear"}
		keep(first, &request)
		h.refunds(last, request, 7000)
	}
}

func TestARefundIsRefusedWhileTheScansOfAnEarlierAddOnAreMissing(t *testing.T) {
	h := newPlayhouse(t)
	last := h.movesOn(h.buys(oneSeat("equal"), oneAddOn("drink")), "equal", "dear")
	last.Copier = salestub.CopierFunc(func(ctx context.Context, event string) error {
		if event == "drink" {
			return stuckCopy(ctx, event)
		}
		return nil
	})
	if err := last.Plans(staffsRefund(last.NamesAt("dear")...)).Err(); !errors.Is(err, sale.ErrScansMissing) {
		t.Errorf("the plan gives %v", err)
	}
}

func TestEarlierAddOnsFollowAtEveryCall(t *testing.T) {
	h := newPlayhouse(t)
	h.atEveryCall(func(killed func(func(*sale.Sale) error)) {
		first := h.buys(oneSeat("equal"), oneAddOn("drink"))
		last := h.movesOn(first, "equal", "cheap")
		request := staffsRefund(last.NamesAt("cheap")...)
		consent := sale.Consent{Digest: last.Plans(request).Digest()}
		killed(func(s *sale.Sale) error {
			_, err := s.Accept(t.Context(), last.Now(), request, consent)
			return err
		})
		h.Rest()
		if len(last.NamesAt("cheap")) > 0 { // the shop died while it planned
			h.refunds(last, request, 4200)
		}
		h.Has(first, 0, 6200, 6200, "")
	})
}

func TestAPlanIsRightBeforeTheEarlierPurchaseIsSettled(t *testing.T) {
	h := newPlayhouse(t)
	first := h.buys(oneSeat("equal"))
	bill, err := json.Marshal(first.Now().Bill)
	last := h.movesOn(first, "equal", "dear")
	must(t, err, h.DB.ExecTx(`update purchases set bill = $2, step = $3, due = 1 where purchase = $1`,
		first.ID, string(bill), sale.Settle))
	h.refunds(last, staffsRefund(last.NamesAt("dear")...), 7000)
}

func TestAnEarlierAddOnThatStaysIsAnOpenItemOfItsOwnOrder(t *testing.T) {
	h := newPlayhouse(t)
	first := h.buys(oneSeat("equal"), oneAddOn("drink"))
	last := h.movesOn(first, "equal", "dear")
	h.scans(first, "drink", false)
	request := staffsRefund(last.NamesAt("dear")...)
	_, err := h.NewShop(t, sellersKey{}).Accept(t.Context(), last.Now(), request,
		sale.Consent{Digest: last.Plans(request).Digest()})
	must(t, err)
	h.Has(first, 1, 6200, 5000, "unfinished 0")
	wantUnfinished(last)
}
