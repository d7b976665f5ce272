package people

import (
	"context"
	"errors"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// mailWorkers is small, since the connections come on top of those for tickets.
const mailWorkers = 2

// Queue returns the queue of invitations and sign-in mails, for the caller to sweep.
// A mail is tried until its link ends.
func (s *People) Queue() *work.Queue {
	return &work.Queue{Store: s.Store, Table: "staff_links", Key: "link", Do: s.send, Workers: mailWorkers, Log: s.Log}
}

// send sends a link's mail. It is the queue's only step.
func (s *People) send(ctx context.Context, t *work.Task) (work.Next, error) {
	l, err := s.open(ctx, t.ID)
	if _, isRefused := errors.AsType[*words.Refusal](err); isRefused {
		return work.Next{Step: work.Done}, nil
	}
	if err != nil {
		return work.Next{}, err
	}
	return s.Post.Deliver(ctx, t, t.ID, l.Person.Mail, func(context.Context) (*mail.Msg, error) {
		return s.Post.Write(l.Person.Mail, s.write(l))
	})
}

// write describes a link's mail. Servers log subjects, and locked phones show them, so the code is not in the subject.
func (s *People) write(l *Link) *post.Mail {
	w, shop, url := s.Post.Tickets.Words(l.Language), s.Post.Tickets.Shop, s.Post.Tickets.URL
	if l.Kind == Invitation {
		m := post.NewMail(w, w.T("staff_invitation_subject", shop))
		m.Say(w.T("staff_invitation", shop))
		m.Button("", w.T("staff_sign_in_button"), l.address(url))
		m.Note(w.T("staff_invitation_note"), url+"/staff/", url+"/staff/")
		return m
	}
	m := post.NewMail(w, w.T("staff_sign_in_subject", shop))
	m.Say(w.T("staff_sign_in"))
	m.Button("", w.T("staff_sign_in_button"), l.address(url))
	m.Card(post.Card{Above: w.T("staff_sign_in_code"), Title: l.Code[:4] + " " + l.Code[4:]})
	m.Note(w.T("staff_sign_in_note"), "", "")
	return m
}
