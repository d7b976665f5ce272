package backoffice

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Readers see numbers, and only for their events. Comparing the money needs the role seller.
func TestStaffReadReports(t *testing.T) {
	s := e2e.Open(t)
	e2e.NewBuyer(t).Buy(s, "anna", "2")
	const path = "/staff/reports/"
	at := s.Shop + path
	paula := s.SignIn(t, path, s.Key(t, "paula", "reader")).Sees("Sales by day")
	for name, want := range map[string]string{
		"sales": "CHF\u00a0100.00", "settlement": "<td>Opening night, ", "refunds": "nothing to show",
		"no-shows":   "nothing to show",
		"allotments": "nothing to show", "giving-up": "100.0 %", "pivot?rows=hour&sum=tickets": "Hour of the day",
	} {
		paula.Get(at + name).Sees(want)
		if strings.Contains(paula.Page, "anna") {
			t.Errorf("%s names a buyer", name)
		}
	}
	paula.Get(at + "sales?as=csv")
	if !strings.Contains(paula.Page, ",100.00,2,100.00,0.00,0,0.00,CHF\n") {
		t.Error(paula.Page)
	}
	paula.Get(at + "sales?as=xlsx")
	if !strings.HasPrefix(paula.Page, "PK") {
		t.Errorf("%.20q is no workbook", paula.Page)
	}
	if got := paula.Status(paula.HTTP.Get(at + "comparison")); got != http.StatusForbidden {
		t.Errorf("a reader may compare: %d", got)
	}
	for _, wrong := range []string{"sales?from=x", "sales?until=2020-01-01", "pivot?rows=buyer"} {
		if got := paula.Status(paula.HTTP.Get(at + wrong)); got != http.StatusUnprocessableEntity {
			t.Errorf("%s is answered with %d", wrong, got)
		}
	}
	sam := s.SignIn(t, path, s.Key(t, "sam", "seller"))
	sam.Get(at + "comparison?from=2020-01-01").Sees("agree to the cent. Purchases: 1, CHF\u00a0100.00.")

	olga := s.SignIn(t, path, s.KeyFor(t, "other", []string{"other:*"}, "seller"))
	olga.Get(at + "sales?events=" + shoptest.Event).Sees("nothing to show")
	if got := olga.Status(olga.HTTP.Get(at + "comparison")); got != http.StatusForbidden {
		t.Errorf("a key for other events may compare: %d", got)
	}
}
