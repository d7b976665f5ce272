package httpapi

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/pass"
	"github.com/parterre/parterre/httpapi/client"
)

func TestOnlyALaterBarrierServesARequest(t *testing.T) {
	var b sharedBarrier
	var crowd sync.WaitGroup
	sent := 0
	send := func(context.Context) error {
		sent++
		return nil
	}
	b.pass(time.Now(), func(context.Context) error {
		arrived := time.Now()
		for range 100 {
			crowd.Go(func() { b.pass(arrived, send) })
		}
		return nil
	})
	crowd.Wait()
	if sent != 1 {
		t.Errorf("a crowd that arrived during a barrier has sent %d more, want 1", sent)
	}
}

func TestStaleAndGarbledTextsShareTheirBarriers(t *testing.T) {
	h := newHarness(t, 1)
	h.withRoom("opening")
	h.opening("roomless")
	ofUnknownKey := func(event string, issued time.Time) string {
		token := pass.Token{Kind: pass.KindPass, Event: pass.EventHash(event), IssuedMillis: issued.UnixMilli()}
		text, err := pass.Ring{{Number: 99}}.Sign(nil, &token)
		h.ok(err)
		return string(text)
	}
	for _, c := range []struct{ age, interval time.Duration }{
		{0, catchUpInterval}, {time.Hour, recentBarrier}, {-time.Hour, recentBarrier},
	} {
		node := &replaying{Cluster: pausing{Node: h.cluster.Node(0)}}
		behind, began := newFaultyNode(t, Options{}, node), time.Now()
		hold := client.Operation{
			Op: client.OpHold, Event: "opening", Pass: ofUnknownKey("opening", began.Add(-c.age)),
			Body: client.HoldRequest{Selection: seats("A-1-1")},
		}
		outcomes, err := behind.Batch(h.ctx(), slices.Repeat([]client.Operation{hold}, 20))
		h.ok(err)
		for _, outcome := range outcomes {
			if want := problemKinds["pass_forged"].status; outcome.Status != want {
				t.Errorf("age %s: status %d, want %d", c.age, outcome.Status, want)
			}
			_, err = behind.Visitor(h.ctx(), "roomless", ofUnknownKey("roomless", began.Add(-c.age)))
			h.refused(err, codeUnknownRoom)
		}
		const events = 2
		if got, most := node.barriers.Load(), events*int32(1+time.Since(began)/c.interval); got > most {
			t.Errorf("age %s: %d barriers, want at most %d", c.age, got, most)
		}
	}
}

func TestRequestsForAMissingRoomShareTheirBarriers(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("roomless")
	node := &replaying{Cluster: pausing{Node: h.cluster.Node(0)}}
	behind, began := newFaultyNode(t, Options{}, node), time.Now()
	for range 50 {
		_, err := behind.Room(h.ctx(), "roomless")
		h.refused(err, codeUnknownRoom)
	}
	if got, most := node.barriers.Load(), int32(1+time.Since(began)/catchUpInterval); got > most {
		t.Errorf("%d barriers, want at most %d", got, most)
	}
}

func TestANodeThatLacksTheEventJudgesABuyerLikeAnyOtherNode(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	made, err := h.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: "jo"})
	h.ok(err)
	hold, err := h.with(made.Token).Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	event, err := h.Event(h.ctx(), "opening")
	h.ok(err)
	for _, c := range []struct {
		isCutOff         bool
		tooLong, allowed string
	}{{true, codeNoLeader, codeNoLeader}, {false, codeInvalid, ""}} {
		jo := func() *client.Client {
			node := &replaying{Cluster: pausing{Node: h.cluster.Node(0)}, isCutOff: c.isCutOff}
			return newFaultyNode(t, Options{}, node).with(made.Token)
		}
		_, err = jo().Extend(h.ctx(), "opening", hold.Hold, event.HoldTTLSeconds+1)
		h.answered(err, c.tooLong)
		_, err = jo().Extend(h.ctx(), "opening", hold.Hold, event.HoldTTLSeconds)
		h.answered(err, c.allowed)
		_, err = jo().Layout(h.ctx(), event.Chart)
		h.answered(err, c.allowed)
	}
}
