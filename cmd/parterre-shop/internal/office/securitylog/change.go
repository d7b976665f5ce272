package securitylog

import (
	"crypto/rand"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// Change is a change that its author may make, and that is still to be recorded. It is for one request.
type Change struct {
	Log      *Log
	Subject  Subject
	User     *session.User // the author; nil = a command on the server
	UserName string
	Language string // of the mails
	// Person is the key of the person whose access changes. Erasing that person deletes the entry.
	Person string
	// Recipients are the addresses that get a mail, by the keys of their people.
	Recipients map[string]string

	isRecorded bool
	notices    []*notice // that the last write has queued
}

// IsRecorded reports whether a write of [Change.Write] has run.
func (c *Change) IsRecorded() bool { return c.isRecorded }

// Save works like [Change.Write] in a transaction of its own.
func (c *Change) Save(lines ...*i18n.Text) error { return c.Log.Post.Store.Tx(c.Write(lines...)) }

// Write returns the write that stores the change and queues its mails. The lines say what has changed, and must have
// no secret. Their keys are stored, so their English must never change. Without lines, nothing is stored.
func (c *Change) Write(lines ...*i18n.Text) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		c.isRecorded = true
		if len(lines) == 0 {
			return nil
		}
		id := rand.Text()
		e := &Entry{At: jobs.Now(), Subject: c.Subject, Lines: lines}
		if c.User != nil {
			e.Who, e.Proof = c.User.Me.Key, c.User.Proof
		}
		sealed, err := c.Log.Post.Store.SealJSON(lines, "audit entry", id)
		if err != nil {
			return err
		}
		_, err = tx.Exec(`insert into audit_entries (entry, created, subject, who, proof, person, lines)
			values ($1, $2, $3, $4, $5, $6, $7)`, id, e.At, string(e.Subject), e.Who, string(e.Proof), c.Person, sealed)
		if err != nil {
			return err
		}
		return c.queueMails(tx, id, e)
	}
}

// queueMails queues an entry's mails, if the shop has a mail server or is just getting one.
func (c *Change) queueMails(tx *sql.Tx, id string, e *Entry) error {
	if !c.Log.Post.Server.IsSet() && c.Subject != Email {
		return nil
	}
	c.notices = nil
	for key, address := range c.Recipients {
		n := &notice{ID: rand.Text(), To: address, Language: c.Language, UserName: c.UserName, Entry: e}
		sealed, err := c.Log.Post.Store.SealJSON(n, "audit mail", n.ID)
		if err != nil {
			return err
		}
		_, err = tx.Exec(`insert into audit_mails (mail, step, due, created, entry, recipient, content)
			values ($1, 'send', $2, $2, $3, $4, $5)`, n.ID, e.At, id, key, sealed)
		if err != nil {
			return err
		}
		c.notices = append(c.notices, n)
	}
	return nil
}

// Field is a value that is no secret, before and after a change.
type Field struct {
	Name          i18n.Label
	Before, After string
}

// Differences returns a line for each field that has changed.
func Differences(fields ...Field) (lines []*i18n.Text) {
	for _, f := range fields {
		switch f.Before {
		case f.After:
		case "":
			lines = append(lines, i18n.NewText("%s: set to “%s”", f.Name, f.After))
		default:
			lines = append(lines, i18n.NewText("%s: changed from “%s” to “%s”", f.Name, f.Before, f.After))
		}
	}
	return lines
}
