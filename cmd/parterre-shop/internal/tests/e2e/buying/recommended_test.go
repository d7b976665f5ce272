package buying

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var showLink = regexp.MustCompile(`href="/[es]/([^"]+)"`)

// isRecommended waits until a page recommends exactly some shows.
func isRecommended(t *testing.T, b *e2e.Buyer, page, want string) {
	t.Helper()
	var keys []string
	if !poll.ComesTrue(func() bool {
		_, list, _ := strings.Cut(b.Get(page).Page, `id="recommended"`)
		keys = nil
		for _, link := range showLink.FindAllStringSubmatch(list, -1) {
			keys = append(keys, link[1])
		}
		return strings.Join(keys, " ") == want
	}) {
		t.Fatalf("%s recommends %q, want %s", page, keys, want)
	}
}

func TestThreeShowsAreRecommended(t *testing.T) {
	const buyers = 12
	h := e2e.OpenHouse(t, func(*app.Config) {})
	begins := time.Now().Add(2 * time.Hour).Truncate(time.Minute)
	put := func(key string, sh shows.Show) {
		begins = begins.Add(time.Minute)
		e2e.Succeeds(t, sh.Save(h.DB, key, shows.DateOfColumn, shows.KindColumn))
		h.PutEvent(t, key, func(s *client.Settings) { s.StartsAt = new(begins) })
	}
	put("gift", shows.Show{Kind: shows.GiftCard})
	for _, key := range []string{"full", "next", "later", "rare", "a", "c"} {
		put(key, shows.Show{})
	}
	sellOut(t, h, "full")
	h.PutEvent(t, "draft", func(s *client.Settings) { s.State = "draft" })
	h.PutEvent(t, "closed", func(s *client.Settings) { s.SaleOpensAt = new(time.Now().Add(time.Hour)) })
	e2e.WriteBuyers(t, h.DB, buyers, "a", "b", "full", "gift", "draft", "closed")
	e2e.WriteBuyers(t, h.DB, listing.MinBuyers, "c")
	e2e.WriteBuyers(t, h.DB, listing.MinBuyers-1, "rare")
	for i := range buyers { // each goes to another date
		date := fmt.Sprint("b", i)
		put(date, shows.Show{DateOf: shows.ShowScope("b")})
		e2e.Succeeds(t, h.DB.ExecTx(`update orders set event = $1 where order_id = $1`, date))
	}

	anna := h.Cart(e2e.NewBuyer(t), "a", "adult", "1").Pay("anna")
	first := anna.At.String()
	isRecommended(t, anna, first, "b c next")
	isRecommended(t, anna, h.Shop+"/orders", "b c next")
	anna.Get(h.Shop + "/e/a").Sees(`href="/s/b"`).Lacks("/e/next").Lacks("/e/full")

	h.Cart(anna, "b3", "adult", "1").Pay("anna")
	isRecommended(t, anna, anna.At.String(), "a c next")
	isRecommended(t, anna, h.Shop+"/orders", "c next later")
	isRecommended(t, anna, first, "b c next") // its link may be passed around
	isRecommended(t, e2e.NewBuyer(t), h.Shop+"/orders", "")
}

// sellOut sells all places of an event outside the shop, and waits until the shop has copied these sales. Until then,
// the shop keeps SQLite too busy for a test's own writes.
func sellOut(t *testing.T, h *e2e.House, event string) {
	t.Helper()
	places, err := h.Core.Availability(t.Context(), event)
	e2e.Succeeds(t, err)
	one := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: 1}}
	sales := make([]client.Operation, places.Total.Free)
	for i := range sales {
		sales[i] = client.Operation{Op: client.OpSale, Event: event, Body: one}
	}
	for some := range slices.Chunk(sales, client.MaxBatch) {
		_, err = h.Core.Batch(t.Context(), some)
		e2e.Succeeds(t, err)
	}
	h.AwaitCopy(t, event)
}
