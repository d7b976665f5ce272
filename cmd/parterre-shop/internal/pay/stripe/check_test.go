package stripe_test

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/fake"
)

func TestCheckSaysWhatIsMissingAtStripe(t *testing.T) {
	const webhook = "https://shop.test/webhooks/payment"
	for want, change := range map[string]func(*fake.Provider){
		"":                      func(*fake.Provider) {},
		"key is not valid":      func(p *fake.Provider) { p.Secret = "sk_live_other" },
		"no webhook leads to":   func(p *fake.Provider) { p.Webhook = "https://other.test/" },
		"refund.failed, charge": func(p *fake.Provider) { p.Events = []string{"checkout.session.completed"} },
		"no payment method":     func(p *fake.Provider) { p.Methods = []string{"sepa_debit"} },
	} {
		bank, s := newBank(t)
		bank.Webhook = webhook
		change(bank)
		found, err := s.Check(t.Context(), webhook)
		switch {
		case want == "" && (err != nil || found != "buyers can pay by bancontact, card, ideal, pay_by_bank, twint"):
			t.Errorf("nothing is missing: %q, %v", found, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
