package endurance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// errWrongAnswer marks an answer that no load excuses. After other errors a buyer tries again.
var errWrongAnswer = errors.New("a wrong answer")

// buyer is a well-behaved buyer who buys one place after another.
type buyer struct {
	name  string
	pause time.Duration
	buy   func(name string) error

	mu     sync.Mutex
	bought int
	failed error // of the latest purchase that failed
}

// startBuyers starts a buyer at the node, and another at the shop. stop ends them and closes their connections.
func (s *site) startBuyers() (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	api, browser := s.newAPI(), s.newBrowser(ctx)
	atNode := func(name string) error { return holdAndConfirm(ctx, api, name) }
	atShop := func(name string) error {
		_, err := browser.buy(name)
		return err
	}
	s.buyers = []*buyer{{name: "the node's buyer", pause: 250 * time.Millisecond, buy: atNode}}
	if s.shop {
		s.buyers = append(s.buyers, &buyer{name: "the shop's buyer", pause: 2 * time.Second, buy: atShop})
	}
	var all sync.WaitGroup
	for _, b := range s.buyers {
		all.Go(func() {
			if err := b.run(ctx); err != nil {
				s.t.Errorf("%s got %v", b.name, err)
			}
		})
	}
	stop = func() {
		cancel()
		all.Wait()
		api.Close()
		browser.http.CloseIdleConnections()
	}
	s.t.Cleanup(stop)
	return stop
}

// maxPurchases bounds a buyer's attempts, which take a quarter of a second or more.
const maxPurchases = 3_000

// run buys until ctx ends or an answer is wrong.
func (b *buyer) run(ctx context.Context) error {
	for i := range maxPurchases {
		err := b.buy(fmt.Sprint("buyer", i))
		if errors.Is(err, errWrongAnswer) {
			return err
		}
		b.mu.Lock()
		if err == nil {
			b.bought++
		} else {
			b.failed = err
		}
		b.mu.Unlock()
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(b.pause):
		}
	}
	return nil
}

func (b *buyer) progress() (bought int, failed error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bought, b.failed
}

// checkBuyers waits until each buyer has made a whole purchase from now on.
func (s *site) checkBuyers() {
	for _, b := range s.buyers {
		before, _ := b.progress()
		s.check(b.name+" cannot buy", patience, func() error {
			if bought, latest := b.progress(); bought < before+2 {
				return fmt.Errorf("%d purchases; the latest error: %v", bought-before, latest)
			}
			return nil
		})
	}
}

func holdAndConfirm(ctx context.Context, api *client.Client, name string) error {
	one := &client.BestAvailable{Quantity: 1}
	hold, err := api.Hold(ctx, shoptest.Event, client.HoldRequest{Buyer: name, BestAvailable: one})
	if err != nil {
		return judge(err)
	}
	if hold.Buyer != name || len(hold.Places) != 1 {
		return fmt.Errorf("%w: %s asked for one place, and got %+v", errWrongAnswer, name, hold)
	}
	order, err := api.Confirm(ctx, shoptest.Event, client.ConfirmRequest{Hold: hold.Hold, Reference: name})
	if err != nil {
		return judge(err)
	}
	sameSeat := len(order.Places) == 1 && order.Places[0].Seat == hold.Places[0].Seat
	if order.Hold != hold.Hold || order.Reference != name || !sameSeat {
		return fmt.Errorf("%w: %s confirmed %+v, and got %+v", errWrongAnswer, name, hold, order)
	}
	return nil
}

// judge marks a refusal as a wrong answer, unless it asks for patience.
func judge(err error) error {
	switch client.CodeOf(err) {
	case "", client.CodeOverloaded, client.CodeNoLeader, client.CodeOutcomeUnknown:
		return err
	}
	return fmt.Errorf("%w: %w", errWrongAnswer, err)
}

// browser visits the shop. It keeps no cookies, so each purchase is a new buyer's.
type browser struct {
	*site
	ctx  context.Context
	http *http.Client
}

func (s *site) newBrowser(ctx context.Context) *browser { return &browser{s, ctx, s.newHTTP()} }

const eventPage = "/e/" + shoptest.Event

var (
	purchaseID = regexp.MustCompile(`name="id" value="([^"]*)"`)
	orderPath  = regexp.MustCompile(`^/o/[^/?\s]+`)
	session    = regexp.MustCompile(`/pay/(cs_\w+)`)
	sentTo     = regexp.MustCompile(`(?s)(\w+)@buyer\.test.*/tickets\.pdf`)
)

func who(name string) url.Values { return url.Values{"name": {name}, "mail": {name + "@buyer.test"}} }

// choose puts a place into a cart, and returns the cart's path and the form that led to it.
func (b *browser) choose() (cart string, form url.Values, _ error) {
	id, err := b.find(eventPage, nil, purchaseID)
	if err != nil {
		return "", nil, err
	}
	form = url.Values{"id": {id}, "quantity": {"1"}}
	cart, err = b.find(eventPage, form, orderPath)
	return cart, form, err
}

// buy chooses a place and pays for it, and returns the path of the order.
func (b *browser) buy(name string) (string, error) {
	order, _, err := b.choose()
	if err != nil {
		return "", err
	}
	payment, err := b.find(order+"/checkout", who(name), session)
	if err != nil {
		return "", err
	}
	if !b.bank.Pay(payment, fakestripe.Good) {
		return "", fmt.Errorf("%w: %s cannot be paid", errWrongAnswer, payment)
	}
	if _, err := b.find(order+"/paid", nil, orderPath); err != nil {
		return "", err
	}
	owner, err := b.find(order, nil, sentTo)
	if err == nil && owner != name {
		err = fmt.Errorf("%w: %s sees the tickets of %s", errWrongAnswer, name, owner)
	}
	return order, err
}

// find repeats a request, as buyers do, until the answer's location or page matches. It returns the last submatch.
func (b *browser) find(path string, form url.Values, want *regexp.Regexp) (string, error) {
	const maxTries = 40
	var err error
	for range maxTries {
		var text string
		if text, err = b.ask(path, form); err == nil {
			if found := want.FindStringSubmatch(text); found != nil {
				return found[len(found)-1], nil
			}
			err = fmt.Errorf("%s does not show %s", path, want)
		}
		if b.ctx.Err() != nil {
			break
		}
		time.Sleep(250 * time.Millisecond)
	}
	return "", err
}

// ask sends a request, which is a GET if there is no form. It returns the answer's location, followed by its page.
func (b *browser) ask(path string, form url.Values) (string, error) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(b.ctx, method, b.shopURL+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", formMedia)

	answer, err := b.http.Do(request)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()

	page, err := io.ReadAll(answer.Body)
	if err != nil {
		return "", err
	}
	if answer.StatusCode >= http.StatusBadRequest {
		err = fmt.Errorf("%s: %s", path, answer.Status)
	}
	return answer.Header.Get("Location") + "\n" + string(page), err
}
