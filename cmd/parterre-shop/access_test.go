package main

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var mapToken = regexp.MustCompile(` token="([^"]+)"`)

func TestAShopSellsAtItsOwnPricesInEveryModeOfAccess(t *testing.T) {
	s := open(t)
	seatMap, err := client.New(client.Options{Endpoints: []string{s.shop}})
	succeeds(t, err)
	defer seatMap.Close()
	for mode, seat := range map[string]string{"warn": "A-1-1", "off": "A-2-1"} {
		_, err := s.core.SetAccess(t.Context(), mode)
		succeeds(t, err)
		b := newBuyer(t).get(s.shop + "/e/" + shoptest.Event)
		r := client.HoldRequest{Buyer: formID.FindStringSubmatch(b.page)[1]}
		r.Tickets = []client.SeatTicket{{Seat: seat, Price: new(int64)}}
		if _, err := seatMap.Hold(t.Context(), shoptest.Event, r); client.CodeOf(err) != client.CodeKeyRequired {
			t.Errorf("%s: a hold without a token: %v", mode, err)
		}
		r.Tickets[0].Price = nil
		hold, err := seatMap.As(mapToken.FindStringSubmatch(b.page)[1]).Hold(t.Context(), shoptest.Event, r)
		succeeds(t, err)
		b.send("quantity", url.Values{"hold": {hold.Hold}}).sees("Pay " + chf("50.00")).pay(mode)

		code, text := s.runCheck(t, s.key(t, mode, "seller"), nil)
		if code != cli.ExitFailure || !strings.Contains(text, "MISSING access access is warn or off") {
			t.Errorf("%s: %d\n%s", mode, code, text)
		}
	}
}
