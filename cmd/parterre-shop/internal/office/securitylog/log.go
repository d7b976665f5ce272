package securitylog

import (
	"context"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// Subject is a kind of change.
type Subject string

// The subjects. They are stored.
const (
	Account   Subject = "account"
	Books     Subject = "books"
	Email     Subject = "email"
	GiftCards Subject = "gift_cards"
	Move      Subject = "move"
	Office    Subject = "office" // an action that no order's history keeps; it is not mailed
	Passkeys  Subject = "passkeys"
	Payments  Subject = "payments"
	People    Subject = "people"
)

var subjectNames = map[Subject]i18n.Label{
	Account: "Bank account", Books: "Books", Email: "Email", Passkeys: "Passkeys", Payments: "Payments", People: "People",
	Move: "Move in and out", GiftCards: "Gift cards", Office: "Box office",
}

// Name returns what pages and mails call the subject.
func (s Subject) Name() i18n.Label { return subjectNames[s] }

var proofNames = map[session.Proof]i18n.Label{
	session.ByKey:        "API key",
	session.ByProvider:   "Sign-in provider",
	session.ByLink:       "Email link",
	session.ByCode:       "Email code",
	session.ByPasskey:    "Passkey",
	session.ByInvitation: "Invitation",
	session.ByHandover:   "Link from an admin",
	session.BySetup:      "Link from setup",
}

const (
	// Path is the address of the log's page.
	Path = "/staff/security-log"
	// PageSize is the largest number of entries that [Log.Read] returns.
	PageSize = 100
)

// Log stores changes, and mails them.
type Log struct {
	Post *mailer.Post
	// Translate returns a label or a text of the staff's pages in a language.
	Translate func(language string, value any) string
}

// Entry describes a change.
type Entry struct {
	At      int64         `json:"at"`
	Subject Subject       `json:"subject"`
	Who     string        `json:"who"` // the name of the author's key; "" = a command on the server
	Proof   session.Proof `json:"proof"`
	Lines   []*i18n.Text  `json:"lines"`
}

// Author returns a text that says who made the change. name is the name of the person who has the key Who.
func (e *Entry) Author(name string) *i18n.Text {
	if e.Who == "" {
		return i18n.NewText("By a command on the server")
	}
	if e.Proof == "" {
		return i18n.NewText("Changed by %s", name)
	}
	return i18n.NewText("Changed by %s (signed in with: %s)", name, proofNames[e.Proof])
}

// Read returns a page of entries, the newest first.
func (l *Log) Read(ctx context.Context, skip int) (all []*Entry, err error) {
	for scan := range l.Post.Store.Rows(ctx, `select entry, created, subject, who, proof, lines from audit_entries
		order by created desc, entry limit $1 offset $2`, PageSize, skip) {
		var id string
		var lines []byte
		e := &Entry{}
		if err := scan(&id, &e.At, &e.Subject, &e.Who, &e.Proof, &lines); err != nil {
			return nil, err
		}
		if err := l.Post.Store.UnsealJSON(lines, "audit entry", id, &e.Lines); err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}

// HasNewsFor reports whether another user has changed bank account, payments or mail server since a time.
func (l *Log) HasNewsFor(ctx context.Context, key string, since time.Time) (has bool, err error) {
	err = l.Post.Store.QueryRowContext(ctx, `select exists (select 1 from audit_entries
		where created > $1 and who != $2 and subject in ('account', 'email', 'payments'))`, since.UnixMilli(), key).Scan(&has)
	return has, err
}
