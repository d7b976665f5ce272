package securitylog

import (
	"context"
	"slices"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

const (
	// mailWorkers is small, since the connections come on top of those for tickets.
	mailWorkers = 1
	// formerServerTime and maxPending bound what a replaced mail server is still asked to send.
	formerServerTime = 20 * time.Second
	maxPending       = 200
)

// notice is the sealed content of a mail about a change.
type notice struct {
	ID       string `json:"id"`
	To       string `json:"to"`
	Language string `json:"language"`
	UserName string `json:"user_name"`
	Entry    *Entry `json:"entry"`
}

// Queue returns the queue of the mails about changes, for the caller to sweep.
func (l *Log) Queue() *jobs.Queue {
	return &jobs.Queue{
		Store: l.Post.Store, Table: "audit_mails", Key: "mail", Do: l.send, Workers: mailWorkers, Log: l.Post.Log,
	}
}

// send sends a mail. It is the queue's only step.
func (l *Log) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	found, err := l.notices(ctx, `select mail, content from audit_mails where mail = $1`, t.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	if len(found) == 0 {
		return jobs.Next{Step: jobs.Done}, nil
	}

	n := found[0]
	return l.Post.Deliver(ctx, t, n.ID, n.To, func(context.Context) (*mail.Msg, error) { return l.write(n) })
}

func (l *Log) notices(ctx context.Context, query string, values ...any) (all []*notice, err error) {
	for scan := range l.Post.Store.Rows(ctx, query, values...) {
		var content []byte
		n := &notice{}
		if err := scan(&n.ID, &content); err != nil {
			return nil, err
		}
		if err := l.Post.Store.UnsealJSON(content, "audit mail", n.ID, n); err != nil {
			return nil, err
		}
		all = append(all, n)
	}
	return all, nil
}

func (l *Log) write(n *notice) (*mail.Msg, error) {
	shop := l.Post.Tickets
	w := shop.Words(n.Language)
	say := func(value any) string { return l.Translate(w.Lang, value) }
	m := mailer.NewMail(w, say(i18n.NewText("Security notice: %s (%s)", n.Entry.Subject.Name(), shop.Shop)))
	m.Facts(say(n.Entry.Author(n.UserName)), w.Date(new(time.UnixMilli(n.Entry.At))))
	for _, line := range n.Entry.Lines {
		m.Say(say(line))
	}
	advice := i18n.Label("If you did not expect this change, speak to the shop’s admins at once. " +
		"They see all changes here:")
	m.Note(say(advice), shop.URL+Path, shop.URL+Path)
	return l.Post.Write(n.To, m)
}

// ReplaceMailServer calls save, which stores another mail server together with [Change.Write]. That server could drop
// the mails that report it. So the former server gets them, too, and also the pending mails of earlier changes.
// A failure of the former server is only logged, since it is the usual reason for the change.
func (c *Change) ReplaceMailServer(ctx context.Context, save func() error) error {
	former := c.Log.Post
	if !former.Server.IsSet() {
		return save()
	}
	pending, err := c.Log.notices(ctx,
		`select mail, content from audit_mails where due is not null order by due limit $1`, maxPending)
	if err != nil {
		return err
	}
	if err := save(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), formerServerTime)
	defer cancel()
	for _, n := range slices.Concat(c.notices, pending) {
		m, err := c.Log.write(n)
		if err == nil {
			err = former.Send(ctx, n.ID, m)
		}
		if err != nil {
			former.Log.Warn("the former mail server did not take a security notice", "mail", n.ID, "error", err)
		}
		if mailer.IsOutage(err) {
			break
		}
	}
	return nil
}
