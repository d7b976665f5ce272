package stripe_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// document is what an OpenAPI document says about requests, as far as Stripe's uses it.
type document struct {
	Paths map[string]map[string]struct {
		Parameters []struct {
			In, Name string
			Required bool
			Schema   *schema
		}
		RequestBody struct {
			Content map[string]struct{ Schema *schema }
		}
	}
}

type schema struct {
	Type                 string
	Enum                 []any
	MaxLength            int
	Required             []string
	AnyOf                []*schema
	Items                *schema
	Properties           map[string]*schema
	AdditionalProperties json.RawMessage // a schema, or false
}

// field is a part of a form, such as a[b] of a[b][0]=1.
type field struct {
	values []string
	parts  map[string]*field
}

func fieldsOf(form url.Values) *field {
	root := &field{}
	for name, values := range form {
		f := root
		for part := range strings.SplitSeq(strings.ReplaceAll(name, "]", ""), "[") {
			if f.parts == nil {
				f.parts = map[string]*field{}
			}
			if f.parts[part] == nil {
				f.parts[part] = &field{}
			}
			f = f.parts[part]
		}
		f.values = values
	}
	return root
}

var pathParameter = regexp.MustCompile(`{\w+}`)

// faults lists what the document does not allow in a request with a query or a form.
func (d *document) faults(method, address string, form url.Values) []string {
	route := address
	if d.Paths[route] == nil {
		for _, template := range slices.Sorted(maps.Keys(d.Paths)) {
			if fits, _ := path.Match(pathParameter.ReplaceAllString(template, "*"), address); fits {
				route = template
			}
		}
	}
	operation, found := d.Paths[route][strings.ToLower(method)]
	if !found {
		return []string{"no such route"}
	}
	s := operation.RequestBody.Content["application/x-www-form-urlencoded"].Schema
	if s == nil || method == http.MethodGet {
		s = &schema{Type: "object", Properties: map[string]*schema{}}
		for _, p := range operation.Parameters {
			if p.In == "query" {
				s.Properties[p.Name] = p.Schema
				if p.Required {
					s.Required = append(s.Required, p.Name)
				}
			}
		}
	}
	return s.faults("", fieldsOf(form))
}

func (s *schema) faults(name string, f *field) (faults []string) {
	if len(s.AnyOf) > 0 {
		if slices.ContainsFunc(s.AnyOf, func(one *schema) bool { return one.faults(name, f) == nil }) {
			return nil
		}
		return s.AnyOf[0].faults(name, f)
	}
	for _, value := range f.values {
		if !s.allows(value) {
			faults = append(faults, fmt.Sprintf("%s cannot be %q", name, value))
		}
	}
	for _, part := range s.Required {
		if f.parts[part] == nil {
			faults = append(faults, name+"["+part+"] is missing")
		}
	}
	for _, part := range slices.Sorted(maps.Keys(f.parts)) {
		if inner := s.of(part); inner == nil {
			faults = append(faults, name+"["+part+"] is unknown")
		} else {
			faults = append(faults, inner.faults(name+"["+part+"]", f.parts[part])...)
		}
	}
	return faults
}

// of returns the schema of a property or an element, or nil.
func (s *schema) of(part string) *schema {
	if s.Type == "array" && strings.Trim(part, "0123456789") == "" {
		return s.Items
	}
	if other := new(schema); s.Properties[part] == nil && json.Unmarshal(s.AdditionalProperties, other) == nil {
		return other
	}
	return s.Properties[part]
}

func (s *schema) allows(value string) bool {
	switch s.Type {
	case "string":
		return (s.Enum == nil || slices.Contains(s.Enum, any(value))) &&
			(s.MaxLength == 0 || len([]rune(value)) <= s.MaxLength)
	case "integer":
		_, err := strconv.ParseInt(value, 10, 64)
		return err == nil
	case "boolean":
		return value == "true" || value == "false"
	}
	return false
}

const smallDocument = `{"paths": {"/v1/carts/{cart}": {
 "get": {"parameters": [{"in": "query", "name": "limit", "required": true, "schema": {"type": "integer"}}]},
 "post": {"requestBody": {"content": {"application/x-www-form-urlencoded": {"schema": {
  "type": "object", "additionalProperties": false, "properties": {
   "options": {"type": "object", "properties": {"card": {"type": "object", "properties": {
    "capture": {"type": "string", "enum": ["manual"]}, "save": {"type": "boolean"}}}}},
   "lines": {"type": "array", "items": {"type": "object", "required": ["count"], "properties": {
    "count": {"type": "integer"}, "name": {"type": "string", "maxLength": 3}}}},
   "notes": {"anyOf": [
    {"type": "object", "additionalProperties": {"type": "string"}}, {"type": "string", "enum": [""]}]}}}}}}}}}}`

func TestTheCheckOfFormsFindsNestedFaults(t *testing.T) {
	d := &document{}
	if err := json.Unmarshal([]byte(smallDocument), d); err != nil {
		t.Fatal(err)
	}
	for request, want := range map[string]string{
		"POST /v1/carts/1 options[card][capture]=manual&lines[0][count]=1&lines[0][name]=äöü&notes[a]=b": "",
		"POST /v1/carts/1 notes=":                              "",
		"POST /v1/carts/1 notes=a":                             `[notes] cannot be "a"`,
		"POST /v1/carts/1 notes[a][b]=c":                       "[notes][a][b] is unknown",
		"POST /v1/carts/1 other=1":                             "[other] is unknown",
		"POST /v1/carts/1 options[twint][capture]=manual":      "[options][twint] is unknown",
		"POST /v1/carts/1 options[card][capture]=later":        `[options][card][capture] cannot be "later"`,
		"POST /v1/carts/1 options[card][save]=1":               `[options][card][save] cannot be "1"`,
		"POST /v1/carts/1 lines[0][name]=a":                    "[lines][0][count] is missing",
		"POST /v1/carts/1 lines[][count]=1,5":                  `[lines][][count] cannot be "1,5"`,
		"POST /v1/carts/1 lines[a][count]=1":                   "[lines][a] is unknown",
		"POST /v1/carts/1 lines[][count]=1&lines[][name]=abcd": `[lines][][name] cannot be "abcd"`,
		"GET /v1/carts/1 limit=1":                              "",
		"GET /v1/carts/1 cart=1":                               "[limit] is missing, [cart] is unknown",
		"GET /v1/carts/1/lines limit=1":                        "no such route",
		"DELETE /v1/carts/1 limit=1":                           "no such route",
	} {
		words := strings.Fields(request)
		form, err := url.ParseQuery(words[2])
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(d.faults(words[0], words[1], form), ", "); got != want {
			t.Errorf("%s: %q", request, got)
		}
	}
}

// checkedTransport holds each request against a document.
type checkedTransport struct {
	t    *testing.T
	doc  *document
	next http.RoundTripper
}

func (c *checkedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	form := r.URL.RawQuery
	if r.Body != nil {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		form, r.Body = form+"&"+string(body), io.NopCloser(strings.NewReader(string(body)))
	}
	values, err := url.ParseQuery(form)
	if err != nil {
		return nil, err
	}
	for _, fault := range c.doc.faults(r.Method, r.URL.Path, values) {
		c.t.Errorf("%s %s: %s", r.Method, r.URL.Path, fault)
	}
	return c.next.RoundTrip(r)
}

// stripesDocument returns the document that STRIPE_OPENAPI names, or nil. `make test-stripe` always names one.
var stripesDocument = sync.OnceValues(func() (d *document, err error) {
	name := os.Getenv("STRIPE_OPENAPI")
	if name == "" {
		return nil, nil
	}
	file, err := os.ReadFile(name)
	if err == nil {
		err = json.Unmarshal(file, &d)
	}
	return d, err
})

// checked returns a client that holds its requests against Stripe's document, if there is a copy.
func checked(t *testing.T, c *http.Client) *http.Client {
	t.Helper()
	d, err := stripesDocument()
	if err != nil {
		t.Fatal(err)
	}
	if d == nil {
		return c
	}
	return &http.Client{Transport: &checkedTransport{t, d, c.Transport}}
}
