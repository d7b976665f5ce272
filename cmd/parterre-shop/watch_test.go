package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// logFile is a log that a test reads while it grows.
type logFile struct{ *os.File }

func newLogFile(t *testing.T) logFile {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	succeeds(t, err)
	t.Cleanup(func() { _ = file.Close() })
	return logFile{file}
}

func (l logFile) String() string {
	text, _ := os.ReadFile(l.Name())
	return string(text)
}

// buysFromTheRoom goes from the waiting room over the seat map to the mail. It returns the purchase's id, and the texts
// that no log, metric or span may have.
func (s *street) buysFromTheRoom(t *testing.T, seat string) (id string, secrets []string) {
	t.Helper()
	pass, b := s.enter(t), newBuyer(t).get(s.shop+"/e/"+shoptest.Event)
	token := mapToken.FindStringSubmatch(b.page)[1]
	seatMap, err := client.New(client.Options{Endpoints: []string{s.shop}, Key: token})
	succeeds(t, err)
	defer seatMap.Close()
	choice := client.HoldRequest{Selection: client.Selection{Seats: []string{seat}}}
	hold, err := seatMap.Hold(t.Context(), shoptest.Event, choice, client.WithPass(pass))
	succeeds(t, err)
	b.send("quantity", url.Values{"hold": {hold.Hold}, "pass": {pass}}).pay("rosalind")
	s.mail(t, "rosalind@buyer.test", "Your tickets")
	id, signature, _ := strings.Cut(strings.TrimPrefix(b.at.Path, "/o/"), ".")
	b.status(b.http.Get(b.at.String() + "/no/route?mail=rosalind"))
	return id, []string{"rosalind", "buyer.test", signature, pass, token}
}

func hasNoSecret(t *testing.T, what, text string, secrets []string) {
	t.Helper()
	for _, secret := range secrets {
		if at := strings.Index(text, secret); at >= 0 {
			t.Errorf("%s has %q: %s", what, secret, text[max(0, at-200):at+len(secret)])
		}
	}
}

func TestEachStepOfAPurchaseIsLoggedWithoutSecrets(t *testing.T) {
	log, spans := newLogFile(t), tracetest.NewInMemoryExporter()
	e := &exporter{tracer: sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("")}
	metrics := e.handler()
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.exporter, c.log = e, slog.New(slog.NewJSONHandler(log, nil))
	})
	_, err := s.core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"})
	succeeds(t, err)
	token, err := s.core.BuyerToken(t.Context(), shoptest.Event, client.BuyerTokenRequest{Buyer: "rosalind"})
	succeeds(t, err)
	otherApp, err := client.New(client.Options{Endpoints: []string{s.shop}, Key: token.Token})
	succeeds(t, err)
	defer otherApp.Close()
	choice := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-30-1"}}}
	_, err = otherApp.Hold(t.Context(), shoptest.Event, choice, client.WithPass(s.enter(t)))
	succeeds(t, err)
	id, secrets := s.buysFromTheRoom(t, "A-1-1")
	page := httptest.NewRecorder()
	for step, result := range map[string]string{
		"hold": "cart", "open": "pay", "pay": "confirm", "confirm": "settle", "settle": "done", "mail": "done",
	} {
		line := fmt.Sprintf(`"purchase":%q,"step":%q,"result":%q`, id, step, result)
		poll.For(t, "the log has "+line, func() bool { return strings.Contains(log.String(), line) })
		metrics.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		if !strings.Contains(page.Body.String(), fmt.Sprintf(`{result=%q,shop="127.0.0.1",step=%q} `, result, step)) {
			t.Errorf("the step %s is not counted", step)
		}
	}
	traced, err := json.Marshal(spans.GetSpans())
	if err != nil || !strings.Contains(string(traced), "POST /o/{link}/checkout") {
		t.Errorf("%v: %s", err, traced)
	}
	hasNoSecret(t, "the log", log.String(), secrets)
	hasNoSecret(t, "a span", string(traced), secrets)
	hasNoSecret(t, "a metric", page.Body.String(), append(secrets, id, shoptest.Event))
}

func TestASaleWithoutAnAddressHasNoFailedMail(t *testing.T) {
	log := newLogFile(t)
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.log = slog.New(slog.NewJSONHandler(log, nil)) })
	o := s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))
	o.holdsAt(shoptest.Event, "1")
	o.press("Cash")
	poll.For(t, "the mail has ended", func() bool { return strings.Contains(log.String(), `"step":"mail"`) })
	hasAll(t, "the log", log.String(), `"step":"mail","result":"skipped"`)
}

func TestProbesTellSeveralShopsApart(t *testing.T) {
	o := openOrganisers(t)
	answers := func(at, host, path string, want int) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, at+path, nil)
		succeeds(t, err)
		r.Host = host
		poll.For(t, fmt.Sprint(host, path, " gives ", want), func() bool {
			return newBuyer(t).status(http.DefaultClient.Do(r)) == want
		})
	}
	for _, host := range []string{"localhost", "127.0.0.1", "balancer.test"} {
		answers(o.city.shop, host, "/readyz", http.StatusOK)
	}

	several := &shops{open: map[string]*openShop{"ill.test": {}, "well.test": {}}}
	front := httptest.NewServer(several)
	defer front.Close()
	several.open["ill.test"].watch.Store(telemetry.New(nil, nil, nil, telemetry.Check{IsVital: true}))
	several.hosts.Store("closed.yaml", "closed.test")
	answers(front.URL, "balancer.test", "/readyz", http.StatusServiceUnavailable)
	several.open["well.test"].watch.Store(telemetry.New(nil, nil, nil))
	for host, want := range map[string]int{"balancer.test": 200, "well.test": 200, "ill.test": 503, "closed.test": 503} {
		answers(front.URL, host, "/readyz", want)
		answers(front.URL, host, "/healthz", http.StatusOK)
	}
}
