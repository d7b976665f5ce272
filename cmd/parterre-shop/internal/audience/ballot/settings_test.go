package ballot

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestSettingsNarrowAsABallotGoesOn(t *testing.T) {
	w := newWorld(t)
	move := func(opens, closes, draws time.Duration) error {
		to := w.ballot().Settings
		to.Opens, to.Closes, to.Draws = to.Opens.Add(opens), to.Closes.Add(closes), to.Draws.Add(draws)
		return w.save(saturday, to)
	}
	w.refused(move(7*day, 0, 0), "closes", "after it opens")
	w.refused(move(-2*day, -8*day, 0), "closes", "future")
	w.refused(move(0, 22*time.Hour+time.Second, 0), "draws", "2 hours")
	w.refused(move(0, 0, time.Since(draws)+28*day), "draws", "3 days")
	for _, hours := range []int{0, 25} {
		w.refused(w.save(friday, Settings{usual.Opens, usual.Closes, draws, hours, false}), "offer_hours", "1 to 24")
	}
	w.refused(w.Save(w.ctx, w.event(friday), usual, func(e string) bool { return e == friday }), "", "may not")
	w.ok(errors.Join(move(-day, -day, -time.Minute), w.Remove(w.ctx, w.ballot()), w.save(friday, usual)))

	w.enter(1, "buyer.example")
	w.refused(move(-time.Minute, 0, 0), "opens", "only move later")
	w.refused(move(0, -time.Minute, 0), "closes", "only move later")
	w.refused(move(0, 0, -time.Minute), "draws", "only move later")
	w.refused(w.save(friday, Settings{usual.Opens, usual.Closes, draws, 1, true}), "members_only", "everybody")
	w.refused(w.Remove(w.ctx, w.ballot()), "", "cannot be removed")
	w.ok(move(0, time.Minute, time.Minute))
	w.clock.Store(w.ballot().Closes.UnixMilli())
	w.refused(move(0, day, day), "", "just changed")
	w.at(w.ballot().Closes)
	w.refused(move(0, day, day), "closes", "cannot open again")
	w.ok(move(0, 0, time.Minute))
	w.clock.Store(w.ballot().Seals.UnixMilli())
	w.refused(move(0, 0, day), "", "sealed")
	w.at(w.ballot().Seals, usual.Closes) // the clock is set back
	w.refused(move(0, 0, day), "", "sealed")
	w.is("rounds", []any{w.record().Round, w.record().EarlierRounds}, "[1040 [1000 1020]]")
}

func TestABallotKeepsItsNameAndItsDates(t *testing.T) {
	w := newWorld(t)
	w.date("solo", "", nil)
	w.ok(w.save("solo", usual))
	w.date("second", got(shows.MakeShow(w.db, "solo", "renamed")), nil)
	got(w.core.PatchEvent(w.ctx, "solo", client.Settings{Name: new("Red Hour")}))
	w.ok(w.save("second", usual))
	b := got(w.Of(w.ctx, "second"))
	w.is("ballot", []any{b.Name, len(b.Dates)}, "[solo 2]")

	w.enter(1, "buyer.example")
	w.at(usual.Closes, draws)
	again := Settings{draws, draws.Add(day), draws.Add(2 * day), 1, false}
	w.refused(w.save(friday, again), "", "sealed")
	w.date("extra", "/blue-hour", nil)
	w.ok(w.save("extra", again))
	b = got(w.Of(w.ctx, "extra"))
	w.is("the ballot of a further date", []any{b.Name, b.Dates}, "[blue-hour-2 [extra]]")
}

func TestShowsThatCannotHaveABallot(t *testing.T) {
	w := newWorld(t)
	got(w.core.PutChart(w.ctx, "gala", client.Drawing(`{"categories": [{"key": "1"}, {"key": "empty"}],
		"tables": [{"key": "T", "category": "1", "seats": 4, "book": "whole"}]}`)))
	w.date("tables", "", func(s *client.Settings) { s.Chart = "gala" })
	w.date("subscription", "", func(s *client.Settings) { s.TicketTypes = []client.TicketType{{Key: "season"}} })
	w.date("types", "", func(s *client.Settings) { s.TicketTypes = []client.TicketType{{Key: "member"}} })
	w.date("undated", "", func(s *client.Settings) { s.StartsAt = nil })
	w.date("room", "", nil)
	got(w.core.PutRoom(w.ctx, "room", client.RoomSettings{Mode: "fifo", OpensAt: &draws}))
	for i := range MaxDates + 1 {
		w.date(fmt.Sprint("run-", i), "/run", nil)
	}
	for event, why := range map[string]string{
		"tables": "whole tables", "subscription": "part of a", "types": "ticket type", "undated": "has 0",
		"room": "waiting room", "run-0": "has 21",
	} {
		w.refused(w.save(event, usual), "", why)
	}
	got(w.core.PutRoom(w.ctx, "room", client.RoomSettings{Mode: "open", OpensAt: &draws})) // no room can be deleted

	poll.For(t, "the room's view to follow its change", func() bool {
		return got(w.core.Room(w.ctx, "room")).Mode == "open"
	})
	w.ok(w.save("room", usual))
	w.Post.Server = mailer.NoServer()
	w.refused(w.save("types", usual), "", "email")
	w.is("ballots", w.count("ballots"), 2)
}

// lacking is a network on which an event looks deleted. A node deletes no event on the day when it was made.
type lacking string

func (event lacking) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Path = strings.Replace(r.URL.Path, string(event), "unknown", 1)
	return http.DefaultTransport.RoundTrip(r)
}

func TestDeletingADateGivesNoSecondDraw(t *testing.T) {
	w := newWorld(t)
	w.enter(2, "buyer.example")
	w.at(usual.Closes, draws)
	record := w.record()
	w.Ballots = w.shop(&http.Client{Transport: lacking(friday)})
	w.at(draws)
	w.is("mails and wish", []any{w.count("entry_mails"), w.entry(1).Dates}, "[2 [blue-hour-sat]]")
	w.Ballots = w.shop(nil) // it is made again, as a show of its own
	w.ok(shows.Show{}.Save(w.db, friday, shows.DateOfColumn))
	w.refused(w.save(friday, Settings{draws, draws.Add(day), draws.Add(2 * day), 1, false}), "", "sealed")
	w.at(draws)
	w.is("record", w.record(), record)
}
