package staffaccounts

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// BeginChange returns a change that is reported to the managers of this moment. A nil user stands for a command on the
// server. The caller has checked the user's rights.
func (s *People) BeginChange(
	ctx context.Context, user *session.User, subject securitylog.Subject, language string,
) (*securitylog.Change, error) {
	managers, err := s.Managers(ctx)
	if err != nil {
		return nil, err
	}
	c := &securitylog.Change{Log: s.Audit, Subject: subject, User: user, Language: language, Recipients: map[string]string{}}
	for _, p := range managers {
		c.Recipients[p.ID] = p.Mail
	}
	if user != nil {
		c.UserName, err = s.NameOf(ctx, user.Me.Key)
	}
	return c, err
}

// Managers returns the people who get a mail about each change: see [session.Sessions.IsManager].
func (s *People) Managers(ctx context.Context) (managers []*Person, err error) {
	all, err := s.withManagersKey(ctx)
	if err != nil {
		return nil, err
	}

	for _, p := range all {
		hasExpired, err := s.hasExpired(ctx, p)
		if err != nil {
			return nil, err
		}
		if !hasExpired {
			managers = append(managers, p)
		}
	}
	return managers, nil
}

// withManagersKey works like Managers, but includes people whose invitation has ended. It asks the cluster with each
// person's own key, since only an admin may list keys.
func (s *People) withManagersKey(ctx context.Context) (found []*Person, err error) {
	all, err := s.read(ctx, `true`)
	if err != nil {
		return nil, err
	}

	for _, p := range all {
		user, err := s.Sessions.UserOf(ctx, p.secret)
		switch {
		case session.IsRefused(err):
		case err != nil:
			return nil, err
		case s.Sessions.IsManager(user):
			found = append(found, p)
		}
	}
	return found, nil
}

// record returns the write that records a change of a person's access.
func record(c *securitylog.Change, p *Person, lines ...*i18n.Text) func(*sql.Tx) error {
	c.Person = p.ID
	return c.Write(lines...)
}

// recordAndNotify works like record, and mails that person, too.
func recordAndNotify(c *securitylog.Change, p *Person, lines ...*i18n.Text) func(*sql.Tx) error {
	c.Recipients[p.ID] = p.Mail
	return record(c, p, lines...)
}

// label returns a person's name with the address, since names are neither unique nor checked.
func (p *Person) label() string { return p.Name + " (" + p.Mail + ")" }

// describeInvitation returns the lines that record an invitation.
func describeInvitation(p *Person, roles []string) []*i18n.Text {
	return append([]*i18n.Text{i18n.NewText("%s was invited.", p.label())}, describeRoles(nil, roles)...)
}

// describeEdit returns the lines that record a person's new name and roles; nil = nothing changes.
func describeEdit(p *Person, d Details) []*i18n.Text {
	lines := slices.Concat(
		securitylog.Differences(securitylog.Field{Name: "Name", Before: p.Name, After: d.Name}), describeRoles(p.Key.Roles, d.Roles))
	if len(lines) == 0 {
		return nil
	}
	return append([]*i18n.Text{i18n.NewText("%s was edited.", p.label())}, lines...)
}

func describeRoles(before, after []string) (lines []*i18n.Text) {
	for _, role := range Roles {
		had, has := slices.Contains(before, role), slices.Contains(after, role)
		switch {
		case has && !had:
			lines = append(lines, i18n.NewText("Role given: %s", RoleNames[role]))
		case had && !has:
			lines = append(lines, i18n.NewText("Role taken away: %s", RoleNames[role]))
		}
	}
	return lines
}
