package main

import (
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// stalls announces a form, and sends only a part of it.
func (b *buyer) stalls(address string, announced, sent int64) *net.TCPConn {
	b.t.Helper()
	conn := b.beginRequest("POST", address, announcedForm(announced))
	b.t.Cleanup(func() { _ = conn.Close() })
	if status, page := b.readAnswer(conn, "an upload"); status != http.StatusContinue {
		b.t.Fatalf("%d bytes get %d: %s", announced, status, page)
	}
	if _, err := conn.Write(make([]byte, sent)); err != nil {
		b.t.Fatal(err)
	}
	return conn
}

// announcesUntil announces a form until it gets a status, and returns that answer.
func (b *buyer) announcesUntil(address string, bytes int64, want int) string {
	b.t.Helper()
	var page string
	poll.Until(b.t, func() error {
		var status int
		status, page = b.sendAsItIs("POST", address, announcedForm(bytes), false)
		return poll.Expect(status == want, "%d bytes get %d, want %d", bytes, status, want)
	}, poll.Every(pause))
	return page
}

func TestSlowUploadsCountWhatHasArrivedAndOnlyInTheirShop(t *testing.T) {
	o := openOrganisers(t)
	planner := func(s *street, name, events string) *plainBrowser {
		settings := client.KeySettings{Roles: []string{"planner"}, Events: []string{events}, Charts: []string{events}}
		key, err := s.core.PutKey(t.Context(), name, settings)
		succeeds(t, err)
		return s.signIn(t, "/staff/", key.Secret)
	}
	cleo, gina := planner(o.city, "cleo", "tour:*"), planner(o.gala, "gina", "gala:*")
	pictures := o.city.shop + "/staff/events/" + shoptest.Event + "/page"
	for range 3 {
		cleo.stalls(pictures, largestStaffBytes, 40_000)
	}
	large := cleo.stalls(pictures, largestStaffBytes, 3<<20)
	page := cleo.announcesUntil(pictures, largestStaffBytes, http.StatusServiceUnavailable)
	if !strings.Contains(page, "busy with other large files") {
		t.Errorf("the refusal: %s", page)
	}
	gina.stalls(o.gala.shop+"/staff/events/"+ball+"/page", largestStaffBytes, 3<<20)
	succeeds(t, large.Close())
	cleo.announcesUntil(pictures, largestStaffBytes, http.StatusContinue)
}

func TestCustomersLargeAnswersAreBoundedTogether(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).choose(s, "1")
	answers := s.shop + anna.at.Path + "/answers"
	anna.stalls(answers, largestCustomerBytes, 7<<20)
	second := anna.stalls(answers, largestCustomerBytes, 7<<20)
	anna.announcesUntil(answers, largestCustomerBytes, http.StatusServiceUnavailable)
	succeeds(t, second.Close())
	anna.announcesUntil(answers, largestCustomerBytes, http.StatusContinue)
}

func TestEveryBodyFitsIntoAShopsShare(t *testing.T) {
	for _, route := range staff.AllRoutes() {
		if route.Body.Bytes > largestStaffBytes {
			t.Errorf("%s takes more than largestStaffBytes", route.Pattern)
		}
	}
	for _, route := range storefront.AllRoutes(&site.Server{}) {
		if route.Body.Bytes > largestCustomerBytes {
			t.Errorf("%s takes more than largestCustomerBytes", route.Pattern)
		}
	}
}
