package main

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// manualSection returns the text below a heading of a page in docs/how-to.
func manualSection(t *testing.T, page, heading string) string {
	text, err := os.ReadFile("../../docs/how-to/" + page + ".md")
	succeeds(t, err)
	_, section, has := strings.Cut(string(text), "\n## "+heading+"\n")
	if !has {
		t.Fatalf("%s has no section %q", page, heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// counting counts the fields that a reader fills, and puts the test's services in place of the manual's examples.
type counting struct {
	*plainBrowser
	mailHost string
	fields   int
}

func (c *counting) fill(name, value string) {
	c.fields++
	own := strings.NewReplacer("mail.example:587", c.mailHost, "_…", "_trial", "…", mailPassword)
	c.plainBrowser.fill(name, own.Replace(value))
}

// make fresh-server follows the same steps on a real server.
func TestTheManualsStepsOpenTheShop(t *testing.T) {
	t.Parallel()
	s := openClosed(t, shoptest.StartEmptyNode(t))
	link, err := staffaccounts.FirstRunLink(s.db, s.shop, s.key(t, staffaccounts.FirstRunKey, "operator"))
	succeeds(t, err)
	admin := &counting{plainBrowser: s.newBrowser(t), mailHost: s.mailHost}
	admin.get(link)
	planner := s.signIn(t, "/staff/new-event", s.key(t, "paula", "planner"))
	planner.lacks("Another seating plan")
	planner.fills("Name", "Gala", "Ticket price", "1", "Currency", "EUR")
	planner.refusesAt("Put on sale", "Rows", "give rows and seats, or standing places")
	follow(admin, manualSection(t, "shop/install", "Get ready to sell"), "")
	const keyAsText = ">opening-night"
	b := newBuyer(t).get(s.shop).sees("Opening night").lacks(keyAsText)
	b.get(b.link("/e/")).lacks(keyAsText).lacks(`"name":"opening-night`)
	b.send("quantity", url.Values{"quantity": {"1"}}).sees("/checkout").lacks(keyAsText)
}
