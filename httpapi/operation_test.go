package httpapi

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/ops"
)

func TestEveryRouteHasARole(t *testing.T) {
	roles := map[string]ops.Role{}
	for _, r := range (&api{}).routes() {
		roles[r.path] = r.role
	}
	for _, r := range New(Options{}).Routes() {
		if role := roles[r.Method+" "+r.Path]; role < ops.Anyone || role > ops.Operator {
			t.Errorf("%s %s is for role %d", r.Method, r.Path, role)
		}
	}
}

func TestTheContractHasTheOperationsAsTheyAreDeclared(t *testing.T) {
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for number := range ops.Operations {
		o := &ops.Operations[number]
		if o.Route == "" {
			continue
		}
		method, route, _ := strings.Cut(o.Route, " ")
		described, body := doc.Paths.Value(contractPath(route)).GetOperation(method), ""
		if described.RequestBody != nil {
			body = path.Base(described.RequestBody.Value.Content[mediaJSON].Schema.Ref)
			if described.RequestBody.Value.Required == o.MayBeEmpty {
				t.Errorf("%s: the contract says otherwise whether the body can be left out", o.Route)
			}
		}
		if body != o.Body {
			t.Errorf("%s takes %q, and is described with %q", o.Route, o.Body, body)
		}
	}
	for _, name := range []string{"BatchOperation", "StreamOperation"} {
		var words []string
		for _, word := range doc.Components.Schemas[name].Value.Properties["op"].Value.Enum {
			words = append(words, word.(string))
		}
		if !slices.Equal(words, batchOpNames()) {
			t.Errorf("%s has the words %v, want %v", name, words, batchOpNames())
		}
	}
}
