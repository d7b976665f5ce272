//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// TestBrowserStaffsPagesFitAndAreAccessible sees the settings with locked fields. This test sees those of a new shop.
func TestBrowserANewShopsPagesFitAndAreAccessible(t *testing.T) {
	s := e2e.OpenClosed(t, shoptest.StartNode(t))
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	s.SetMail()
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.Open("/")
	b.looksAt("soon")
	b.eval(`const script = Object.assign(document.createElement("script"), {src: "/embed.js"});
		script.dataset.show = "cats", document.querySelector("main").append(script), ""`)
	b.until(`document.querySelector("parterre-show")?.shadowRoot.querySelector("ul")?.innerText.includes("Tickets soon")`)
	b.signIn("/staff/", s.Key(t, "olga", "operator", "planner", "box_office", "gate"))
	b.looksAt("ready")
	b.Open("/staff/email?dns=1")
	b.looksAt("email")
	b.Open("/staff/branding")
	b.Press("Save") // with no file
	b.until(`document.querySelector(".note")?.innerText === "Saved."`)
	b.Open("/staff/payments")
	b.Fill(e2e.KeyLabel, "sk_live_revoked")
	b.Press("Save")
	b.until(`document.activeElement.name === "stripe-key"`)
	b.looksAt("payments")
	s.SetPayments("online", "sk_test_1")
	s.Admin.Press("Preview it as a customer")
	s.Admin.Buy(s.Street, "ada", "1")
	b.Open("/staff/payments")
	b.until(`document.body.innerText.includes("valid tickets: 1")`)
	b.looksAt("test-orders")
	b.Open("/language/de?to=/staff/")
	b.looksAt("de-ready")
}
