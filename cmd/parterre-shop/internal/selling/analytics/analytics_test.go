package analytics

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// services are GA4 and Mixpanel in one.
type services struct {
	t      *testing.T
	status int
	got    map[string]string // by path and query
}

func (s *services) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		s.t.Error(err)
	}
	if user, _, _ := r.BasicAuth(); r.URL.Path == "/import" && user != "t0" {
		s.t.Error("the token is missing")
	}
	if s.status == http.StatusOK {
		s.got[r.URL.RequestURI()] = string(body)
	}
	w.WriteHeader(s.status)
}

func open(t *testing.T) (*Analytics, *services) {
	t.Helper()
	s := &services{t: t, status: http.StatusOK, got: map[string]string{}}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	db := storetest.Open(t, storetest.Database(t))
	_, err := db.Exec(`insert into events (event, revision, chart, name, currency, state)
		values ('tour:opening', 1, 'hall', 'Opening', 'CHF', 'on_sale')`)
	if err != nil {
		t.Fatal(err)
	}
	both := []Service{&GA4{server.URL, "G-1", "s0"}, &Mixpanel{server.URL, "t0"}}
	return &Analytics{Services: both, Store: db, Log: slog.New(slog.DiscardHandler)}, s
}

// follow reports changes twice, and sends what is due.
func (a *Analytics) follow(t *testing.T, changes ...client.Change) (left int) {
	t.Helper()
	for range 2 {
		if err := a.Store.Tx(func(tx *sql.Tx) error { return a.Follow(t.Context(), tx, changes) }); err != nil {
			t.Fatal(err)
		}
	}
	messages, err := a.Store.Texts(t.Context(), `select message from analytics`)
	if err != nil {
		t.Fatal(err)
	}
	for _, message := range messages {
		a.queue().Run(t.Context(), message)
	}
	if err := a.Store.QueryRow(`select count(*) from analytics`).Scan(&left); err != nil {
		t.Fatal(err)
	}
	return left
}

func newChange(kind string, at time.Time) client.Change {
	seat := client.Place{Seat: "A-1-1", Category: "1", Type: "adult", Price: 5000, Ticket: "01ORDER-1"}
	floor := client.Place{Area: "Floor", Category: "2", Price: 2050, Quantity: 3}
	return client.Change{
		Event: "tour:opening", Revision: 7, Type: kind, At: at, Order: "01ORDER", Buyer: "anna", Reference: "anna",
		Places: []client.ChangedPlace{{Place: seat}, {Place: seat}, {Place: floor}},
	}
}

func TestServicesHearNothingOfASeasonWithATestPayment(t *testing.T) {
	a, s := open(t)
	a.TestPayments = "cs_test_"
	err := a.Store.ExecTx(`insert into purchases (purchase, step, created, event, request, payment)
		values ('anna', 'done', 0, 'tour:opening', '{}', 'cs_test_1')`)
	if err != nil {
		t.Fatal(err)
	}

	season := newChange(client.ChangeOrderConfirmed, time.Now())
	season.Buyer = "anna/season"
	if left := a.follow(t, season); left != 0 || len(s.got) != 0 {
		t.Errorf("%d are left, and came %v", left, s.got)
	}
}

func TestServicesHearWhatWasSoldAndNotToWhom(t *testing.T) {
	a, s := open(t)
	at := time.Now().Add(-time.Hour).Truncate(time.Millisecond)
	if left := a.follow(t, newChange(client.ChangeOrderConfirmed, at)); left != 0 || len(s.got) != 2 {
		t.Fatalf("%d are left, and came %v", left, s.got)
	}
	order, message := a.hash("tour:opening", "01ORDER"), a.hash("tour:opening", uint64(7))
	for address, want := range map[string]any{
		"/mp/collect?api_secret=s0&measurement_id=G-1": map[string]any{
			"client_id": order, "timestamp_micros": float64(at.UnixMicro()),
			"consent": map[string]any{"ad_user_data": "DENIED", "ad_personalization": "DENIED"},
			"events": []any{map[string]any{"name": "purchase", "params": map[string]any{
				"session_id": fmt.Sprint(at.Unix()), "engagement_time_msec": 1.,
				"transaction_id": order, "currency": "CHF", "value": 161.5, "items": []any{
					map[string]any{
						"item_id": "tour:opening", "item_name": "Opening", "item_category": "1", "item_variant": "adult",
						"price": 50., "quantity": 2.,
					},
					map[string]any{
						"item_id": "tour:opening", "item_name": "Opening", "item_category": "2", "item_variant": "",
						"price": 20.5, "quantity": 3.,
					},
				},
			}}},
		},
		"/import?strict=1": []any{map[string]any{"event": "Tickets sold", "properties": map[string]any{
			"time": float64(at.UnixMilli()), "distinct_id": "", "$insert_id": message, "order": order,
			"event": "tour:opening", "title": "Opening", "tickets": 5., "value": 161.5, "currency": "CHF",
		}}},
	} {
		var got any
		if err := json.Unmarshal([]byte(s.got[address]), &got); err != nil {
			t.Fatalf("%s: %v", address, err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", address, diff)
		}
		if text := s.got[address]; strings.Contains(text, "anna") || strings.Contains(text, "01ORDER") {
			t.Errorf("it tells who bought: %s", text)
		}
	}
}

func TestServicesThatDoNotAnswerAreToldLater(t *testing.T) {
	a, s := open(t)
	s.status = http.StatusServiceUnavailable
	if left := a.follow(t, newChange(client.ChangeOrderCancelled, time.Now())); left != 2 {
		t.Fatalf("%d are left", left)
	}
	if _, err := a.Store.Exec(`update analytics set due = 1`); err != nil {
		t.Fatal(err)
	}
	s.status = http.StatusOK
	left, told := a.follow(t), s.got["/mp/collect?api_secret=s0&measurement_id=G-1"]
	if left != 0 || !strings.Contains(told, `"refund"`) {
		t.Errorf("%d are left, and came %s", left, told)
	}
}

func TestSalesThatServicesRefuseAreGivenUp(t *testing.T) {
	a, s := open(t)
	if left := a.follow(t, newChange(client.ChangeOrderConfirmed, time.Now().Add(-oldest))); left != 0 || len(s.got) != 0 {
		t.Errorf("what is too old was told: %v", s.got)
	}
	s.status = http.StatusBadRequest
	if left := a.follow(t, newChange(client.ChangeOrderConfirmed, time.Now())); left != 0 {
		t.Errorf("%d are tried for ever", left)
	}
}

func TestTheAddressesOfServices(t *testing.T) {
	got, err := Parse("ga4://s0@G-1 mixpanel://t0@api-eu.mixpanel.com")
	if err != nil {
		t.Fatal(err)
	}
	want := []Service{
		&GA4{"https://www.google-analytics.com", "G-1", "s0"}, &Mixpanel{"https://api-eu.mixpanel.com", "t0"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	for _, address := range []string{"ga4://G-1", "https://s0@G-1", "ga4"} {
		if _, err := Parse(address); err == nil || strings.Contains(err.Error(), "s0") {
			t.Errorf("%s: %v", address, err)
		}
	}
}
