package notices

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// interrupted is a network that calls a function before each request.
type interrupted func()

func (before interrupted) RoundTrip(r *http.Request) (*http.Response, error) {
	before()
	return http.DefaultTransport.RoundTrip(r)
}

func TestNoticesBringTheNewLinkOnlyToTheBuyer(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.event("show", "Hall", 1)
	w.buy("show", "wrong")
	n := w.shop(&crash{})
	postpone := func(months int) {
		w.set("show", client.Settings{StartsAt: new(time.Now().AddDate(0, months, 0))})
	}

	// The address is corrected while a mail is prepared. A slow request of the old link then subscribes a phone.
	postpone(2)
	n.events().Run(ctx, "show")
	c, phone := &crash{}, &Subscriber{Event: "show", Purchase: "wrong", Language: "en", Device: w.phone.Subscription()}
	sender := w.shop(c)
	c.network = interrupted(sync.OnceFunc(func() {
		w.must(n.Post.Tickets.Sale.SendAgain(ctx, "wrong", "ann@buyer.test", &orderhistory.Action{}, sale.Author{}))
		w.must(n.Subscribe(ctx, phone))
	}))
	sender.notices().Run(ctx, w.list(`select notice from notices where subscriber = ''`)[0])
	postpone(3)
	w.work(w.shop(&crash{}))
	if old, now := w.told("wrong@buyer.test"), w.told("ann@buyer.test"); len(old) > 0 || len(now) != 2 {
		t.Errorf("the old address got %q, and the new address %q", old, now)
	}
	if got := w.phone.Got(); len(got) > 0 {
		t.Fatalf("the phone of the old link got %q", got)
	}

	o, err := n.Post.Tickets.Order(ctx, "wrong", "")
	w.must(err)
	phone.Edition = o.Edition
	w.must(n.Subscribe(ctx, phone))
	postpone(4)
	w.work(w.shop(&crash{}))
	if got := w.phone.Got(); len(got) != 1 || !strings.Contains(got[0], o.Link) {
		t.Errorf("the phone of the new link got %q", got)
	}
}
