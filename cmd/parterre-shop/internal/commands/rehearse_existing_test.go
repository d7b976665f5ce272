package commands

import (
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/sandbox"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// rehearsalIn returns the rehearsal of a few visitors in a shop that exists. Its payment provider is at an address.
func rehearsalIn(t *testing.T, s *e2e.Street, provider string) (*sandbox.Rehearsal, *strings.Builder) {
	t.Helper()
	r := &sandbox.Rehearsal{Replay: &sandbox.Replay{Stage: &sandbox.Stage{}, Speed: 60}, Existing: s.Shop}
	r.Crowd = replay.Crowd{PerPlace: 0.03, Minutes: 5}
	r.Addresses = []string{"", strings.TrimPrefix(provider, "http://")}
	said := &strings.Builder{}
	r.Bank, r.Box, r.Core, r.Std.Out, r.Limits = s.Bank, s.Box, s.Core, said, replay.DefaultBudgets()
	for step := range r.Limits { // how busy this machine is, is not tested
		r.Limits[step] = e2e.Patience
	}
	var err error
	if r.Copied, err = replay.ReadCopy(t.Context(), r.Core, shoptest.Event); err != nil {
		t.Fatal(err)
	}
	err = r.MakeTrace(t.Context())
	t.Cleanup(func() { _ = os.Remove(r.Trace) })
	if err != nil {
		t.Fatal(err)
	}
	return r, said
}

func TestARehearsalSellsAnUnsoldEventInAShopThatExists(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		c.Returns, c.AddressHeader = 0, replay.AddressHeader
		c.Provider.(*stripe.Client).Secret = "sk_test_demo" // as in the manual
	})
	r, said := rehearsalIn(t, s, s.Provider.(*stripe.Client).URL)
	err := r.PlayInExisting(t.Context(), r.Stage)
	if err != nil && !strings.HasPrefix(err.Error(), "this would have broken") { // as it may on a busy machine
		t.Fatal(err)
	}
	t.Log(said)
	for _, want := range []string{"agree, purchase by purchase", "gates are NOT rehearsed", "Sold: "} {
		if !strings.Contains(said.String(), want) {
			t.Errorf("the report does not say %q", want)
		}
	}
	if err == nil && !strings.HasSuffix(said.String(), "The gates were not rehearsed.\n") {
		t.Error("the verdict does not name the gates")
	}
	if err := r.PlayInExisting(t.Context(), r.Stage); err == nil || !strings.Contains(err.Error(), "it may be real") {
		t.Errorf("an event with sales was not refused: %v", err)
	}
}

func TestARehearsalBuysNoOfferedTicket(t *testing.T) {
	s := e2e.Open(t)
	s.SellAndOffer(t)
	r, _ := rehearsalIn(t, s, s.Provider.(*stripe.Client).URL)
	if err := r.PlayInExisting(t.Context(), r.Stage); err == nil || !strings.Contains(err.Error(), "it may be real") {
		t.Errorf("an event with an offered ticket was not refused: %v", err)
	}
}

func TestARehearsalPaysWithNoOtherProvider(t *testing.T) {
	s := e2e.Open(t)
	own := fakestripe.New()
	server := httptest.NewServer(own)
	defer server.Close()
	r, said := rehearsalIn(t, s, server.URL)
	r.Bank = own
	err := r.PlayInExisting(t.Context(), r.Stage)
	if err == nil || !strings.Contains(err.Error(), "the shop runs with --stripe "+server.URL) {
		t.Errorf("the rehearsal did not end at its first buyer: %v", err)
	}
	if !strings.Contains(said.String(), "payment provider is "+server.URL) {
		t.Errorf("the provider's address is missing: %s", said)
	}
	books := s.Bank.Books()
	for purchase, money := range books {
		if money != (fakestripe.Money{}) {
			t.Errorf("%s: the shop's provider has %+v", purchase, money)
		}
	}
	places, err := s.Core.Availability(t.Context(), shoptest.Event, client.Strong())
	if err != nil || places.Total.Sold+places.Total.Held > 0 || len(books) != 1 {
		t.Errorf("%d payments were begun; %+v, %v", len(books), places, err)
	}
}

func TestARehearsalEndsIfTheShopSellsInAnotherCluster(t *testing.T) {
	s := e2e.Open(t)
	r, _ := rehearsalIn(t, s, s.Provider.(*stripe.Client).URL)
	other, err := client.New(client.Options{Endpoints: []string{shoptest.StartSecondNode(t)}})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	r.Core = other
	if err := r.PlayInExisting(t.Context(), r.Stage); err == nil || !strings.Contains(err.Error(), "another cluster") {
		t.Errorf("the rehearsal did not end at its first buyer: %v", err)
	}
}
