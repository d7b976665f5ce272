package commands

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestCheckTakesNoOtherSiteForTheShop(t *testing.T) {
	for _, page := range []string{"<h1>This domain is parked</h1>", "{}", ""} {
		site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, page) }))
		t.Cleanup(site.Close)
		c := &checkup{Settings: &app.Settings{Config: app.Config{URL: site.URL}}}
		if _, err := c.probeAddress(t.Context()); err == nil || !strings.Contains(err.Error(), "another site") {
			t.Errorf("%q: %v", page, err)
		}
	}
}

func TestCheckTriesToWrite(t *testing.T) {
	unwritable := storetest.File(t) // through a trigger, since the mode of a file does not stop root
	e2e.Succeeds(t, storetest.Open(t, unwritable).ExecTx(`create view frozen as select 1;
		create trigger refuse before update on shop begin delete from frozen; end`))
	dir := t.TempDir()
	withoutKeys := filepath.Join(dir, "shop.db")
	unmounted := filepath.Join(dir, "unmounted", "shop.db")
	for database, want := range map[string]string{
		unwritable:  "it takes no writes",
		withoutKeys: "shop.keys cannot be created",
		unmounted:   "shop.db cannot be created",
	} {
		c := &checkup{Settings: &app.Settings{}}
		c.Database = database
		c.Keys = filepath.Join(dir, "unmounted", "shop.keys")
		if _, err := c.probeDatabase(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

func TestCheckTriesTheSecretForSigningIn(t *testing.T) {
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, inHeader, _ := r.BasicAuth()
		switch {
		case r.Method == http.MethodGet:
			fmt.Fprintf(w, `{"issuer": "http://%s", "token_endpoint": "http://%[1]s/token"}`, r.Host)
		case inHeader == "for-header" || r.PostFormValue("client_secret") == "for-form":
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error": "invalid_grant"}`)
		default:
			w.WriteHeader(http.StatusUnauthorized)
			fmt.Fprint(w, `{"error": "invalid_client"}`)
		}
	}))
	defer provider.Close()
	c := &checkup{Settings: &app.Settings{}}
	for secret, isRight := range map[string]bool{"for-header": true, "for-form": true, "mistyped": false} {
		try := c.probeSignIn(app.SignInFlags{Issuer: provider.URL, Client: "shop", Secret: secret}, "/back")
		if _, err := try(t.Context()); (err == nil) != isRight {
			t.Errorf("%s: %v", secret, err)
		}
	}
}
