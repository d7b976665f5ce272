package staffaccounts

import (
	"context"
	"errors"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
)

// mailWorkers is small, since the connections come on top of those for tickets.
const mailWorkers = 2

// Strangers can cause a probe of the mail server, so its result counts for a while.
const (
	probeLimit = 5 * time.Second
	probeValid = time.Minute
)

// IsMailDown reports whether the shop cannot send mail at present. It asks the server, since this process may have
// sent nothing since the outage began.
func (s *People) IsMailDown(ctx context.Context) bool {
	from, err := mailaddr.ReadSender(s.Post.From)
	if err != nil || !s.HasMail() || s.Post.Server.Trouble() != nil {
		return true
	}
	isDown, err := s.mailProbe.Read(ctx, "", probeValid, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, probeLimit)
		defer cancel()
		_, err := s.Post.Server.Probe(ctx, from.Address, from.Address)
		return mailer.IsOutage(err), nil
	})
	return err == nil && isDown
}

// Queue returns the queue of invitations and sign-in mails, for the caller to sweep.
// A mail is tried until its link ends.
func (s *People) Queue() *jobs.Queue {
	return &jobs.Queue{Store: s.Store, Table: "staff_links", Key: "link", Do: s.send, Workers: mailWorkers, Log: s.Log}
}

// send sends a link's mail. It is the queue's only step.
func (s *People) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	l, err := s.open(ctx, t.ID)
	if _, isRefused := errors.AsType[*i18n.Refusal](err); isRefused {
		return jobs.Next{Step: jobs.Done}, nil
	}
	if err != nil {
		return jobs.Next{}, err
	}
	return s.Post.Deliver(ctx, t, t.ID, l.Person.Mail, func(context.Context) (*mail.Msg, error) {
		return s.Post.Write(l.Person.Mail, s.write(l))
	})
}

// write describes a link's mail. Servers log subjects, and locked phones show them, so the code is not in the subject.
func (s *People) write(l *Link) *mailer.Mail {
	w, shop, url := s.Post.Tickets.Words(l.Language), s.Post.Tickets.Shop, s.Post.Tickets.URL
	if l.Kind == Invitation {
		m := mailer.NewMail(w, w.T("staff_invitation_subject", shop))
		m.Say(w.T("staff_invitation", shop))
		m.Button("", w.T("staff_sign_in_button"), l.address(url))
		note := "staff_invitation_note"
		if l.EndsWithSession {
			note = "staff_invitation_today"
		}
		m.Note(w.T(note), url+"/staff/", url+"/staff/")
		return m
	}
	m := mailer.NewMail(w, w.T("staff_sign_in_subject", shop))
	m.Say(w.T("staff_sign_in"))
	m.Button("", w.T("staff_sign_in_button"), l.address(url))
	m.Card(mailer.Card{Above: w.T("staff_sign_in_code"), Title: l.Code[:4] + " " + l.Code[4:]})
	m.Note(w.T("staff_sign_in_note"), "", "")
	return m
}
