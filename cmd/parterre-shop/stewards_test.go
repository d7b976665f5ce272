package main

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

var stewardsLink = regexp.MustCompile(`/staff/steward/\w+`)

func TestStewardsSignInWithAManagersCode(t *testing.T) {
	s := open(t)
	_, tickets := s.sellSeats(t, 1)
	olga := s.signIn(t, gatePath, s.key(t, "olga", "planner", "box_office", "gate"))
	olga.press("Sign door staff in")
	showCode := func(t *testing.T) string {
		olga.t = t
		olga.open(gatePath + "/stewards")
		olga.press("Show a code")
		return stewardsLink.FindString(olga.page)
	}
	join := func(t *testing.T, code, name string) *plainBrowser {
		phone := s.newBrowser(t)
		phone.open(code)
		phone.fill("Your name", name)
		phone.press("Begin to scan")
		return phone
	}
	isSignedOut := func(phone *plainBrowser) {
		phone.isRefused(s.shop+gatePath, url.Values{}, http.StatusUnauthorized, "not signed in any more")
	}
	t.Run("a phone scans at that gate, and does nothing else", func(t *testing.T) {
		sam := join(t, showCode(t), "Sam")
		sam.fill("Code", tickets[0])
		sam.press("Check the ticket")
		sam.says("<strong>Come in</strong>", "A · Row 1 · Seat 1")
		for _, path := range []string{
			"/staff/orders", "/staff/events/" + shoptest.Event, gatePath + "/stewards", "/staff/gate/" + shoptest.Parking,
			"/staff/events/" + shoptest.Event + "/map/open/v1/events", "/staff/reports/sales",
		} {
			if got := sam.status(sam.http.Get(s.shop + path)); got != http.StatusForbidden {
				t.Errorf("%s: %d", path, got)
			}
		}
		sam.open("/staff/")
		sam.says("Opening night")
	})
	t.Run("the manager signs one phone out", func(t *testing.T) {
		code := showCode(t)
		tom, uma := join(t, code, "Tom"), join(t, code, "Uma")
		olga.press("Look again")
		olga.press("Sign Tom out")
		isSignedOut(tom)
		uma.open(gatePath)
		uma.says("Ready")
	})
	t.Run("a code ends by itself, or when the manager says so", func(t *testing.T) {
		code := showCode(t)
		olga.press("End the code now")
		newBuyer(t).isRefused(s.shop+code, url.Values{"name": {"Vic"}}, http.StatusNotFound, "This code has ended")
		code = showCode(t)
		if _, err := s.openBooks(t).Exec(`update stewards set until = until - 600001 where is_code = 1`); err != nil {
			t.Fatal(err)
		}
		newBuyer(t).isRefused(s.shop+code, url.Values{"name": {"Vic"}}, http.StatusNotFound, "This code has ended")
	})
	t.Run("a manager who may not scan has no code", func(t *testing.T) {
		paula := s.signIn(t, gatePath+"/stewards", s.key(t, "paula", "planner"))
		paula.isRefused(paula.at.String(), url.Values{"do": {"code"}}, http.StatusForbidden, "the role gate")
	})
	t.Run("phones outlast the manager's session, but not the key", func(t *testing.T) {
		wes := join(t, showCode(t), "Wes")
		olga.press("Sign out")
		wes.open(gatePath)
		wes.says("Ready")
		if _, err := s.core.DeleteKey(t.Context(), "olga"); err != nil {
			t.Fatal(err)
		}
		isSignedOut(wes)
	})
}
