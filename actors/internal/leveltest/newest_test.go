package leveltest

import (
	"flag"
	"testing"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/internal/testsleep"
)

var sleepEvery = flag.Uint64("sleep-every", 40, "put a replica's events to sleep after so many entries; 1 is slow")

func init() {
	addNewestFields = addFieldsOfLevel8
	afterEntry = putEventsToSleep
	orderSteps = append(orderSteps, weighted[func(*story, *purchase)]{15, feature.Offers, (*story).offer})
	stories = append(stories, weighted[func(*story)]{2, feature.Offers, (*story).deleteUnusedChart})
	settings = append(settings, weighted[seatmap.ConfigField]{1, feature.Offers, seatmap.FieldOffers})
}

// putEventsToSleep puts the leader's and the follower's events to sleep in turns.
func putEventsToSleep(l *log) {
	if l.index%*sleepEvery != 0 {
		return
	}

	sleepy := l.leader
	if l.index / *sleepEvery % 2 == 0 {
		sleepy = l.follower
	}
	for _, e := range sleepy.Events("", actors.MaxList) {
		testsleep.Now(e)
	}
}

func addFieldsOfLevel8(w *world, c *command.Command) {
	if w.level < feature.GuardedSteps {
		return
	}

	q := &c.Request
	if c.Pass.Buyer != 0 {
		c.Pass.AnyBuyer = w.chance(10)
	}
	if q.Account != "" && q.Retake {
		q.KeyAllotments = oneOf(w.dice, "", "agency", "open,ag*", "fans")
	}
	if q.Op == seatmap.OpMove {
		q.BoxOffice.Move.AcceptCategoryLoss = w.chance(60)
		q.BoxOffice.Move.AcceptAllotmentLoss = w.chance(80)
	}
}

// deleteUnusedChart makes a chart, and deletes it. The deletions of keepHouse seldom meet a chart without events.
func (s *story) deleteUnusedChart() {
	chart := *oneOf(s.dice, s.charts...)
	chart.Name = "unused"
	chart.Key = s.newKey()
	s.send("put chart", command.Command{Kind: command.KindPutChart, Chart: &chart})
	s.send("delete chart", command.Command{Kind: command.KindDeleteChart, Chart: &command.Chart{Name: chart.Name}})
}

// offer offers tickets, and lets a rival try to buy their places while the seller goes on using the order. It leaves no
// offer open, since that would keep the event from moving to another chart.
func (s *story) offer(p *purchase) {
	e := p.event
	if s.chance(70) {
		s.configure("take offers", e, seatmap.FieldOffers, seatmap.Config{Offers: true})
	}
	c := s.aboutOrder(p, seatmap.OpOffer)
	places, tickets := s.somePlaces(p, 3)
	c.Request.Tickets = sometimes(s.dice, 70, tickets)
	if !p.learn(s.send("offer", c)) {
		return
	}

	rival := &purchase{event: e, buyer: s.anyBuyer(), allotment: p.allotment}
	taking := seatmap.Request{Op: oneOf(s.dice, seatmap.OpHold, seatmap.OpSale), ID: s.newID(), Buyer: rival.buyer}
	taking.Add = places
	taking.BoxOffice = &seatmap.BoxOfficeRequest{Override: true, Allotments: []string{p.allotment}}
	taking.BoxOffice.NoResale = taking.Op == seatmap.OpSale && s.chance(20)
	if taking.Op == seatmap.OpSale && s.chance(20) {
		taking.BoxOffice.IfCancelled = []seatmap.ID{p.id}
		if s.chance(70) {
			p.learn(s.send("cancel offered tickets", toEvent(e.key, seatmap.Request{Op: seatmap.OpCancel, ID: p.id})))
		}
	}
	hasTaken := s.chance(70) && rival.learn(s.send("take offered places", toEvent(e.key, taking)))
	s.workOn(p, s.below(3))
	if hasTaken {
		s.workOn(rival, s.below(3))
	}

	if !p.learn(s.send("withdraw", toEvent(e.key, seatmap.Request{Op: seatmap.OpWithdraw, ID: p.id}))) {
		p.learn(s.send("cancel offered tickets", toEvent(e.key, seatmap.Request{Op: seatmap.OpCancel, ID: p.id})))
	}
}

// At the newest level, and on the way there, no replica halts, and a restored replica stays equal to the leader.
func TestReplicasAgreeAtTheNewestLevel(t *testing.T) {
	wanted := wantedSize()
	courses := func(seed uint64) course {
		if seed%2 == 0 {
			return course{feature.Newest, feature.Newest, 1}
		}
		entries := uint64(wanted.checkpoints * checkpointEntries)
		first := []uint8{feature.Newest - 1, feature.First}[seed/2%2]
		return course{first, feature.Newest, entries / 2 / uint64(feature.Newest-first)}
	}
	counts := eachLog(t, wanted.seeds/2, courses, func(_ *testing.T, l *log) {
		for range wanted.checkpoints {
			l.nextCheckpoint()
		}
	})

	for _, operation := range allOperations() {
		if counts[operationPrefix+operation]["ok"] == 0 {
			t.Errorf("no command %s has succeeded: let a story send it, from its feature level on", operation)
		}
	}
}

func allOperations() (words []string) {
	for op := range seatmap.Op(seatmap.Ops) {
		if op.Valid() {
			words = append(words, op.String())
		}
	}
	for op := range waitroom.Op(waitroom.Ops) {
		if op.Valid() {
			words = append(words, op.String())
		}
	}
	for kind := range command.Kind(command.Kinds) {
		if kind.Valid() && kind != command.KindEvent && kind != command.KindRoom {
			words = append(words, kind.String())
		}
	}
	return words
}
