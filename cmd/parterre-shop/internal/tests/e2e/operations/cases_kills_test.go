//go:build peers

package operations

import (
	"net/url"
	"sync"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// buyEachCase lets one buyer do each thing that the comparison demands. Random buyers may miss one, above all on a slow
// machine, where most of them lose their holds.
func (s *storm) buyEachCase() {
	planner := s.core.As(s.makeKey("paula", "planner"))
	holdFor := func(seconds int) {
		_, err := planner.PatchEvent(s.t.Context(), shoptest.Event, client.Settings{HoldTTLSeconds: &seconds})
		e2e.Succeeds(s.t, err)
	}
	holdFor(3600)
	var buying sync.WaitGroup
	for name, do := range map[string]func(*someone){
		"transfer": func(b *someone) {
			b.use("schools")
			if number, _ := b.orderOnInvoice(); number != "" {
				b.transfer(number)
			}
		},
		"unpaid": func(b *someone) {
			b.use("schools")
			b.orderOnInvoice()
		},
		"exchange": func(b *someone) { // whose difference is not paid in time
			b.bank.Pay(b.checkOut(), fakestripe.Good)
			b.awaitTickets()
			if b.choose(3, b.order) {
				b.use("schools")
				b.orderOnInvoice()
			}
		},
		"gift": func(b *someone) {
			b.use("card0")
			b.use("fifth")
			b.checkOut()
			b.returnOne()
		},
		"owed": func(b *someone) {
			b.bank.Pay(b.checkOut(), fakestripe.Closed)
			b.returnOne()
		},
	} {
		buying.Go(func() {
			if b := (&someone{storm: s, name: name}); b.choose(2, "") {
				do(b)
			}
		})
	}
	buying.Wait()
	holdFor(holdSeconds)
}

// returnOne waits for the tickets, and returns one of them.
func (b *someone) returnOne() {
	if tickets := b.awaitTickets(); len(tickets) > 0 {
		b.ask(b.order+"/return", url.Values{"ticket": tickets[:1]})
	}
}
