package mailer

import (
	"context"
	"fmt"
	"net"
	"net/textproto"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// deliverToTheEnd tries a mail as a queue does, and returns its last step.
func (p *Post) deliverToTheEnd(t *testing.T, task *jobs.Task, to string) string {
	for {
		next, err := p.Deliver(t.Context(), task, "m", to, func(context.Context) (*mail.Msg, error) { return p.hello(to) })
		if err != nil || next.Step != "" {
			return next.Step
		}
		time.Sleep(next.Wait)
	}
}

func TestAnHourOfRefusalsCostsNoMailAndDoublesNone(t *testing.T) {
	const buyers = 6
	db := storetest.Open(t, storetest.Database(t))
	for name, refusal := range fakesmtp.Refusals {
		synctest.Test(t, func(t *testing.T) {
			box := &fakesmtp.Mailbox{}
			p := piped(t, box)
			p.Store = db
			box.Refuse(&refusal)
			var sending sync.WaitGroup
			for i := range buyers {
				task := &jobs.Task{}
				if i == 0 { // its five days end during the outage
					task.Tries = maxDeferrals - 1
				}
				sending.Go(func() { p.deliverToTheEnd(t, task, fmt.Sprint(i, "@buyer.test")) })
				time.Sleep(time.Hour / buyers)
			}
			if len(box.Mails()) > 0 || refusal.Code >= permanent && p.Server.RefusesShop() == nil {
				t.Errorf("%s: the shop does not pause", name)
			}
			box.Refuse(nil)
			sending.Wait()
			reached := map[string]bool{}
			for _, m := range box.Mails() {
				reached[m.To] = true
			}
			if len(reached) != buyers || len(box.Mails()) != buyers {
				t.Errorf("%s: %d mails reach %d of %d buyers", name, len(box.Mails()), len(reached), buyers)
			}
		})
	}
}

func TestAMailThatFailsAloneHoldsUpNoOtherAndEnds(t *testing.T) {
	const to = "anna@buyer.test"
	box, task := &fakesmtp.Mailbox{}, &jobs.Task{}
	o := newOffice(t, box, "smtp://")
	o.deliver(t.Context(), &jobs.Task{}, "ben@buyer.test")
	box.Set(fakesmtp.Suspicious)
	for range 2 * maxUnexplained {
		if next := o.deliver(t.Context(), task, to); next.Step != "" || !o.IsSending() {
			t.Fatalf("%+v, %v", next, o.Server.Trouble())
		}
	}
	task.Tries = maxDeferrals - 1
	if next := o.deliver(t.Context(), task, to); next.Step != jobs.Failed || o.refusal(to).ForGood {
		t.Errorf("%+v, %+v", next, o.refusal(to))
	}
}

func TestOnlyRefusalsOfMailboxesOutlastTheReview(t *testing.T) {
	const unknown, blamed = "unknown@buyer.test", "anna@buyer.test"
	o := newOffice(t, &fakesmtp.Mailbox{}, "smtp://")
	o.deliver(t.Context(), &jobs.Task{}, unknown)
	for name, r := range fakesmtp.Refusals {
		old := &Failure{Kind: Refused, Err: &textproto.Error{Code: r.Code, Msg: r.Text}, isOfText: r.Command == "DATA"}
		if err := o.Store.Tx(o.keepRefusal(blamed, old)); err != nil {
			t.Fatal(err)
		}
		if err := o.reviewRefusals(t.Context()); err != nil || o.refusal(blamed) != nil || o.refusal(unknown) == nil {
			t.Errorf("%s: %v, %+v, %+v", name, err, o.refusal(blamed), o.refusal(unknown))
		}
	}
}

func TestTheShopGreetsWithAFullName(t *testing.T) {
	for _, c := range []struct{ shop, local, want string }{
		{"https://Bühne.example:8443/shop", "192.0.2.1", "xn--bhne-0ra.example"},
		{"http://vm", "192.0.2.1", "[192.0.2.1]"},
		{"http://192.0.2.7", "2001:db8::1", "[IPv6:2001:db8::1]"},
	} {
		if got := greeting(c.shop, &net.TCPAddr{IP: net.ParseIP(c.local)}); got != c.want {
			t.Errorf("%s greets as %s, want %s", c.shop, got, c.want)
		}
	}
}

func TestOnlyALocalRelayNeedsNoTrustedCertificate(t *testing.T) {
	o := newOffice(t, &fakesmtp.Mailbox{}, "smtp://")
	o.Server.TLS.RootCAs = nil
	if next := o.deliver(t.Context(), &jobs.Task{}, "anna@buyer.test"); next.Step != jobs.Done {
		t.Error(o.Server.Trouble())
	}
	for address, want := range map[string]bool{
		"smtp://[::1]": true, "smtp://u:p@localhost:587": true, "smtp://u:p@localhost:2525": false,
		"smtps://localhost": false, "smtp://localhost.test": false, "smtp://192.0.2.1": false,
	} {
		if s, err := Dial(address); err != nil || s.TLS.InsecureSkipVerify != want {
			t.Errorf("%s: %v, want %t", address, err, want)
		}
	}
}

func TestOddAddressesHoldUpNoNewMail(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	synctest.Test(t, func(t *testing.T) {
		box := &fakesmtp.Mailbox{}
		p := piped(t, box)
		p.Store = db
		try := func(to string) string {
			write := func(context.Context) (*mail.Msg, error) { return p.hello(to) }
			next, _ := p.Deliver(t.Context(), &jobs.Task{}, "m", to, write)
			return next.Step
		}
		box.Refuse(new(fakesmtp.Refusals["RFC 5321, policy"])) // IONOS says this of an unknown address
		for i := range maxUnexplained {
			try(fmt.Sprint(i, "@odd.test"))
		}
		box.Refuse(nil)
		if try("anna@buyer.test") != jobs.Done || !p.IsSending() {
			t.Error("the next buyer's mail waits:", p.Server.Trouble())
		}
	})
}
