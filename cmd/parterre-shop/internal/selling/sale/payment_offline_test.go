package sale

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

func TestMoneyGoesBackToTheCardThenByHandThenToTheGiftCard(t *testing.T) {
	gift, cash := Payment{Means: Gift, GiftCard: "g", Amount: 5000}, Payment{Means: Cash, Amount: 3300}
	for name, c := range map[string]struct {
		card, total                 int64
		payments                    Payments
		refund, outstanding, toGift int64
	}{
		"a card and a gift card":    {4350, 4850, Payments{gift}, 4350, 0, 150},
		"the card alone suffices":   {4350, 9000, Payments{gift}, 350, 0, 0},
		"cash and a gift card":      {0, 4300, Payments{gift, cash}, 0, -3300, 700},
		"dearer seats":              {0, 9000, Payments{gift, cash}, 0, 700, 0},
		"the card was paid by hand": {4350, 0, Payments{gift, {Means: Bank, Amount: -4350}}, 0, 0, 5000},
	} {
		l := newLedger(&Purchase{Payments: c.payments}, &pay.Payment{Captured: c.card}, nil, c.total)
		if l.refund != c.refund || l.outstanding != c.outstanding || l.toGiftCard != c.toGift {
			t.Errorf("%s: refund %d, outstanding %d, to the gift card %d", name, l.refund, l.outstanding, l.toGiftCard)
		}
	}
}

func TestMoneyThatTheHouseKeepsIsNotRefunded(t *testing.T) {
	p := &Purchase{Payments: Payments{{Means: Cash, Amount: 2000}, {Means: Bank, Amount: -10000}}} // for a failed refund
	kept := []Case{{Kind: CaseGiveBack, Amount: 2000, SettledAt: 1}}
	if l := newLedger(p, &pay.Payment{Captured: 10000}, kept, 0); l.refund != 0 || len(l.applicable) > 0 {
		t.Errorf("refund %d, cases %+v", l.refund, l.applicable)
	}
}
