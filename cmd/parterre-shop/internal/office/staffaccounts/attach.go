package staffaccounts

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/httpapi/client"
)

// Attach gives an existing key to a person, queues an invitation, and returns its link. The key has the roles, so those
// of the details are not read. An address whose key was revoked can get another key.
func (s *People) Attach(ctx context.Context, secret string, d Details) (link string, err error) {
	if err := checkName(d.Name); err != nil {
		return "", err
	}
	p := &Person{Name: d.Name, Mail: d.Mail, secret: secret}
	key, err := s.checkKey(ctx, secret)
	if err != nil {
		return "", err
	}
	p.ID = key.Key
	c, err := s.BeginChange(ctx, nil, securitylog.People, d.Language)
	if err != nil {
		return "", err
	}
	invitation := newInvitation(c, p)
	return invitation.address(s.Post.Tickets.URL), s.alone(ctx, func(ctx context.Context) error {
		attach, err := s.attach(ctx, p)
		if err != nil {
			return err
		}
		return s.Store.Tx(store.InOrder(attach, s.rename(p, p.Name), s.invite(invitation),
			record(c, p, describeInvitation(p, key.Roles)...)))
	})
}

// checkKey returns name and roles of a key that a person may have.
func (s *People) checkKey(ctx context.Context, secret string) (*client.Key, error) {
	key, err := s.Sessions.Cluster.As(secret).Me(ctx)
	if err != nil {
		return nil, fmt.Errorf("the person's key: %w", err)
	}
	shop, err := s.Sessions.Cluster.Me(ctx)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the shop's key: %w", err)
	case key.Key == shop.Key:
		return nil, errors.New("this is the shop's own key: make a key for the person")
	case !s.Sessions.Events.IsAll() && (slices.Contains(key.Roles, session.Operator) ||
		slices.Contains(key.Roles, "gateway")):
		return nil, errors.New("the roles operator and gateway reach all organisers: make a key without them")
	}
	_, err = s.Sessions.UserOf(ctx, secret)
	return key, err
}

// attach returns the write that stores a person with a key.
func (s *People) attach(ctx context.Context, p *Person) (func(*sql.Tx) error, error) {
	former, err := s.byMail(ctx, p.Mail)
	switch {
	case err != nil:
		return nil, err
	case former != nil && former.secret == p.secret:
		return store.InOrder(), nil
	case former != nil && former.ID == p.ID:
		return s.keepKey(p), nil
	}
	owners, err := s.Store.Texts(ctx, `select person from staff_people where person = $1`, p.ID)
	switch {
	case err != nil:
		return nil, err
	case len(owners) > 0: // the books would give that person's sales to the new one
		return nil, fmt.Errorf("the key %s is or was another person's: make a key with a new name", p.ID)
	case former == nil:
		return store.InOrder(s.insert(p), s.keepKey(p)), nil
	}
	switch _, err := s.Sessions.UserOf(ctx, former.secret); {
	case err == nil:
		return nil, fmt.Errorf("this address has the key %s: revoke that first", former.ID)
	case !errors.Is(err, session.ErrNobody):
		return nil, err
	}
	return store.InOrder(remove(former), s.insert(p), s.keepKey(p)), nil
}
