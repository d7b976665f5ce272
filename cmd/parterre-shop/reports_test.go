package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Readers see numbers, and only for their events. Comparing the money needs the role seller.
func TestStaffReadReports(t *testing.T) {
	s := open(t)
	newBuyer(t).buy(s, "anna", "2")
	const path = "/staff/reports/"
	at := s.shop + path
	paula := s.signIn(t, path, s.key(t, "paula", "reader")).sees("Sales by day")
	for name, want := range map[string]string{
		"sales": "CHF\u00a0100.00", "settlement": "<td>Opening night, ", "refunds": "nothing to show", "no-shows": "nothing to show",
		"allotments": "nothing to show", "giving-up": "100.0 %", "pivot?rows=hour&sum=tickets": "Hour of the day",
	} {
		paula.get(at + name).sees(want)
		if strings.Contains(paula.page, "anna") {
			t.Errorf("%s names a buyer", name)
		}
	}
	if paula.get(at + "sales?as=csv"); !strings.Contains(paula.page, ",100.00,2,100.00,0.00,0,0.00,CHF\n") {
		t.Error(paula.page)
	}
	if paula.get(at + "sales?as=xlsx"); !strings.HasPrefix(paula.page, "PK") {
		t.Errorf("%.20q is no workbook", paula.page)
	}
	if got := paula.status(paula.http.Get(at + "comparison")); got != http.StatusForbidden {
		t.Errorf("a reader may compare: %d", got)
	}
	for _, wrong := range []string{"sales?from=x", "sales?until=2020-01-01", "pivot?rows=buyer"} {
		if got := paula.status(paula.http.Get(at + wrong)); got != http.StatusUnprocessableEntity {
			t.Errorf("%s is answered with %d", wrong, got)
		}
	}
	sam := s.signIn(t, path, s.key(t, "sam", "seller"))
	sam.get(at + "comparison?from=2020-01-01").sees("agree to the cent. Purchases: 1, CHF\u00a0100.00.")

	olga := s.signIn(t, path, s.keyFor(t, "other", []string{"other:*"}, "seller"))
	olga.get(at + "sales?events=" + shoptest.Event).sees("nothing to show")
	if got := olga.status(olga.http.Get(at + "comparison")); got != http.StatusForbidden {
		t.Errorf("a key for other events may compare: %d", got)
	}
}
