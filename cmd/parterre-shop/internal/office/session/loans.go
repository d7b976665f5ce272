package session

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// These marks begin a loan.
const lentKey, lentSession = "key ", "session "

// loanSeparator stands between the parts of a loan. No key has it, since keys are sent in headers.
const loanSeparator = "\n"

// Loan returns a secret with which [Sessions.Lender] finds the user's rights later. An invitation or a code keeps it,
// and so ends with those rights. A provider's token ends within minutes, so the loan of its user ends with the session.
// A handed-over session adds the loans of its senders, since any of them may be its real user.
func (u *User) Loan() string {
	if u.Proof == ByProvider {
		return lentSession + u.session
	}
	return strings.Join(append([]string{lentKey + u.Credential}, u.loans...), loanSeparator)
}

// splitLoan returns each part of a loan once, so a loan does not grow while admins hand links to each other.
func splitLoan(loan string) []string {
	if loan == "" {
		return nil
	}
	return slices.Compact(slices.Sorted(strings.SplitSeq(loan, loanSeparator)))
}

// DependsOn reports whether the user's session ends when the key with a name is no admin any more.
func (u *User) DependsOn(key string) bool { return slices.Contains(u.senders, key) }

// senders returns the names of the keys that made some loans, or ErrNobody if one of them is no admin any more.
func (s *Sessions) senders(ctx context.Context, loans []string) (names []string, err error) {
	for _, loan := range loans {
		sender, err := s.Lender(ctx, loan, Operator)
		if err != nil {
			return nil, err
		}
		names = append(names, sender.Me.Key)
	}
	return names, nil
}

// Lender returns the user who made a loan. It returns ErrNobody unless that user still has all of some roles.
func (s *Sessions) Lender(ctx context.Context, loan string, roles ...string) (user *User, err error) {
	loan, ofSenders, _ := strings.Cut(loan, loanSeparator)
	if _, err := s.senders(ctx, splitLoan(ofSenders)); err != nil {
		return nil, err
	}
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
	_, isForOtherShop := errors.AsType[*i18n.Refusal](err)
	problem, isProblem := errors.AsType[*client.Problem](err)
	return errors.Is(err, ErrNobody) || isForOtherShop ||
		isProblem && (problem.Status == http.StatusUnauthorized || problem.Status == http.StatusForbidden)
}
