package figures

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAReportEndsTodayWhereTheClocksSkipMidnight(t *testing.T) {
	zone, err := time.LoadLocation("America/Havana")
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		v := &frame.Visit{R: httptest.NewRequest(http.MethodGet, "/", http.NoBody)}
		v.Server = &frame.Server{Tickets: &ticket.Maker{Zone: zone}}
		v.Me = &client.Key{}

		for day := 8; day <= 10; day++ { // 9 March began at 01:00
			time.Sleep(time.Until(time.Date(2025, time.March, day, 12, 0, 0, 0, zone)))
			q, err := readQuery(v, 1)
			if err != nil {
				t.Fatal(err)
			}
			if last := (&reportPage{Query: q}).LastDay(); q.From.Day() != day || last.Day() != day {
				t.Errorf("on %d March, today is from %s to the day of %s", day, q.From, last)
			}
		}
	})
}
