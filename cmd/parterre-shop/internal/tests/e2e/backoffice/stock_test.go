package backoffice

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestOnlyStaffPrintOnTheTillsPaper(t *testing.T) {
	const a4, stock = "/MediaBox [0 0 595.28 841.89]", "/MediaBox [0 0 232.44 425.20]"
	h := e2e.OpenHouse(t, func(*app.Config) {})
	anna := e2e.NewBuyer(t).Buy(h.Street, "anna", "2")
	prints := func(path, size string, pages int) {
		t.Helper()
		h.Olga.Open(path)
		if got := strings.Count(h.Olga.Page, size); got != pages {
			t.Errorf("%s has %d pages with %s, want %d", path, got, size, pages)
		}
	}
	atTill := "/staff/orders/" + anna.CartID() + "/tickets.pdf"
	h.Olga.Open("/staff/paper")
	h.Olga.Fill("Paper at the till", "40 x 150")
	h.Olga.RefusesAt("Save", "Paper at the till", "from 50 x 80")

	h.Olga.Sets("/staff/paper", "Paper at the till", "82×150 mm")
	prints(atTill, stock, 2)
	prints("/staff/paper/till.pdf", stock, 1)
	prints("/staff/paper/sample.pdf", a4, 1)
	prints(anna.At.Path+"/tickets.pdf", a4, 2)

	h.Olga.Sets("/staff/paper?for="+shoptest.Event, "Paper at the till", "a4")
	prints(atTill, a4, 2)
}
