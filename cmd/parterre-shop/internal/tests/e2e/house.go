package e2e

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// House is a shop with a signed-in manager, whose tests make an event each.
type House struct {
	*Street
	DB   *store.Store
	Olga *PlainBrowser
}

// FormID finds the purchase that a form would begin.
var FormID = regexp.MustCompile(`name="id" value="([^.]+)\.`)

// CardCode finds the code of a gift card.
var CardCode = regexp.MustCompile(`\b[2-9A-Z]{4}(-[2-9A-Z]{4}){3}\b`)

// OpenHouse opens a shop, and signs Olga in. change may set it up differently.
func OpenHouse(t *testing.T, change func(*app.Config)) *House {
	return OpenHouseAt(t, shoptest.StartNode(t), change)
}

// OpenHouseAt works like OpenHouse, at a node that runs already.
func OpenHouseAt(t *testing.T, node string, change func(*app.Config)) *House {
	s := OpenAt(t, node, change)
	s.PutClub(t)
	return &House{s, s.OpenBooks(t), s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office", "planner"))}
}

// Present returns the form for a gift card with a greeting.
func Present(amount, greeting string) url.Values {
	return url.Values{"amount": {amount}, "greeting": {greeting}, "quantity": {"1"}}
}

// MakeCode stores a code in a batch of its own.
func MakeCode(t *testing.T, db *store.Store, c *codes.Code) {
	t.Helper()
	c.Batch = c.Name
	Succeeds(t, codes.List{Store: db}.Make(c))
}

// Run runs an example.
func (h *House) Run(t *testing.T, name string, example func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		h.Olga.T = t
		example(t)
	})
}

// RunExample works like [House.Run], for a function that takes the house.
func (h *House) RunExample(t *testing.T, name string, example func(*testing.T, *House)) {
	h.Run(t, name, func(t *testing.T) { example(t, h) })
}

// MakeCode makes a code on an event's page. fields are names and values, one after the other.
func (h *House) MakeCode(event, code string, fields ...string) {
	h.Olga.T.Helper()
	h.Olga.Open("/staff/events/" + event + "/codes")
	h.Olga.Fill("Code", code)
	for i := 0; i < len(fields); i += 2 {
		h.Olga.Fill(fields[i], fields[i+1])
	}
	h.Olga.Press("Make the code")
}

// Cart ends in a cart with places of some types, such as "adult", "2".
func (h *House) Cart(b *Buyer, event string, types ...string) *Buyer {
	b.T.Helper()
	fields := url.Values{}
	for i := 0; i < len(types); i += 2 {
		fields.Set("type:"+types[i], types[i+1])
	}
	b.Get(h.Shop + "/e/" + event)
	if strings.Contains(b.Page, "area:Floor") {
		fields.Set("where", "area:Floor")
	}
	return b.Send(`name="where"`, fields)
}

// HoldByHand holds a seat for the page's purchase, as the seat map's token allows it.
func (h *House) HoldByHand(b *Buyer, event string, r client.HoldRequest) url.Values {
	b.T.Helper()
	token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(b.Page)
	r.Buyer = FormID.FindStringSubmatch(b.Page)[1]
	hold, err := h.Core.As(token[1]).Hold(b.T.Context(), event, r)
	if err != nil {
		b.T.Fatal(err)
	}
	return url.Values{"hold": {hold.Hold}}
}

// SellGiftCards puts gift cards of 50.00 on sale.
func (h *House) SellGiftCards(t *testing.T) {
	t.Helper()
	if err := (shows.Show{Kind: shows.GiftCard}).Save(h.DB, "gifts", shows.KindColumn); err != nil {
		t.Fatal(err)
	}
	h.PutEvent(t, "gifts", func(s *client.Settings) {
		s.Chart, s.Prices["1"], s.StartsAt, s.TicketTypes, s.Fees = "club", 5000, nil, nil, nil
	})
}

// BuyGiftCard buys a gift card of 50.00, and returns its buyer and its code.
func (h *House) BuyGiftCard(t *testing.T, name string) (b *Buyer, code string) {
	t.Helper()
	b = NewBuyer(t).Get(h.Shop + "/e/gifts")
	b.Send(`name="where"`, url.Values{"where": {"area:Floor"}, "quantity": {"1"}}).Sees("Your cart").
		Lacks("1 ticket").Lacks("other seats").Send("checkout", Who(name))
	b.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	code = CardCode.FindString(b.Page)
	if code == "" {
		t.Fatalf("the page does not show a gift card: %s", b.Page)
	}
	return b, code
}

// Wraps lets a new buyer choose a gift card.
func (h *House) Wraps(t *testing.T, fields url.Values) *Buyer {
	t.Helper()
	return NewBuyer(t).Get(h.Shop+"/e/gifts").Send(`name="where"`, fields)
}
