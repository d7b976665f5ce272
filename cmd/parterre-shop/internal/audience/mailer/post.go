// Package mailer sends mails. Each is a row of the table mails, written in the transaction of the change that it reports,
// and is sent at least once, always under the same Message-ID. Its text is made when it is sent, so that it is current.
//
// A [Mail] describes a mail once, for its HTML and for its plain text.
//
// All mails of the shop go through [Post.Deliver]. A mail whose mailbox is refused for good is not sent again, and staff
// see its [Refusal]. While the server is away or refuses the shop itself, all mails wait and none is given up. A mail
// that fails for five days while others go out is left for staff to send again.
//
// A mail's task stays claimed while the server is slow (session.go). A connection that has delivered a mail waits
// briefly for the next mail (idle.go).
package mailer

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Post sends mails.
type Post struct {
	Store   *store.Store
	Tickets *ticket.Maker
	From    string // as in "Theatre <tickets@theatre.example>"
	Server  *Server
	Workers int // mails of [Post.Queue] that are sent at once; 0 = [jobs.UsualWorkers]
	Log     *slog.Logger
	// NoAttachments puts links in place of the files with tickets and receipts. Invoices and gift cards stay attached.
	NoAttachments bool

	sent    *prometheus.CounterVec  // nil = nobody counts
	watched *atomic.Pointer[Server] // that the metrics are about
}

// MailOrders has a link to all orders of an address.
const MailOrders = "orders"

// Queue returns the queue of mails, for the caller to sweep.
func (p *Post) Queue() *jobs.Queue {
	q := sale.MailQueue(p.Store)
	q.Do, q.Log, q.Pause, q.Tries, q.Workers = p.send, p.Log, MaxPause, MaxTries, p.Workers
	q.IsEager = p.IsSending
	return q
}

// Run corrects what earlier releases noted about failed mails, and then sends mails until ctx ends.
func (p *Post) Run(ctx context.Context) {
	err := errors.Join(p.reviewRefusals(ctx), p.Tickets.Sale.CloseMailsWithoutAddress(ctx))
	if err != nil && ctx.Err() == nil {
		p.Log.Warn("the failed mails were not reviewed; the next start tries again", "error", err)
	}
	p.Queue().Sweep(ctx)
}

// IsSending reports whether the server takes mails. While it does not, a queue that hurried would only put its mails
// off again and again, with writes that buyers have to wait for.
func (p *Post) IsSending() bool { return p.Server.Trouble() == nil }

// ordersPause is the shortest time between two such mails to one address.
const ordersPause = 5 * time.Minute

// SendOrders queues a mail with a link to all orders of an address, if it has any.
func (p *Post) SendOrders(ctx context.Context, address string) error {
	purchases, err := p.Tickets.Sale.PurchasesOfMail(ctx, p.Store.HashMail(address))
	if err != nil {
		return err
	}
	if len(purchases) == 0 {
		return nil
	}
	return p.Store.Tx(func(tx *sql.Tx) error {
		id := fmt.Sprintf("%s.orders.%d", purchases[0].ID, jobs.Now()/ordersPause.Milliseconds())
		return sale.AddMail(tx, id, purchases[0].ID, MailOrders)
	})
}

// skipped ends a mail that nobody waits for.
func skipped(id string) jobs.Next {
	return jobs.Next{Step: jobs.Failed, Result: "skipped", Write: sale.CloseMail(id)}
}

// send sends a mail. It is the queue's only step.
func (p *Post) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	q, err := p.readQueued(ctx, t.ID)
	isLost := errors.Is(err, sql.ErrNoRows)
	if err != nil && !isLost {
		return jobs.Next{}, err
	}
	if isLost || q.address == "" { // erased, lost, or never told at the till
		if isLost || !q.bought.Request.ByStaff {
			p.Log.Warn("a mail has no recipient", "mail", t.ID)
			return jobs.Next{Step: jobs.Failed, Write: sale.CloseMail(t.ID)}, nil
		}
		return skipped(t.ID), nil
	}

	next, err := p.Deliver(ctx, t, t.ID, q.address, func(ctx context.Context) (*mail.Msg, error) {
		m, err := p.describe(ctx, q)
		if err != nil {
			return nil, err
		}
		return p.Write(q.address, m)
	})
	if errors.Is(err, errOutdated) {
		return skipped(t.ID), nil
	}
	if err != nil {
		return jobs.Next{}, err
	}

	if f, failed := t.Found.(*Failure); failed && f.Kind == Refused {
		next.Write = store.InOrder(next.Write, sale.CloseMail(t.ID))
	}
	return next, nil
}

// readQueued returns a mail of the queue with its purchase and its buyer's address, or sql.ErrNoRows.
func (p *Post) readQueued(ctx context.Context, id string) (*queued, error) {
	q := &queued{id: id}
	err := p.Store.QueryRowContext(ctx, `select purchase, template, news from mails where mail = $1`, id).
		Scan(&q.purchase, &q.template, &q.news)
	if err != nil {
		return nil, err
	}

	telemetry.Purchase(ctx, q.purchase)
	q.bought, err = p.Tickets.Sale.Find(ctx, q.purchase)
	if err != nil {
		return nil, err
	}

	who, err := p.Tickets.Sale.BuyerOf(q.bought)
	if err != nil {
		return nil, err
	}
	q.address = who.Mail
	return q, nil
}

// writeOrders makes a mail with a link to all orders of an address. It needs no event: the newest order's event may
// have been deleted, while others are still to come.
func (p *Post) writeOrders(_ context.Context, q *queued) (*Mail, error) {
	w := p.Tickets.Words(q.bought.Language)
	m := NewMail(w, w.T("mail_orders"))
	m.Button(w.T("mail_orders_text"), w.T("mail_orders_button"), p.OrdersLink(q.address))
	return m, nil
}

const (
	ordersPurpose = "orders"
	ordersHours   = time.Hour
)

// OrdersLink returns a link that opens all orders of an address for a while. The link does not reveal the address.
func (p *Post) OrdersLink(address string) string {
	until := time.Now().Add(ordersHours).Unix()
	id := fmt.Sprintf("%s-%d", base64.RawURLEncoding.EncodeToString(p.Store.HashMail(address)), until)
	return p.Tickets.URL + "/orders/" + p.Store.Link(ordersPurpose, id)
}

// ReadOrdersLink returns the hash of the address in such a link.
func (p *Post) ReadOrdersLink(link string) (hash []byte, valid bool) {
	id, valid := p.Store.ReadLink(ordersPurpose, link)
	cut := strings.LastIndexByte(id, '-')
	if !valid || cut < 0 {
		return nil, false
	}
	until, err := strconv.ParseInt(id[cut+1:], 10, 64)
	if err != nil || time.Now().Unix() > until {
		return nil, false
	}
	hash, err = base64.RawURLEncoding.DecodeString(id[:cut])
	return hash, err == nil
}
