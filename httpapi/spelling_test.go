package httpapi

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/httpapi/client"
)

const accented = `{"categories": [{"key": "Première"}],
 "sections": [{"key": "Véranda", "category": "Première", "rows": [
   {"key": "1", "seats": {"count": 9, "first": 1, "x": 0, "y": 10, "dx": 5, "dy": 0}},
   {"key": "2", "seats": {"count": 9, "first": 1, "x": 0, "y": 20, "dx": 5, "dy": 0}}]}],
 "areas": [{"key": "Pré", "category": "Première", "capacity": 100}],
 "tables": [{"key": "Café", "category": "Première", "seats": 4, "book": "whole", "x": 0, "y": 40}]}`

const accentedEvent = `{"chart": "hall", "currency": "CHF", "state": "on_sale", "prices": {"Première": 100},
 "ticket_types": [{"key": "Régulier"}, {"key": "Réduit", "prices": {"Première": 50}}]}`

// spelled is a cluster whose chart and events have their names in one form, and whose requests have the other form.
type spelled struct {
	*harness
	stored, sent norm.Form
}

func inBothForms(t *testing.T, test func(h *spelled)) {
	for name, forms := range map[string][2]norm.Form{"NFC": {norm.NFC, norm.NFD}, "NFD": {norm.NFD, norm.NFC}} {
		t.Run("stored in "+name, func(t *testing.T) {
			h := &spelled{newHarness(t, 1), forms[0], forms[1]}
			_, err := h.PutChart(h.ctx(), "hall", client.Drawing(h.stored.String(accented)))
			h.ok(err)
			for _, event := range []string{"e", "tour:a"} {
				h.answers(h.raw("PUT", "/v1/events/"+event, h.stored.String(accentedEvent), asJSON), 201)
			}
			test(h)
		})
	}
}

// send sends a request below /v1.
func (h *spelled) send(method, path, body string, headers ...string) *reply {
	h.t.Helper()
	path, query, _ := strings.Cut(h.sent.String(path), "?seat=")
	address := url.URL{Path: "/v1" + path}
	if query != "" {
		address.RawQuery = url.Values{"seat": {query}}.Encode()
	}
	return h.raw(method, address.String(), h.sent.String(body), append(headers, asJSON)...)
}

// answers checks an answer's status, and that it has texts in the stored form. It returns the hold or order.
func (h *spelled) answers(r *reply, status int, texts ...string) (id string) {
	h.t.Helper()
	if r.status != status {
		h.t.Fatalf("%d %s", r.status, r.body)
	}
	for _, text := range texts {
		if !strings.Contains(string(r.body), h.stored.String(text)) {
			h.t.Errorf("no %s in %s", text, r.body)
		}
	}
	var ids struct{ Hold, Order string }
	h.ok(json.Unmarshal(r.body, &ids))
	if ids.Order != "" {
		return ids.Order
	}
	return ids.Hold
}

func TestBuyersNamePlacesInEitherUnicodeForm(t *testing.T) {
	inBothForms(t, func(h *spelled) {
		const wish = `{"seats": ["Véranda-1-1", {"seat": "Véranda-1-2", "type": "Réduit"}],
			"tables": [{"table": "Café"}], "areas": [{"area": "Pré", "quantity": 3, "type": "Réduit"}]}`
		first := h.send("POST", "/events/e/holds", wish, "Idempotency-Key: k1")
		hold := h.answers(first, 201, "Véranda-1-2", "Réduit", "Café", "Pré", `"total":400`)
		again := h.send("POST", "/events/e/holds", wish, "Idempotency-Key: k1")
		if string(again.body) != string(first.body) {
			h.t.Errorf("the retry got %s", again.body)
		}
		h.answers(h.raw("POST", "/v1/events/e/holds", h.stored.String(wish), asJSON, "Idempotency-Key: k1"), 422,
			client.CodeIdempotencyMismatch)
		h.answers(h.send("POST", "/events/e/holds", wish), 409, "Véranda-1-1")
		unknown := h.send("POST", "/events/e/holds", `{"seats": ["Véranda-1-3", "Véranda-7-7"]}`).problem(h.t)
		if len(unknown.Seats) != 1 || unknown.Seats[0] != h.sent.String("Véranda-7-7") {
			h.t.Errorf("%+v", unknown)
		}
		twice := `{"seats": ["` + norm.NFC.String("Véranda-1-3") + `", "` + norm.NFD.String("Véranda-1-3") + `"]}`
		h.answers(h.raw("POST", "/v1/events/e/holds", twice, asJSON), 422, "seats[1]", "named twice")

		h.answers(h.send("GET", "/events/e/seats/Véranda-1-2", ""), 200, "Véranda-1-2")
		h.answers(h.send("GET", "/events/e/holds?seat=Pré", ""), 200, hold)
		h.answers(h.send("PATCH", "/events/e/holds/"+hold, `{
			"add": {"seats": [{"seat": "Véranda-1-3", "type": "Réduit"}]},
			"remove": {"seats": ["Véranda-1-1"], "areas": [{"area": "Pré", "quantity": 1, "type": "Réduit"}]}}`),
			200, `"total":300`)
		h.answers(h.send("POST", "/events/e/holds/"+hold+"/split",
			`{"areas": [{"area": "Pré", "quantity": 1, "type": "Réduit"}]}`), 201, `"total":50`)

		order := h.answers(h.send("POST", "/events/e/sales", `{"seats": ["Véranda-1-8"]}`), 201)
		h.answers(h.send("PATCH", "/events/e/orders/"+order, `{"swap": {"Véranda-1-8": "Véranda-1-9"}}`),
			200, "Véranda-1-9")
		h.answers(h.send("GET", "/events/e/orders?seat=Véranda-1-9", ""), 200, order)
		h.answers(h.send("POST", "/events/e/holds", `{"best_available":
			{"types": {"Réduit": 2}, "sections": ["Véranda"], "categories": ["Première"]}}`), 201, `"total":100`)

		h.batch(op("sale", "tour:a", h.sent.String(`{"seats":["Véranda-1-1"]}`)))[0].order(h.t)
		h.lines(streamOp(1, "sale", "tour:a", h.sent.String(`{"seats":["Véranda-1-2"]}`)) + "\n")[0].order(h.t)
		h.answers(h.send("POST", "/groups/tour/holds", `{"events": {"a": {"seats": ["Véranda-1-3"]}}}`),
			201, "Véranda-1-3")
	})
}

func TestPlannersNamePartsOfAChartInEitherUnicodeForm(t *testing.T) {
	inBothForms(t, func(h *spelled) {
		h.answers(h.send("PUT", "/events/new", accentedEvent), 201)
		h.answers(h.send("PUT", "/events/new", accentedEvent), 200)
		h.answers(h.send("PATCH", "/events/e", `{"prices": {"Première": 70}}`), 200)
		h.answers(h.raw("GET", "/v1/events/e?consistency=strong", ""), 200, `"Première":70`)
		h.answers(h.send("POST", "/events/e/block", `{"seats": ["Véranda-1-1", "Véranda-1-2"]}`), 200)
		h.answers(h.send("POST", "/events/e/unblock", `{"seats": ["Véranda-1-1"]}`), 200)
		h.answers(h.send("PUT", "/events/e/allotments/press", `{"add": {"seats": ["Véranda-1-9"], "where":
			{"sections": ["Véranda"], "rows": ["Véranda-2"], "categories": ["Première"], "areas": ["Pré"]}}}`), 200)
		h.answers(h.raw("GET", "/v1/events/e/seats?consistency=strong", ""),
			200, `"fbffffffbbbbbbbbbb"`, `"blocked":100`)
	})
}

func TestAnEventMovesToAChartInTheOtherUnicodeForm(t *testing.T) {
	inBothForms(t, func(h *spelled) {
		_, err := h.PutChart(h.ctx(), "other", client.Drawing(h.sent.String(accented)))
		h.ok(err)
		for _, c := range []struct{ event, how string }{
			{"e", `"places": {"Véranda-1-7": "Véranda-1-7"}`}, {"tour:a", `"rest": "best_available"`},
		} {
			event := "/events/" + c.event
			h.answers(h.send("POST", event+"/sales", `{"seats": ["Véranda-1-7"]}`), 201)
			h.answers(h.send("POST", event+"/block", `{"seats": ["Véranda-1-2"]}`), 200)
			h.answers(h.send("PATCH", event, `{"state": "paused"}`), 200)
			h.answers(h.send("POST", event+"/move", `{"chart": "other"}`), 409, "Véranda-1-7") // it is sold
			h.answers(h.send("POST", event+"/move", `{"chart": "other", `+c.how+`}`), 200)
			h.answers(h.raw("GET", "/v1"+event+"/seats?consistency=strong", ""), 200, `"fbffffsfffffffffff"`)
		}
	})
}
