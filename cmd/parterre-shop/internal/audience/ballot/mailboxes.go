package ballot

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// A mailbox gets one number. Until then it may have an entry for each narrow mailbox: an address in a provider's other
// domain may reach nobody, and a stranger who types it must not keep the owner out.

// countedAs returns the column mailbox of the confirmed entry of an address's mailbox, or "" if there is none. Earlier
// versions may have confirmed several, and the address's own comes first.
func (s *Ballots) countedAs(tx *sql.Tx, ballot, address string) (hash string, _ error) {
	err := tx.QueryRow(`select mailbox from (
			select mailbox, number from entries where ballot = $1 and mailbox in ($2, $3)
			union all select mailbox, number from entries where ballot = $1 and wide_mailbox = $3) same
		where number != 0 order by mailbox = $2 desc, number limit 1`,
		ballot, s.hash(mailaddr.NarrowMailbox(address)), s.hash(mailaddr.Mailbox(address))).Scan(&hash)
	return hash, store.Optional(err)
}

// IndexMailboxes fills wide_mailbox for the entries that earlier versions stored, until all are done or ctx ends.
func (s *Ballots) IndexMailboxes(ctx context.Context) {
	for ctx.Err() == nil {
		ids, err := s.Post.Store.Texts(ctx, `select entry from entries where wide_mailbox is null order by entry limit $1`,
			store.Portion/2)
		if err == nil && len(ids) == 0 {
			return
		}
		if err == nil {
			err = s.Post.Store.Background(ctx, func(tx *sql.Tx) error { return s.indexMailboxes(tx, ids) })
		}
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("the mailboxes of entries were not indexed; trying again in a minute", "error", err)
			_ = jobs.Sleep(ctx, time.Minute)
		}
	}
}

func (s *Ballots) indexMailboxes(tx *sql.Tx, ids []string) error {
	for _, id := range ids {
		var sealed []byte
		if err := store.Optional(tx.QueryRow(`select address from entries where entry = $1`, id).Scan(&sealed)); err != nil {
			return err
		}
		address, _ := s.Post.Store.Unseal(sealed, "address", id) // a damaged or deleted row must not stop all others
		hash := s.hash(mailaddr.Mailbox(cmp.Or(address, id)))
		if _, err := tx.Exec(`update entries set wide_mailbox = $2 where entry = $1`, id, hash); err != nil {
			return err
		}
	}
	return nil
}
