package sale_test

import (
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// wantRefundLines settles a purchase again, and checks its history's lines about refunds, in alphabetical order.
func wantRefundLines(c *saletest.Counter, want ...string) {
	c.T.Helper()
	settleAsFollowed(c.World, c.T, c.ID)
	history, err := c.History().Of(c.T.Context(), c.ID)
	c.Must(err)
	var got []string
	for _, a := range history {
		if line := a.Text().Error(); strings.HasPrefix(line, "Refund ") {
			got = append(got, line)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		c.T.Errorf("the history has %q, want %q", got, want)
	}
}

func TestTheHistoryNamesARefundToAGiftCard(t *testing.T) {
	f, p := saletest.NewFair(t), saletest.NewPurchase("p")
	p.GiftCard = f.GiftCardOf(t, 10000)
	c := f.Start(p)
	c.Buys()
	wantRefundLines(c)
	wantRefundLines(c.Returns(), "Refund to the gift card: 5000")
	card, err := codes.Find(t.Context(), f.DB, p.GiftCard)
	must(t, err)
	c.Must(c.BlockCard(t.Context(), card, codes.Fraud, sale.Author{Key: "olga"}))
	f.Rest()
	wantRefundLines(c.Returns(), "Refund to the gift card: 5000") // nobody gets the blocked card's share
}

func TestTheHistoryNamesAFailedRefund(t *testing.T) {
	const made, failed = "Refund to the payment method: 5000", "Refund failed: 5000"
	w := saletest.NewWorld(t)
	c, unseen := w.Counter(t).Pays(fakestripe.Closed), w.Counter(t).Pays(fakestripe.Closed)
	var running sync.WaitGroup
	running.Go(func() {
		t.Error("the shop has survived:", saletest.ReturnFirst(t.Context(), w.NewShop(t, killedAfterRefund{}), unseen.Now()))
	})
	running.Wait()

	wantRefundLines(c.Returns(), made)
	wantRefundLines(c.After(30), failed, made)
	wantRefundLines(c.Settles(), failed, made)
	unseen.TriesAgain()
	wantRefundLines(unseen.Has("refund_failed 5000", 0), failed, made)
}

// killedAfterRefund is the network of a shop that dies before it reads the answer to a refund.
type killedAfterRefund struct{}

func (killedAfterRefund) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if err == nil && r.Method+" "+r.URL.Path == saletest.RefundRoute {
		defer answer.Body.Close()
		runtime.Goexit()
	}
	return answer, err
}
