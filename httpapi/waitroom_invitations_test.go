package httpapi

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/waitroom/pass"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

// invitedRoom is a room for invited visitors, in a cluster whose time the test moves forward.
type invitedRoom struct {
	*harness
	start       time.Time
	laterMillis atomic.Int64
}

// newInvitedRoom makes a room that opens after some hours; 0 = it has no opening time.
func newInvitedRoom(t *testing.T, opensHours int) *invitedRoom {
	r := &invitedRoom{start: time.Now().Truncate(time.Second)}
	r.harness = harnessOf(t, clustertest.Start(t, 1, clustertest.Configure(func(_ int, c *cluster.Config) {
		c.ClockMillis = func() int64 { return time.Now().UnixMilli() + r.laterMillis.Load() }
		c.Uptime = func() time.Duration {
			return time.Since(r.start) + time.Duration(r.laterMillis.Load())*time.Millisecond
		}
	})), 1)
	r.atNewestLevel()
	r.withRoom("opening", func(s *client.RoomSettings) {
		s.Join = "invitation"
		if opensHours > 0 {
			s.OpensAt = new(r.hour(opensHours))
		}
	})

	return r
}

func (r *invitedRoom) hour(n int) time.Time { return r.start.Add(time.Duration(n) * time.Hour) }

// goTo moves the cluster's time to a moment after that hour, and waits until the room is in that phase.
func (r *invitedRoom) goTo(hour int, phase string) {
	r.t.Helper()
	r.laterMillis.Store((time.Duration(hour) * time.Hour).Milliseconds())
	r.shows("opening", func(room *client.Room) bool { return room.Phase == phase })
}

func (r *invitedRoom) set(name string, value any) {
	r.t.Helper()
	_, err := r.PatchRoom(r.ctx(), "opening", map[string]any{name: value})
	r.ok(err)
}

// invite returns an invitation for some hours, which must expire in the hour that is named; 0 = the default life.
func (r *invitedRoom) invite(lifeHours, expiresHour int) string {
	r.t.Helper()
	i, err := r.Invite(r.ctx(), "opening", client.InviteRequest{Lane: "public", LifeSeconds: lifeHours * 3600})
	r.ok(err)
	if i.ExpiresAt.Before(r.hour(expiresHour)) || !i.ExpiresAt.Before(r.hour(expiresHour+1)) {
		r.t.Fatalf("it expires after %s, want %d hours", i.ExpiresAt.Sub(r.start), expiresHour)
	}

	return i.Invitation
}

func (r *invitedRoom) join(invitation string) error {
	return second(r.JoinRoom(r.ctx(), "opening", client.JoinRequest{Invitation: invitation}))
}

// rotateTwice gives the room a chance to drop the key that has signed so far.
func (r *invitedRoom) rotateTwice() {
	r.t.Helper()
	r.ok(second(r.RotateRoomKeys(r.ctx(), "opening")))
	r.ok(second(r.RotateRoomKeys(r.ctx(), "opening")))
}

func TestAnInvitationsLifeCountsFromTheOpening(t *testing.T) {
	const opens = 40 * 24 // later than the longest life that a token can name
	r := newInvitedRoom(t, opens)
	usual, short := r.invite(0, opens+24), r.invite(2, opens+2)
	ofRelease, err := r.ring("opening").Sign(nil, &pass.Token{
		Kind: pass.KindInvitation, Event: pass.EventHash("opening"), IssuedMillis: r.start.UnixMilli(),
		LifeSeconds: 7200,
	})
	r.ok(err)
	r.rotateTwice()

	r.goTo(opens-1, "pre_queue")
	r.rotateTwice()
	r.ok(r.join(short))

	r.goTo(opens+1, "selling")
	r.rotateTwice()
	r.ok(r.join(short))
	r.ok(r.join(string(ofRelease)))
	r.refused(r.join(forged(short)), "invitation_forged")

	r.goTo(opens+3, "selling")
	r.refused(r.join(string(ofRelease)), codeInvitationExpired)
	r.refused(r.join(short), codeInvitationExpired)
	r.ok(r.join(usual))

	r.goTo(opens+25, "selling")
	r.refused(r.join(usual), codeInvitationExpired)
}

func TestAnInvitationWaitsForASaleThatOpensAfterItsRoom(t *testing.T) {
	r := newInvitedRoom(t, 1)
	beforePostponement := r.invite(0, 1+24)
	r.ok(second(r.PatchEvent(r.ctx(), "opening", client.Settings{SaleOpensAt: new(r.hour(72))})))
	poll.For(t, "an invitation that ends a day after the sale's start", func() bool {
		i, err := r.Invite(r.ctx(), "opening", client.InviteRequest{Lane: "public"})
		return err == nil && i.ExpiresAt.Equal(r.hour(72+24))
	})
	invitations := []string{beforePostponement, r.invite(0, 72+24)}

	for _, step := range []struct {
		hour  int
		phase string
	}{{71, "sale_not_open"}, {72, "selling"}, {95, "selling"}} {
		r.goTo(step.hour, step.phase)
		r.rotateTwice()
		for _, invitation := range invitations {
			r.ok(r.join(invitation))
		}
	}

	r.goTo(97, "selling")
	for _, invitation := range invitations {
		r.refused(r.join(invitation), codeInvitationExpired)
	}
}

func TestAVisitorWhoIsAdmittedBeforeTheSaleEndsNoInvitation(t *testing.T) {
	r := newInvitedRoom(t, 1)
	invitation := r.invite(0, 1+24)
	r.ok(second(r.PatchEvent(r.ctx(), "opening", client.Settings{SaleOpensAt: new(r.hour(72))})))
	r.goTo(30, "sale_not_open")
	r.ok(r.join(invitation))
	r.ok(second(r.AdmitToRoom(r.ctx(), "opening", 1)))
	r.shows("opening", func(room *client.Room) bool { return room.Called > 0 })

	r.goTo(73, "selling")
	r.ok(r.join(invitation))
}

func TestAPauseRevivesNoInvitation(t *testing.T) {
	r := newInvitedRoom(t, 1)
	invitation := r.invite(2, 3)
	r.goTo(1, "selling")
	r.ok(r.join(invitation))
	r.goTo(4, "selling")
	r.refused(r.join(invitation), codeInvitationExpired)

	r.ok(second(r.PauseRoom(r.ctx(), "opening")))
	r.goTo(10, "paused")
	r.refused(r.join(invitation), codeInvitationExpired)
	r.ok(second(r.ResumeRoom(r.ctx(), "opening")))
	r.goTo(11, "selling")
	r.refused(r.join(invitation), codeInvitationExpired)
}

func TestOnlyASignedNameBlamesAnotherCluster(t *testing.T) {
	r := newInvitedRoom(t, 0)
	const nameAt = 57 // a letter of the text that encodes only bits of the cluster's name
	damaged := []byte(r.invite(2, 2))
	if damaged[nameAt] == 'B' {
		damaged[nameAt] = 'C'
	} else {
		damaged[nameAt] = 'B'
	}

	if p := r.refused(r.join(string(damaged)), "invitation_forged"); strings.Contains(p.Detail, "another cluster") {
		t.Error(p.Detail)
	}
}

func TestAnInvitationFollowsAnOpeningThatMoves(t *testing.T) {
	for name, opens := range map[string]int{"later": 100, "earlier": 10} {
		t.Run(name, func(t *testing.T) {
			r := newInvitedRoom(t, 72)
			invitation := r.invite(2, 74)
			r.set("opens_at", r.hour(opens))

			r.goTo(opens+1, "selling")
			r.ok(r.join(invitation))
			r.goTo(opens+3, "selling")
			r.refused(r.join(invitation), codeInvitationExpired)
		})
	}
}

func TestAnInvitationSurvivesTheRemovalOfTheOpeningTime(t *testing.T) {
	r := newInvitedRoom(t, 72)
	invitation := r.invite(2, 74)
	r.goTo(50, "pre_queue")
	r.set("opens_at", nil)

	r.goTo(51, "selling")
	r.ok(r.join(invitation))
	r.goTo(53, "selling")
	r.refused(r.join(invitation), codeInvitationExpired)
}

func TestWithoutAnOpeningTimeAnInvitationWaitsForTheSale(t *testing.T) {
	r := newInvitedRoom(t, 0)
	r.ok(second(r.PatchEvent(r.ctx(), "opening", client.Settings{SaleOpensAt: new(r.hour(72))})))
	r.goTo(0, "sale_not_open")
	invitation := r.invite(2, 74)

	r.goTo(71, "sale_not_open")
	r.ok(r.join(invitation))
	r.goTo(72, "selling")
	r.goTo(73, "selling")
	r.ok(r.join(invitation))
	r.goTo(75, "selling")
	r.refused(r.join(invitation), codeInvitationExpired)
}

func TestInAnOpenRoomAnInvitationsLifeCountsFromItsSigning(t *testing.T) {
	r := newInvitedRoom(t, 0)
	r.goTo(10, "selling")
	invitation := r.invite(2, 12)

	r.goTo(11, "selling")
	r.ok(r.join(invitation))
	r.ok(second(r.PauseRoom(r.ctx(), "opening")))
	r.goTo(13, "paused")
	r.refused(r.join(invitation), codeInvitationExpired)
}

func TestALifeThatTheRoomCannotGrantIsRefused(t *testing.T) {
	const week = 7 * 24
	r := newInvitedRoom(t, 72)
	r.invite(24, 72+24)
	_, err := r.Invite(r.ctx(), "opening", client.InviteRequest{Lane: "public", LifeSeconds: 24*3600 + 1})
	r.refusedField(err, "life_seconds")

	r.set("token_life_seconds", week*3600)
	invitation := r.invite(week, 72+week)
	r.set("token_life_seconds", 60)
	r.rotateTwice()

	r.goTo(72, "selling")
	r.goTo(72+week-1, "selling")
	r.rotateTwice()
	r.ok(r.join(invitation))
}

func TestBelowItsLevelAPassNamesNoCluster(t *testing.T) {
	testlimits.Level.Store(uint32(feature.NamedPasses - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.NamedPasses-1 })
	h := harnessOf(t, c, 1)
	h.withRoom("opening")

	clusterOf := func(text string, kind pass.Kind) uint64 {
		p, err := h.ring("opening").Check(text, kind, pass.EventHash("opening"), time.Now().UnixMilli())
		h.ok(err)
		return p.Session >> sessionBits
	}
	token := h.joins("opening", "ann").Token
	inside := h.entersWhenCalled("opening", token)
	if clusterOf(token, pass.KindVisitor) == 0 || clusterOf(inside.Pass, pass.KindPass) != 0 {
		t.Error("want a token with a name, and a pass without one")
	}
}

func TestABuyerTokenSaysThatItEndsWithItsKey(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	keyEnds := time.Now().Add(time.Hour).Truncate(time.Second)
	shop := h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}, ExpiresAt: keyEnds}))

	token, err := shop.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: "ann", Seconds: 7200})
	h.ok(err)
	if !token.ExpiresAt.Equal(keyEnds) {
		t.Errorf("it expires at %s, and its key at %s", token.ExpiresAt, keyEnds)
	}
}
