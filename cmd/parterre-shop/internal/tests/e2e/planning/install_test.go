package planning

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// make fresh-server follows the same steps on a real server.
func TestTheManualsStepsOpenTheShop(t *testing.T) {
	t.Parallel()
	s := e2e.OpenClosed(t, shoptest.StartEmptyNode(t))
	link, err := staffaccounts.FirstRunLink(s.DB, s.Shop, s.Key(t, staffaccounts.FirstRunKey, "operator"))
	e2e.Succeeds(t, err)
	admin := &e2e.Counting{PlainBrowser: s.NewBrowser(t), MailHost: s.MailHost}
	admin.Get(link)
	planner := s.SignIn(t, "/staff/new-event", s.Key(t, "paula", "planner"))
	planner.Lacks("Another seating plan")
	planner.Fills("Name", "Gala", "Ticket price", "1", "Currency", "EUR")
	planner.RefusesAt("Put on sale", "Rows", "give rows and seats, or standing places")
	e2e.Follow(admin, e2e.ManualSection(t, "shop/install", "Get ready to sell"), "")
	const keyAsText = ">opening-night"
	b := e2e.NewBuyer(t).Get(s.Shop).Sees("Opening night").Lacks(keyAsText)
	b.Get(b.Link("/e/")).Lacks(keyAsText).Lacks(`"name":"opening-night`)
	b.Send("quantity", url.Values{"quantity": {"1"}}).Sees("/checkout").Lacks(keyAsText)
}
