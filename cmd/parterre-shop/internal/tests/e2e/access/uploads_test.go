package access

import (
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// stalls announces a form, and sends only a part of it.
func stalls(b *e2e.Buyer, address string, announced, sent int64) *net.TCPConn {
	b.T.Helper()
	conn := beginRequest(b, "POST", address, announcedForm(announced))
	b.T.Cleanup(func() { _ = conn.Close() })
	if status, page := readAnswer(b, conn, "an upload"); status != http.StatusContinue {
		b.T.Fatalf("%d bytes get %d: %s", announced, status, page)
	}
	if _, err := conn.Write(make([]byte, sent)); err != nil {
		b.T.Fatal(err)
	}
	return conn
}

// announcesUntil announces a form until it gets a status, and returns that answer.
func announcesUntil(b *e2e.Buyer, address string, bytes int64, want int) string {
	b.T.Helper()
	var page string
	poll.Until(b.T, func() error {
		var status int
		status, page = sendAsItIs(b, "POST", address, announcedForm(bytes), false)
		return poll.Expect(status == want, "%d bytes get %d, want %d", bytes, status, want)
	}, poll.Every(50*time.Millisecond))
	return page
}

func TestSlowUploadsCountWhatHasArrivedAndOnlyInTheirShop(t *testing.T) {
	o := e2e.OpenOrganisers(t)
	planner := func(s *e2e.Street, name, events string) *e2e.PlainBrowser {
		settings := client.KeySettings{Roles: []string{"planner"}, Events: []string{events}, Charts: []string{events}}
		key, err := s.Core.PutKey(t.Context(), name, settings)
		e2e.Succeeds(t, err)
		return s.SignIn(t, "/staff/", key.Secret)
	}
	cleo, gina := planner(o.City, "cleo", "tour:*"), planner(o.Gala, "gina", "gala:*")
	pictures := o.City.Shop + "/staff/events/" + shoptest.Event + "/page"
	for range 3 {
		stalls(cleo.Buyer, pictures, app.MaxStaffBytes, 40_000)
	}
	large := stalls(cleo.Buyer, pictures, app.MaxStaffBytes, 3<<20)
	page := announcesUntil(cleo.Buyer, pictures, app.MaxStaffBytes, http.StatusServiceUnavailable)
	if !strings.Contains(page, "busy with other large files") {
		t.Errorf("the refusal: %s", page)
	}
	stalls(gina.Buyer, o.Gala.Shop+"/staff/events/"+e2e.Ball+"/page", app.MaxStaffBytes, 3<<20)
	e2e.Succeeds(t, large.Close())
	announcesUntil(cleo.Buyer, pictures, app.MaxStaffBytes, http.StatusContinue)
}

func TestCustomersLargeAnswersAreBoundedTogether(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Choose(s, "1")
	answers := s.Shop + anna.At.Path + "/answers"
	stalls(anna, answers, app.MaxCustomerBytes, 7<<20)
	second := stalls(anna, answers, app.MaxCustomerBytes, 7<<20)
	announcesUntil(anna, answers, app.MaxCustomerBytes, http.StatusServiceUnavailable)
	e2e.Succeeds(t, second.Close())
	announcesUntil(anna, answers, app.MaxCustomerBytes, http.StatusContinue)
}

func TestEveryBodyFitsIntoAShopsShare(t *testing.T) {
	for _, route := range staff.AllRoutes() {
		if route.Body.Bytes > app.MaxStaffBytes {
			t.Errorf("%s takes more than largestStaffBytes", route.Pattern)
		}
	}
	for _, route := range storefront.AllRoutes(&site.Server{}) {
		if route.Body.Bytes > app.MaxCustomerBytes {
			t.Errorf("%s takes more than largestCustomerBytes", route.Pattern)
		}
	}
}
