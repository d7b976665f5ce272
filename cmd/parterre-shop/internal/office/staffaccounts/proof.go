package staffaccounts

import (
	"context"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// The errors of [People.CheckProof].
var (
	ErrSignInAgain = errors.New("people: this needs a recent sign-in")
	ErrUsePasskey  = errors.New("people: this needs a recent sign-in with a passkey")
)

// CheckProof refuses a user who has not signed in lately with the strongest proof that the user has.
func (s *People) CheckProof(ctx context.Context, user *session.User) error {
	hasPasskey, err := s.hasPasskey(ctx, user)
	isRecent := time.Since(user.Since) < recentTime
	switch {
	case err != nil:
		return err
	case hasPasskey && (user.Proof != session.ByPasskey || !isRecent):
		return ErrUsePasskey
	case user.Proof == session.BySetup && !s.HasMail(): // the first admin could not sign in again
		return nil
	case user.Proof == session.ByHandover && s.HasMail(): // the admin who made the link could have used it
		return ErrSignInAgain
	case !isRecent:
		return ErrSignInAgain
	}
	return nil
}

// hasPasskey reports whether a user could sign in with a passkey. That includes a user who has pasted a person's key.
func (s *People) hasPasskey(ctx context.Context, user *session.User) (bool, error) {
	p, err := s.byID(ctx, user.Me.Key)
	if err != nil {
		return false, err
	}
	if p == nil || p.secret != user.Credential || !s.HasPasskeys() {
		return false, nil
	}

	passkeys, err := s.Passkeys(ctx, p.ID)
	if err != nil {
		return false, err
	}
	return len(passkeys) > 0, nil
}
