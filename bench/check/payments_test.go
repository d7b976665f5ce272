package check

import (
	"testing"

	"github.com/parterre/parterre/bench/check/rules"
)

func TestAPaymentBuysOnceOrIsGivenBack(t *testing.T) {
	orders := func(ids ...string) PaymentAnswer { return PaymentAnswer{Orders: ids} }
	late, released := PaymentAnswer{Code: "hold_expired"}, PaymentAnswer{Code: "hold_released", GiveBack: true}
	for name, c := range map[string]struct {
		answers    []PaymentAnswer
		violations int64
	}{
		"a mend":                  {[]PaymentAnswer{late, orders("a"), orders("a")}, 0},
		"a part of the purchase":  {[]PaymentAnswer{orders("b"), orders("a", "b")}, 0},
		"a refund":                {[]PaymentAnswer{late, released, released}, 0},
		"an order after a refund": {[]PaymentAnswer{released, orders("a")}, 1},
		"a refund after an order": {[]PaymentAnswer{orders("a"), released}, 1},
		"a purchase that grows":   {[]PaymentAnswer{{Created: true, Orders: []string{"a"}}, orders("a", "b")}, 1},
		"two purchases":           {[]PaymentAnswer{orders("a", "b"), orders("c")}, 1},
	} {
		var all Payments
		all.Add(&Payment{Answers: c.answers, Promised: true})
		all.Add(&Payment{Answers: c.answers})
		r := rules.New()
		all.check(r)
		if got := r.Rule(rules.Payments); got.Violations != c.violations || got.Checked != 1 || got.Skipped != 1 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
