package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// developer sends requests as a shop's server does, with curl in place of a client.
type developer struct {
	*harness
	bearer string
}

// send sends "METHOD path" and requires a status, and each text in the answer. A text that begins with ! must be
// missing.
func (d developer) send(request, key, body string, status int, texts ...string) (fields map[string]any) {
	d.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	headers := []string{asJSON, "Authorization: Bearer " + d.bearer}
	if key != "" {
		headers = append(headers, headerKey+": "+key)
	}
	r := d.raw(method, path, body, headers...)
	d.want(r, status, texts...)
	_ = json.Unmarshal(r.body, &fields) // a 204 has none
	return fields
}

func (d developer) want(r *reply, status int, texts ...string) {
	d.t.Helper()
	for _, text := range append(texts, "") {
		text, unwanted := strings.CutPrefix(text, "!")
		if r.status != status || strings.Contains(string(r.body), text) == unwanted {
			d.t.Fatalf("got %d %s\nwant %d, and %q to be there: %t", r.status, r.body, status, text, !unwanted)
		}
	}
}

// event puts an event with a booking fee on sale, and returns its path.
func (d developer) event(key string) string {
	d.t.Helper()
	d.send("PUT /v1/events/"+key, "", `{"chart": "arena", "currency": "CHF", "prices": {"1": 12000, "2": 6500},
		"state": "on_sale", "ticket_types": [{"key": "adult"}, {"key": "child", "price": 3000}], "orphans": "allow",
		"fees": [{"key": "booking", "per": "order", "amount": 350}], "starts_at": "2099-03-01T19:30:00Z"}`, 201)
	return "/v1/events/" + key
}

func (d developer) hold(event, body string) string {
	d.t.Helper()
	return d.send("POST "+event+"/holds", "", body, 201)["hold"].(string)
}

// expire ends all holds of an event, as their deadlines would.
func (d developer) expire(event string) {
	d.t.Helper()
	d.send("PATCH "+event, "", `{"hold_ttl_seconds": 1}`, 200)
	for _, hold := range d.send("GET "+event+"/holds", "", "", 200)["holds"].([]any) {
		d.send(fmt.Sprint("POST ", event, "/holds/", hold.(map[string]any)["hold"], "/extend"), "",
			`{"ttl_seconds": 1}`, 200)
	}
	d.cluster.Wait("the holds to expire", func() (bool, string) {
		return len(d.send("GET "+event+"/holds", "", "", 200)["holds"].([]any)) == 0, ""
	})
}

func (d developer) with(k access.Key) developer { return developer{d.harness, d.key(k)} }

func TestAShopOfOnesOwn(t *testing.T) {
	shared := newHarness(t, 1, func(o *Options) { o.Limits.BuyerRate = Rate{PerSecond: 100, Burst: 1000} })
	shared.opening("opening")
	bearer := shared.key(access.Key{
		Name: "shop", Roles: []string{"seller", "planner", "gate"}, Origins: []string{"http://127.0.0.1:26500"},
	})
	for name, example := range map[string]func(developer){
		"refusals and keys": refusalsAndKeys, "metadata": ownMetadata, "prices": ownPrices, "lists": listsAcrossEvents,
		"two maps": twoMapsOnePurchase, "money in changes": moneyInChanges, "messages": messagesOfTheFirstDay,
		"browsers": pagesOfTheFirstDay, "settings": zoneAndRepresentation,
	} {
		t.Run(name, func(t *testing.T) {
			h := *shared
			h.t = t
			h.http, h.Client = newTestClient(t, h.urls)
			example(developer{&h, bearer})
		})
	}
}

func refusalsAndKeys(d developer) {
	e, long := d.event("keys"), strings.Repeat("k", 255)
	d.send("POST "+e+"/holds", long+"k", `{"seats": ["A-1-1"]}`, 422, "1 to 255")
	d.send("POST "+e+"/holds", long, `{"areas": [{"area": "Floor", "quantity": 9}]}`, 422)
	d.send("PATCH "+e, "", `{"state": "paused"}`, 200)
	d.send("POST "+e+"/holds", long, `{"seats": ["A-1-1"]}`, 409, `"The sale is paused."`)
	d.send("PATCH "+e, "", `{"state": "on_sale"}`, 200)
	hold := d.send("POST "+e+"/holds", long, `{"seats": ["A-1-1"]}`, 201)["hold"]
	d.send("POST "+e+"/holds", long, `{"seats": ["A-1-2"]}`, 422, `"first_answer":"ok"`, "was carried out", `!"seats"`)
	d.send("POST "+e+"/holds", "taken", `{"seats": ["A-1-1"]}`, 409)
	d.send("POST "+e+"/holds", "taken", `{"seats": ["A-1-2"]}`, 422, "was refused with seat_unavailable")

	d.expire(e)
	confirm := func(more string, status int, texts ...string) {
		d.t.Helper()
		d.send("POST "+e+"/orders", "pay-11", fmt.Sprintf(`{"hold": %q, "reference": "pay-11"%s}`, hold, more), status,
			texts...)
	}
	for range 2 { // a payment provider repeats its message
		confirm("", 410, "if_expired: retake", `"doc_url":"/errors#hold_expired"`, `"request_id":"`)
		confirm(`, "if_expired": "retake", "expected_total": 12000`, 409, `"total":12350`)
	}
	for range 2 {
		confirm(`, "if_expired": "retake", "expected_total": 12350`, 201, `"confirmed"`)
		confirm("", 200, `"confirmed"`)
		confirm(`, "if_expired": "retake", "expected_total": 12000`, 200, `"confirmed"`)
	}
	confirm(`, "expected_total": 1`, 422, `"first_answer":"ok"`)
	d.send("POST "+e+"/orders", "pay-12", fmt.Sprintf(`{"hold": %q, "reference": "pay-12"}`, hold), 409, "pay-11",
		"give it back")
}

func ownMetadata(d developer) {
	e := d.event("metadata")
	id := d.hold(e, `{"buyer": "b-1", "seats": ["A-1-1", "A-1-2"], "metadata": {"cart": "4711", "note": "a \"b\""}}`)
	d.send("PATCH "+e+"/holds/"+id, "", `{"metadata": {"note": null, "via": "web"}}`, 200,
		`"metadata":{"cart":"4711","via":"web"}`)
	buyer := developer{d.harness, d.send("POST "+e+"/buyer-tokens", "", `{"buyer": "b-1"}`, 201)["token"].(string)}
	buyer.send("GET "+e+"/holds/"+id, "", "", 200, "!4711")
	buyer.send("PATCH "+e+"/holds/"+id, "", `{"metadata": {"cart": "1"}}`, 403)

	confirm := fmt.Sprintf(`{"hold": %q, "metadata": {"crm": "c-7"}}`, id)
	d.send("POST "+e+"/orders", "pay", confirm, 201, `"metadata":{"cart":"4711","crm":"c-7","via":"web"}`)
	order, ticket := e+"/orders/"+id, e+"/tickets/"+id+"-1"
	for _, personal := range []string{`"note": "Anna Muster, Tisch 4"`, `"to": "a@example.org"`, `"last_name": "x"`} {
		d.send("PATCH "+ticket, "", `{"metadata": {`+personal+`}}`, 422, "personal_ids", `"metadata.`)
	}
	for wrong, reason := range map[string]string{`"n": 1`: "numbers as strings", `"a b": "x"`: "1 to 40"} {
		d.send("PATCH "+order, "", `{"metadata": {`+wrong+`}}`, 422, reason)
	}
	crm := d.with(access.Key{Name: "crm", Roles: []string{"seller"}, PersonalIDs: true})
	crm.send("PATCH "+ticket, "", `{"metadata": {"guest": "Anna Muster", "table": "Tisch 4"}}`, 200, "Anna", "!4711")
	d.send("POST "+ticket+"/check-in", "", "", 200, `"metadata":{"guest":"Anna Muster","table":"Tisch 4"}`)
	d.send("GET "+e+"/orders?metadata=cart:4711", "", "", 200, `"ticket_metadata":{"`+id+`-1":{"guest":`)
	d.send("GET "+e+"/orders?metadata=cart:47", "", "", 200, `"orders":[]`)
	d.want(d.raw(http.MethodGet, e+"/orders", "", "Accept: text/csv", "Authorization: Bearer "+d.bearer), 200,
		",metadata,ticket_metadata,", `""via"":""web""}","{""guest"":""Anna Muster"",""table"":""Tisch 4""}"`)
	d.send("GET "+e+"/changes", "", "", 200, "hold.metadata_changed", "order.metadata_changed", `"crm":"c-7"`, "Anna")
	d.with(access.Key{Name: "board", Roles: []string{"reader"}}).send("GET "+e+"/changes", "", "", 200, "!4711",
		"!Anna")

	erased, err := d.harness.with(d.bearer).SetOrderMetadata(d.ctx(), "metadata", id, nil)
	d.ok(err)
	if len(erased.Metadata)+len(erased.TicketMetadata) > 0 {
		d.t.Errorf("%+v", erased)
	}
	d.send("POST "+e+"/orders", "pay", confirm, 201, "!metadata\":")
	d.send("POST "+e+"/orders", "", confirm, 200, "!metadata\":")
	d.send("POST /v1/batch", "", fmt.Sprintf(`{"operations": [{"op": "change_order", "event": "metadata",
		"body": {"order": %q, "metadata": {"invoice": "42"}}}]}`, id), 200, `"metadata":{"invoice":"42"}`)
}

func ownPrices(d developer) {
	e, voucher := d.event("prices"), `{"add": [{"seat": "A-1-1", "price": 10800}]}`
	hold := e + "/holds/" + d.hold(e, `{"buyer": "b-1", "seats": ["A-1-1"]}`)
	d.send("PATCH "+hold, "", voucher, 422, "role pricing")
	shop := d.with(access.Key{Name: "vouchers", Roles: []string{"pricing"}})
	token := shop.send("POST "+e+"/buyer-tokens", "", `{"buyer": "b-1"}`, 201)["token"].(string)
	developer{d.harness, token}.send("PATCH "+hold, "", voucher, 422)
	shop.send("PATCH "+hold, "", voucher, 200, `"total":11150`)
	shop.send("POST "+e+"/holds", "", `{"areas": [{"area": "Floor", "quantity": 9, "price": 1}]}`, 422, "8")
	shop.send("POST "+e+"/holds", "", `{"seats": ["A-1-2"], "override": true}`, 403, "box_office")
	d.send("PATCH "+e, "", `{"state": "paused"}`, 200)
	shop.send("POST "+e+"/sales", "", `{"seats": [{"seat": "A-1-2", "price": 1}]}`, 409, "not_on_sale")
}

func listsAcrossEvents(d developer) {
	var want []string
	for _, key := range []string{"season:a", "season:b", "season:c", "season2:a"} {
		e := d.event(key)
		for i, buyer := range []string{"b-1", "b-2", "b-1"} {
			body := fmt.Sprintf(`{"buyer": %q, "reference": "pay-%s-%d", "seats": ["A-1-%d"]}`, buyer, key, i, i+1)
			if id := d.send("POST "+e+"/sales", "", body, 201)["order"].(string); buyer == "b-1" && key != "season2:a" {
				want = append(want, id)
			}
		}
	}
	api := d.harness.with(d.bearer)
	for _, limit := range []int{1, 2, 3, 100} {
		var got []string
		for order, err := range api.GroupOrders(d.ctx(), "season", client.ListQuery{Buyer: "b-1", Limit: limit}) {
			d.ok(err)
			got = append(got, order.Order)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			d.t.Errorf("in pages of %d: %v, want %v", limit, got, want)
		}
	}
	const orders = "GET /v1/groups/season/orders?"
	at := d.send("GET /v1/events/season:b/orders/"+want[2], "", "", 200)["confirmed_at"].(string)
	d.send(orders+"reference=pay-season:b-0&since="+at, "", "", 200, want[2], `"next":null`)
	d.send(orders+"reference=pay-season:b-0&before="+at, "", "", 200, `"orders":[]`)
	d.send(orders+"after=c:&state=confirmed", "", "", 200, want[4], "!"+want[3])
	d.send(orders+"after=abc", "", "", 422, "next in the page before")
	d.want(d.raw(http.MethodGet, "/v1/groups/season/orders", "", "Accept: text/csv",
		"Authorization: Bearer "+d.bearer), 200,
		"\nseason:a,"+want[0], "\nseason:c,"+want[5], "!season2")
	hold := d.hold("/v1/events/season:c", `{"buyer": "b-3", "seats": ["A-1-9"]}`)
	d.send("GET /v1/groups/season/holds?buyer=b-3", "", "", 200, hold)
	d.with(access.Key{Name: "one", Roles: []string{"seller"}, Events: []string{"season:a"}}).send(orders, "", "", 403)

	d.send("PATCH /v1/events/season:b", "", `{"state": "closed", "starts_at": "2098-01-01T00:00:00Z"}`, 200)
	d.send("GET /v1/events/season:b?consistency=strong", "", "", 200)
	d.send("GET /v1/events?group=season&state=on_sale", "", "", 200, "season:a", "season:c", "!season:b", "!season2")
	early, err := api.Events(d.ctx(), client.Page{}, client.Matching(client.EventQuery{
		Group: "season", Before: time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC),
	}))
	d.ok(err)
	if len(early.Events) != 1 || early.Events[0].Event != "season:b" {
		d.t.Errorf("%+v", early)
	}
	d.send("GET /v1/events?since="+url.QueryEscape("2099-01-01T00:00:00+01:00"), "", "", 200, "season:a", "!season:b")
}

func twoMapsOnePurchase(d developer) {
	a, b := d.event("cart:a"), d.event("cart:b")
	first, second := d.hold(a, `{"buyer": "b-1", "seats": ["A-1-1"]}`), d.hold(b,
		`{"buyer": "b-1", "seats": ["A-1-1"]}`)
	confirm := func(key, second, more string, status int, texts ...string) {
		d.t.Helper()
		body := fmt.Sprintf(`{"holds": {"a": %q, "b": %q}, "reference": "pay-1"%s}`, first, second, more)
		d.send("POST /v1/groups/cart/orders", key, body, status, texts...)
		if status >= 400 && key != "late" {
			d.send("GET /v1/groups/cart/orders", "", "", 200, `"orders":[]`)
		}
	}
	confirm("", "nothing", "", 404, "unknown_hold", `"holds.b"`, "!single events")
	d.send("POST /v1/groups/cart/orders", "", `{"hold": "`+first+`"}`, 404, "unknown_hold", "single events as holds")
	d.want(d.raw("GET", a, "", "Authorization: Basic eDp5"), 401, "the role seller", "planner")
	confirm("", second, `, "hold": "`+first+`"`, 422, "not both")
	tied := d.send("POST /v1/groups/cart/holds", "", `{"metadata": {"cart": "2"},
		"events": {"a": {"seats": ["A-1-5"]}, "b": {"seats": ["A-1-5"]}}}`, 201, `"metadata":{"cart":"2"}`)
	confirm("", tied["holds"].([]any)[1].(map[string]any)["hold"].(string), "", 409, "in_group")
	d.send(fmt.Sprint("DELETE /v1/groups/cart/holds/", tied["hold"]), "", "", 204)

	d.expire(b)
	confirm("", second, `, "if_expired": "retake", "expected_total": 1`, 409, `"total":24700`)
	confirm("", second, "", 410, `"holds.b"`)
	for _, status := range []int{410, 200} { // before and after the mend
		confirm("late", second, "", status)
		confirm("late", second, `, "if_expired": "retake", "expected_total": 24700, "metadata": {"cart": "1"}`, 201,
			`"order":"`+first, `"order":"`+second, `"total":24700`)
	}
	confirm("", second, "", 200)
	d.send("GET /v1/groups/cart/orders?metadata=cart:1", "", "", 200, first, second)
}

func moneyInChanges(d developer) {
	e := d.event("money")
	order := d.send("POST "+e+"/sales", "", `{"seats": ["A-1-1", "A-1-2"]}`, 201)["order"].(string)
	d.send("PATCH "+e+"/orders/"+order, "", `{"add": {"areas": [{"area": "Floor", "quantity": 1}]}}`, 200, `"due":6500`)
	d.send("POST "+e+"/orders/"+order+"/cancel", "", `{"tickets": ["`+order+`-0"]}`, 200, `"due":-12000`)
	d.send("POST "+e+"/orders/"+order+"/cancel", "", "", 200, `"due":-18850`)
	d.send("GET "+e+"/changes", "", "", 200, `"total":24350,"currency":"CHF"`,
		`"total":30850,"due":6500,"currency":"CHF"`,
		`"total":18850,"due":-12000,`, `"total":0,"due":-18850,`)
}

func messagesOfTheFirstDay(d developer) {
	e := d.event("messages")
	for body, want := range map[string]string{
		`{"seats": ["A 1 3"]}`:                             "Did you mean A-1-3?",
		`{"seats": ["a1-3"]}`:                              "Did you mean A-1-3?",
		`{"seats": ["Row 1"]}`:                             "Labels of seats are as A-1-1. Keys of tables are as T1.",
		`{"seats": ["A-1-1"], "expectedTotal": 1}`:         "did you mean expected_total?",
		`{"saets": ["A-1-1"]}`:                             "did you mean seats?",
		`{"seats": ["A-1-1"], "customer": "b"}`:            "choose from allotments, areas, best_available, buyer,",
		`{"seats": ["A-1-1"], "expected_total": 123.50}`:   "12350 is 123.50",
		`{"seats": [{"seat": "A-1-1", "price": "120"}]}`:   "12350 is 123.50",
		`{"seats": [{"seat": "A-1-1", "type": "senior"}]}`: "choose from adult, child",
	} {
		r := d.raw(http.MethodPost, e+"/sales", body, asJSON, "Authorization: Bearer "+d.bearer)
		d.want(r, r.problem(d.t).Status, want)
	}
	d.send("GET "+e+"/orders?state=paid", "", "", 422, "one of confirmed, cancelled")
	d.send("GET "+e+"/orders?after=abc", "", "", 422, "next in the page before")
	d.send("GET "+e+"/orders?byer=b", "", "", 422, "did you mean buyer?")
	d.send("GET "+e+"/", "", "", 404, "/openapi.json", "slash")
	d.send("GET /events", "", "", 404, "begin with /v1")
	d.send("GET /errors", "", "", 200, `id="hold_expired"`, problemType+"hold_expired")
}

func pagesOfTheFirstDay(d developer) {
	e := d.event("pages")
	token := "Authorization: Bearer " + d.send("POST "+e+"/buyer-tokens", "", `{"buyer": "b-1"}`, 201)["token"].(string)
	const other, listed = "Origin: http://localhost:26500", "Origin: http://127.0.0.1:26500"
	d.want(d.raw(http.MethodOptions, e+"/holds", "", other), 403, "No key allows pages of http://localhost:26500",
		"--origins")
	d.want(d.raw(http.MethodPost, e+"/holds", `{"seats": ["A-1-1"]}`, asJSON, token, other), 403,
		"shop does not allow pages of http://localhost:26500")
	d.want(d.raw(http.MethodOptions, e+"/orders", "", listed), 403, "the shop's server")
	r := d.raw(http.MethodGet, e, "", token, listed)
	d.want(r, 200, `"leader":null`)
	if r.header.Get("RateLimit") == "" || !strings.Contains(r.header.Get("Access-Control-Expose-Headers"),
		"RateLimit") {
		d.t.Errorf("a page cannot read its limit: %v", r.header)
	}
}

func zoneAndRepresentation(d developer) {
	e := d.event("zone")
	d.send("PATCH "+e, "", `{"time_zone": "Zurich"}`, 422, "Europe/Zurich")
	d.want(d.raw(http.MethodPatch, e, `{"time_zone": "Europe/Zurich"}`, asJSON, "Prefer: return=representation",
		"Authorization: Bearer "+d.bearer), 200, `"current":{"event":"zone"`, `"time_zone":"Europe/Zurich"`,
		`"currency":"CHF"`)
	d.send("GET "+e+"/changes", "", "", 200, `"time_zone":"Europe/Zurich"`, "!doors_open_at")
	d.send("PATCH "+e, "", `{"time_zone": null}`, 200, "!current")
	d.send("GET "+e+"?consistency=strong", "", "", 200, "!time_zone")
}
