package httpapi

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/parterre/parterre/httpapi/client"
)

func TestListsOfOrdersAndHoldsAcceptStrong(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("tour:e")
	for _, list := range []string{
		"events/tour:e/orders", "events/tour:e/holds", "groups/tour/orders", "groups/tour/holds",
	} {
		if r := h.raw("GET", "/v1/"+list+"?consistency=strong", ""); r.status != http.StatusOK {
			t.Errorf("%s: %d %s", list, r.status, r.body)
		}
		if r := h.raw("GET", "/v1/"+list+"?consistency=weak", ""); r.status != http.StatusUnprocessableEntity {
			t.Errorf("%s, weak: %d", list, r.status)
		}
	}
}

// The harness compares the refusal with the contract.
func TestASeatThatIsCheckedInCannotBeSwapped(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("e")
	order, err := h.Sell(h.ctx(), "e", client.SaleRequest{Selection: seats("A-1-1")})
	h.ok(err)
	h.raw("POST", "/v1/events/e/tickets/"+order.Places[0].Ticket+"/check-in", "")
	r := h.raw("PATCH", "/v1/events/e/orders/"+order.Order, `{"swap": {"A-1-1": "A-1-2"}}`, asJSON)
	if p := r.problem(t); p.Code != client.CodeAlreadyInside {
		t.Error(p)
	}
}

func TestTheContractRefusesWhatNodesRefuse(t *testing.T) {
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	readers, id := bodyReaders(), `"`+sampleIDs[0]+`"`
	for _, c := range []struct {
		schema, body string
		accepted     bool
	}{
		{"GroupConfirmRequest", `{}`, false},
		{"GroupConfirmRequest", `{"hold": ` + id + `, "holds": {"e": ` + id + `}}`, false},
		{"GroupConfirmRequest", `{"holds": {"e": ` + id + `}}`, true},
		{"SplitRequest", `{"areas": [{"area": "F", "quantity": 1, "price": 1}]}`, false},
		{"SplitRequest", `{"areas": [{"area": "F", "quantity": 1, "type": "child"}]}`, true},
		{"Split", `{"hold": ` + id + `, "areas": [{"area": "F", "quantity": 1, "price": 1}]}`, false},
		{"ChangeRequest", `{"remove": {"seats": [{"seat": "A", "type": "child"}]}}`, false},
		{"ChangeRequest", `{"remove": {"tables": [{"table": "T", "type": "child"}]}}`, false},
		{"ChangeRequest", `{"remove": {"seats": ["A", {"seat": "B"}]}}`, true},
		{"ChangeRequest", `{"remove": {"areas": [{"area": "F", "quantity": 1, "type": "child"}]}}`, true},
		{"HoldChange", `{"hold": ` + id + `, "remove": {"seats": [{"seat": "A", "price": 1}]}}`, false},
		{"OrderChangeRequest", `{"remove": {"areas": [{"area": "F", "quantity": 1, "price": 1}]}}`, false},
		{"OrderChange", `{"order": ` + id + `, "remove": {"tables": [{"table": "T", "price": 1}]}}`, false},
	} {
		var value any
		if err := json.Unmarshal([]byte(c.body), &value); err != nil {
			t.Fatal(err)
		}
		ofContract := doc.Components.Schemas[c.schema].Value.VisitJSON(value, openapi3.EnableJSONSchema2020())
		d := &decoder{}
		d.Reset(c.body, false)
		readers[c.schema](d)
		if ofNode := d.problem(); (ofContract == nil) != c.accepted || (ofNode == nil) != c.accepted {
			t.Errorf("%s %s: the contract says %v, a node %+v", c.schema, c.body, ofContract, ofNode)
		}
	}
}
