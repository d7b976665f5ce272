package analytics

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
)

// GA4 is Google Analytics 4. It follows the documentation of the Measurement Protocol, and was not tried against the
// real service.
type GA4 struct{ URL, Stream, Secret string }

// Name implements Service.
func (*GA4) Name() string { return "ga4" }

// Send implements Service. Google wants to know a client: each order is another one, with a session of its own.
// The shop's pages have no tag of Google, so there is no session of the buyer that it could join.
func (g *GA4) Send(ctx context.Context, s *Sale) error {
	name := "purchase"
	if s.IsRefund {
		name = "refund"
	}
	items := make([]map[string]any, len(s.Items))
	for i, item := range s.Items {
		items[i] = map[string]any{
			"item_id": s.Event, "item_name": s.Title, "item_category": item.Category, "item_variant": item.Type,
			"price": s.amount(item.Price), "quantity": item.Quantity,
		}
	}
	query := url.Values{"measurement_id": {g.Stream}, "api_secret": {g.Secret}}
	return (&jsonapi.Request{Method: http.MethodPost, URL: g.URL + "/mp/collect?" + query.Encode(), Body: map[string]any{
		"client_id": s.Order, "timestamp_micros": s.At.UnixMicro(),
		"consent": map[string]string{"ad_user_data": "DENIED", "ad_personalization": "DENIED"},
		"events": []any{map[string]any{"name": name, "params": map[string]any{
			"transaction_id": s.Order, "currency": s.Currency, "value": s.amount(s.total()), "items": items,
			"session_id": strconv.FormatInt(s.At.Unix(), 10), "engagement_time_msec": 1, // Realtime needs both
		}}},
	}}).Do(ctx)
}
