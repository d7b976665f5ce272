package storefront

import (
	"context"
	"net/http"
	"net/http/httputil"
	"regexp"
	"strings"
	"time"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
)

// maxWebhookBytes bounds what a payment provider may send.
const maxWebhookBytes = 1 << 20

// takeWebhook schedules a look at a payment, which happens after the response. The webhook's claims about the payment
// are not trusted.
func (v *visit) takeWebhook() error {
	hint, err := v.Sale.Providers().ReadWebhook(v.r.Header, form.Bytes(v.r), time.Now())
	telemetry.Purchase(v.r.Context(), hint.Purchase)
	if err != nil {
		http.Error(v.w, "the signature is wrong", http.StatusBadRequest)
	} else if err := v.Sale.TakeHint(v.r.Context(), hint); err != nil { // the provider sends it again
		http.Error(v.w, "try again", http.StatusServiceUnavailable)
	}
	return nil
}

// maxNodeBytes bounds a body that is passed on. Nodes refuse far shorter ones themselves.
const maxNodeBytes = 1 << 20

// gzipKey finds in the context of a request for a room's page whether the browser accepts gzip.
type gzipKey struct{}

// purchaseID matches the buyer in a seat map's token. Other programs' tokens may name a person, whom no log may have.
var purchaseID = regexp.MustCompile(`^[A-Z2-7]{26,}$`)

func (v *visit) passToNodes() error {
	if strings.Contains(v.r.Pattern, "/holds") {
		buyer := access.ClaimedBuyer(strings.TrimPrefix(v.r.Header.Get("Authorization"), "Bearer "))
		if purchaseID.MatchString(buyer) {
			telemetry.Purchase(v.r.Context(), buyer)
		}
	}
	v.proxy.ServeHTTP(v.w, v.r)
	return nil
}

// nodeProxy returns the handler that passes requests on to the nodes.
func (s *Server) nodeProxy() http.Handler {
	return s.Nodes.Proxy(func(r *httputil.ProxyRequest) {
		// With this header, nodes ask for a token in every mode of access, and do not take all buyers for one address.
		r.Out.Header.Add("Via", "1.1 parterre-shop")
		if address := r.In.Header.Get(s.AddressHeader); address != "" {
			r.Out.Header.Set("X-Forwarded-For", address) // nodes limit what one address may hold
		} else if strings.HasSuffix(r.In.URL.Path, "/room/visitors") {
			r.Out.Header.Set("X-Forwarded-For", "0.0.0.0") // unknown: a room must not count the shop's address
		}
		if isRoom(r.In) {
			r.Out.Header.Del("Accept-Encoding") // so that the answer can be changed
			r.Out = r.Out.WithContext(context.WithValue(r.Out.Context(), gzipKey{}, form.AcceptsGzip(r.In)))
		}
	}, func(answer *http.Response) error {
		allowSites(answer)
		shareImmutable(answer)
		return s.offerTurn(answer)
	})
}
