package mailer

import (
	"context"
	"crypto/rand"
	"errors"
	netmail "net/mail"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
)

// MaxPause and MaxTries bound how a mail is tried again that cannot be written, as while no node answers.
const (
	MaxPause = 10 * time.Minute
	MaxTries = 5 * 24 * 6
)

// writeLimit is for writing one mail with its PDF files. A busy shop needs longer for a large order than a step has.
const writeLimit = 2 * time.Minute

// deferrals are the pauses after the server put a mail off. The first are short, since a buyer waits and greylisting
// ends within minutes. The last is repeated for five days (RFC 5321, 4.5.4.1), and for as long as the server takes
// no other mail either.
var deferrals = []time.Duration{10 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute}

const maxDeferrals = 5 * 24 * 2

// Read returns the address in a text, if the shop can send there.
func (p *Post) Read(ctx context.Context, text string) (string, error) {
	address, err := mailaddr.Read(text)
	if err != nil {
		return "", err
	}
	return address, p.Server.Reaches(ctx, address)
}

// NoteFor returns the name of the note that explains an error of Read to a buyer.
func NoteFor(err error) string {
	switch {
	case errors.Is(err, ErrNoUTF8):
		return "mail_letters"
	case errors.Is(err, mailaddr.ErrDomain):
		return "mail_domain"
	}
	return "mail"
}

// Begin begins a mail to an address.
func (p *Post) Begin(address string) (*mail.Msg, error) {
	from, err := mailaddr.ReadSender(p.From)
	if err != nil {
		return nil, err
	}
	m := mail.NewMsg()
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	m.SetAddrHeaderFromMailAddress(mail.HeaderFrom, from)
	m.SetAddrHeaderFromMailAddress(mail.HeaderTo, &netmail.Address{Address: mailaddr.ForSending(address)})
	return m, nil
}

// Send tries once to send a mail of Begin, for a person who waits. Its error is a *Failure.
func (p *Post) Send(ctx context.Context, id string, m *mail.Msg) error {
	identify(m, id)
	return p.Server.talk(ctx, func(c *session) error { return c.send(m) })
}

// SendPlain works like Send, for a mail that has only a text.
func (p *Post) SendPlain(ctx context.Context, to, subject, text string) error {
	m, err := p.Begin(to)
	if err != nil {
		return err
	}
	m.Subject(subject)
	m.SetBodyString(mail.TypeTextPlain, text)
	return p.Send(ctx, rand.Text(), m)
}

// identify sets a mail's Message-ID. Some mail programs show mails with the same id once.
func identify(m *mail.Msg, id string) {
	from := m.GetFrom()[0].Address
	m.SetMessageIDWithValue(id + from[strings.LastIndexByte(from, '@'):])
}

// Deliver sends a mail to an address, as the step of a task. It calls write unless the server takes no mails at
// present, and returns what follows from the server's answer. The task stays claimed while write or the server is slow.
// It leaves a *Failure in t.Found.
func (p *Post) Deliver(
	ctx context.Context, t *jobs.Task, id, address string, write func(context.Context) (*mail.Msg, error),
) (jobs.Next, error) {
	if wait := p.Server.pause.admitAfter(t.Tries); wait > 0 {
		return jobs.Next{Wait: wait}, nil
	}
	var began time.Time // zero = the mail could not be written
	err := jobs.Hold(ctx, func(ctx context.Context) error {
		writing, cancel := context.WithTimeout(ctx, writeLimit)
		defer cancel()
		m, err := write(writing)
		if err != nil {
			return err
		}
		identify(m, id)
		began = time.Now()
		end := telemetry.Call(ctx, telemetry.Mail, "send")
		err = p.Server.send(ctx, m)
		end(resultOf(err))
		return err
	})
	if began.IsZero() {
		return jobs.Next{}, err
	}
	p.Server.pause.weigh(err, t.Tries == 0)
	pause := p.Server.pause.note(began, err)
	f, failed := errors.AsType[*Failure](err)
	if !failed {
		p.count(taken)
		return jobs.Next{Step: jobs.Done, Write: p.forgetRefusal(address)}, nil
	}
	t.Found = f
	p.count(f.Kind)
	p.Log.Warn("the mail server did not take a mail", "mail", id, "kind", f.Kind, "tries", t.Tries, "error", f)
	if f.Kind == Unavailable { // the mail waits for as long as that lasts
		return jobs.Next{Wait: pause}, nil
	}
	next := jobs.Next{Wait: max(pause, deferrals[min(t.Tries, len(deferrals)-1)])}
	t.Tries++
	failsAlone := f.isOfMailbox || p.Server.pause.hasTakenWithin(next.Wait)
	if f.Kind == Refused || t.Tries >= maxDeferrals && failsAlone {
		next.Step = jobs.Failed
	}
	if f.Kind != Blocked && f.code() != 0 || next.Step == jobs.Failed {
		next.Write = p.keepRefusal(address, f)
	}
	return next, nil
}

// resultOf returns how a call to the mail server ended.
func resultOf(err error) telemetry.Result {
	switch f, failed := errors.AsType[*Failure](err); {
	case !failed:
		return telemetry.OK
	case f.Kind == Refused:
		return telemetry.Refused
	case f.Kind == Blocked:
		return telemetry.Denied
	case f.Kind == Deferred && f.code() != 0:
		return telemetry.Busy
	}
	return telemetry.Error
}

// taken counts the mails that did not fail.
const taken Kind = "taken"

func (p *Post) count(result Kind) {
	if p.sent != nil {
		p.sent.WithLabelValues(string(result)).Inc()
	}
}

// Replace makes p count in the metrics of a former Post.
func (p *Post) Replace(former *Post) {
	p.sent, p.watched = former.sent, former.watched
	if p.watched != nil {
		p.watched.Store(p.Server)
	}
}

// Register makes the metrics of mails.
func (p *Post) Register(registry prometheus.Registerer) {
	metrics := promauto.With(registry)
	p.watched = &atomic.Pointer[Server]{}
	p.watched.Store(p.Server)
	p.sent = metrics.NewCounterVec(prometheus.CounterOpts{
		Name: "parterre_shop_mails_total",
		Help: "Attempts to send an email. The result is taken (accepted), refused (not retried), " +
			"deferred (retried later), blocked (the server refuses the shop's account) " +
			"or unavailable (the server is down, or refuses the shop before a recipient is named).",
	}, []string{"result"})
	for _, result := range []Kind{taken, Refused, Deferred, Blocked, Unavailable} {
		p.sent.WithLabelValues(string(result)) // so that increase() sees the first one
	}
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_mail_paused",
		Help: "1 while all emails wait, because the mail server is unavailable or refuses the shop.",
	}, func() float64 {
		if p.watched.Load().Trouble() != nil {
			return 1
		}
		return 0
	})
}
