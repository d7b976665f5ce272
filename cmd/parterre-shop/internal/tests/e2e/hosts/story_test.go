//go:build story

package hosts

// This file has the plot of the story. The other files story_*.go have its parts, and its judge.

import (
	"context"
	"flag"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/club"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

// maxStorySize lets the hold of the club's last fan outlast the restore.
const maxStorySize = 20

var (
	storySize    = flag.Int("story-size", 1, "1 to 20; multiplies seats, members, imported tickets and idle events")
	storyRelease = flag.String("story-release", "",
		"1.0.0 lets the hosts begin with that release's package; without it, today's nodes begin at its feature level")
)

// story is a platform on three hosts, with its organisers.
type story struct {
	*platform
	relay *platformRelay

	tour     *tour
	festival *festival
	tout     *tout
	club     *club.Club
	theatre  *theatre
	cinemas  *cinemas
	// organisers has the owners of all events, and readers has them and a partner.
	organisers, readers []*organiser
}

func TestTheStoryOfAPlatform(t *testing.T) {
	if *storySize < 1 || *storySize > maxStorySize {
		t.Fatalf("-story-size is %d, want 1 to %d", *storySize, maxStorySize)
	}
	if *storyRelease != "" && *storyRelease != firstRelease {
		t.Fatalf("-story-release is %q, but the story can begin only with %s", *storyRelease, firstRelease)
	}

	testhosts.Run(t, func(lab *testhosts.Lab) {
		s := &story{platform: newPlatform(t, lab)}
		if *storyRelease == "" {
			t.Logf("NOT FROM A RELEASE: today's programs begin at feature level %d. SOAK=story begins with 1.0.0", firstLevel)
		}

		s.chapter("three hosts are set up", s.setUp)
		s.chapter("the organisers arrive", s.welcomeOrganisers)
		s.chapter("the first night, and the upgrade", s.upgradeDuringANight)
		s.chapter("the second night, and lost leaders", s.loseLeadersDuringANight)
		s.chapter("the nights are checked", s.checkNights)

		var lost *loss
		s.chapter("all three hosts are lost", func() { lost = s.loseCluster() })
		s.chapter("the restore", func() { s.restoreAfter(lost) })
		s.chapter("the sales go on", func() { s.sellAfter(lost) })
		s.chapter("the judgement", func() { s.judge(lost) })
	})
}

// chapter plays a part of the story, and prints how long it took.
func (s *story) chapter(name string, play func()) {
	s.t.Helper()
	began := time.Now()
	play()
	s.t.Logf("== %s: %s", name, time.Since(began).Round(100*time.Millisecond))
}

func (s *story) welcomeOrganisers() {
	size := *storySize
	promoter := s.addOrganiser("tour", "tour:*", []string{"planner", "seller", "gate"}, "open", "fans", "card")
	fc := s.addOrganiser("fc", "fc:*", []string{"planner", "box_office", "gate"})
	house := s.addOrganiser("theatre", "theatre:*", []string{"planner", "box_office", "gate"})
	chain := s.addOrganiser("cinema", "cinema-*", []string{"planner", "seller"})
	s.tour = s.planTour(promoter, 1_000*size)
	s.organisers = []*organiser{promoter, fc, house, chain}
	s.readers = []*organiser{promoter, fc, house, chain, s.tour.agency}

	s.relay = s.startRelay(s.readers)
	for _, o := range s.readers {
		o.feed.follow()
	}

	s.cinemas = s.openCinemas(chain, 200*size)
	s.theatre = s.openTheatre(house, 20*size)
	s.tout = s.inviteTout(promoter, s.tour.agency, fc)
	s.festival = s.openFestival(promoter)

	members := club.Size{Members: 120 * size, Matches: min(1+size, 19), Offers: 40 * size}
	s.club = club.New(s.t, fc.api, s.programOf(fc), "fc", members)
	s.club.SellSeason()
}

// awaitSales waits until the theatre's shop and the festival's shops have each sold again.
func (s *story) awaitSales() {
	s.festival.awaitSales()
	s.theatre.awaitSales()
}

// upgradeDuringANight follows the guide on upgrades.
func (s *story) upgradeDuringANight() {
	s.installPackage(append([]*testhosts.Host{s.theatre.shop.host}, s.hosts...)...)
	s.theatre.startSelling()
	s.festival.startSelling()
	s.awaitSales()

	// Only the events of a snapshot start asleep.
	for i := range s.hosts {
		e2e.Succeeds(s.t, s.operator.At(i).Snapshot(s.t.Context()))
	}
	night := s.tour.beginNight()

	s.must(night.nextPhase())
	restartNode(s.hosts[0])
	s.club.AddMatches()
	s.club.Sync()

	s.must(night.nextPhase())
	restartNode(s.hosts[1])
	s.awaitSales()
	s.cinemas.wakeSome()
	restartNode(s.hosts[2])
	s.festival.noteUpgrade()
	s.cinemas.wantAsleep("after the upgrade", s.cinemas.woken)
	s.relay.upgrade()
	s.theatre.shop.restart()

	s.must(night.nextPhase())
	s.raiseLevel()
	s.must(night.end())

	s.tout.passTicketsOn()
	s.tout.tryToGetMore("after the upgrade")
}

// loseLeadersDuringANight switches a leader's host off in the derby's resales, and another in the tour's presales.
func (s *story) loseLeadersDuringANight() {
	s.club.PassCardOn()
	s.club.Sync()
	s.club.SellOutDerby()
	s.club.OpenExchange()
	night := s.tour.beginNight()

	s.must(night.nextPhase())
	var off *testhosts.Host
	s.club.Resell(func(ctx context.Context) (err error) {
		off, err = s.killLeader(ctx, s.club.Derby())
		return err
	})
	s.boot(off)

	s.must(night.nextPhase())
	off, err := s.killLeader(s.t.Context(), night.event)
	s.must(err)
	s.awaitSales()
	s.cinemas.wakeSome()
	s.tout.tryToGetMore("without the leader")

	s.must(night.nextPhase())
	s.boot(off)
	s.must(night.end())
	s.club.ReadRefunds()
}

func (s *story) checkNights() {
	s.festival.stopSelling()
	s.festival.decideKeptPayments()
	s.theatre.stopSelling()
	s.tour.check()
}

// sellAfter ends the pause that follows a restore, and makes up for the lost sales.
func (s *story) sellAfter(lost *loss) {
	s.cinemas.wantAsleep("after the restore", 0)
	s.tout.tryDuringThePause()
	s.tout.offerAfresh()
	s.club.FollowFeedFromNow()
	s.club.WantRestoredHoldRefused()
	s.club.CloseExchange()
	for _, o := range s.organisers {
		o.reopen()
	}
	// A show stays awake if one log entry has both its new state and another command, such as the relay's strong read.
	s.cinemas.wantAsleep("on sale again", len(s.cinemas.shows)/10)

	s.festival.sellAgain(lost.payments)
	s.festival.sellOnceEach()
	s.festival.tryToGetMore("after the restore")
	s.theatre.sellOnce()
	s.cinemas.sellLastSeats()
	s.tout.tryToGetMore("after the restore")
	s.tout.resellOffer()

	s.club.SyncIdle()
	s.club.SyncIdleAfresh()
}
