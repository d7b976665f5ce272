//go:build browser

package browser

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/backgroundservice"
	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/serviceworker"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// allowNotifications grants the browser's permission for notifications.
func (p *phone) allowNotifications(origin string) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, browser.SetPermission, browser.SetPermissionParams{
			Permission: &browser.PermissionDescriptor{Name: "notifications"}, Setting: "granted", Origin: origin,
		})
		return err
	}))
}

// subscribe presses the page's button. Without a window Chromium has no push service: the test stands in for it.
func (p *phone) subscribe(d *shoptest.Device) {
	p.t.Helper()
	p.eval(`PushManager.prototype.subscribe = async ({ applicationServerKey: key }) => {
		if (atob(key.replace(/-/g, "+").replace(/_/g, "/")).length !== 65) throw new Error(key);
		return ` + d.Subscription() + `;
	}, ""`)
	p.until(`document.querySelector("form.device").checkVisibility()`)
	p.click(`form.device button`)
	p.until(`document.querySelector("form.device output").textContent === "We’ll notify you on this device."`)
}

// deliver gives a message to the page's service worker, as the browser does when it comes from the push service, and
// returns the title of the notification. It reads Chromium's record of what was displayed, because getNotifications
// deletes a notification that is stored but not displayed yet.
func (p *phone) deliver(origin, message string) (title string) {
	p.t.Helper()
	workers, titles := make(chan serviceworker.RegistrationID, 1), make(chan string, 1)
	err := chromedp.Listen(p.ctx, func(event any) {
		switch e := event.(type) {
		case *serviceworker.EventWorkerRegistrationUpdated:
			if len(e.Registrations) > 0 && len(workers) == 0 {
				workers <- e.Registrations[0].RegistrationID
			}
		case *backgroundservice.EventBackgroundServiceEventReceived:
			for _, field := range e.BackgroundServiceEvent.EventMetadata {
				if field.Key == "Title" && len(titles) == 0 {
					titles <- field.Value
				}
			}
		}
	})
	if err != nil {
		p.t.Fatal(err)
	}
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		const service = backgroundservice.ServiceNameNotifications
		_, recording := cdp.Call(ctx, t, backgroundservice.SetRecording,
			backgroundservice.SetRecordingParams{Service: service, ShouldRecord: true})
		_, observing := cdp.Call(ctx, t, backgroundservice.StartObserving,
			backgroundservice.StartObservingParams{Service: service})
		_, err := cdp.Call(ctx, t, serviceworker.Enable, cdp.Empty{})
		return errors.Join(recording, observing, err)
	}))
	browsertest.Until(p.t, "the service worker", func() (bool, string) { return len(workers) > 0, "none is registered" })
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, serviceworker.DeliverPushMessage,
			serviceworker.DeliverPushMessageParams{Origin: origin, RegistrationID: <-workers, Data: message})
		return err
	}))
	browsertest.Until(p.t, "a notification", func() (bool, string) { return len(titles) > 0, "none was displayed" })
	return <-titles
}

// A buyer gets the news of an order on the phone, and then the news of the waiting room.
func TestBrowserShowsNewsOnThePhone(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	p := phoneIn(t, browsertest.Alone(t))
	p.allowNotifications(s.Shop)
	p.do(chromedp.Navigate(anna.At.String()))
	p.subscribe(s.Device)
	later := time.Now().AddDate(0, 2, 0)
	if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{StartsAt: &later}); err != nil {
		t.Fatal(err)
	}
	if got := p.deliver(s.Shop, s.Push(t, 1)); got != "New date for Opening night" {
		t.Errorf("the phone shows %q", got)
	}

	_, made := s.Core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"})
	if _, err := s.Core.PauseRoom(t.Context(), shoptest.Event); made != nil || err != nil {
		t.Fatal(made, err)
	}
	p.do(chromedp.Navigate(s.Shop + "/room/" + shoptest.Event))
	p.until(`document.getElementById("card").dataset.state === "waiting"`)
	p.check("room")
	p.subscribe(s.Device)
	if got := s.Push(t, 2); !strings.Contains(got, "Nearly your turn: Opening night") {
		t.Errorf("the phone was told %s", got)
	}
}

// Push messages end with their service worker.
func TestBrowserForgetsTheKeptTicketsAndPushMessages(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	p := phoneIn(t, browsertest.Alone(t))
	keeps := func(want string) {
		t.Helper()
		p.until(`(Promise.all([caches.match("` + anna.At.Path + `"), navigator.serviceWorker.getRegistration("/")])
			.then(all => { window.kept = all.map(Boolean).join() }), window.kept) === "` + want + `"`)
	}
	p.do(chromedp.Navigate(anna.At.String()))
	keeps("true,true")
	link := strings.TrimPrefix(anna.At.Path, "/o/")
	p.eval(`document.cookie = "order-` + anna.CartID() + `=` + link + `; path=/orders", ""`)
	p.do(chromedp.Navigate(s.Shop + "/orders"))
	p.click(`[action="/orders/forget"] button`)
	p.until(`document.querySelector("form[data-keep]") && !document.querySelector(".mine")`)
	keeps("false,false")
}

func TestBrowserAxeFindsNothingWhereAnEventIsSoldOut(t *testing.T) {
	s := e2e.Open(t)
	booth := e2e.OpenBooth(t, s)
	e2e.BuyBooth(t, booth)
	e2e.NewBuyer(t).Get(booth).Sees("Sold out")
	p := newPhone(t)
	p.show("sold-out", booth)
	e2e.NewBuyer(t).Get(booth).AskForPlaces("ben@buyer.test")
	p.show("news", s.Question(t, "ben@buyer.test"))
	p.click(`button`)
	p.until(`document.body.textContent.includes("email you when tickets")`)
	p.check("news-on")
}
