package support

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestNotesAreAsTheDocumentationHasThem(t *testing.T) {
	var got string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		got = r.Method + " " + r.URL.Path + " " + user + ":" + password + " " + string(body)
		if r.URL.Path == "/api/v2/tickets/404.json" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer server.Close()
	for address, want := range map[string]string{
		"zendesk://olga%40theatre.test%2Ftoken:t0@theatre.zendesk.com?webhook=s": `PUT /api/v2/tickets/81.json ` +
			`olga@theatre.test/token:t0 {"ticket":{"comment":{"body":"a \u0026 b\nc","public":false}}}`,
		"freshdesk://k0:X@theatre.freshdesk.com?webhook=s": `POST /api/v2/tickets/81/notes ` +
			`k0:X {"body":"a \u0026amp; b\u003cbr\u003ec","private":true}`,
	} {
		account, err := Read(address)
		if err != nil {
			t.Fatal(err)
		}
		account.URL = server.URL
		d := &HelpDesk{Account: *account}
		if err := d.addNote(t.Context(), "81", "a & b\nc"); err != nil || got != want {
			t.Errorf("%s, want %s: %v", got, want, err)
		}
	}
	if err := (&HelpDesk{Account: Account{URL: server.URL}}).addNote(t.Context(), "404", "x"); err == nil {
		t.Error("a refusal was taken for a success")
	}
	for _, address := range []string{"https://a:b@c?webhook=s", "zendesk://c?webhook=s", "zendesk://a:b@c"} {
		if _, err := Read(address); err == nil {
			t.Errorf("%s was taken", address)
		}
	}
}
