package commands

import (
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAShopSellsAtItsOwnPricesInEveryModeOfAccess(t *testing.T) {
	s := e2e.Open(t)
	seatMap, err := client.New(client.Options{Endpoints: []string{s.Shop}})
	e2e.Succeeds(t, err)
	defer seatMap.Close()
	for mode, seat := range map[string]string{"warn": "A-1-1", "off": "A-2-1"} {
		_, err := s.Core.SetAccess(t.Context(), mode)
		e2e.Succeeds(t, err)
		b := e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Event)
		r := client.HoldRequest{Buyer: e2e.FormID.FindStringSubmatch(b.Page)[1]}
		r.Tickets = []client.SeatTicket{{Seat: seat, Price: new(int64)}}
		if _, err := seatMap.Hold(t.Context(), shoptest.Event, r); client.CodeOf(err) != client.CodeKeyRequired {
			t.Errorf("%s: a hold without a token: %v", mode, err)
		}
		r.Tickets[0].Price = nil
		hold, err := seatMap.As(e2e.MapToken.FindStringSubmatch(b.Page)[1]).Hold(t.Context(), shoptest.Event, r)
		e2e.Succeeds(t, err)
		b.Send("quantity", url.Values{"hold": {hold.Hold}}).Sees("Pay " + e2e.Francs("50.00")).Pay(mode)

		code, text := checkShop(t, s, s.Key(t, mode, "seller"), nil)
		if code != cli.ExitFailure || !strings.Contains(text, "MISSING access access is warn or off") {
			t.Errorf("%s: %d\n%s", mode, code, text)
		}
	}
}
