package session

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// These marks begin a loan.
const lentKey, lentSession = "key ", "session "

// Loan returns a secret with which [Sessions.Lender] finds the user's rights later. An invitation or a code keeps it,
// and so ends with those rights. A provider's token ends within minutes, so the loan of its user ends with the session.
func (u *User) Loan() string {
	if u.Proof == ByProvider {
		return lentSession + u.session
	}
	return lentKey + u.Credential
}

// Lender returns the user who made a loan. It returns ErrNobody unless that user still has all of some roles.
func (s *Sessions) Lender(ctx context.Context, loan string, roles ...string) (user *User, err error) {
	if key, isKey := strings.CutPrefix(loan, lentKey); isKey {
		user, err = s.UserOf(ctx, key)
	} else {
		user, err = s.user(ctx, strings.TrimPrefix(loan, lentSession))
	}
	if IsRefused(err) {
		return nil, ErrNobody
	}
	if err != nil {
		return nil, err
	}
	for _, role := range roles {
		if !user.Has(role) {
			return nil, ErrNobody
		}
	}
	return user, nil
}

// IsRefused reports whether an error means that a key may not sign in here. Other errors may pass.
func IsRefused(err error) bool {
	_, isForOtherShop := errors.AsType[*words.Refusal](err)
	problem, isProblem := errors.AsType[*client.Problem](err)
	return errors.Is(err, ErrNobody) || isForOtherShop ||
		isProblem && (problem.Status == http.StatusUnauthorized || problem.Status == http.StatusForbidden)
}
