package ballot

import (
	"context"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Line hands the entries of drawn ballots to the waiting lists.
type Line struct{ *Ballots }

// Progress says how far a drawn ballot is.
type Progress struct {
	Lined   uint64 // all ranks up to this one are in line
	Told    uint64 // all numbers up to this one have their mail with the rank queued
	IsLined bool   // it is drawn, and all ranks are in line
	IsLate  bool   // the draw is a day old, so those mails wait no longer for a date that makes no offers
}

// ProgressAt returns the progress of an event's ballot.
func (s Line) ProgressAt(ctx context.Context, event string) (p Progress, err error) {
	err = s.Post.Store.QueryRowContext(ctx, `select lined, ranks_told, signature != '' and lined >= count, draws < $2
		from ballots where ballot = (select ballot from ballot_dates where event = $1)`,
		event, s.now().AddDate(0, 0, -1).UnixMilli()).Scan(&p.Lined, &p.Told, &p.IsLined, &p.IsLate)
	return p, store.Optional(err)
}

// LineUp hands the next entries to join, by rank and each once. They have no name, and also their cancelled dates.
func (s Line) LineUp(ctx context.Context, b *Ballot, join func(*sql.Tx, *Entry) error) error {
	ranks, err := s.Ranks(b)
	if err != nil {
		return err
	}
	const next = `update ballots set lined = lined + $2 where ballot = $1 and lined < count returning lined - $2`
	return s.inPortions(ctx, b, next, func(tx *sql.Tx, rank uint64) error {
		e, dates, address := &Entry{Ballot: b, Rank: rank}, "", []byte{}
		// The lock keeps a withdrawal or an erasure from missing the new rows.
		err := tx.QueryRow(`update entries set refusals = refusals where ballot = $1 and number > 0 and number = $2
			and state = 'in' and offer = '' returning entry, dates, quantity, category, language, address`,
			b.Name, ranks.At(rank)).Scan(&e.ID, &dates, &e.Quantity, &e.Category, &e.Language, &address)
		e.Dates = strings.Fields(dates)
		if err == nil {
			e.Address, err = s.Post.Store.Unseal(address, "address", e.ID)
		}
		if err != nil {
			return store.Optional(err)
		}
		return join(tx, e)
	})
}

// TellRanks queues the mail with the rank for the next entries that wait.
func (s Line) TellRanks(ctx context.Context, b *Ballot) error {
	const next = `update ballots set ranks_told = ranks_told + $2 where ballot = $1 and ranks_told < count
		returning ranks_told - $2`
	return s.inPortions(ctx, b, next, func(tx *sql.Tx, number uint64) error {
		var id string
		err := tx.QueryRow(`select entry from entries where ballot = $1 and number > 0 and number = $2 and state = 'in'`,
			b.Name, number).Scan(&id)
		if err != nil {
			return store.Optional(err)
		}
		return tell(tx, mailRank, "", jobs.Now(), id)
	})
}

// inPortions counts on towards a ballot's count for the time of a look. The statement next moves the stored counter by
// $2 and returns its former value, in the transaction of that portion.
func (s Line) inPortions(ctx context.Context, b *Ballot, next string, do func(*sql.Tx, uint64) error) error {
	size := uint64(max(1, store.Portion/len(b.allDates())))
	_, err := s.Post.Store.InPortions(ctx, lookTime, func(tx *sql.Tx) (bool, error) {
		var done uint64
		err := tx.QueryRow(next, b.Name, size).Scan(&done)
		for n := done + 1; err == nil && n <= min(done+size, b.Count); n++ {
			err = do(tx, n)
		}
		return true, err
	})
	return store.Optional(err)
}
