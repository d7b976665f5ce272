//go:build browser

package main

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// TestBrowserStaffsPagesFitAndAreAccessible sees the settings with locked fields. This test sees those of a new shop.
func TestBrowserANewShopsPagesFitAndAreAccessible(t *testing.T) {
	s := openClosed(t, shoptest.StartNode(t))
	s.admin.sets("/staff/organisation", playhouse...)
	s.setMail()
	b := &phoneBrowser{newPhone(t), s.shop}
	b.open("/")
	b.looksAt("soon")
	b.eval(`const script = Object.assign(document.createElement("script"), {src: "/embed.js"});
		script.dataset.show = "cats", document.querySelector("main").append(script), ""`)
	b.until(`document.querySelector("parterre-show")?.shadowRoot.querySelector("ul")?.innerText.includes("Tickets soon")`)
	b.signIn("/staff/", s.key(t, "olga", "operator", "planner", "box_office", "gate"))
	b.looksAt("ready")
	b.open("/staff/email?dns=1")
	b.looksAt("email")
	b.open("/staff/branding")
	b.press("Save") // with no file
	b.until(`document.querySelector(".note")?.innerText === "Saved."`)
	b.open("/staff/payments")
	b.fill(keyLabel, "sk_live_revoked")
	b.press("Save")
	b.until(`document.activeElement.name === "stripe-key"`)
	b.looksAt("payments")
	s.setPayments("online", "sk_test_1")
	s.admin.press("Preview it as a customer")
	s.admin.buy(s.street, "ada", "1")
	b.open("/staff/payments")
	b.until(`document.body.innerText.includes("valid tickets: 1")`)
	b.looksAt("test-orders")
	b.open("/language/de?to=/staff/")
	b.looksAt("de-ready")
}
