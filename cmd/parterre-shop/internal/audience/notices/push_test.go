package notices

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestNoticesOfAnyLengthReachFirefoxOnAndroid(t *testing.T) {
	keys, err := store.ParseKeys([]byte(store.NewSecret()))
	if err != nil {
		t.Fatal(err)
	}
	phone := shoptest.NewDevice(t)
	p := &Push{HTTP: phone.HTTP, Services: []string{shoptest.DeviceHost}}
	device, err := p.read(phone.Subscription())
	if err != nil {
		t.Fatal(err)
	}
	const link = "https://shop.test/o/ann"
	bare, _ := json.Marshal(pushed{URL: link})
	full := strings.Repeat("a", textBytes-len(bare))
	for i, body := range []string{"Soon", full, full + "a", strings.Repeat("<ü>", 5000)} {
		notice := &pushed{Body: body, URL: link}
		if err := p.send(t.Context(), keys, "tickets@shop.test", device, notice, time.Hour); err != nil {
			t.Fatalf("%d bytes: %v", len(body), err)
		}
		var got pushed
		err := json.Unmarshal([]byte(phone.Got()[i]), &got)
		kept, isCut := strings.CutSuffix(got.Body, "…")
		if err != nil || got.URL != link || !strings.HasPrefix(body, kept) || isCut != (len(body) > len(full)) {
			t.Errorf("%d bytes came as %+v: %v", len(body), got, err)
		}
	}
}

func TestTheAnswerOfAPushServiceDecidesWhatFollows(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Small hall", 10)
	w.buy("show", "ann")
	w.set("show", client.Settings{State: cancelled})
	n := w.shop(&crash{})
	w.work(n)
	notice := w.list(`select notice from notices where subscriber != ''`)[0]
	later := time.Now().Add(3 * time.Hour).UTC().Format(http.TimeFormat)
	for _, c := range []struct {
		status      int
		retryAfter  string
		step        string
		wait        time.Duration // at least
		subscribers int
	}{
		{http.StatusTooManyRequests, "3600", "send", time.Hour, 1},
		{http.StatusServiceUnavailable, later, "send", 2 * time.Hour, 1},
		{http.StatusTooManyRequests, "", "send", 0, 1},
		{http.StatusRequestEntityTooLarge, "", jobs.Failed, 0, 1},
		{http.StatusNotFound, "", jobs.Failed, 0, 0},
	} {
		w.phone.Answer(c.status, c.retryAfter)
		if _, err := w.store.Exec(`update notices set step = 'send', due = 1 where notice = $1`, notice); err != nil {
			t.Fatal(err)
		}
		earliest := jobs.Now() + c.wait.Milliseconds()
		n.notices().Run(t.Context(), notice)
		step := w.list(`select step from notices where notice = $1 and (due is null or due >= $2)`, notice, earliest)
		left := w.list(`select subscriber from subscribers`)
		if len(step) != 1 || step[0] != c.step || len(left) != c.subscribers {
			t.Errorf("%+v: the step is %v, with %d subscribers", c, step, len(left))
		}
	}
}
