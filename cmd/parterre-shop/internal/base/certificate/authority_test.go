package certificate

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

var directory = &url.URL{Scheme: "https", Host: "ca.test", Path: "/directory"}

// limited is an authority that reaches no shop. It refuses orders as letsencrypt.org/docs/rate-limits describes.
type limited struct {
	refusal, retryAfter string // "" = it takes orders
	orders              atomic.Int32
	isChecked           atomic.Bool
}

func (l *limited) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Replay-Nonce", "nonce")
	w.Header().Set("Location", r.URL.String()+"/1")
	switch r.URL.Path {
	case "/directory":
		fmt.Fprint(w, `{"newNonce":"https://ca.test/nonce","newAccount":"https://ca.test/account",
			"newOrder":"https://ca.test/order"}`)
	case "/account":
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, `{}`)
	case "/order":
		l.order(w)
	case "/challenge":
		l.isChecked.Store(true)
		fmt.Fprint(w, `{}`)
	case "/authorization":
		if l.isChecked.Load() {
			fmt.Fprint(w, `{"status":"invalid","challenges":[{"error":{"detail":"Timeout during connect"}}]}`)
			break
		}
		fmt.Fprint(w, `{"status":"pending","challenges":[{"type":"tls-alpn-01","url":"https://ca.test/challenge"},
			{"type":"http-01","url":"https://ca.test/challenge"}]}`)
	}
	return w.Result(), nil
}

func (l *limited) order(w http.ResponseWriter) {
	l.orders.Add(1)
	if l.refusal != "" {
		w.Header().Set("Retry-After", l.retryAfter)
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprintf(w, `{"type":"urn:ietf:params:acme:error:rateLimited","detail":%q}`, l.refusal)
		return
	}
	l.isChecked.Store(false)
	w.WriteHeader(http.StatusCreated)
	fmt.Fprint(w, `{"status":"pending","authorizations":["https://ca.test/authorization"]}`)
}

// visit asks a new keeper for its certificate several times, and returns its log and its advice.
func (l *limited) visit(t *testing.T, times int, pause time.Duration) (log, advice string) {
	folder, lines := t.TempDir(), &strings.Builder{}
	k := New("tickets.example", folder, directory, nil, slog.New(slog.NewTextHandler(lines, nil)))
	k.manager.Client.HTTPClient.Transport.(*authority).network = l
	k.Redirect("")
	for range times {
		began := time.Now()
		if _, err := k.current(); err == nil || time.Since(began) > maxRetryPause {
			t.Fatalf("after %v on the test's clock: %v", time.Since(began), err)
		}
		time.Sleep(pause)
	}
	synctest.Wait()
	return lines.String(), ReadTrouble(folder, directory).Advice()
}

func TestALimitIsWaitedOutAndNamed(t *testing.T) {
	for _, wait := range []string{"720", "Sat, 01 Jan 2000 00:12:00 GMT"} {
		synctest.Test(t, func(t *testing.T) {
			l := &limited{refusal: "too many failed authorizations (5)", retryAfter: wait}
			again := time.Now().Add(13 * time.Minute).Format(time.DateTime)
			log, advice := l.visit(t, 5, 2*time.Minute)
			if l.orders.Load() != 1 || !strings.Contains(log, l.refusal) || !strings.Contains(advice, again) {
				t.Errorf("%d orders\n%s%s", l.orders.Load(), log, advice)
			}
		})
	}
}

func TestTheLinkThatEndsAPauseIsShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &limited{refusal: "Please visit: https://ca.test/sfe/v1/unpause?jwt=" + strings.Repeat("x", 400)}
		if log, advice := l.visit(t, 1, time.Hour); !strings.Contains(log, l.refusal) || !strings.Contains(advice, l.refusal) {
			t.Error(log, advice)
		}
	})
}

func TestAMonthBehindAFirewallDoesNotGetTheNamePaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const days, pausedAfter = 30, 1152
		l := &limited{}
		_, advice := l.visit(t, days*24, time.Hour)
		if n := l.orders.Load(); n < manyOrders+days || n > pausedAfter/2 || !strings.Contains(advice, "Timeout") {
			t.Errorf("%d orders; %s", n, advice)
		}
	})
}
