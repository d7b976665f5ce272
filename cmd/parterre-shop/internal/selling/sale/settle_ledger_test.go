package sale

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

func TestABlockedShareWaitsAndCannotBePaidOut(t *testing.T) {
	for name, p := range map[string]*Purchase{"doubted": {doubted: 1}, "settled by hand": {isHandledByStaff: true}} {
		p.SoldAt, p.Payments = 1, Payments{{Means: Gift, Amount: 5000, cardState: codes.Fraud}}
		l := newLedger(p, &pay.Payment{}, nil, 0)
		if l.blocked != 0 || l.newlyBlocked != 5000 || l.owed() != 0 || len(l.applicable) != 1 || l.applicable[0].CanPay() {
			t.Errorf("%s: %d move, %d are owed, and the cases are %+v", name, l.blocked, l.owed(), l.applicable)
		}
		p.doubted, p.isHandledByStaff = 0, false
		l = newLedger(p, &pay.Payment{}, l.applicable, 0)
		if l.blocked != 5000 || l.newlyBlocked != 0 || len(l.applicable) != 0 {
			t.Errorf("no longer %s: the ledger is %+v", name, l)
		}
	}
}
