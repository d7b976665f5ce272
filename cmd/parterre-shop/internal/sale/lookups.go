package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
)

// ErrNotFound is the error of all services for something that is not stored, or whose link has ended.
var ErrNotFound = sql.ErrNoRows

// FindCode returns a code or gift card, or nil if it does not exist.
func (s *Sale) FindCode(ctx context.Context, id string) (*codes.Code, error) {
	return codes.Find(ctx, s.Store, id)
}

// CodeID returns the id that a typed code or gift card would have.
func (s *Sale) CodeID(text string) string { return codes.IDOf(s.Store.Keys, text) }

// MailHash returns the hash by which the shop's tables know a mail address.
func (s *Sale) MailHash(address string) []byte { return s.Store.HashMail(address) }
