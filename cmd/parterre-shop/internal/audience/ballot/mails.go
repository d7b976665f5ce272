package ballot

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"slices"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// The templates of mails. Each is also the key of its subject.
const (
	mailLink      = "entry_mail_link"
	mailAside     = "entry_mail_aside"
	mailRestored  = "entry_mail_restored"
	mailRank      = "entry_mail_rank"
	mailCancelled = "entry_mail_cancelled"
)

// tell queues a mail for each of some entries. event names the date that it is about, if any.
func tell(tx *sql.Tx, template, event string, due int64, entries ...string) (err error) {
	for i := 0; i < len(entries) && err == nil; i++ {
		_, err = tx.Exec(`insert into entry_mails (mail, step, due, created, entry, template, event)
			values ($1, 'send', $2, $3, $4, $5, $6)`, rand.Text(), due, jobs.Now(), entries[i], template, event)
	}
	return err
}

// Mails returns the queue of the entries' mails.
func (s *Ballots) Mails() *jobs.Queue {
	return &jobs.Queue{
		Store: s.Post.Store, Table: "entry_mails", Key: "mail", Do: s.send, Log: s.Log, Pause: mailer.MaxPause,
		Tries: mailer.MaxTries, IsEager: s.Post.IsSending,
	}
}

func (s *Ballots) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	obsolete := jobs.Next{Step: jobs.Failed}
	var id, template, event string
	err := s.Post.Store.QueryRowContext(ctx, `select entry, template, event from entry_mails where mail = $1`, t.ID).
		Scan(&id, &template, &event)
	if err != nil {
		return obsolete, err
	}
	e, err := s.ByID(ctx, id)
	if err != nil {
		return obsolete, err
	}
	if e == nil {
		return obsolete, nil
	}
	date, err := s.Post.Tickets.Catalog.EventOrDeleted(ctx, cmp.Or(slices.Concat([]string{event}, e.Dates,
		e.Ballot.allDates())...))
	if err != nil {
		return obsolete, err
	}
	m := s.say(template, e, date)
	if m == nil {
		return obsolete, nil
	}
	return s.Post.Deliver(ctx, t, t.ID, e.Address, func(context.Context) (*mail.Msg, error) {
		return s.Post.Write(e.Address, m)
	})
}

// say writes a mail, or returns nil if it is obsolete. No mail has the name, since a stranger may have typed it.
func (s *Ballots) say(template string, e *Entry, date *catalog.Event) *mailer.Mail {
	w, b := s.Post.Tickets.Words(e.Language).At(date.Zone), e.Ballot
	m, number := mailer.NewMail(w, w.T(template, date.TitleIn(w.Lang))), fmt.Sprint(e.Number)
	button := w.T("entry_mail_open")
	switch {
	case template == mailLink && (e.State == Asked || e.State == Left):
		if b.IsClosed() {
			return nil
		}
		m.Subject, button = w.T("entry_mail_confirm", date.TitleIn(w.Lang)), w.T("mail_confirm_button")
		m.Say(w.T("entry_mail_confirm_text", w.InSentence(&b.Closes)))
	case template == mailLink:
		m.Say(w.T("entry_mail_link_text", number))
	case template == mailAside && e.State == Aside:
		m.Say(w.T("entry_mail_aside_text", number, w.InSentence(&b.Seals)))
		if w.T("contact") == "" { // else it is at the foot
			m.Say(s.Post.From)
		}
	case template == mailRestored && e.State == In:
		m.Say(w.T("entry_mail_restored_text", number))
	case template == mailRank && e.State == In && len(e.Dates) > 0:
		m.Say(w.T("entry_mail_rank_text", fmt.Sprint(e.Rank), fmt.Sprint(b.Count)), w.T("entry_mail_rank_next"))
	case template == mailCancelled && slices.Contains(b.Cancelled, date.Key()):
		rest := w.T("entry_mail_other_dates")
		if len(e.Dates) == 0 {
			rest = w.T("entry_mail_no_dates")
		}
		m.Say(w.T("entry_mail_cancelled_text"), rest)
		m.Event(date)
	default:
		return nil
	}
	m.Button("", button, s.Post.Tickets.URL+"/entry/"+s.Link(e.ID))
	return m
}
