package httpapi

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/client"
)

// withLimitedRoom creates a room before its draw. It does not wait until the nodes' views show the limit.
func (h *harness) withLimitedRoom(perAddress int) {
	h.t.Helper()
	h.withRoom("opening", func(s *client.RoomSettings) {
		s.Mode, s.OpensAt, s.Lanes = "random", ptr(time.Now().Add(time.Hour)), []client.RoomLane{{Lane: "members"}}
	})
	h.atNewestLevel()
	h.shows("opening", func(*client.Room) bool { return true })
	_, err := h.PatchRoom(h.ctx(), "opening", map[string]any{"max_per_address": perAddress})
	h.ok(err)
}

// counts waits until the room counts so many numbers.
func (h *harness) counts(numbers int) (a *client.RoomAddresses) {
	h.t.Helper()
	h.cluster.Wait("the counts of addresses", func() (bool, string) {
		var err error
		a, err = h.RoomAddresses(h.ctx(), "opening")
		h.ok(err)
		return a.Numbers == numbers, fmt.Sprintf("%+v", a)
	})
	return a
}

func TestPromiseOneAddressCannotTake3000Lots(t *testing.T) {
	const limit, senders, each = 200, 100, 30
	r := newRevolving(t, 3)
	r.withLimitedRoom(limit)
	join := func(node int, options ...client.Option) (*client.Visitor, error) {
		return r.From(node).JoinRoom(r.ctx(), "opening", client.JoinRequest{}, options...)
	}
	first, err := join(0, client.WithKey("first"))
	r.ok(err)
	var taken atomic.Int32
	var flood sync.WaitGroup
	for sender := range senders {
		flood.Go(func() {
			for range each {
				if _, err := join(sender); err == nil {
					taken.Add(1)
				} else if client.CodeOf(err) != client.CodeAddressLimit {
					t.Error(err)
				}
			}
		})
	}
	r.cluster.Wait("the first lots", func() (bool, string) { return taken.Load() > 0, "" })
	r.kill("opening")
	flood.Wait()
	if taken.Load() != limit-1 {
		t.Errorf("%d more lots, want %d", taken.Load(), limit-1)
	}
	for node := range r.urls {
		r.doors[node].Store(nil)
		r.cluster.Kill(node)
	}
	r.cluster.StartAll()
	for node := range r.urls {
		r.open(node)
		_, err := join(node)
		r.refused(err, client.CodeAddressLimit)
		if again, err := join(node, client.WithKey("first")); err != nil || again.Number != first.Number {
			t.Errorf("a retry at node %d: %+v, %v", node, again, err)
		}
	}
	if a := r.counts(limit); len(a.Addresses) != 1 || a.Addresses[0].Numbers != limit {
		t.Errorf("%+v", a)
	}
	r.shows("opening", func(room *client.Room) bool { return room.Lanes[0].Given == limit && room.MaxPerAddress == limit })
	r.cluster.WaitSame()
}

func TestWhichJoinsCountAsOneAddress(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.TrustedProxies = []string{"127.0.0.1"} })
	h.withLimitedRoom(1)
	const from, taken, refused = "X-Forwarded-For: ", http.StatusCreated, http.StatusConflict
	join := func(h *harness, want int, body string, headers ...string) {
		t.Helper()
		if r := h.raw("POST", "/v1/events/opening/room/visitors", body, append(headers, asJSON)...); r.status != want {
			t.Errorf("%s %s: %d %s", headers, body, r.status, r.body)
		}
	}
	for _, same := range [][2]string{
		{"192.0.2.1", "::ffff:192.0.2.1"},
		{"192.0.2.2:1", "203.0.113.9, 192.0.2.2:2"},
		{"2001:db8:0:1::1", "2001:db8:0:ff:ffff::2"},
		{"2001:db8:0:100::1", "[2001:db8:0:100::2]:443"},
	} {
		join(h, taken, `{}`, from+same[0])
		join(h, refused, `{}`, from+same[1])
	}
	join(h, refused, `{"buyer":"invented"}`, from+"192.0.2.1", "Idempotency-Key: moves")
	join(h, taken, `{"buyer":"invented"}`, from+"192.0.2.3", "Idempotency-Key: moves")
	for buyer, want := range map[string]int{"ann": taken, "": refused} {
		i, err := h.Invite(h.ctx(), "opening", client.InviteRequest{Lane: "members", Buyer: buyer})
		h.ok(err)
		join(h, want, fmt.Sprintf(`{"buyer":%q,"invitation":%q}`, buyer, i.Invitation), from+"192.0.2.1")
	}
	trustsNobody := harnessOf(t, h.cluster, 1)
	for range 2 {
		for _, unknown := range []string{"Via: 1.1 parterre-shop", from + "0.0.0.0", from + "10.0.0.7", from + "100.64.0.7"} {
			join(h, taken, `{}`, unknown)
		}
		join(trustsNobody, taken, `{}`, from+"192.0.2.1")
	}
	if a := h.counts(16); a.WithoutAddress != 10 || len(a.Addresses) != 0 {
		t.Errorf("%+v", a)
	}
	_, err := h.PatchRoom(h.ctx(), "opening", map[string]any{"max_per_address": -1})
	h.refusedField(err, "max_per_address")
	_, err = h.PatchRoom(h.ctx(), "opening", map[string]any{"max_per_address": nil})
	h.ok(err)
	join(h, taken, `{}`, from+"192.0.2.1")
	h.cluster.Stop(0)
	if !h.stores("members") || h.stores("192.0.2.") || h.stores("2001:db8") || h.stores("\x20\x01\x0d\xb8\x00") {
		t.Error("the data directory has an address, or cannot be searched")
	}
}

// stores reports whether a file of the first node has a text.
func (h *harness) stores(text string) (found bool) {
	dir := os.DirFS(h.cluster.Dir(0))
	h.ok(fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(dir, path)
		if err != nil {
			return err
		}
		found = found || bytes.Contains(content, []byte(text))
		return nil
	}))
	return found
}

func TestAnInvitationMayLeaveTheBuyerOfHoldsOpen(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening", func(s *client.RoomSettings) { s.Join = "invitation" })
	for buyer, anyBuyer := range map[string]bool{"ann": true, "bob": false} {
		i, err := h.Invite(h.ctx(), "opening", client.InviteRequest{Lane: "public", Buyer: buyer, AnyBuyer: anyBuyer})
		h.ok(err)
		if _, err = h.JoinRoom(h.ctx(), "opening", client.JoinRequest{Buyer: "eve", Invitation: i.Invitation}); err == nil {
			t.Errorf("another buyer has joined with the invitation of %s", buyer)
		}
		v, err := h.JoinRoom(h.ctx(), "opening", client.JoinRequest{Buyer: buyer, Invitation: i.Invitation})
		h.ok(err)
		pass := client.WithPass(h.entersWhenCalled("opening", v.Token).Pass)
		_, err = h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "cart", Selection: seats("A-1-1")}, pass)
		if anyBuyer {
			h.ok(err)
		} else {
			h.refused(err, "pass_borrowed")
		}
	}
}

// atLevel5 is a node of a cluster in which a member has an older release.
type atLevel5 struct{ Cluster }

func (atLevel5) FeatureLevel() cluster.FeatureLevel { return cluster.FeatureLevel{Level: 5} }

func TestNoInvitationIsSignedThatAnOlderNodeCannotRead(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Node = atLevel5{o.Node} })
	h.withRoom("opening", func(s *client.RoomSettings) { s.Join = "invitation" })
	r := h.raw("POST", "/v1/events/opening/room/invitations", `{"lane":"public","buyer":"ann","any_buyer":true}`, asJSON)
	if p := r.problem(t); p.Code != codeUpgradePending {
		t.Errorf("%+v", p)
	}
	_, err := h.Invite(h.ctx(), "opening", client.InviteRequest{Lane: "public", Buyer: "ann"})
	h.ok(err)
}
