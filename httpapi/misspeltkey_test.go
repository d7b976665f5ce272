package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

func TestAMisspeltKeyIsRefusedUnlessTheRightOneIsThere(t *testing.T) {
	nodes := newHarness(t, 2) // one node for each reader of HTTP
	nodes.opening("g:e")
	const places = `{"areas":[{"area":"Floor","quantity":1}]}`
	writes := map[string]string{
		"/v1/events/g:e/sales":         places,
		"/v1/groups/g/holds":           `{"events":{"e":` + places + `}}`,
		"/v1/batch":                    `{"operations":[{"op":"sale","event":"g:e","body":` + places + `}]}`,
		"/v1/events/g:e/room/visitors": `{}`,
	}
	before := nodes.revision("g:e")
	for node := range 2 {
		for name := range strings.FieldsSeq(`X-Idempotency-Key Idempotency_Key IdempotencyKey Idempotence-Key
			idempotent-key Idempotency Idempotency-Id Idempotency.Key HTTP_IDEMPOTENCY_KEY Indempotency-Key
			Idempotancy-Key Idemoptency-Key Impotency-Key Idempotency-Kye Parterre-Idempotency-Token X-Idem-Key
			Idem_Key IdemKey X-Idemp-Token`) {
			for path, body := range writes {
				p := nodes.unchecked(node).raw("POST", path, body, name+": k").problem(t)
				if len(p.Errors) != 1 || !strings.EqualFold(p.Errors[0].Field, name) {
					t.Errorf("%s with %s: %v", path, name, p)
				}
			}
		}
	}
	if nodes.revision("g:e") != before {
		t.Error("a refused request changed the event")
	}
	for node := range 2 {
		r := nodes.unchecked(node).raw("POST", "/v1/events/g:e/sales", places, "X-Idempotency-Key: k", "idempotency-key: k")
		if r.status != http.StatusCreated {
			t.Errorf("with both headers: %s", r.body)
		}
	}
	if r := nodes.raw("GET", "/v1/events/g:e/orders", "", "X-Idempotency-Key: k"); r.status != http.StatusOK {
		t.Errorf("a read: %s", r.body)
	}
}

func TestAStreamRefusesAMisspeltKey(t *testing.T) {
	h := newHarness(t, 1).unchecked(0)
	r := h.raw("POST", streamRoute, "\n", "Content-Type: "+mediaLines, "Accept: "+mediaLines, "X-Idempotency-Key: k")
	if r.status != http.StatusUnprocessableEntity || !strings.Contains(string(r.body), "X-Idempotency-Key") {
		t.Errorf("%d %s", r.status, r.body)
	}
}

func TestOtherHeadersDoNotResembleTheKey(t *testing.T) {
	for name := range strings.FieldsSeq(`X-Request-Id X-Api-Key X-Id-Token X-Amzn-Oidc-Identity Traceparent Importance
		X-Envoy-Attempt-Count X-Forwarded-Port X-Forwarded-Proto X-Ms-Token-Aad-Id-Token Idempotent-Replayed`) {
		if resemblesKeyHeader(name) {
			t.Errorf("%s is refused", name)
		}
	}
}
