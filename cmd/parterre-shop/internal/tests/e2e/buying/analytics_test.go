package buying

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// heardSales is an analytics service that remembers what it gets.
type heardSales struct {
	mutex sync.Mutex
	lines []string
}

func (*heardSales) Name() string { return "memory" }

func (h *heardSales) Send(_ context.Context, s *analytics.Sale) error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.lines = append(h.lines, fmt.Sprintf("%d tickets, refund %t", s.Items[0].Quantity, s.IsRefund))
	return nil
}

func (h *heardSales) sorted() []string {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(h.lines)))
}

func TestAnalyticsHearsNothingOfATestOrderEvenAfterTheLiveKey(t *testing.T) {
	heard := &heardSales{}
	s := e2e.OpenBare(t, shoptest.StartNode(t), func(c *app.Config) { c.Analytics = []analytics.Service{heard} })
	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB))
	s.SetMail()
	s.SetPayments("online", "sk_test_1")
	s.Admin.Open("/staff/")
	s.Admin.Press("Preview it as a customer")
	s.Admin.Buy(s.Street, "anna", "1")
	s.SetPayments("online", e2e.LiveKey)
	s.Admin.Buy(s.Street, "ben", "2")

	var orders []string
	poll.For(t, "both orders", func() bool {
		orders, _ = s.DB.Texts(t.Context(), `select order_id from orders order by confirmed_at`)
		return len(orders) == 2
	})
	for _, order := range orders {
		_, err := s.Core.Cancel(t.Context(), shoptest.Event, order, client.CancelRequest{})
		e2e.Succeeds(t, err)
	}

	poll.For(t, "all reports", func() bool {
		return slices.Contains(heard.sorted(), "2 tickets, refund true") &&
			e2e.NumberOf(t, s.DB, `select count(*) from analytics`) == 0
	})
	if got, want := heard.sorted(), []string{"2 tickets, refund false", "2 tickets, refund true"}; !slices.Equal(got, want) {
		t.Errorf("analytics has got %q, want %q", got, want)
	}
}
