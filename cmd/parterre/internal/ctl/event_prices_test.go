package ctl

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestPricesAreShownForEachTicketType(t *testing.T) {
	prices := eventPrices{Currency: "CHF", Prices: map[string]int64{"1": 19900, "gold": 45000}}
	prices.TicketTypes = []client.TicketType{
		{Key: "child", Prices: map[string]int64{"1": 9900}}, {Key: "guest", Price: new(int64(0))},
	}
	const want = "CATEGORY  PRICE       child       guest\n" +
		"1         CHF 199.00  CHF 99.00   CHF 0.00\n" +
		"gold      CHF 450.00  CHF 450.00  CHF 0.00\n"
	var out strings.Builder
	if err := prices.print(&out); err != nil || out.String() != want {
		t.Errorf("%v\n%s", err, &out)
	}
}
