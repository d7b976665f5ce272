package notices

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
)

func TestARequestToConfirmOutlastsAnOutage(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 1)
	shop := w.shop(&crash{})

	w.box.Set(fakesmtp.Closing)
	ann := &Subscriber{Event: "show", Language: "en", Mail: "ann@waits.test"}
	if err := shop.Subscribe(t.Context(), ann); err != nil {
		t.Fatal(err)
	}
	w.work(shop)
	if len(w.box.Mails()) > 0 {
		t.Fatal("the mail server took the mail")
	}

	const outage = 72 * time.Hour
	if _, err := w.store.Exec(`update notices set due = 1, created = created - $1`, outage.Milliseconds()); err != nil {
		t.Fatal(err)
	}
	w.box.Set(fakesmtp.None)
	w.work(w.shop(&crash{}))
	if len(w.box.Mails()) != 1 {
		t.Fatalf("%d mails came", len(w.box.Mails()))
	}

	_, link, _ := strings.Cut(w.box.Mails()[0].Text, "https://shop.test/news/")
	link = strings.TrimSpace(link)
	if err := shop.Decide(link, true); err != nil {
		t.Fatal(err)
	}
	s, err := shop.Subscribed(t.Context(), link)
	w.must(err)
	if !s.IsConfirmed {
		t.Error("the link confirms nothing")
	}
}
