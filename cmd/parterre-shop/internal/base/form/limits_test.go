package form

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestAHandlerSeesNoFieldOutsideItsLimit(t *testing.T) {
	line := strings.Repeat("ü", LineChars)
	long := url.QueryEscape(line + "ü")
	body := Small.With(Text(10), "note", "answer/*").With(Line(2), "answer/short/*").With(Word(3, "A-Z"), "hold").
		With(Line(2*LineChars), "{link}").With(List(20, 2), "seats")
	const file = "--b\r\nContent-Disposition: form-data; name=photo; filename=a\r\n\r\n1\r\n--b--"
	for name, c := range map[string]struct {
		address, body, media string
		isLinked             bool
		want, refused        string // the fields that the handler sees, or the field that is refused
	}{
		"the longest line":      {body: "a=" + url.QueryEscape(line), want: "a=" + url.QueryEscape(line)},
		"pasted text":           {address: "/e/l?q=x%0A", body: "a=%09Anna%09Muster%0D%0A", want: "a=Anna+Muster&q=x"},
		"from a word processor": {body: "a=Anna%0BMuster%E2%80%8C", want: "a=Anna+Muster%E2%80%8C"},
		"lines":                 {body: "note=a%0D%0A%09b&answer%2F1=%0A", want: "answer%2F1=%0A&note=a%0D%0A%09b"},
		"words":                 {body: "hold=ABC&hold=", want: "hold=ABC&hold="},
		"a long link":           {address: "/e/" + long},
		"trackers":              {address: "/e/l?utm=%E4&id=" + long + "&q=1", isLinked: true, want: "q=1"},
		"a list":                {body: "seats=a,b%0Ac", want: "seats=a%2Cb%0Ac"},
		"a long list":           {body: "seats=a,b%0Ac%09d", refused: "seats"},
		"a long line":           {body: "a=" + long, refused: "a"},
		"a second value":        {body: "a=1&a=" + long, refused: "a"},
		"a line break":          {body: "b=1%0A2&a=1%0D2", refused: "a"},
		"a control character":   {body: "a=%1B", refused: "a"},
		"no UTF-8":              {body: "note=%E4", refused: "note"},
		"NUL":                   {body: "note=%00", refused: "note"},
		"a long text":           {body: "answer%2F1=12345678901", refused: "answer/1"},
		"the longest beginning": {body: "answer%2Fshort%2F1=123", refused: "answer/short/1"},
		"another alphabet":      {body: "hold=abc", refused: "hold"},
		"a bad name":            {body: "a%00=1", refused: `"a\x00"`},
		"a long name":           {body: long + "=1", refused: `"` + line[:120] + `"`},
		"the query":             {address: "/e/l?q=" + long, refused: "q"},
		"a linked query":        {address: "/e/l?hold=abc", isLinked: true, refused: "hold"},
		"a linked route's body": {body: "a=" + long, isLinked: true, refused: "a"},
		"the path":              {address: "/a%0Ab/l", refused: "event"},
		"a part":                {media: inParts, body: part + "2\r\n--b--", refused: "a"},
		"a file":                {media: inParts, body: file, refused: "photo"},
	} {
		got, refused, mux := "", "", &Mux{}
		body.IsLinked = c.isLinked
		refuse := func(w http.ResponseWriter, r *http.Request, e *Error) {
			refused = e.Field
			if r.Form.Has(e.Field) || r.URL.Query().Has(e.Field) || r.PathValue(e.Field) != "" {
				t.Errorf("%s: the request still has the field", name)
			}
		}
		mux.Handle("POST /{event}/{link}", body, refuse, func(_ http.ResponseWriter, r *http.Request) {
			got = r.Form.Encode()
			if r.URL.Query().Get("q") != r.FormValue("q") || r.URL.Query().Has("utm") {
				t.Errorf("%s: the query is %s", name, r.URL.RawQuery)
			}
		})
		r := httptest.NewRequest("POST", cmp.Or(c.address, "/e/l"), strings.NewReader(c.body))
		r.Header.Set("Content-Type", cmp.Or(c.media, encoded))
		mux.ServeHTTP(httptest.NewRecorder(), r)
		if got != c.want || refused != c.refused {
			t.Errorf("%s: the handler has %q, and %q is refused", name, got, refused)
		}
	}
}
