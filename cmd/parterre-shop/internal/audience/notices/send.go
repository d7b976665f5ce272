package notices

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// notice is a row of notices, with what is to be said.
type notice struct {
	id, event, template  string
	purchase, subscriber string
	created              int64

	to      address
	words   *i18n.Words
	of      *catalog.Event
	order   *ticket.Order // of the purchase; nil = there is none
	tickets []ticket.Ticket

	declineText  string // of an offer
	unsentMillis int64  // of the subscriber
}

// maxUnsentTime is how long the mails of a person's offers may be put off in all, and cost no turn. It outlasts a daily
// quota, however short the offers are.
const maxUnsentTime = 48 * time.Hour

// countsAsSent reports whether an offer costs the turn, although its mail has failed. Otherwise an address that never
// takes mail would keep seats for good.
func (x *notice) countsAsSent(f *mailer.Failure) bool {
	return f.IsAboutMailbox() || x.unsentMillis >= maxUnsentTime.Milliseconds() && f.Kind != mailer.Unavailable
}

// lives are the times after which notices expire. Other notices are sent however late they are. A request to confirm
// waits as long as its subscriber is stored: without it, that person never gets in line.
var lives = map[string]time.Duration{
	topicTurn: 5 * time.Minute, topicSeats: time.Hour, newsReminder: remindBefore, newsOffer: 24 * time.Hour,
}

// maxLife is how long push services keep a notice for a device that is switched off.
const maxLife = 7 * 24 * time.Hour

func (x *notice) life() time.Duration {
	return cmp.Or(lives[x.template], maxLife)
}

// send sends a notice, whatever its step.
func (n *Notify) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	x := &notice{id: t.ID}
	err := n.Post.Store.QueryRowContext(ctx, `select event, template, purchase, subscriber, created from notices
		where notice = $1`, t.ID).Scan(&x.event, &x.template, &x.purchase, &x.subscriber, &x.created)
	if err == nil {
		err = n.prepare(ctx, x)
	}
	if err == nil && x.template == newsCancelled {
		err = n.checkCancellation(ctx, x)
	}
	if err == nil && x.template == newsHall && x.order != nil && x.to.Device == nil {
		err = n.Post.CheckMove(ctx, x.created, x.purchase, x.of)
	}
	isUnseenOffer := x.template == newsOffer && t.Step != stepResend
	if err == nil && isUnseenOffer && x.order.IsHalfOver() && HasList(x.of) { // the next offer has the full time
		err = cmp.Or(n.Post.Tickets.Sale.EndOffer(ctx, x.purchase), errNeedless)
	}
	switch {
	case errors.Is(err, errStale), errors.Is(err, mailer.ErrTooEarly):
		return jobs.Next{Wait: n.minPause()}, nil
	case errors.Is(err, errNeedless) && isUnseenOffer: // its person stays in line
		var putOffMillis int64
		if t.Tries > 0 {
			putOffMillis = min(jobs.Now()-x.created, x.life().Milliseconds())
		}
		return jobs.Next{Step: jobs.Failed, Write: store.InOrder(
			store.Statement(`delete from notices where notice = $1`, x.id),
			store.Statement(`update subscribers set unsent = unsent + $2 where subscriber = $1`, x.subscriber, putOffMillis),
		)}, nil
	case errors.Is(err, errNeedless), errors.Is(err, mailer.ErrTold), errors.Is(err, sql.ErrNoRows): // as after an erasure
		return x.skip(), nil
	case err != nil:
		return jobs.Next{}, err
	case x.to.Device != nil:
		return n.sendToDevice(ctx, t, x)
	}
	next, err := n.Post.Deliver(ctx, t, x.id, x.to.Mail, func(ctx context.Context) (*mail.Msg, error) {
		return n.mail(ctx, x)
	})
	if errors.Is(err, errNeedless) {
		return x.skip(), nil
	}
	f, failed := t.Found.(*mailer.Failure)
	if failed && x.countsAsSent(f) && isUnseenOffer && next.Step == "" {
		next.Step = stepResend
	}
	return next, err
}

// skip ends a notice that staff need not send again.
func (x *notice) skip() jobs.Next {
	return jobs.Next{Step: jobs.Failed, Write: store.Statement(`update notices set closed = 1 where notice = $1`, x.id)}
}

// errNeedless means that a notice is obsolete.
var errNeedless = errors.New("notify: a notice is out of date")

// prepare reads a notice's recipient, and the current state.
func (n *Notify) prepare(ctx context.Context, x *notice) (err error) {
	if _, ends := lives[x.template]; ends && time.Since(time.UnixMilli(x.created)) > x.life() {
		return errNeedless
	}
	lang := ""
	if x.subscriber != "" {
		s, err := n.subscriber(ctx, x.subscriber)
		if err != nil {
			return err
		}
		x.to, x.unsentMillis, lang = s.to, s.unsentMillis, s.Language
	}
	if x.of, err = n.Post.Tickets.Catalog.Event(ctx, x.event); client.CodeOf(err) == client.CodeUnknownEvent {
		return errNeedless
	}
	if err == nil {
		err = n.checkCache(ctx, x)
	}
	x.words = n.Post.Tickets.Words(lang)
	if err != nil {
		return err
	}
	if x.purchase == "" {
		return nil
	}
	if x.template == newsOffer {
		return n.prepareOffer(ctx, x)
	}
	return n.prepareOrder(ctx, x, lang)
}

// checkCancellation keeps a late notice from calling an event cancelled that has resumed. A buyer who was refunded
// meanwhile learns that the tickets have ended, since no other mail may have said so.
func (n *Notify) checkCancellation(ctx context.Context, x *notice) error {
	var isResumed bool
	err := n.Post.Store.QueryRowContext(ctx, `select exists (select 1 from watched_events
		where event = $1 and cancelled = 0)`, x.event).Scan(&isResumed)
	if err != nil {
		return err
	}
	if !isResumed {
		return nil
	}
	if len(x.tickets) > 0 {
		return errNeedless
	}
	x.template = newsEnded
	return nil
}

// errStale means that the cached event does not show the change yet that a notice is about.
var errStale = errors.New("notify: the cached event is stale")

// checkCache returns errStale if a notice about a change, and the tickets with it, would show the old date or hall.
func (n *Notify) checkCache(ctx context.Context, x *notice) error {
	if x.template != newsDate && x.template != newsPostponed && x.template != newsHall && x.template != newsResumed {
		return nil
	}
	current, err := n.Post.Tickets.Catalog.Event(ctx, x.event, client.Strong())
	if err == nil && knownOf(current) != knownOf(x.of) {
		return errStale
	}
	return err
}

func (n *Notify) prepareOrder(ctx context.Context, x *notice, lang string) (err error) {
	if x.order, err = n.Post.Tickets.Order(ctx, x.purchase, lang); err != nil {
		return err
	}

	if x.subscriber == "" { // the address comes from the same read as the link, since a correction changes both
		who, err := n.Post.Tickets.Sale.BuyerOf(x.order.Purchase)
		if err != nil {
			return err
		}
		x.to.Mail = who.Mail
		if who.Mail == "" {
			return errNeedless
		}
	} else if x.to.Edition != x.order.Edition {
		return errNeedless
	}

	x.words = x.order.Words
	for i := range x.order.Tickets {
		if x.order.Tickets[i].Event == x.event {
			x.tickets = append(x.tickets, x.order.Tickets[i])
		}
	}
	if len(x.tickets) == 0 {
		if x.template != newsCancelled {
			return errNeedless
		}
		return nil
	}

	if x.template == newsReminder && x.tickets[0].IsEarly && time.Since(time.UnixMilli(x.created)) < time.Minute {
		return errStale // or this shop's clock is behind: the mail must bring the codes
	}

	// An event that was deleted may be made again under its name. The old event's tickets are still in our tables.
	order, _, _ := strings.Cut(x.tickets[0].Name, "-")
	if _, err = n.Post.Tickets.Sale.Core.Order(ctx, x.event, order); client.CodeOf(err) == client.CodeUnknownOrder {
		return errNeedless
	}
	return err
}

// linkOf returns the link of a notice.
func (n *Notify) linkOf(x *notice) string {
	switch {
	case x.order != nil:
		return x.order.Link
	case x.template == newsConfirm:
		return n.link(x.subscriber)
	case x.template == topicTurn:
		return n.Post.Tickets.URL + "/room/" + x.event
	}
	return n.Post.Tickets.URL + "/e/" + x.event
}

func (n *Notify) sendToDevice(ctx context.Context, t *jobs.Task, x *notice) (jobs.Next, error) {
	next := jobs.Next{Step: jobs.Done}
	from, err := mailaddr.ReadSender(n.Post.From)
	if err != nil {
		return next, err
	}
	err = n.Push.send(ctx, n.Post.Store.Keys, from.Address, x.to.Device, &pushed{
		Title: x.words.T("news_"+x.template, x.of.TitleIn(x.words.Lang)), URL: n.linkOf(x), Tag: x.template + " " + x.event,
		Body: x.words.T("news_"+x.template+"_text") + "\n" + x.words.Date(x.of.StartsAt),
	}, x.life())
	switch busy, isBusy := errors.AsType[*busyError](err); {
	case isBusy && t.Tries < mailer.MaxTries:
		t.Tries++
		next = jobs.Next{Wait: busy.wait}
	case errors.Is(err, errDeviceGone):
		next.Step = jobs.Failed
		next.Write = store.Statement(`delete from subscribers where address_hash = $1`, n.hash(&x.to))
	case errors.Is(err, errRefused):
		n.Log.Error("a notice was not sent", "notice", x.id, "error", err)
		next.Step = jobs.Failed
	case err != nil:
		return next, err
	}
	return next, nil
}

// mail writes a notice as a mail.
func (n *Notify) mail(ctx context.Context, x *notice) (*mail.Msg, error) {
	if x.template == newsOffer {
		return n.mailOffer(x)
	}
	w := x.words
	m := mailer.NewMail(w, w.T("news_"+x.template, x.of.TitleIn(w.Lang)))
	if x.template == newsConfirm && HasList(x.of) {
		m.Say(w.T("list_confirm"))
	} else {
		m.Say(w.T("news_" + x.template + "_text"))
	}
	if err := n.explain(ctx, m, x); err != nil {
		return nil, err
	}
	m.Event(x.of)
	if x.template == newsCancelled || x.template == newsEnded {
		back, err := n.Post.Tickets.Sale.CancellationOf(ctx, x.order.Purchase, x.event)
		if err != nil {
			return nil, err
		}
		about, err := n.aboutMoney(ctx, x, back)
		if err != nil {
			return nil, err
		}
		m.Say(about...)
	}
	switch {
	case len(x.tickets) > 0 && x.template != newsCancelled:
		m.LeadTo(x.order, n.linkOf(x))
		if err := m.Tickets(x.order, x.tickets); err != nil {
			return nil, err
		}
	case x.template == newsConfirm:
		m.Button("", w.T("mail_confirm_button"), n.linkOf(x))
	default:
		m.Button("", w.T("mail_open"), n.linkOf(x))
	}
	if x.order != nil {
		m.NameOrder(x.order.Purchase)
	}
	switch x.template {
	case topicSeats:
		m.OfferStop(n.link(x.subscriber))
	case newsDate, newsHall, newsResumed: // those that were printed say something else
		if err := n.Post.Attach(ctx, m, x.order); err != nil {
			return nil, err
		}
	}
	return n.Post.Write(x.to.Mail, m)
}

// aboutMoney returns the paragraphs about the money of a cancelled event. Where its orders are being cancelled already,
// the buyer gets one mail: this one, or that about the order if it was first.
func (n *Notify) aboutMoney(ctx context.Context, x *notice, back sale.RefundSplit) (text []string, err error) {
	var isUnderWay bool
	lately := x.created - time.Hour.Milliseconds() // it may have been cancelled before, and then taken place after all
	err = n.Post.Store.QueryRowContext(ctx, `select exists (select 1 from cancelled_events
		where event = $1 and created > $2 and (busy = 1 or tries > 0 or due is null or due <= $3))`,
		x.event, lately, jobs.Now()).Scan(&isUnderWay)
	if err != nil {
		return nil, err
	}
	isUnderWay = isUnderWay || x.template == newsEnded
	isFirst, err := n.Post.Tickets.Sale.AnnounceCancellation(x.purchase, x.event, isUnderWay, lately)
	switch {
	case err != nil:
	case !isFirst:
		err = errNeedless
	case x.order.Payer != "":
		text = []string{x.words.T("refunded_payer")}
	case back == sale.RefundSplit{}:
	case back != sale.RefundSplit{ByProvider: back.ByProvider}:
		text = []string{x.order.TellWays(back)}
	case isUnderWay:
		text = []string{x.words.T("news_refund"), x.words.T("news_amount", x.words.Money(back.Total(), x.order.Currency))}
	default:
		text = []string{x.words.T("news_money"), x.words.T("news_amount", x.words.Money(back.Total(), x.order.Currency))}
	}
	if x.order.Request.PaidBy != "" {
		text = append(text, x.words.T("refunded_payer"))
	}
	return text, err
}
