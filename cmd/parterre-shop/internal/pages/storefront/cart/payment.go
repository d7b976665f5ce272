package cart

import (
	"net/http"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// maxWebhookBytes bounds what a payment provider may send.
const maxWebhookBytes = 1 << 20

// takeWebhook schedules a look at a payment, which happens after the response. The webhook's claims about the payment
// are not trusted.
func takeWebhook(v *site.Visit) error {
	hint, err := v.Sale.Providers().ReadWebhook(v.R.Header, form.Bytes(v.R), time.Now())
	if err != nil {
		http.Error(v.W, "the signature is wrong", http.StatusBadRequest)
		return nil
	}

	telemetry.Purchase(v.R.Context(), hint.Purchase)
	if err := v.Sale.TakeHint(v.R.Context(), hint); err != nil { // the provider sends it again
		http.Error(v.W, "try again", http.StatusServiceUnavailable)
	}
	return nil
}

func returnFromPayment(v *site.Visit, p *sale.Purchase) error {
	if p.Step == jobs.Done { // the webhook was faster
		return site.BackTo(v, p, nil)
	}
	if err := v.Sale.LookAtPayment(v.R.Context(), p.ID); err != nil {
		return err
	}
	now, err := site.ReadProgress(v, p)
	if err == nil && now.Step == sale.Pay {
		return v.GoTo(v.Tickets.PathOf(p) + "?" + site.AfterPayment)
	}
	return site.BackTo(v, p, err)
}
