package ballot

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// Settings are what staff choose for a ballot.
type Settings struct {
	Opens, Closes, Draws time.Time
	OfferHours           int
	IsForMembers         bool
}

const (
	minReviewTime = 2 * time.Hour      // from the closing to the draw
	minSaleTime   = 3 * 24 * time.Hour // from the draw to the first date
	maxOfferHours = 24
)

var (
	errChanged = i18n.NewText("The ballot has just changed. Load the page again.").At("")
	tooLate    = i18n.NewText("The draw must be at least 3 days before the first date.")
)

// Save creates or changes the ballot of an event's show. Until the closing it adds the show's coming dates that have no
// ballot. may reports whether the caller may change an event; nil = all.
func (s *Ballots) Save(ctx context.Context, e *catalog.Event, to Settings, may func(event string) bool) error {
	b, dates, err := s.plan(ctx, e)
	if err != nil {
		return err
	}
	keys := b.allDates()
	for _, d := range dates {
		if !slices.Contains(keys, d.Key()) {
			keys, err = append(keys, d.Key()), cmp.Or(err, s.checkDate(ctx, d))
		}
	}
	if may != nil && slices.ContainsFunc(keys, func(key string) bool { return !may(key) }) {
		return i18n.NewText("A ballot covers all dates of its show, and you may not change all of them.").Forbidden()
	}
	if err := cmp.Or(err, s.checkChange(b, &to), to.check(dates)); err != nil {
		return err
	}
	round := s.chain().RoundAt(to.Draws)
	switch marked, at, err := s.readMarks(ctx, keys); {
	case err != nil:
		return err
	case marked.round > 0 && !b.IsClosed(), marked.round > round:
		return i18n.NewText("A ballot for these dates has closed already. There is no second draw.").At("")
	case b.IsClosed(): // first, so that no backup brings the former round back
		if err := s.writeMark(ctx, mark{b.Count, round}, at); err != nil {
			return err
		}
	}
	return s.change(ctx, keys, func(tx *sql.Tx) error { return s.write(tx, b, &to, dates) })
}

// plan returns the ballot that an event has or would join, and its dates to come. A new ballot has no phase.
func (s *Ballots) plan(ctx context.Context, e *catalog.Event) (b *Ballot, dates []*catalog.Event, err error) {
	events := s.Post.Tickets.Catalog
	all, err := events.NotPast(ctx, events.Core)
	if err == nil {
		b, err = s.Of(ctx, e.Key())
	}
	if err != nil {
		return nil, nil, err
	}
	var free []*catalog.Event
	for _, d := range catalog.DatesOf(e, all) {
		switch other, err := s.Of(ctx, d.Key()); {
		case err != nil:
			return nil, nil, err
		case other == nil && events.IsOwn(d.Key()) && d.StartsAt != nil && d.StartsAt.After(time.Now()):
			free = append(free, d)
		case other != nil && b == nil && !other.IsClosed():
			b = other
		}
	}
	b = cmp.Or(b, &Ballot{Name: shows.ShowKey(e.ShowScope())})
	return b, catalog.SortByDate(slices.DeleteFunc(all, func(d *catalog.Event) bool {
		return d.IsCancelled() || !slices.Contains(b.allDates(), d.Key()) && (b.IsClosed() || !slices.Contains(free, d))
	})), nil
}

// checkDate refuses a date that a ballot cannot sell.
func (s *Ballots) checkDate(ctx context.Context, listed *catalog.Event) error {
	events := s.Post.Tickets.Catalog
	e, err := events.WithChart(ctx, listed)
	switch {
	case err != nil:
		return err
	case !s.Post.Server.IsSet():
		return i18n.NewText("A ballot needs email. Set it up under Settings first.").At("")
	case slices.ContainsFunc(e.TicketTypes, func(t client.TicketType) bool { return catalog.IsSeason(t.Key) }):
		return i18n.NewText("%s is part of a subscription, so its show cannot have a ballot.", e.Key()).At("")
	case !e.TraitsIn("").Has(drawable):
		return i18n.NewText("%s has only whole tables or wheelchair spaces. A ballot cannot offer them.", e.Key()).At("")
	case len(e.TicketTypes) > 0 && len(e.Types(false)) == 0:
		return i18n.NewText("%s needs a ticket type that everybody can buy.", e.Key()).At("")
	}
	if room, err := events.Core.Room(ctx, e.Key()); err == nil && room.Mode != "open" {
		return i18n.NewText("%s has a waiting room. Set it to “Nobody has to queue” first.", e.Key()).At("")
	} else if err != nil && client.CodeOf(err) != client.CodeUnknownRoom {
		return err
	}
	if key, err := events.Core.Me(ctx); err == nil && !catalog.MayOverride(key) { // a cluster may need no key
		return i18n.NewText("For a ballot, the shop needs the key of this command: %s", catalog.MakeKey).At("")
	}
	return nil
}

// check refuses settings that contradict each other, or the dates.
func (to *Settings) check(dates []*catalog.Event) error {
	switch {
	case len(dates) == 0 || len(dates) > MaxDates:
		return i18n.NewText("A ballot needs 1 to %s coming dates. This show has %s.", MaxDates, len(dates)).At("")
	case !to.Closes.After(to.Opens):
		return i18n.NewText("The ballot must close after it opens.").At("closes")
	case to.Draws.Sub(to.Closes) < minReviewTime:
		return i18n.NewText("The draw must be at least 2 hours after the closing.").At("draws")
	case dates[0].StartsAt == nil || dates[0].StartsAt.Sub(to.Draws) < minSaleTime:
		return tooLate.At("draws")
	case to.OfferHours < 1 || to.OfferHours > maxOfferHours:
		return i18n.NewText("An offer must last 1 to 24 hours.").At("offer_hours")
	}
	return nil
}

// CheckStart refuses to move an event so close to its ballot's draw that the seats would open to everybody first.
func (s *Ballots) CheckStart(ctx context.Context, event string, to *time.Time) error {
	if to == nil || to.IsZero() {
		return nil
	}
	b, err := s.Of(ctx, event)
	if err == nil && b != nil && b.Phase != Drawn && to.Sub(b.Draws) < minSaleTime {
		return tooLate.At("starts_at")
	}
	return err
}

// checkChange refuses settings that a ballot cannot take any more.
func (s *Ballots) checkChange(b *Ballot, to *Settings) error {
	onlyLater := i18n.NewText("People have entered, so this time can only move later.")
	switch {
	case b.Phase == Sealed || b.Phase == Drawn:
		return errSealed
	case b.Phase == Closing:
		return errChanged
	case b.IsClosed() && to.Closes.UnixMilli() != b.Closes.UnixMilli():
		return i18n.NewText("The ballot has closed, and cannot open again.").At("closes")
	case !b.IsClosed() && !to.Closes.After(s.now()):
		return i18n.NewText("The ballot must close in the future.").At("closes")
	case b.Count == 0:
	case to.Opens.Before(b.Opens):
		return onlyLater.At("opens")
	case to.Closes.Before(b.Closes):
		return onlyLater.At("closes")
	case to.Draws.Before(b.Draws):
		return onlyLater.At("draws")
	case to.IsForMembers && !b.IsForMembers:
		return i18n.NewText("People have entered, so the ballot stays open to everybody.").At("members_only")
	}
	return nil
}

// write stores a ballot with its dates, and takes it from its worker.
func (s *Ballots) write(tx *sql.Tx, planned *Ballot, to *Settings, dates []*catalog.Event) error {
	name := planned.Name
	for n := 2; planned.Phase == ""; n++ { // an earlier ballot keeps its name
		isNew, err := store.Insert(tx, `insert into ballots (ballot, step, created, opens, closes, draws, offer_hours,
			members_only, beacon_round) values ($1, 'open', $2, 0, $3, 0, 0, 0, 0)`, name, jobs.Now(), to.Closes.UnixMilli())
		if err != nil {
			return err
		}
		if isNew {
			break
		}
		name = fmt.Sprint(planned.Name, "-", n)
	}

	b, err := s.lock(tx, name)
	if errors.Is(err, sql.ErrNoRows) {
		return errChanged
	}
	if err != nil {
		return err
	}
	if b.IsClosed() != planned.IsClosed() {
		return errChanged
	}
	if err := s.checkChange(b, to); err != nil {
		return err
	}

	for _, d := range dates {
		if slices.Contains(planned.allDates(), d.Key()) {
			continue
		}
		isNew, err := store.Insert(tx, `insert into ballot_dates (event, ballot, begins) values ($1, $2, $3)`,
			d.Key(), name, d.StartsAt.UnixMilli())
		if err != nil {
			return err
		}
		if !isNew {
			return errChanged
		}
	}

	round := s.chain().RoundAt(to.Draws)
	_, err = tx.Exec(`update ballots set opens = $2, closes = $3, draws = $4, offer_hours = $5, members_only = $6,
		beacon_round = $7, earlier_rounds = $8, due = $9, busy = 0, version = version + 1 where ballot = $1`,
		name, to.Opens.UnixMilli(), to.Closes.UnixMilli(), to.Draws.UnixMilli(), to.OfferHours,
		store.Bit(to.IsForMembers), round, b.roundsBefore(mark{b.Count, round}), jobs.Now())
	return err
}

// Remove deletes a ballot that has no confirmed entry.
func (s *Ballots) Remove(ctx context.Context, b *Ballot) error {
	return s.change(ctx, b.allDates(), func(tx *sql.Tx) error {
		isEmpty, err := store.Changed(tx.Exec(`delete from ballots where ballot = $1 and count = 0`, b.Name))
		if err != nil {
			return err
		}
		if !isEmpty {
			return i18n.NewText("People have entered, so the ballot cannot be removed.").At("")
		}

		return store.InOrder(store.Statement(`delete from entries where ballot = $1`, b.Name),
			store.Statement(`delete from ballot_dates where ballot = $1`, b.Name))(tx)
	})
}
