package staffaccounts

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// newInvitation returns an invitation from the author of a change.
func newInvitation(c *securitylog.Change, p *Person) *Link {
	l := newLink(Invitation, p.ID, linkContent{Language: c.Language})
	if c.User != nil {
		l.sender = c.User.Me.Key
		l.Loan = c.User.Loan()
		l.EndsWithSession = c.User.Proof == session.ByProvider
	}
	return l
}

// invite stores an invitation in place of its person's other links.
func (s *People) invite(l *Link) func(*sql.Tx) error {
	return store.InOrder(store.Statement(`update staff_people set invited = $2 where person = $1`, l.person, jobs.Now()),
		endLinks(l.person), l.insert(s.Store, s.HasMail()))
}

// endLinksFrom ends the unused invitations of a sender.
func endLinksFrom(sender string) func(*sql.Tx) error {
	return store.Statement(`update staff_links set until = 0 where sender = $1 and until > 0`, sender)
}

// InvitationOf returns the link of a person's open invitation, if this admin has made it; "" = there is none.
func (s *People) InvitationOf(ctx context.Context, admin *session.User, p *Person) (string, error) {
	l, err := s.openInvitation(ctx, p)
	if err != nil {
		return "", err
	}
	if l == nil || l.sender != admin.Me.Key || p.Key == nil {
		return "", nil
	}
	return l.address(s.Post.Tickets.URL), nil
}

// openInvitation returns a person's unused invitation, if its sender is still an admin; nil = there is none.
func (s *People) openInvitation(ctx context.Context, p *Person) (*Link, error) {
	l, err := first(s.links(ctx, `kind = 'invitation' and person = $2`, p.ID))
	if err != nil {
		return nil, err
	}
	if l == nil {
		return nil, nil
	}

	err = s.checkSender(ctx, l)
	if session.IsRefused(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return l, nil
}

// hasExpired reports whether a person never signed in, and needs a new invitation.
func (s *People) hasExpired(ctx context.Context, p *Person) (bool, error) {
	if p.Seen != 0 {
		return false, nil
	}

	l, err := s.openInvitation(ctx, p)
	if err != nil {
		return false, err
	}
	return l == nil, nil
}

// checkInvitation returns session.ErrNobody for a link that rests on an ended invitation. That includes the sign-in
// mail of a person who has not joined: a former admin may own the invited address.
func (s *People) checkInvitation(ctx context.Context, l *Link) error {
	if l.Kind != SignIn {
		return s.checkSender(ctx, l)
	}
	hasExpired, err := s.hasExpired(ctx, l.Person)
	if err == nil && hasExpired {
		return session.ErrNobody
	}
	return err
}

// checkSender returns session.ErrNobody if a link's sender is no admin any more.
func (s *People) checkSender(ctx context.Context, l *Link) error {
	if l.sender == "" {
		return nil
	}
	if l.Loan == "" {
		return s.checkSenderByName(ctx, l.sender)
	}
	_, err := s.Sessions.Lender(ctx, l.Loan, session.Operator)
	return err
}

// checkSenderByName works like checkSender for an invitation of release 0.4.0, which has only its sender's name.
// Only an admin's key can look that name up. If the shop has no such key, the invitation makes no admin, and the
// invitation of a sender who is no person lasts until it expires.
func (s *People) checkSenderByName(ctx context.Context, sender string) error {
	admin, err := first(s.withManagersKey(ctx))
	if err != nil {
		return err
	}
	if admin == nil {
		p, err := s.byID(ctx, sender)
		if err != nil {
			return err
		}
		if p != nil {
			return session.ErrNobody
		}
		return nil
	}

	keys, err := s.Sessions.Cluster.As(admin.secret).Keys(ctx)
	if err != nil {
		return err
	}
	for i := range keys {
		key := &keys[i]
		isValid := key.ExpiresAt == nil || key.ExpiresAt.After(time.Now())
		if key.Key == sender && isValid && slices.Contains(key.Roles, session.Operator) {
			return nil
		}
	}
	return session.ErrNobody
}

// MayInviteAgain reports whether a person can get a new invitation. Its link lets the admin act in the person's name,
// so it is only for a person who cannot sign in by mail.
func (s *People) MayInviteAgain(ctx context.Context, p *Person) (bool, error) {
	if p.Key == nil {
		return false, nil
	}
	if p.Seen == 0 || s.IsMailDown(ctx) {
		return true, nil
	}

	refusal, err := s.Post.Refusal(ctx, p.Mail)
	if err != nil {
		return false, err
	}
	return refusal != nil, nil
}

// InviteAgain replaces a person's invitation.
func (s *People) InviteAgain(ctx context.Context, c *securitylog.Change, id string) error {
	return s.change(ctx, c.User, id, func(ctx context.Context, p *Person) error {
		may, err := s.MayInviteAgain(ctx, p)
		if err != nil {
			return err
		}
		if !may {
			return errNoInvitation
		}

		invite := s.invite(newInvitation(c, p))
		if p.Seen == 0 {
			return s.Store.Tx(store.InOrder(invite, record(c, p, describeInvitation(p, p.Key.Roles)...)))
		}
		line := i18n.NewText("A link that signs in as %s was made, to be handed over.", p.label())
		return s.Store.Tx(store.InOrder(invite, recordAndNotify(c, p, line)))
	})
}
