package figures

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

const unsentPath = "/staff/unsent"

type unsentPage struct {
	ofOrders []string
	others   []mailer.Unsent
	Winners  []string // each with event and address
}

// Count returns how many mails can be sent again.
func (p *unsentPage) Count() int { return len(p.ofOrders) + len(p.others) }

// mailTasks returns a task while the mail server refuses the shop, and a task for the mails that were given up.
func mailTasks(v *frame.Visit, events []*catalog.Event) (tasks []task, _ error) {
	if v.CheckShop() != nil {
		return nil, nil
	}
	if why := v.Letters.Post.Server.RefusesShop(); why != nil {
		text := v.T("No emails go out at the moment (%s). They wait until the mail server takes emails again. "+
			"Some may then need another half hour. If this lasts, tell the shop’s operator.", why)
		tasks = append(tasks, task{Text: text})
	}
	p, err := unsentMails(v, events)
	if err != nil {
		return nil, err
	}
	if p.Count() > 0 {
		text := v.T("Emails that were not sent: %d.", p.Count())
		tasks = append(tasks, task{Text: text, Path: unsentPath, Button: v.T("Send these emails")})
	}
	if len(p.Winners) > 0 {
		text := v.T("Winners of ballots whose offers ended without an email: %d. Write to them.", len(p.Winners))
		tasks = append(tasks, task{Text: text, Path: unsentPath, Button: v.T("Unsent emails")})
	}
	return tasks, nil
}

func unsentMails(v *frame.Visit, events []*catalog.Event) (p *unsentPage, err error) {
	ctx := v.R.Context()
	byKey := map[string]*catalog.Event{}
	for _, e := range events {
		byKey[e.Key()] = e
	}
	isComing := func(event string) bool { return byKey[event] != nil && !byKey[event].IsPast() }

	p = &unsentPage{}
	if p.ofOrders, err = v.Sale.UnsentMails(ctx, isComing); err != nil {
		return nil, err
	}
	if p.others, err = v.Letters.Post.Unsent(ctx, isComing); err != nil {
		return nil, err
	}

	winners, err := v.Ballots.UntoldWinners(ctx)
	if err != nil {
		return nil, err
	}
	for _, w := range winners {
		if isComing(w.Event) {
			p.Winners = append(p.Winners, v.EventName(byKey[w.Event])+": "+w.Address)
		}
	}
	return p, nil
}

func readUnsent(v *frame.Visit) (*unsentPage, error) {
	events, err := v.ComingEvents(false)
	if err != nil {
		return nil, err
	}
	return unsentMails(v, events)
}

func showUnsent(v *frame.Visit, p *unsentPage) error { return v.Show("unsent", "Unsent emails", p) }

func sendUnsent(v *frame.Visit, p *unsentPage) error {
	queues := mailer.Queues{
		Notice: notices.QueueAgain, Invitation: newsletter.QueueInvitationAgain, MemberLink: codes.QueueLinkAgain,
	}
	if err := errors.Join(v.Sale.QueueAgain(p.ofOrders), v.Letters.Post.QueueAgain(p.others, queues)); err != nil {
		return err
	}
	v.Log.Info("unsent mails were queued again", "key", v.Me.Key, "mails", p.Count())
	return v.Done(unsentPath, "The unsent emails are on their way.")
}
