package httpapi

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// buyer returns a client with a buyer token for the event opening.
func (h *harness) buyer(name string, places uint16) *client.Client {
	h.t.Helper()
	return h.with(h.buyerToken(name, places))
}

func (h *harness) buyerToken(name string, places uint16) string {
	h.t.Helper()
	node := h.cluster.Node(0)
	token := access.BuyerToken{
		Event: []byte("opening"), Buyer: []byte(name), Places: places, ExpiresMillis: time.Now().Add(time.Hour).UnixMilli(),
	}
	text, err := node.Access().SignBuyer(token, time.Now().UnixMilli())
	if err != nil {
		_, err = node.RotateTokenKeys(h.ctx())
		h.ok(err)
		text, err = node.Access().SignBuyer(token, time.Now().UnixMilli())
	}
	h.ok(err)
	return text
}

func withUnpaid(perBuyer, perAddress int) func(*Options) {
	return func(o *Options) { o.Limits.UnpaidPerBuyer, o.Limits.UnpaidPerAddress = perBuyer, perAddress }
}

func floor(places int) client.Selection {
	return client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: places}}}
}

func TestPlacesCountUntilTheirHoldEnds(t *testing.T) {
	var ahead atomic.Int64
	h := newHarness(t, 2, withUnpaid(4, 0), func(o *Options) {
		o.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	})
	h.opening("opening")
	seller := h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}}))
	buyer := h.buyer("b-1", 0)
	full := func() string { // holds four places, and is refused a fifth
		t.Helper()
		hold, err := buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(4)})
		h.ok(err)
		_, err = buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(1)})
		p := h.refused(err, codeTooManyHolds)
		if p.RetryAfterSeconds < 1 || p.RetryAfterSeconds > 30 || len(p.Errors) != 1 || p.Errors[0].Field != "buyer" {
			t.Fatalf("%+v", p)
		}
		ahead.Add(int64(time.Second)) // holds are looked up once a second
		return hold.Hold
	}
	h.ok(buyer.Release(h.ctx(), "opening", full()))
	h.ok(seller.Release(h.ctx(), "opening", full()))
	_, err := seller.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: full()})
	h.ok(err)
	hold := full()
	_, err = buyer.Change(h.ctx(), "opening", hold, client.ChangeRequest{Remove: ptr(floor(3))})
	h.ok(err)
	_, err = buyer.Change(h.ctx(), "opening", hold, client.ChangeRequest{Add: ptr(floor(4))})
	h.refused(err, codeTooManyHolds)
	_, err = buyer.Change(h.ctx(), "opening", hold, client.ChangeRequest{Add: ptr(floor(3))})
	h.ok(err)
}

func TestARepeatedHoldCountsOnce(t *testing.T) {
	h := newHarness(t, 1, withUnpaid(4, 4))
	h.opening("opening")
	buyer := h.buyer("b-1", 0)
	for range 3 {
		_, err := buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(4)}, client.WithKey("once"))
		h.ok(err)
	}
}

func TestARefusedHoldCountsNotAtAll(t *testing.T) {
	h := newHarness(t, 1, withUnpaid(4, 4))
	h.opening("opening")
	buyer := h.buyer("b-1", 0)
	for range 3 {
		_, err := buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1", "A-1-2", "A-9-9")})
		h.refused(err, client.CodeUnknownSeat)
	}
	_, err := buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(4)})
	h.ok(err)
	_, err = buyer.Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(5)})
	h.refusedField(err, "buyer")
}

func TestATokenMayAllowItsBuyerMore(t *testing.T) {
	h := newHarness(t, 1, withUnpaid(4, 0))
	h.opening("opening")
	_, err := h.buyer("group", 8).Hold(h.ctx(), "opening", client.HoldRequest{Selection: floor(8)})
	h.ok(err)
}

func TestUnpaidPlacesTakeABoundedAmountOfMemory(t *testing.T) {
	u, now := unpaidPlaces{byHolder: map[holder]*holderCount{}}, time.Unix(1_800_000_000, 0)
	add := func(buyer int, expires time.Time) {
		who := holder{"e", byBuyer, string(appendTicketNumber(nil, uint32(buyer)))}
		u.add(&unpaidHold{places: 1, expiresAtMilli: expires.UnixMilli(), holders: []holder{who}}, now)
	}
	for i := range 4 * firstSweep {
		add(i, now)
	}
	if u.holds > firstSweep || len(u.byHolder) != u.holds {
		t.Errorf("%d holds of %d buyers are counted that have all expired", u.holds, len(u.byHolder))
	}
	for i := range maxUnpaidHolds + firstSweep {
		add(i%firstSweep, now.Add(time.Hour))
	}
	if u.holds > maxUnpaidHolds {
		t.Errorf("%d holds are counted", u.holds)
	}
}

func TestEachKeyHasARateOfItsOwn(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Limits.KeyRate = Rate{PerSecond: 1e-6, Burst: 3} })
	h.opening("opening")
	one := h.key(access.Key{Name: "one", Roles: []string{"seller"}})
	other := h.with(h.key(access.Key{Name: "other", Roles: []string{"seller"}}))
	_, err := h.with(one).Event(h.ctx(), "opening")
	h.ok(err)
	outcomes, err := h.with(one).Batch(h.ctx(), []client.Operation{
		{Op: "hold", Event: "opening", Body: client.HoldRequest{Selection: floor(1)}},
		{Op: "hold", Event: "opening", Body: client.HoldRequest{Selection: floor(1)}},
	})
	h.ok(err)
	if len(outcomes) != 2 || outcomes[0].Status != http.StatusCreated {
		t.Fatalf("%+v", outcomes)
	}
	r := h.raw(http.MethodGet, "/v1/events/opening", "", "Authorization: Bearer "+one)
	if p := r.problem(t); p.Code != codeRateLimited || p.Errors[0].Field != "key" || r.header.Get("Retry-After") != "3600" ||
		!strings.HasPrefix(r.header.Get("RateLimit"), `"key";r=0`) {
		t.Errorf("%+v, %v", p, r.header)
	}
	_, err = other.Event(h.ctx(), "opening")
	h.ok(err)
}

// A refusal by one limit takes nothing from another, and says which it was.
func TestARefusalByTheAddressCostsTheBuyerNothing(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) {
		o.Limits.BuyerRate, o.Limits.BuyersAddressRate = Rate{1e-6, 2}, Rate{1e-6, 1}
		o.TrustedProxies = []string{"127.0.0.0/8"}
	})
	h.opening("opening")
	token := "Authorization: Bearer " + h.buyerToken("b-1", 0)
	from := func(address string) *reply {
		return h.raw(http.MethodGet, "/v1/events/opening", "", token, "X-Forwarded-For: 203.0.113.9, "+address)
	}
	if r := from("192.0.2.1"); r.status != http.StatusOK {
		t.Fatalf("%d %s", r.status, r.body)
	}
	for range 3 {
		if p := from("192.0.2.1").problem(t); p.Code != codeRateLimited || p.Errors[0].Field != "address" {
			t.Fatalf("%+v", p)
		}
	}
	if r := from("192.0.2.2"); r.status != http.StatusOK {
		t.Fatalf("%d %s", r.status, r.body)
	}
	if p := from("192.0.2.3").problem(t); p.Errors[0].Field != "buyer" {
		t.Fatalf("%+v", p)
	}
}

// All buyers behind an untrusted balancer, or behind a shop that does not forward addresses, share one address.
func TestBuyersBehindAnUnnamedProxyAreNotCountedByItsAddress(t *testing.T) {
	h := newHarness(t, 1, withUnpaid(0, 1), func(o *Options) { o.Limits.BuyersAddressRate = Rate{1e-6, 1} })
	h.opening("opening")
	const balancer, shop = "X-Forwarded-For: 192.0.2.1", "Via: 1.1 parterre-shop"
	for buyer, proxy := range map[string]string{"b-1": balancer, "b-2": balancer, "b-3": shop, "b-4": shop} {
		r := h.raw(http.MethodPost, "/v1/events/opening/holds", `{"areas":[{"area":"Floor","quantity":1}]}`, asJSON,
			"Authorization: Bearer "+h.buyerToken(buyer, 0), proxy)
		if r.status != http.StatusCreated {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}
}

func TestBuyersBehindAContainersGatewayAreNotCountedByItsAddress(t *testing.T) {
	h := newHarness(t, 1, withUnpaid(0, 1), func(o *Options) { o.TrustedProxies = []string{"127.0.0.1"} })
	h.opening("opening")
	for _, buyer := range []string{"b-1", "b-2"} {
		r := h.raw(http.MethodPost, "/v1/events/opening/holds", `{"areas":[{"area":"Floor","quantity":1}]}`, asJSON,
			"Authorization: Bearer "+h.buyerToken(buyer, 0), "X-Forwarded-For: 172.18.0.1")
		if r.status != http.StatusCreated {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}
}
