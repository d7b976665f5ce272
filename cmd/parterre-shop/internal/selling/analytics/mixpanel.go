package analytics

import (
	"context"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
)

// Mixpanel follows https://docs.mixpanel.com/reference/import-events, and was not tried against the real service.
type Mixpanel struct{ URL, Token string }

// Name implements Service.
func (*Mixpanel) Name() string { return "mixpanel" }

// Send implements Service. No user is behind the event, and the same message counts once.
func (m *Mixpanel) Send(ctx context.Context, s *Sale) error {
	name, tickets := "Tickets sold", 0
	if s.IsRefund {
		name = "Tickets cancelled"
	}
	for _, item := range s.Items {
		tickets += item.Quantity
	}
	return (&jsonapi.Request{
		Method: http.MethodPost, URL: m.URL + "/import?strict=1", User: m.Token,
		Body: []any{map[string]any{"event": name, "properties": map[string]any{
			"time": s.At.UnixMilli(), "distinct_id": "", "$insert_id": s.Message, "order": s.Order,
			"event": s.Event, "title": s.Title, "tickets": tickets, "value": s.amount(s.total()), "currency": s.Currency,
		}}},
	}).Do(ctx)
}
