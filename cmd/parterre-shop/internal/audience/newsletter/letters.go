// Package newsletter writes to many people at once: to people who have consented, to an event's visitors, or to all
// members. It also invites people to a waiting room (invitations.go).
//
// A letter becomes a row for each reader, in the transaction that stores it. They go out one after the other, and only
// while no other mail of the shop waits: tickets come first. A reader who opts out meanwhile gets no mail.
package newsletter

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Letters sends letters.
type Letters struct {
	Post *mailer.Post
	Log  *slog.Logger
}

// The audiences of a letter.
const (
	Allowing = "allowing" // people who have consented to letters
	Visitors = "visitors" // ticket holders of an event, unless they opted out
	Members  = "members"  // the organiser's members, unless they opted out
)

// Letter is a mail that staff write to many people.
type Letter struct {
	ID            string // a letter with the same ID is sent once
	Who           string // the author
	To            string
	Event         string   // whose buyers get it; "" = those of all events
	Allowed       []string // events that the writer may see, as in reports.Query
	Subject, Body string
	IsForShop     bool   // the writer's key is for all events, so the letter may reach customers without orders
	Language      string // of the footer, for readers without orders
}

// readers returns SQL that finds the mail_hash of each reader, and a name for the mail.
func (l *Letter) readers(args []any) (string, []any) {
	if l.To == Members {
		args = append(args, jobs.Now())
		return fmt.Sprintf(`select m.member as name, m.mail_hash from members m
			left join consents c on c.mail_hash = m.mail_hash
			where m.since <= $%[1]d and m.until > $%[1]d and coalesce(c.given >= c.ended, true)`, len(args)), args
	}
	events := reports.Query{Events: l.Event, Allowed: l.Allowed}
	which, args := events.Condition("o.event", args)
	if l.To == Allowing {
		which += ` and c.given > c.ended`
	} else {
		which += ` and coalesce(c.given >= c.ended, true) and exists (select 1 from tickets t
			where t.event = o.event and t.order_id = o.order_id and t.cancelled_at is null)`
	}
	buyers := `select max(people.purchase) as name, people.mail_hash from people
		join orders o on o.buyer = people.purchase
		left join consents c on c.mail_hash = people.mail_hash
		where ` + which + ` group by people.mail_hash`
	if l.To != Allowing || l.Event != "" || !l.IsForShop {
		return buyers, args
	}
	return `select max(name) as name, mail_hash from (` + buyers + `
		union all select r.customer, r.mail_hash from customers r join consents c on c.mail_hash = r.mail_hash
		where c.given > c.ended) everybody group by mail_hash`, args
}

// Count returns how many readers would get a letter now.
func (l *Letters) Count(ctx context.Context, letter *Letter) (readers int64, err error) {
	query, args := letter.readers(nil)
	err = l.Post.Store.QueryRowContext(ctx, `select count(*) from (`+query+`) r`, args...).Scan(&readers)
	return readers, err
}

// Send queues a letter for all its readers.
func (l *Letters) Send(letter *Letter) error {
	return l.Post.Store.Tx(func(tx *sql.Tx) error {
		isNew, err := store.Insert(tx, `insert into letters (letter, created, who, readers, event, subject, body, language)
			values ($1, $2, $3, $4, $5, $6, $7, $8)`,
			letter.ID, jobs.Now(), letter.Who, letter.To, letter.Event, letter.Subject, letter.Body, letter.Language)
		if err != nil {
			return err
		}
		if !isNew {
			return nil
		}
		query, args := letter.readers([]any{letter.ID, jobs.Now()})
		_, err = tx.Exec(`insert into letter_mails (mail, step, due, created, letter, mail_hash)
			select cast($1 as text) || '.' || name, 'send', cast($2 as bigint), cast($2 as bigint), cast($1 as text),
				mail_hash from (`+query+`) r`, args...)
		return err
	})
}

// Try sends a letter to one address as its readers would get it, but without the link to a visitor's order.
func (l *Letters) Try(ctx context.Context, letter *Letter, address, language string) error {
	m, err := l.write(letter, address, language, "")
	if err != nil {
		return err
	}
	return l.Post.Send(ctx, rand.Text(), m)
}

// A mail that cannot be written is given up after half a day.
const (
	maxPause = time.Hour
	maxTries = 24
)

// whilePaused is how long a mail waits while letters are paused after a recovery.
const whilePaused = 10 * time.Minute

// Queue returns the queue of the letters' mails, which are sent slowly.
func (l *Letters) Queue() *jobs.Queue {
	return &jobs.Queue{
		Store: l.Post.Store, Table: "letter_mails", Key: "mail", Do: l.send, Log: l.Log, Pause: maxPause,
		Tries: maxTries,
	}
}

// send sends a letter's mail. It is the queue's only step.
func (l *Letters) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	isPaused, err := sale.AreLettersPaused(ctx, l.Post.Store)
	if err != nil {
		return jobs.Next{}, err
	}
	if isPaused {
		return jobs.Next{Wait: whilePaused}, nil
	}

	letter, address, language, err := l.read(ctx, t.ID)
	if errors.Is(err, sql.ErrNoRows) { // they said no, were erased, or never gave an address
		return jobs.Next{Step: jobs.Failed}, nil
	}
	if err != nil {
		return jobs.Next{}, err
	}

	// Providers block senders who keep writing to addresses that do not exist.
	refusal, err := l.Post.Refusal(ctx, address)
	if err != nil {
		return jobs.Next{}, err
	}
	if refusal.IsOfAddress() {
		return jobs.Next{Step: jobs.Failed}, nil
	}

	path := ""
	if _, purchase, _ := strings.Cut(t.ID, "."); letter.To == Visitors && purchase != "" {
		if path, err = l.pathFor(ctx, address, purchase); err != nil {
			return jobs.Next{}, err
		}
	}
	return l.Post.Deliver(ctx, t, t.ID, address, func(context.Context) (*mail.Msg, error) {
		return l.write(letter, address, language, path)
	})
}

// pathFor returns the path of a purchase's page; "" = the purchase has another address by now.
func (l *Letters) pathFor(ctx context.Context, address, purchase string) (string, error) {
	p, err := l.Post.Tickets.Sale.Find(ctx, purchase)
	if err != nil {
		return "", err
	}
	who, err := l.Post.Tickets.Sale.BuyerOf(p)
	if err != nil {
		return "", err
	}
	if !strings.EqualFold(who.Mail, address) {
		return "", nil
	}
	return l.Post.Tickets.PathOf(p), nil
}

// read returns a mail's letter and address, or sql.ErrNoRows if it has no recipient.
func (l *Letters) read(ctx context.Context, id string) (letter *Letter, address, language string, err error) {
	letter = &Letter{}
	var mailHash []byte
	err = l.Post.Store.QueryRowContext(ctx, `select l.readers, l.subject, l.body, l.language, m.mail_hash
		from letter_mails m
		join letters l on l.letter = m.letter
		left join consents c on c.mail_hash = m.mail_hash
		where m.mail = $1 and (c.given > c.ended or l.readers != 'allowing' and coalesce(c.given >= c.ended, true))`, id).
		Scan(&letter.To, &letter.Subject, &letter.Body, &letter.Language, &mailHash)
	if err != nil {
		return nil, "", "", err
	}

	address, language, err = l.find(ctx, mailHash)
	if err != nil {
		return nil, "", "", err
	}
	return letter, address, cmp.Or(language, letter.Language), nil
}

// find returns the address of a member, buyer or record by its hash, or sql.ErrNoRows. A record has no language.
func (l *Letters) find(ctx context.Context, mailHash []byte) (address, language string, err error) {
	member, err := (&membership.List{Post: l.Post}).Find(ctx, mailHash)
	if err != nil {
		return "", "", err
	}
	if member != nil {
		return member.Address, member.Language, nil
	}

	var purchase string
	err = l.Post.Store.QueryRowContext(ctx, `select p.purchase, p.language from people
		join purchases p on p.purchase = people.purchase where mail_hash = $1 order by p.created desc limit 1`, mailHash).
		Scan(&purchase, &language)
	if errors.Is(err, sql.ErrNoRows) {
		records, err := (&customers.Records{Store: l.Post.Store}).WithMail(ctx, mailHash)
		if err != nil {
			return "", "", err
		}
		if len(records) == 0 {
			return "", "", sql.ErrNoRows
		}
		return records[0].Mail, "", nil
	}
	if err != nil {
		return "", "", err
	}

	who, err := l.Post.Tickets.Sale.Buyer(ctx, purchase)
	if err != nil {
		return "", "", err
	}
	if who.Mail == "" {
		return "", "", sql.ErrNoRows
	}
	return who.Mail, language, nil
}

// write makes a letter's mail, with a link to the path of a purchase unless that is "".
func (l *Letters) write(letter *Letter, address, language, path string) (*mail.Msg, error) {
	w := l.Post.Tickets.Words(language)
	m := &mailer.Mail{Words: w, Subject: letter.Subject}
	m.Say(letter.Body)
	if path != "" {
		m.Button(w.T("mail_order_link"), w.T("mail_order_button"), l.Post.Tickets.URL+path)
	}
	m.OfferStop(l.Post.LettersLink(address))
	return l.Post.Write(address, m)
}

// Sent is the progress of a letter.
type Sent struct {
	Letter
	At                  int64 // in milliseconds
	Readers, Done, Left int64 // Left could not be reached, or said no meanwhile
}

// Last returns the letters that were sent last, the newest first.
func (l *Letters) Last(ctx context.Context) (all []Sent, err error) {
	const query = `select l.created, l.who, l.event, l.subject, count(m.mail),
			count(case m.step when 'done' then 1 end), count(case m.step when 'failed' then 1 end)
		from (select * from letters order by created desc limit 50) l left join letter_mails m on m.letter = l.letter
		group by l.letter, l.created, l.who, l.event, l.subject order by l.created desc`
	return store.All(l.Post.Store.Rows(ctx, query), func(s *Sent) []any {
		return []any{&s.At, &s.Who, &s.Event, &s.Subject, &s.Readers, &s.Done, &s.Left}
	})
}
