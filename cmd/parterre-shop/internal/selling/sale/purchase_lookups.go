package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file has small lookups for the pages, so that they need not use the store or package codes themselves.

// ErrNotFound is the error of all services for something that is not stored, or whose link has ended.
var ErrNotFound = sql.ErrNoRows

// FindCode returns a code or gift card, or nil if it does not exist.
func (s *Sale) FindCode(ctx context.Context, id string) (*codes.Code, error) {
	return codes.Find(ctx, s.Store, id)
}

// LookUpCode returns the code or gift card that a typed text means, or nil. See [codes.LookUp].
func (s *Sale) LookUpCode(ctx context.Context, typed string) (*codes.Code, error) {
	return codes.LookUp(ctx, s.Store, typed)
}

// MailHash returns the hash by which the shop's tables know a mail address.
func (s *Sale) MailHash(address string) []byte { return s.Store.HashMail(address) }
