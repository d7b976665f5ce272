package httpapi

import (
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom/pass"
	"github.com/parterre/parterre/httpapi/client"
)

// The TypeScript client has a test against the same column, in tools/js/tests/client.test.mjs.
func TestOnlyAFinalRefusalGivesAPaymentBack(t *testing.T) {
	final := map[string]bool{}
	for code := range seatmap.Code(seatmap.Codes) {
		final[code.String()] = !code.LeavesKeyFree(seatmap.OpSale, feature.Newest) &&
			!code.LeavesKeyFree(seatmap.OpConfirm, feature.Newest)
	}
	for code, k := range problemKinds {
		if k.payment == "-" {
			continue
		}
		want := k.payment == "refund" || code == client.CodeHoldExpired || code == client.CodeTotalMismatch
		if want && !final[code] {
			t.Errorf("%s gives a payment back, but no event remembers it", code)
		}
		if got := client.Refused(&client.Problem{Code: code, Status: k.status}); got != want {
			t.Errorf("%s, whose payment is %q: client.Refused is %v", code, k.payment, got)
		}
	}
}

func TestARetryGetsItsFirstAnswerAfterItsPassHasExpired(t *testing.T) {
	const event = "tour:opening"
	h := newHarness(t, 1)
	h.withRoom(event)
	old := pass.Token{Kind: pass.KindPass, Event: pass.EventHash(event), IssuedMillis: time.Now().UnixMilli() - 600_000}
	expired, err := h.ring(event).Sign(nil, &old)
	h.ok(err)
	for seat, send := range map[string]func(seat, key, pass string) error{
		"A-1-1": func(seat, key, pass string) error {
			r := h.raw("POST", "/v1/groups/tour/holds",
				`{"events":{"opening":{"seats":["`+seat+`"],"pass":"`+pass+`"}}}`, asJSON, headerKey+": "+key)
			if r.status == http.StatusCreated {
				return nil
			}
			return r.problem(t)
		},
		"A-1-2": func(seat, key, pass string) error {
			return second(h.Sell(h.ctx(), event, client.SaleRequest{Selection: seats(seat)},
				client.WithKey(key), client.WithPass(pass)))
		},
		"A-1-3": func(seat, key, pass string) error {
			outcomes, err := h.Batch(h.ctx(), []client.Operation{{
				Op: client.OpSale, Event: event, Key: key, Pass: pass, Body: client.SaleRequest{Selection: seats(seat)},
			}})
			h.ok(err)
			return outcomes[0].Err()
		},
	} {
		good := h.entersWhenCalled(event, h.joins(event, "").Token).Pass
		h.refused(send(seat, seat, string(expired)), client.CodePassExpired)
		h.ok(send(seat, seat, good))
		h.ok(send(seat, seat, string(expired)))
		h.refused(send(seat, seat, "made-up"), "pass_malformed") // the log would answer with the order
	}
}
