package sale

import (
	"cmp"
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// mailboxOf returns the keyed hash that all addresses of a mailbox share.
func (s *Sale) mailboxOf(address string) []byte { return s.Store.HashMail(mailaddr.Mailbox(address)) }

// IndexMailboxes gives the buyers of earlier versions their mailboxes, until all are done or ctx ends.
func (s *Sale) IndexMailboxes(ctx context.Context) {
	s.index(ctx, "mailboxes", s.indexMailbox, func(most int) ([]string, error) {
		return s.Store.Texts(ctx, `select purchase from people where mailbox is null limit $1`, most)
	})
}

func (s *Sale) indexMailbox(tx *sql.Tx, id string) error {
	var sealed []byte
	err := tx.QueryRow(`update people set mailbox = mail_hash where purchase = $1 returning mail`, id).Scan(&sealed)
	if err != nil {
		return store.Optional(err) // erased meanwhile
	}
	address, damage := s.Store.Unseal(sealed, "mail", id)
	if damage == nil { // a damaged row keeps the hash of its address, and must not stop all others
		_, err = tx.Exec(`update people set mailbox = $2 where purchase = $1`, id, s.mailboxOf(cmp.Or(address, id)))
	}
	return err
}
