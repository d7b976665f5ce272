package ballot

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// The limits of a ballot.
const (
	MaxEntries = 1_000_000
	MaxDates   = 20
)

// Ballots runs all ballots of a shop.
type Ballots struct {
	Post *mailer.Post
	Log  *slog.Logger
	Source
	// Delay is how long a date must stay cancelled before mails say so.
	Delay time.Duration

	// The hooks of the waiting list may be nil.
	Keep  func(ctx context.Context, event string) error // after a date's ballot was saved or removed
	Touch func(tx *sql.Tx, event string) error          // while a date's ballot is saved, removed or drawn
	Left  func(tx *sql.Tx, entry string) error          // while an entry is withdrawn
	// Offer is the step after the draw. It is repeated after wait at the latest.
	Offer func(context.Context, *Ballot) (wait time.Duration, err error)

	ranks catalog.Recent[*beacon.Ranks]
}

// Phase says how far a ballot is.
type Phase string

// The phases, in their order.
const (
	Planned Phase = "planned"
	Open    Phase = "open"
	Closing Phase = "closing" // the count is about to be published
	Review  Phase = "review"
	Sealed  Phase = "sealed"
	Drawn   Phase = "drawn"
)

// Ballot is a ballot as it was when it was read.
type Ballot struct {
	Name string
	Settings
	Seals            time.Time // the end of the review
	Phase            Phase
	Dates, Cancelled []string // keys of events; each is in one list
	Count, Round     uint64
	EarlierRounds    []uint64
	Signature        string
}

// IsFull reports whether the ballot takes no further entry.
func (b *Ballot) IsFull() bool { return b.Count >= MaxEntries }

// IsClosed reports whether the count is fixed and public.
func (b *Ballot) IsClosed() bool { return b.Phase == Review || b.Phase == Sealed || b.Phase == Drawn }

func (b *Ballot) allDates() []string { return slices.Concat(b.Dates, b.Cancelled) }

const ballotColumns = `ballot, step, opens, closes, draws, offer_hours, members_only = 1, count, beacon_round,
	earlier_rounds, signature`

// scan reads a ballot without its dates. The clock ends a phase even while no step runs.
func (s *Ballots) scan(row *sql.Row) (*Ballot, error) {
	b := &Ballot{}
	var step, earlier string
	var opens, closes, draws int64
	err := row.Scan(&b.Name, &step, &opens, &closes, &draws, &b.OfferHours, &b.IsForMembers, &b.Count, &b.Round,
		&earlier, &b.Signature)
	if err != nil {
		return nil, err
	}
	b.Opens, b.Closes, b.Draws = time.UnixMilli(opens), time.UnixMilli(closes), time.UnixMilli(draws)
	b.Seals = b.Draws.Add(-sealTime)
	now := s.now()
	switch {
	case b.Signature != "":
		b.Phase = Drawn
	case step == stepOpen && now.Before(b.Opens):
		b.Phase = Planned
	case step == stepOpen && now.Before(b.Closes):
		b.Phase = Open
	case step == stepOpen, step == stepClose:
		b.Phase = Closing
	case step == stepReview && now.Before(b.Seals):
		b.Phase = Review
	default:
		b.Phase = Sealed
	}
	return b, json.Unmarshal([]byte(earlier), &b.EarlierRounds)
}

// lock reads a ballot without its dates, and keeps other transactions from changing it.
func (s *Ballots) lock(tx *sql.Tx, name string) (*Ballot, error) {
	return s.scan(tx.QueryRow(`update ballots set count = count where ballot = $1 returning `+ballotColumns, name))
}

// Named returns the ballot with a name, or nil.
func (s *Ballots) Named(ctx context.Context, name string) (*Ballot, error) {
	b, err := s.scan(s.Post.Store.QueryRowContext(ctx, `select `+ballotColumns+` from ballots where ballot = $1`, name))
	if err != nil {
		return nil, store.Optional(err)
	}

	dates, err := s.dates(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, d := range dates {
		if d.isCancelled {
			b.Cancelled = append(b.Cancelled, d.event)
		} else {
			b.Dates = append(b.Dates, d.event)
		}
	}
	return b, nil
}

// Of returns the ballot of an event, or nil.
func (s *Ballots) Of(ctx context.Context, event string) (*Ballot, error) {
	names, err := s.Post.Store.Texts(ctx, `select ballot from ballot_dates where event = $1`, event)
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, nil
	}
	return s.Named(ctx, names[0])
}

// touch writes a change of the ballot of some dates, and tells their waiting lists in the same transaction.
func (s *Ballots) touch(events []string, write func(*sql.Tx) error) error {
	return s.Post.Store.Tx(func(tx *sql.Tx) error {
		err := write(tx)
		for _, event := range slices.Sorted(slices.Values(events)) { // so that no two transactions wait for each other
			if s.Touch != nil && err == nil {
				err = s.Touch(tx, event)
			}
		}
		return err
	})
}

// change works like touch, and then lets the waiting lists take the places at once.
func (s *Ballots) change(ctx context.Context, events []string, write func(*sql.Tx) error) error {
	err := s.touch(events, write)
	if err == nil && s.Keep != nil {
		for _, event := range events {
			err = errors.Join(err, s.Keep(ctx, event))
		}
	}
	return err
}
