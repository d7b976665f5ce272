package staffaccounts

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	changeTime  = time.Minute // for one change, with its calls to the cluster
	maxKeyTries = 3           // to get a key's secret
)

var (
	errTaken        = i18n.NewText("Somebody has this address already.").At("mail")
	errNoInvitation = i18n.NewText("This person cannot get a new invitation.").At("")
	errOwnAdmin     = i18n.NewText("Only another admin can take this role from you.").At("role#4") // Admin's box
)

// errOwnSender keeps the last admin of a shop without a mail server from being locked out.
var errOwnSender error = &i18n.Refusal{
	Text: i18n.NewText("This would sign you out, since your session goes back to a link from this admin. " +
		"Sign in with a passkey first, or run “sudo parterre-shop setup” on the server again."),
	Status: http.StatusConflict,
}

// Details are what an admin says of a person.
type Details struct {
	Name     string
	Mail     string // as mailaddr.Read returns it
	Roles    []string
	Language string // of the mails, where no page has begun the change
}

func checkName(name string) error {
	if name == "" || utf8.RuneCountInString(name) > maxName || strings.ContainsFunc(name, unicode.IsControl) {
		return i18n.NewText("Type a name, in at most %d characters.", maxName).At("name")
	}
	return nil
}

func isOtherRole(role string) bool { return !slices.Contains(Roles, role) }

func (d *Details) check() error {
	if len(d.Roles) == 0 || len(d.Roles) > len(Roles) || slices.ContainsFunc(d.Roles, isOtherRole) {
		return i18n.NewText("Choose at least one of these roles.").At("role")
	}
	return checkName(d.Name)
}

// alone runs one change at a time, in all processes. A browser that leaves does not stop it halfway.
func (s *People) alone(ctx context.Context, change func(context.Context) error) error {
	unlock, err := s.Store.Lock(ctx, "people")
	if err != nil {
		return err
	}
	defer unlock()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	return change(ctx)
}

// Invite makes a person with a key, and queues the invitation. It finishes an interrupted invitation of that address.
func (s *People) Invite(ctx context.Context, c *securitylog.Change, d Details) (p *Person, err error) {
	if err := d.check(); err != nil {
		return nil, err
	}
	err = s.alone(ctx, func(ctx context.Context) error {
		if p, err = s.findOrAdd(ctx, d); err != nil {
			return err
		}
		if p.secret != "" {
			return errTaken
		}
		return s.inviteWithNewKey(ctx, c, p, d)
	})
	return p, err
}

func (s *People) inviteWithNewKey(ctx context.Context, c *securitylog.Change, p *Person, d Details) error {
	p.Name = d.Name
	return s.makeKey(ctx, c.User, p, d, s.invite(newInvitation(c, p)), record(c, p, describeInvitation(p, d.Roles)...))
}

// findOrAdd returns the person with an address. A new person has no key yet.
func (s *People) findOrAdd(ctx context.Context, d Details) (*Person, error) {
	known, err := s.byMail(ctx, d.Mail)
	if err != nil {
		return nil, err
	}
	if known != nil {
		return known, nil
	}

	// The cluster's logs cannot be erased, so the key's name tells of nobody.
	p := &Person{ID: "staff-" + strings.ToLower(rand.Text()[:16]), Name: d.Name, Mail: d.Mail}
	return p, s.Store.Tx(s.insert(p))
}

func (s *People) insert(p *Person) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		var count int
		if err := tx.QueryRow(`select count(*) from staff_people where removed = 0`).Scan(&count); err != nil {
			return err
		}
		if count >= maxPeople {
			return i18n.NewText("A shop can have %d people. Remove somebody first.", maxPeople).At("")
		}
		_, err := tx.Exec(`insert into staff_people (person, name, mail, mail_hash) values ($1, $2, $3, $4)`, p.ID,
			s.Store.Seal(p.Name, "staff name", p.ID), s.Store.Seal(p.Mail, "staff mail", p.ID), s.hashMail(p.Mail))
		return err
	}
}

// makeKey gives a person a new key, and stores it together with further writes. The cluster answers a secret only
// once, so a key whose answer was lost is made again. Deleting comes first, so no former secret gains a role.
func (s *People) makeKey(
	ctx context.Context, admin *session.User, p *Person, d Details, also ...func(*sql.Tx) error,
) error {
	if p.ID == admin.Me.Key { // nobody could make the deleted key again
		return errNoInvitation
	}
	for range maxKeyTries {
		if _, err := admin.Core.DeleteKey(ctx, p.ID); err != nil {
			return err
		}
		key, err := admin.Core.PutKey(ctx, p.ID, client.KeySettings{Roles: d.Roles})
		if err != nil {
			return err
		}
		if key.Secret != "" {
			p.secret = key.Secret
			return s.Store.Tx(store.InOrder(s.keepKey(p), s.rename(p, d.Name), store.InOrder(also...)))
		}
	}
	return errors.New("people: the answers with the new key were lost")
}

// keepKey stores a person's new key. The former key may have been revoked after a theft, so its ways in end.
func (s *People) keepKey(p *Person) func(*sql.Tx) error {
	return store.InOrder(store.Statement(
		`update staff_people set secret = $2, seen = 0, seen_by = '' where person = $1`,
		p.ID, s.Store.Seal(p.secret, "staff secret", p.ID)), shutOut(p))
}

func (s *People) rename(p *Person, name string) func(*sql.Tx) error {
	return store.Statement(`update staff_people set name = $2 where person = $1`,
		p.ID, s.Store.Seal(name, "staff name", p.ID))
}

// lockRow returns a write that makes the other transactions about a person wait.
func lockRow(p *Person) func(*sql.Tx) error {
	return store.Statement(`update staff_people set seen = seen where person = $1`, p.ID)
}

// shutOut ends a person's links, passkeys and sessions. It must follow a write of the person's row, whose lock waits
// for a sign-in that is under way.
func shutOut(p *Person) func(*sql.Tx) error {
	return store.InOrder(endLinks(p.ID), endLinksFrom(p.ID), session.EndPerson(p.ID),
		store.Statement(`delete from staff_passkeys where person = $1`, p.ID))
}

// Edit changes a person's name and roles. The key keeps its other roles and its bounds. A person without a key gets a
// new one, with an invitation. seen is the [Person.Version] of the form, so a stale form undoes no revocation.
func (s *People) Edit(ctx context.Context, c *securitylog.Change, id, seen string, d Details) error {
	if id == c.User.Me.Key && !slices.Contains(d.Roles, session.Operator) {
		return errOwnAdmin
	}
	if c.User.DependsOn(id) && !slices.Contains(d.Roles, session.Operator) {
		return errOwnSender
	}
	if err := d.check(); err != nil {
		return err
	}
	return s.change(ctx, c.User, id, func(ctx context.Context, p *Person) error {
		if now := p.Version(); now != seen && now != version(d.Name, d.Roles) { // a form may be sent twice
			return &client.Problem{Status: http.StatusConflict, Code: client.CodeVersionChanged}
		}
		if p.Key == nil {
			return s.inviteWithNewKey(ctx, c, p, d)
		}
		return s.edit(ctx, c, p, d)
	})
}

// edit changes a person who has a key. The cluster is part of no transaction, so the change is recorded first:
// neither a crash nor a lost answer gives a role unnoticed.
func (s *People) edit(ctx context.Context, c *securitylog.Change, p *Person, d Details) error {
	if err := s.Store.Tx(record(c, p, describeEdit(p, d)...)); err != nil {
		return err
	}
	settings := p.Key.KeySettings
	others := slices.DeleteFunc(settings.Roles, func(role string) bool { return !isOtherRole(role) })
	settings.Roles = slices.Concat(d.Roles, others)
	if _, err := c.User.Core.PutKey(ctx, p.ID, settings); err != nil {
		return errors.Join(err, recordFailure(c, p))
	}
	if slices.Contains(d.Roles, session.Operator) {
		return s.Store.Tx(s.rename(p, d.Name))
	}
	return s.Store.Tx(store.InOrder(s.rename(p, d.Name), endLinksFrom(p.ID)))
}

// recordFailure records that the cluster has not confirmed a change that was recorded beforehand.
func recordFailure(c *securitylog.Change, p *Person) error {
	return c.Save(i18n.NewText("The last change of %s may have failed. Check it under People.", p.label()))
}

// Remove revokes a person's key, and keeps only the name. Like an edit, it is recorded first.
func (s *People) Remove(ctx context.Context, c *securitylog.Change, id string) error {
	if id == c.User.Me.Key {
		return errOwnAdmin
	}
	if c.User.DependsOn(id) {
		return errOwnSender
	}
	return s.change(ctx, c.User, id, func(ctx context.Context, p *Person) error {
		if err := s.Store.Tx(record(c, p, i18n.NewText("%s was removed.", p.label()))); err != nil {
			return err
		}
		if _, err := c.User.Core.DeleteKey(ctx, id); err != nil {
			return errors.Join(err, recordFailure(c, p))
		}
		return s.Store.Tx(remove(p))
	})
}

func remove(p *Person) func(*sql.Tx) error {
	return store.InOrder(store.Statement(`update staff_people
		set removed = $2, mail = null, secret = null, seen = 0, seen_by = '' where person = $1`, p.ID, jobs.Now()),
		shutOut(p))
}

// change reads a person with an admin's key, and changes that person alone. Of two admins who remove each other at
// once, the cluster therefore refuses the second.
func (s *People) change(
	ctx context.Context, admin *session.User, id string, do func(context.Context, *Person) error,
) error {
	return s.alone(ctx, func(ctx context.Context) error {
		p, err := s.Read(ctx, admin, id)
		if err != nil {
			return err
		}
		return do(ctx, p)
	})
}
