package newsletter

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// crash ends a shop at its n-th call to cluster or mail server: before the call, or before its answer arrives.
type crash struct {
	n          int
	isAnswered bool
	at         string // the call; "" = it was never made
}

func (c *crash) RoundTrip(r *http.Request) (*http.Response, error) {
	c.n--
	if c.n == 0 {
		c.at = r.Method + " " + r.URL.Path
		if c.isAnswered {
			if a, err := http.DefaultTransport.RoundTrip(r); err == nil {
				_ = a.Body.Close()
			}
		}
		runtime.Goexit()
	}
	return http.DefaultTransport.RoundTrip(r)
}

// mortal is a connection to the mail server. Its call is the end of a mail's text.
type mortal struct {
	net.Conn
	*crash
}

func (m mortal) Write(b []byte) (int, error) {
	if !bytes.HasSuffix(b, []byte("\r\n.\r\n")) {
		return m.Conn.Write(b)
	}
	m.n--
	if m.n == 0 {
		m.at = "mail"
		if m.isAnswered {
			_, _ = m.Conn.Write(b)
			_, _ = m.Read(make([]byte, 1))
		}
		_ = m.Close()
		runtime.Goexit()
	}
	return m.Conn.Write(b)
}

// world is what goes on while a shop crashes.
type world struct {
	t           *testing.T
	node, mails string // their addresses
	store       *store.Store
	box         *fakesmtp.Mailbox
}

// newWorld gives shoptest.Event a waiting room.
func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, node: shoptest.StartNode(t), box: &fakesmtp.Mailbox{}}
	w.store = storetest.Open(t, storetest.Database(t))
	mails, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	w.must(err)
	t.Cleanup(func() { _ = mails.Close() })
	go w.box.Serve(mails)
	w.mails = mails.Addr().String()
	core := w.shop(&crash{}).Post.Tickets.Catalog.Core
	_, err = core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"})
	w.must(err)
	poll.For(t, "the node to show the new room", func() bool {
		_, err = core.Room(t.Context(), shoptest.Event)
		return client.CodeOf(err) != client.CodeUnknownRoom
	})
	w.must(err)
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// shop returns a shop that may crash.
func (w *world) shop(c *crash) *Letters {
	w.t.Helper()
	core, err := client.New(client.Options{Endpoints: []string{w.node}, HTTP: &http.Client{Transport: c}, Attempts: 1})
	w.must(err)
	server, err := mailer.Dial("smtp://" + w.mails)
	w.must(err)
	server.Connect = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
		return mortal{conn, c}, err
	}
	log := slog.New(slog.DiscardHandler)
	tickets := &ticket.Maker{Catalog: &catalog.Catalog{Core: core}, URL: "https://shop.test", Zone: time.UTC}
	return &Letters{
		Post: &mailer.Post{Store: w.store, Tickets: tickets, From: "Shop <tickets@shop.test>", Server: server, Log: log},
		Log:  log,
	}
}

// send lets the leases of the open invitations end, and gives them to a new shop.
func (w *world) send(c *crash) {
	w.t.Helper()
	open, err := w.store.Texts(w.t.Context(), `update room_invitations set due = 1 where due is not null returning guest`)
	w.must(err)
	l := w.shop(c)
	var running sync.WaitGroup
	for _, guest := range open {
		running.Go(func() { l.Invitations().Run(w.t.Context(), guest) })
	}
	running.Wait()
	l.Post.Server.CloseIdle()
}

// The shop is killed before and after each call that sends an invitation. The guest gets it. Only a mail that the
// server has taken already comes again, with the same id and link.
func TestAnInvitationKilledAtEveryCall(t *testing.T) {
	w, killed := newWorld(t), ""
	staff := w.shop(&crash{})
	for run := 2; !t.Failed(); run++ {
		c, before := &crash{n: run / 2, isAnswered: run%2 == 1}, len(w.box.Mails())
		address := fmt.Sprintf("guest%d@buyer.test", run)
		_, err := staff.Invite(shoptest.Event, 0, []string{address}, "en")
		w.must(err)
		w.send(c)
		w.send(&crash{})

		sent, err := staff.Invited(t.Context(), shoptest.Event)
		w.must(err)
		if sent.Done != sent.Readers {
			t.Errorf("killed at %q: %d of %d invitations are done", c.at, sent.Done, sent.Readers)
		}
		mails := w.box.Mails()[before:]
		if want := 1 + store.Bit(c.at == "mail" && c.isAnswered); len(mails) != want {
			t.Fatalf("killed at %q: %d mails came, want %d", c.at, len(mails), want)
		}
		for _, m := range mails {
			if m.To != address || m.ID != mails[0].ID || m.Text != mails[0].Text || !strings.Contains(m.Text, "/guests/") {
				t.Errorf("killed at %q: %s got %s after %s: %s", c.at, m.To, m.ID, mails[0].ID, m.Text)
			}
		}
		killed += c.at + "\n"
		if c.at == "" {
			break
		}
	}
	for _, call := range []string{shoptest.Event + "\n", "/room\n", "mail\n"} {
		if !strings.Contains(killed, call) {
			t.Errorf("no kill at %s:\n%s", call, killed)
		}
	}
}

func TestAnUnsentInvitationEndsWithItsRoom(t *testing.T) {
	w := newWorld(t)
	staff := w.shop(&crash{})
	_, err := staff.Invite(shoptest.Event, 0, []string{"mia@buyer.test"}, "en")
	w.must(err)
	shoptest.ReplaceRoom(t, staff.Post.Tickets.Catalog.Core, shoptest.Event, client.RoomSettings{Mode: "fifo"})
	w.send(&crash{})
	sent, err := staff.Invited(t.Context(), shoptest.Event)
	w.must(err)
	if mails := w.box.Mails(); len(mails) > 0 || sent.Readers > 0 {
		t.Errorf("%d mails came, and the new room counts %d guests", len(mails), sent.Readers)
	}
}

func TestAGuestOfAnEarlierVersionIsNotInvitedAgain(t *testing.T) {
	w := newWorld(t)
	staff := w.shop(&crash{})
	invites := func(want int, addresses ...string) {
		t.Helper()
		got, err := staff.Invite(shoptest.Event, 0, addresses, "en")
		w.must(err)
		if got != want {
			t.Errorf("%q: %d invitations, want %d", addresses, got, want)
		}
	}

	invites(1, "tom.k@pm.me", "tomk@proton.me")
	earlier := w.store.HashCode("guest " + shoptest.Event + " tom.k@pm.me")
	w.must(w.store.ExecTx(`update room_invitations set guest = $1`, base64.RawURLEncoding.EncodeToString(earlier[:18])))
	invites(0, "tom.k@pm.me", "Tom.K+1@pm.me")
}
