package notices

import (
	"cmp"
	"context"
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/SherClockHolmes/webpush-go"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Push sends notices to browsers through the push service that each of them names (RFC 8030). The zero value is ready.
type Push struct {
	HTTP *http.Client
	// Services are the domains to which notices may go: anybody can name any address, also one inside the shop's own
	// network. nil = browserServices.
	Services []string
}

// browserServices are the push services of Chromium and its relatives, Firefox, Safari, and Edge on Windows.
var browserServices = []string{"googleapis.com", "google.com", "mozilla.com", "apple.com", "windows.com"}

// ErrNoDevice says that a text names no device that can receive notices.
var ErrNoDevice = errors.New("notify: no push subscription of a known service")

const maxDeviceText = 4096

// read reads what a browser calls its PushSubscription.
func (p *Push) read(text string) (*webpush.Subscription, error) {
	device := &webpush.Subscription{}
	if len(text) > maxDeviceText || json.Unmarshal([]byte(text), device) != nil {
		return nil, ErrNoDevice
	}
	service, err := url.Parse(device.Endpoint)
	if err != nil || service.Scheme != "https" || !p.isKnown(service.Hostname()) {
		return nil, ErrNoDevice
	}

	key, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(device.Keys.P256dh, "="))
	if err != nil {
		return nil, ErrNoDevice
	}
	if _, err := ecdh.P256().NewPublicKey(key); err != nil {
		return nil, ErrNoDevice
	}

	secret, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(device.Keys.Auth, "="))
	if err != nil || len(secret) == 0 {
		return nil, ErrNoDevice
	}
	return device, nil
}

func (p *Push) isKnown(host string) bool {
	services := p.Services
	if services == nil {
		services = browserServices
	}
	return slices.ContainsFunc(services, func(s string) bool { return host == s || strings.HasSuffix(host, "."+s) })
}

// pushed is the message that the service worker shows. It replaces an earlier message with the same tag.
type pushed struct {
	Title string `json:"title"`
	Body  string `json:"body"`
	URL   string `json:"url"`
	Tag   string `json:"tag"`
}

var (
	errDeviceGone = errors.New("the device's subscription has ended")
	errRefused    = errors.New("the push service refuses a notice")
)

// busyError says that the push service wants no request for a while (RFC 8030, 8.4).
type busyError struct{ wait time.Duration }

func (e *busyError) Error() string { return "the push service asks for a pause of " + e.wait.String() }

// retryAfter returns the pause that an answer asks for, in seconds or by a date (RFC 9110, 10.2.3); 0 = none.
func retryAfter(answer *http.Response) time.Duration {
	const maxWait = 24 * time.Hour
	value := answer.Header.Get("Retry-After")
	if at, err := http.ParseTime(value); err == nil {
		return min(max(time.Until(at), 0), maxWait)
	}
	seconds, _ := strconv.ParseUint(value, 10, 31)
	return min(time.Duration(seconds)*time.Second, maxWait)
}

const (
	// messageBytes is the size of each message, which is padded. Push services should take 4,096 (RFC 8030, 7.2), but
	// Mozilla's takes 2,744 for Firefox on Android (autopush-rs, docs/src/http.md).
	messageBytes = 2700
	// textBytes are left of it after the header, the delimiter and the tag of the encryption (RFC 8291, 4).
	textBytes = messageBytes - 86 - 1 - 16
)

// fit returns a notice as JSON, with as much of its body and title as a message has room for.
func (n pushed) fit() ([]byte, error) {
	for {
		text, err := json.Marshal(n)
		if err != nil {
			return text, err
		}
		if len(text) <= textBytes {
			return text, nil
		}
		longer := &n.Body
		if len(n.Title) > len(n.Body) {
			longer = &n.Title
		}
		letters := []rune(*longer)
		if len(letters) < 8 {
			return nil, fmt.Errorf("%w: its link is too long", errRefused)
		}
		*longer = string(letters[:len(letters)*3/4]) + "…"
	}
}

// stay follows no redirects: they could lead into the shop's own network.
func stay(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// send sends a notice that is of use for a while.
func (p *Push) send(
	ctx context.Context, keys *store.Keys, sender string, device *webpush.Subscription, n *pushed, life time.Duration,
) error {
	text, err := n.fit()
	if err != nil {
		return err
	}
	browser := *cmp.Or(p.HTTP, http.DefaultClient)
	browser.CheckRedirect = stay
	private, public := keys.Push()
	answer, err := webpush.SendNotificationWithContext(ctx, text, device, &webpush.Options{
		HTTPClient: &browser, Subscriber: sender, TTL: int(life.Seconds()), RecordSize: messageBytes,
		Urgency: webpush.UrgencyHigh, VAPIDPublicKey: public, VAPIDPrivateKey: private,
	})
	if failed, is := errors.AsType[*url.Error](err); is {
		return failed.Err // without the device's address
	}
	if err != nil {
		return err
	}
	_ = answer.Body.Close()
	switch status := answer.StatusCode; {
	case status < http.StatusMultipleChoices:
		return nil
	case status == http.StatusNotFound || status == http.StatusGone:
		return errDeviceGone
	case status == http.StatusTooManyRequests || status == http.StatusRequestTimeout ||
		status >= http.StatusInternalServerError:
		if wait := retryAfter(answer); wait > 0 {
			return &busyError{wait}
		}
		return fmt.Errorf("the push service answered %s", answer.Status)
	}
	return fmt.Errorf("%w: %s", errRefused, answer.Status)
}
