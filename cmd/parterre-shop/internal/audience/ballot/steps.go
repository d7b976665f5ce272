package ballot

import (
	"context"
	"database/sql"
	"encoding/json"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/guard"
)

// The steps of a ballot.
const (
	stepOpen   = "open"
	stepClose  = "close"
	stepReview = "review"
	stepSealed = "sealed"
)

const (
	lookPause = 10 * time.Second // between two looks at a ballot's dates
	lookTime  = 2 * time.Second  // for which one look writes portions
)

func (s *Ballots) queue() *jobs.Queue {
	return &jobs.Queue{Store: s.Post.Store, Table: "ballots", Key: "ballot", Do: s.step, Log: s.Log}
}

// Run closes and draws the ballots, and sends their mails, until ctx ends.
func (s *Ballots) Run(ctx context.Context) {
	var working sync.WaitGroup
	for _, q := range []*jobs.Queue{s.queue(), s.Mails()} {
		working.Go(guard.Task(s.Log, "running ballots").Restarting(ctx, func() { q.Sweep(ctx) }))
	}
	working.Wait()
}

// Look takes a ballot from its worker, and makes the steps that are due. It is for a clock that has jumped.
func (s *Ballots) Look(ctx context.Context, name string) error {
	return s.queue().After(ctx, name,
		store.Statement(`update ballots set due = 0 where ballot = $1 and due is not null`, name))
}

func (s *Ballots) step(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	b, err := s.Named(ctx, t.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	if b == nil {
		return jobs.Next{Step: jobs.Done}, nil
	}

	isOver, hasMore, err := s.followDates(ctx, b)
	if err != nil {
		return jobs.Next{}, err
	}
	if isOver {
		return s.forget(ctx, b)
	}

	next := jobs.Next{Wait: lookPause}
	switch {
	case b.Phase != Drawn:
		next, err = s.advance(ctx, t.Step, b)
	case s.Offer != nil:
		next.Wait, err = s.Offer(ctx, b)
	}
	if err != nil {
		return jobs.Next{}, err
	}

	next.Wait = min(next.Wait, lookPause)
	if hasMore {
		next.Wait = min(next.Wait, time.Millisecond)
	}
	return next, nil
}

// advance makes the next step towards the draw.
func (s *Ballots) advance(ctx context.Context, step string, b *Ballot) (jobs.Next, error) {
	marked, at, err := s.readMarks(ctx, b.allDates())
	if err != nil {
		return jobs.Next{}, err
	}

	now := s.now()
	own := mark{b.Count, b.Round}
	switch {
	case marked.round > b.Round, marked.round > 0 && !b.IsClosed():
		return s.publish(b, marked), nil
	case step == stepOpen && b.Phase != Closing:
		return jobs.Next{Wait: b.Closes.Sub(now)}, nil
	case step == stepOpen: // writing the step waits for the last confirmation
		return jobs.Next{Step: stepClose}, nil
	case step == stepClose:
		own.round = max(own.round, s.chain().RoundAt(now.Add(sealTime)))
		next := s.publish(b, own)
		if err := s.writeMark(ctx, own, at); err != nil {
			return jobs.Next{}, err
		}
		return next, nil
	}

	if err := s.writeMark(ctx, own, at); err != nil {
		return jobs.Next{}, err
	}
	switch {
	case b.Phase == Review:
		return jobs.Next{Wait: b.Seals.Sub(now)}, nil
	case step == stepReview:
		return jobs.Next{Step: stepSealed}, nil
	case now.Before(s.chain().TimeOf(b.Round)):
		return jobs.Next{Wait: s.chain().TimeOf(b.Round).Sub(now)}, nil
	case s.URL == "":
		return jobs.Next{Wait: lookPause}, nil
	}

	signature, err := s.fetch(ctx, b.Round)
	if err != nil {
		return jobs.Next{}, err
	}
	if err := s.draw(b, signature); err != nil {
		return jobs.Next{}, err
	}
	return jobs.Next{Step: stepSealed}, nil
}

// publish returns the step that makes a mark the ballot's record.
func (s *Ballots) publish(b *Ballot, m mark) jobs.Next {
	draws := b.Draws
	if m.round != b.Round {
		draws = s.chain().TimeOf(m.round)
	}
	return jobs.Next{Step: stepReview, Write: store.Statement(`update ballots set count = $2, beacon_round = $3,
		earlier_rounds = $4, draws = $5, closed_at = case closed_at when 0 then $6 else closed_at end
		where ballot = $1 and signature = ''`,
		b.Name, m.count, m.round, b.roundsBefore(m), draws.UnixMilli(), s.now().UnixMilli())}
}

// roundsBefore returns the column earlier_rounds for a ballot that takes the round of a mark.
func (b *Ballot) roundsBefore(m mark) string {
	rounds := append([]uint64{}, b.EarlierRounds...)
	if m.round != b.Round && m.count > 0 {
		rounds = append(rounds, b.Round)
	}
	text, _ := json.Marshal(rounds) // numbers never fail
	return string(text)
}

// forget deletes the entries of a ballot that is over, and frees the keys of its dates.
func (s *Ballots) forget(ctx context.Context, b *Ballot) (jobs.Next, error) {
	hasMore, err := s.Post.Store.InPortions(ctx, lookTime, func(tx *sql.Tx) (bool, error) {
		return store.Changed(tx.Exec(`delete from entries
			where entry in (select entry from entries where ballot = $1 limit $2)`, b.Name, store.Portion))
	})
	if err != nil {
		return jobs.Next{}, err
	}
	if hasMore {
		return jobs.Next{Wait: time.Millisecond}, nil
	}

	return jobs.Next{Step: jobs.Done, Write: store.Statement(`delete from ballot_dates where ballot = $1`, b.Name)}, nil
}
