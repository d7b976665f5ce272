package app

import (
	"context"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/checkin"
)

// Services are those of one edition. Each gets all that it depends on in one literal.
type Services struct {
	Selling
	Post     *mailer.Post
	Notify   *notices.Notify
	Ballots  *ballot.Ballots
	Letters  *newsletter.Letters
	Members  *membership.List
	Gates    *checkin.Gates
	Payouts  *payouts.Importer
	House    *shopsettings.House
	Planner  *planner.Planner
	Sessions *session.Sessions
	Audit    *securitylog.Log
	People   *staffaccounts.People
}

func (all *Editions) newServices(ch *Choices, events *catalog.Catalog, mailServer *mailer.Server) *Services {
	c, db := all.Config, all.db
	// Sales, waiting lists and ballots call each other, so the addresses of the last two come first.
	s := &Services{Notify: new(notices.Notify), Ballots: new(ballot.Ballots)}
	line := ballot.Line{Ballots: s.Ballots}
	s.Selling = c.newSelling(events, ch, shopAudience{s.Notify, line, all.clientWatch}, all.copier)
	s.Tickets.LineTakes = s.Notify.LineTakes
	s.Post = &mailer.Post{
		Store: db, Tickets: s.Tickets, From: ch.From, Server: mailServer, Workers: c.mailWorkers, Log: c.Log,
		NoAttachments: ch.noAttachments,
	}
	*s.Notify = notices.Notify{
		Post: s.Post, Ballots: line, Log: c.Log, Push: c.Push, Delay: c.NoticeDelay, RefundAfter: c.refundAfter,
	}
	*s.Ballots = ballot.Ballots{
		Post: s.Post, Log: c.Log, Source: c.Beacon, Delay: c.NoticeDelay,
		Keep: s.Notify.KeepAgain, Touch: notices.NoteBallot, Left: notices.LeaveLines, Offer: s.Notify.AfterDraw,
	}
	s.Letters = &newsletter.Letters{Post: s.Post, Log: c.Log}
	s.Members = &membership.List{Post: s.Post, Log: c.Log}
	s.Gates = &checkin.Gates{Store: db, Sale: s.Sale, Log: c.Log}
	s.Payouts = c.Payouts(s.Sale)
	s.House = &shopsettings.House{
		Post: s.Post, Given: c.sources(all.ofFiles), Usual: c.usualValues(all.ofFiles), IsClosed: ch.isClosed,
		Stripe: c.Payments.Stripe, Dial: c.DialMail, Resolver: c.DNS, Backups: c.BackupSource(),
		LastCopy: func() (time.Time, bool) { return install.LastCopy(c.Keys) },
		Apply:    func(ctx context.Context) { _ = all.refresh(ctx) }, // follow tries again, and logs
	}
	s.Planner = &planner.Planner{
		Store: db, Catalog: events, Notify: s.Notify, Sale: s.Sale, Cluster: c.Core, Zone: ch.zone, Log: c.Log,
	}
	s.Sessions = &session.Sessions{Store: db, Cluster: c.Core, Events: c.Events, Provider: all.staffSignIn}
	s.Audit = &securitylog.Log{Post: s.Post, Translate: frame.Translate}
	s.People = &staffaccounts.People{
		Store: db, Sessions: s.Sessions, Post: s.Post, Log: c.Log, HasMail: mailServer.IsSet,
		Audit: s.Audit, Requests: &all.signIns,
	}
	return s
}
