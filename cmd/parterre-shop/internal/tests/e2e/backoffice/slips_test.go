package backoffice

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// The cluster takes these slips, since programs of the first release may mean them. The staff's forms do not.
func TestStaffAreToldOfSlipsThatTheClusterTakes(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, "/staff/", s.Key(t, "olga", "planner", "reader"))
	room := url.Values{
		"mode": {"random"}, "opens_at": {"2001-03-01T10:00"}, "max_inside": {"10"}, "admit_per_minute": {"10"},
	}
	olga.IsRefused(s.Shop+"/staff/events/"+shoptest.Event+"/room", room, http.StatusUnprocessableEntity, "is in the past")
	event := url.Values{"name": {"Gala"}, "currency": {"EUO"}, "price": {"10"}}
	olga.IsRefused(s.Shop+"/staff/new-event", event, http.StatusUnprocessableEntity, "its three letters")
}
