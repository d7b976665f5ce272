package access

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/support"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
)

func TestAfterSigningOutTheProviderAsksForAPassword(t *testing.T) {
	provider := signintest.Start(t)
	provider.Say(time.Hour, map[string]any{"roles": []string{"reader"}})
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	s := e2e.OpenAt(t, shoptest.StartNode(t, verifier.Check), func(c *app.Config) {
		c.Staff.Issuer, c.Staff.Client = provider.URL, "parterre"
	})
	browser := e2e.NewBuyer(t)
	signIn := func(want string) {
		t.Helper()
		browser.Get(s.Shop + "/staff/sign-in/provider").Sees("oidc:u-81")
		if page, _ := provider.Asked(); page.Get("prompt") != want {
			t.Errorf("the provider was asked with %v, want the prompt %q", page, want)
		}
	}
	signIn("")
	browser.Send("Sign out", url.Values{})
	signIn("login")
	signIn("")
}

// Zendesk sends a webhook again after a 503 only if Retry-After is below 60 (developer.zendesk.com, "Creating and
// monitoring webhooks").
func TestZendeskIsAskedToRetry(t *testing.T) {
	helpDesk := httptest.NewServer(http.NotFoundHandler())
	defer helpDesk.Close()
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		c.HelpDesk = &support.Account{URL: helpDesk.URL, Secret: "s"}
	})
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	body := strings.NewReader(`{"ticket": 81, "mail": "anna@buyer.test"}`)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Shop+"/staff/help-desk", body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer s")
	answer, err := http.DefaultClient.Do(r)
	if anna.Status(answer, err) != http.StatusServiceUnavailable || answer.Header.Get("Retry-After") != "30" {
		t.Errorf("%+v", answer)
	}
}

func TestTheCalendarFileIsNoMessage(t *testing.T) {
	s := e2e.Open(t)
	e2e.NewBuyer(t).Buy(s, "anna", "1")
	files := s.Mail(t, "anna@buyer.test", "Your tickets").Files
	entry := string(files[len(files)-1].Content)
	if !strings.Contains(entry, "BEGIN:VEVENT") || strings.Contains(entry, "METHOD") {
		t.Error(entry)
	}
}
