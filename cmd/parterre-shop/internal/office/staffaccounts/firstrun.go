package staffaccounts

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// FirstRunKey is the name for the key of a first-run link.
const FirstRunKey = "first-run"

// FirstRunLink returns a link that makes its user an admin, once and within [FirstRunTime]. It ends earlier such links.
// secret is of an operator's key that was made for this link alone: using the link revokes the key.
func FirstRunLink(db *store.Store, shopURL, secret string) (string, error) {
	l := newLink(FirstRun, "", linkContent{Secret: secret})
	return l.address(shopURL), db.Tx(store.InOrder(endLinks(""), l.insert(db, false)))
}

// UseFirstRun gives all roles to the person with an address, who may be new, and returns the secret of a session.
// A known person gets a new key, since an intruder may have the former key, a session or a passkey.
func (s *People) UseFirstRun(ctx context.Context, l *Link, d Details) (secret string, err error) {
	if err := checkName(d.Name); err != nil {
		return "", err
	}
	err = s.alone(ctx, func(ctx context.Context) error {
		if _, err := s.open(ctx, l.id()); err != nil { // another request may have had its turn
			return err
		}
		maker, err := s.Sessions.UserOf(ctx, l.Secret)
		if err != nil {
			return err
		}
		d.Roles = Roles
		if l.Person, err = s.findOrAdd(ctx, d); err != nil {
			return err
		}
		all, _, err := s.List(ctx, maker)
		if err != nil {
			return err
		}
		isOtherAdmin := func(p *Person) bool { return p.ID != l.Person.ID && p.Has(session.Operator) }
		l.HasOtherAdmins = slices.ContainsFunc(all, isOtherAdmin)
		c, err := s.BeginChange(ctx, nil, securitylog.People, d.Language)
		if err != nil {
			return err
		}
		line := i18n.NewText("%s became an admin through a link from setup. Any earlier passkeys of this person have ended.",
			l.Person.label())
		if err := s.makeKey(ctx, maker, l.Person, d, record(c, l.Person, line)); err != nil {
			return err
		}
		if secret, err = s.Use(ctx, l); err != nil {
			return err
		}
		if _, err := maker.Core.DeleteKey(ctx, maker.Me.Key); err != nil {
			s.Log.Warn("the key of a used first-run link is left: revoke it", "key", maker.Me.Key, "error", err)
		}
		return nil
	})
	return secret, err
}
