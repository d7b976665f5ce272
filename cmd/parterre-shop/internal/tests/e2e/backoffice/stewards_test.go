package backoffice

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestStewardsSignInWithAManagersCode(t *testing.T) {
	s := e2e.Open(t)
	_, tickets := s.SellSeats(t, 1)
	olga := s.SignIn(t, e2e.GatePath, s.Key(t, "olga", "planner", "box_office", "gate"))
	olga.Press("Sign door staff in")
	showCode := func(t *testing.T) string {
		olga.T = t
		olga.Open(e2e.GatePath + "/stewards")
		olga.Press("Show a code")
		return e2e.StewardsLink.FindString(olga.Page)
	}
	join := func(t *testing.T, code, name string) *e2e.PlainBrowser {
		phone := s.NewBrowser(t)
		phone.Open(code)
		phone.Fill("Your name", name)
		phone.Press("Begin to scan")
		return phone
	}
	isSignedOut := func(phone *e2e.PlainBrowser) {
		phone.IsRefused(s.Shop+e2e.GatePath, url.Values{}, http.StatusUnauthorized, "not signed in any more")
	}
	t.Run("a phone scans at that gate, and does nothing else", func(t *testing.T) {
		sam := join(t, showCode(t), "Sam")
		sam.Fill("Code", tickets[0])
		sam.Press("Check the ticket")
		sam.Says("<strong>Come in</strong>", "A · Row 1 · Seat 1")
		for _, path := range []string{
			"/staff/orders", "/staff/events/" + shoptest.Event, e2e.GatePath + "/stewards", "/staff/gate/" + shoptest.Parking,
			"/staff/events/" + shoptest.Event + "/map/open/v1/events", "/staff/reports/sales",
		} {
			if got := sam.Status(sam.HTTP.Get(s.Shop + path)); got != http.StatusForbidden {
				t.Errorf("%s: %d", path, got)
			}
		}
		sam.Open("/staff/")
		sam.Says("Opening night")
	})
	t.Run("the manager signs one phone out", func(t *testing.T) {
		code := showCode(t)
		tom, uma := join(t, code, "Tom"), join(t, code, "Uma")
		olga.Press("Look again")
		olga.Press("Sign Tom out")
		isSignedOut(tom)
		uma.Open(e2e.GatePath)
		uma.Says("Ready")
	})
	t.Run("a code ends by itself, or when the manager says so", func(t *testing.T) {
		code := showCode(t)
		olga.Press("End the code now")
		e2e.NewBuyer(t).IsRefused(s.Shop+code, url.Values{"name": {"Vic"}}, http.StatusNotFound, "This code has ended")
		code = showCode(t)
		if _, err := s.OpenBooks(t).Exec(`update stewards set until = until - 600001 where is_code = 1`); err != nil {
			t.Fatal(err)
		}
		e2e.NewBuyer(t).IsRefused(s.Shop+code, url.Values{"name": {"Vic"}}, http.StatusNotFound, "This code has ended")
	})
	t.Run("a manager who may not scan has no code", func(t *testing.T) {
		paula := s.SignIn(t, e2e.GatePath+"/stewards", s.Key(t, "paula", "planner"))
		paula.IsRefused(paula.At.String(), url.Values{"do": {"code"}}, http.StatusForbidden, "the role gate")
	})
	t.Run("phones outlast the manager's session, but not the key", func(t *testing.T) {
		wes := join(t, showCode(t), "Wes")
		olga.Press("Sign out")
		wes.Open(e2e.GatePath)
		wes.Says("Ready")
		if _, err := s.Core.DeleteKey(t.Context(), "olga"); err != nil {
			t.Fatal(err)
		}
		isSignedOut(wes)
	})
}
