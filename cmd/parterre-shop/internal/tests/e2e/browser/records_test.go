//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserTheTillChoosesACustomer(t *testing.T) {
	h := e2e.OpenTill(t)
	records := &customers.Records{Store: h.DB}
	heidi, err := records.Remember(t.Context(), "", customers.Details{
		Name: "Heidi Müller", Mail: "heidi@buyer.test", Phone: "044 555 01 23", Note: "Needs an aisle seat", Number: "10482",
	})
	e2e.Succeeds(t, err)
	b := atTheTill(t, h)
	b.keys("mul\r")
	b.tillSays("044 555 01 23")
	b.check("till-customers")
	b.keys("\r")
	b.tillSays("Needs an aisle seat")
	b.keys("2*1\r")
	b.tillSays("2 tickets")
	b.takeCash()
	b.until(`!document.getElementById("chosen") && !document.querySelector("[name=mail]").value`)

	b.enters("1")
	b.Press("Customer")
	b.Fill("Name", "Somebody else")
	b.click("[name=seek]")
	b.keys("555 01 23\r")
	b.until(`document.activeElement.matches("dialog .hit")`)
	b.check("till-customer-dialog")
	b.keys("\r")
	b.until(`document.querySelector("dialog[open] [name=name]").value === "Heidi Müller"`)
	b.click("#go [value=terminal]")
	h.Becomes(t, 2, `select count(*) from people where customer = $1`, heidi.ID)
	b.until(`!document.querySelector("[data-waits], [data-busy], dialog[open]")`)

	b.enters("heidi")
	b.click("[form=in-orders]")
	b.until(`location.pathname === "/staff/orders" && document.querySelectorAll("tbody tr").length === 2`)
	b.screen(390, 844)
	b.Open("/staff/customers/" + heidi.ID)
	b.check("customer-record")
}
