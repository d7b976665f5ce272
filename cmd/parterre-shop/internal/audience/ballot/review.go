package ballot

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

var errSealed = i18n.NewText("The record was sealed an hour before the draw. Nothing can be changed now.").At("")

func (b *Ballot) takesReview() error {
	switch {
	case b.Phase == Review:
		return nil
	case b.IsClosed():
		return errSealed
	}
	return i18n.NewText("The review begins when the ballot has closed.").At("")
}

// CountAsOne sets aside the entries of a group, except for the lowest number that counts. who names the reviewer.
func (s *Ballots) CountAsOne(ctx context.Context, b *Ballot, group, who string) error {
	counting, _, err := s.members(ctx, b, group)
	if err != nil {
		return err
	}
	kind, _, _ := strings.Cut(group, ".")
	return s.review(ctx, b, counting[min(1, len(counting)):], Aside, kind, who)
}

// RestoreGroup lets the entries count again that were set aside with a group.
func (s *Ballots) RestoreGroup(ctx context.Context, b *Ballot, group string) error {
	_, aside, err := s.members(ctx, b, group)
	if err != nil {
		return err
	}
	return s.review(ctx, b, aside, In, "", "")
}

// Restore lets one entry count again.
func (s *Ballots) Restore(ctx context.Context, b *Ballot, number uint64) error {
	e, err := s.Numbered(ctx, b, number)
	if err != nil {
		return err
	}
	if e == nil || e.State != Aside {
		return i18n.NewText("No entry with the number %s is set aside.", number).At("number")
	}

	return s.review(ctx, b, []uint64{number}, In, "", "")
}

// members returns the numbers of a group's entries that count, and of those that were set aside with it.
func (s *Ballots) members(ctx context.Context, b *Ballot, group string) (counting, aside []uint64, err error) {
	kind, hash, _ := strings.Cut(group, ".")
	size := 0
	for scan := range s.Post.Store.Rows(ctx, `select number, state = 'in', state = 'aside' and aside_for = $2 from entries
		where ballot = $1 and number > 0 and `+likeness+` = $3 and $3 != '' order by number`, b.Name, kind, hash) {
		var number uint64
		var counts, isAside bool
		if err := scan(&number, &counts, &isAside); err != nil {
			return nil, nil, err
		}
		size++
		if counts {
			counting = append(counting, number)
		} else if isAside {
			aside = append(aside, number)
		}
	}
	if size < minGroup {
		return nil, nil, errChanged
	}
	return counting, aside, b.takesReview()
}

// review sets entries aside or restores them, each with its line in the record and its mail. It goes on when the
// reviewer's browser stops waiting, and ends at the sealing.
func (s *Ballots) review(ctx context.Context, b *Ballot, numbers []uint64, to State, kind, who string) error {
	for portion := range slices.Chunk(numbers, store.Portion/3) {
		err := s.Post.Store.Background(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
			current, err := s.lock(tx, b.Name)
			if err == nil {
				err = current.takesReview()
			}
			for i := 0; i < len(portion) && err == nil; i++ {
				err = s.move(tx, b, portion[i], to, kind, who)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// move sets one entry aside or restores it, unless it was withdrawn or moved meanwhile.
func (s *Ballots) move(tx *sql.Tx, b *Ballot, number uint64, to State, kind, who string) error {
	var id string
	err := tx.QueryRow(`update entries set state = $3, aside_for = $4, aside_by = $5, aside_at = $6
		where ballot = $1 and number > 0 and number = $2 and state in ('in', 'aside') and state != $3 returning entry`,
		b.Name, number, string(to), kind, who, s.now().UnixMilli()).Scan(&id)
	if err != nil {
		return store.Optional(err)
	}
	template := mailAside
	if to == Aside {
		_, err = tx.Exec(`insert into set_aside (ballot, number) values ($1, $2)`, b.Name, number)
	} else {
		template = mailRestored
		_, err = tx.Exec(`delete from set_aside where ballot = $1 and number = $2`, b.Name, number)
	}
	return cmp.Or(err, tell(tx, template, "", jobs.Now(), id))
}
