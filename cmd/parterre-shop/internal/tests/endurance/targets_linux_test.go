package endurance

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/unreliable"
)

// target is a port with its exchanges. The first exchange is the one that crowds stall in.
type target struct {
	unreliable.Port
	exchanges []unreliable.Exchange
}

const (
	eventPath  = "/v1/events/" + shoptest.Event
	layoutPath = "/v1/charts/hall/layout"
	// Exchanges whose name begins with "long" must have answers of longBytes, more than the kernel buffers.
	longBytes = 150 << 10

	jsonMedia, formMedia = "application/json", "application/x-www-form-urlencoded"
)

// exchange returns an exchange. route is a method and a path, and header has names and values in turn.
func exchange(name, route, body string, header ...string) unreliable.Exchange {
	x := unreliable.Exchange{Name: name, Body: body, Header: map[string]string{}}
	x.Method, x.Path, _ = strings.Cut(route, " ")
	for i := 0; i < len(header); i += 2 {
		x.Header[header[i]] = header[i+1]
	}
	return x
}

func endless(x unreliable.Exchange) unreliable.Exchange {
	x.Endless = true
	return x
}

func metricsTarget(name, address string) target {
	port := unreliable.Port{Name: name, Address: address}
	return target{port, []unreliable.Exchange{exchange("metrics", "GET /metrics", "")}}
}

// nodeTargets puts an event on sale, and returns the node's ports with their exchanges.
func (s *site) nodeTargets(api, admin, peer string) []target {
	all, key := s.nodeExchanges(), "Bearer "+s.key
	for _, x := range all {
		x.Header["Authorization"] = key
		x.Header["Content-Type"] = cmp.Or(x.Header["Content-Type"], jsonMedia)
	}
	return []target{
		{unreliable.Port{Name: "HTTP/1.1", Address: api, TLS: s.trust}, all},
		{unreliable.Port{Name: "HTTP/2", Address: api, TLS: s.trust, Protocol: unreliable.HTTP2}, all},
		{unreliable.Port{Name: "admin port", Address: admin, TLS: s.trust}, []unreliable.Exchange{
			exchange("health", "GET /readyz", ""), exchange("metrics", "GET /metrics", ""),
			exchange("cluster", "GET /v1/cluster", "", "Authorization", key),
		}},
		{
			unreliable.Port{Name: "peer port", Address: peer, TLS: s.trust, Protocol: unreliable.Peer},
			[]unreliable.Exchange{unreliable.Join},
		},
	}
}

// nodeExchanges creates what the exchanges of the HTTP API need, and returns them.
func (s *site) nodeExchanges() []unreliable.Exchange {
	const rows, holdSeconds, exported, ofOrder, reads = 600, 1_800, 1_000, 200, 10
	ctx := s.t.Context()
	shoptest.OpenSale(s.t, s.api, rows, holdSeconds)
	most := ofOrder
	_, err := s.api.PatchEvent(ctx, shoptest.Event, client.Settings{MaxPlacesPerHold: &most})
	s.must(err)
	var order *client.Order
	for range exported / ofOrder {
		sale := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: ofOrder, Together: "any"}}
		order, err = s.api.Sell(ctx, shoptest.Event, sale)
		s.must(err)
	}
	hold, err := s.api.Hold(ctx, shoptest.Event, client.HoldRequest{BestAvailable: &client.BestAvailable{Quantity: 1}})
	s.must(err)

	const oneSeat = `{"best_available": {"quantity": 1}}`
	operations := []string{fmt.Sprintf(`"op": "hold", "event": %q, "body": %s}`, shoptest.Event, oneSeat)}
	for range reads {
		operations = append(operations,
			fmt.Sprintf(`"op": "get_order", "event": %q, "body": {"order": %q}}`, shoptest.Event, order.Order))
	}
	stream := exchange("long stream", "POST /v1/stream", `{"id": 1, `+strings.Join(operations, "\n"+`{"id": 1, `)+"\n",
		"Content-Type", "application/x-ndjson")
	stream.Chunked = true
	return append(s.roomExchanges([]unreliable.Exchange{
		exchange("hold", "POST "+eventPath+"/holds", oneSeat),
		exchange("confirm", "POST "+eventPath+"/orders", `{"hold": "`+hold.Hold+`"}`, "Idempotency-Key", "confirm"),
		exchange("health", "GET /readyz", ""),
		exchange("long batch", "POST /v1/batch", `{"operations": [{`+strings.Join(operations, ", {")+"]}"),
		exchange("long export", "GET "+eventPath+"/orders", "", "Accept", "text/csv"),
		exchange("long layout", "GET "+layoutPath, ""),
		endless(exchange("live map", "GET "+eventPath+"/live", "")),
	}), stream)
}

// roomExchanges opens a waiting room that calls nobody, and appends its exchanges.
func (s *site) roomExchanges(all []unreliable.Exchange) []unreliable.Exchange {
	const event, visitors = "queue", "/v1/events/queue/room/visitors"
	ctx, opens := s.t.Context(), time.Now().AddDate(0, 0, 1)
	settings := client.Settings{Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 1}}
	_, err := s.api.PutEvent(ctx, event, settings)
	s.must(err)
	_, err = s.api.PutRoom(ctx, event, client.RoomSettings{Mode: "fifo", OpensAt: &opens})
	s.must(err)
	visitor, err := s.api.JoinRoom(ctx, event, client.JoinRequest{})
	s.must(err)
	return append(all, exchange("join the waiting room", "POST "+visitors, `{"buyer": "somebody"}`),
		endless(exchange("place in line", "GET "+visitors+"/me/events", "", "Parterre-Visitor", visitor.Token)))
}

// shopTargets buys tickets and fills a cart, and returns the shop's ports with their exchanges.
func (s *site) shopTargets(pages, metrics string) []target {
	b := s.newBrowser(s.t.Context())
	defer b.http.CloseIdleConnections()
	var order, cart string
	var choice url.Values
	s.must(s.retry(patience, func() (err error) {
		if order, err = b.buy("first"); err == nil {
			cart, choice, err = b.choose()
		}
		return err
	}))
	token, err := s.api.BuyerToken(s.t.Context(), shoptest.Event, client.BuyerTokenRequest{Buyer: "somebody"})
	s.must(err)
	bearer := "Bearer " + token.Token
	const webhook = `{"type": "checkout.session.completed", "data": {"object": {"metadata": {}}}}`
	now := strconv.FormatInt(time.Now().Unix(), 10)
	signature := "t=" + now + ",v1=" + stripe.SignWebhook(webhookSecret, now, []byte(webhook))
	form := func(name, path string, fields url.Values) unreliable.Exchange {
		return exchange(name, http.MethodPost+" "+path, fields.Encode(), "Content-Type", formMedia)
	}
	return []target{{unreliable.Port{Name: "shop", Address: pages}, []unreliable.Exchange{
		form("checkout", cart+"/checkout", who("second")),
		form("choice", eventPage, choice),
		form("sign-in", "/staff/sign-in", url.Values{"key": {s.key}}),
		exchange("home page", "GET /", ""),
		exchange("event's page", "GET "+eventPage, ""),
		exchange("webhook", "POST /webhooks/payment", webhook, "Stripe-Signature", signature),
		exchange("PDF", "GET "+order+"/tickets.pdf", ""),
		exchange("long layout", "GET "+layoutPath, "", "Authorization", bearer),
		exchange("join the waiting room", "POST /v1/events/queue/room/visitors", `{}`, "Content-Type", jsonMedia),
		endless(exchange("live map", "GET "+eventPath+"/live", "", "Authorization", bearer)),
	}}, metricsTarget("the shop's metrics", metrics)}
}
