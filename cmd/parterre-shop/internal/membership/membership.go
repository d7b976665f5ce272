// Package membership stores the organiser's members, and the period of each membership. A membership is a
// row of codes, for one person; the view members shows these rows.
//
// Members prove it with a link that comes by mail, or by signing in with the organiser's provider. Their browser keeps
// the link, and the shop checks each time that the membership is valid. Each event defines the members' benefits:
// ticket types of their own, and places in an allotment.
package membership

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// Allotment is the name of the allotment for members.
const Allotment = "members"

// List has all members.
type List struct {
	Post *post.Post
	Log  *slog.Logger
}

// Member is a person with a membership for a period.
type Member struct {
	Address, Language string
	Since, Until      time.Time

	name  string
	asked int64 // when the last mail was asked for
}

// Holds reports whether the membership is valid now.
func (m *Member) Holds() bool { return !time.Now().Before(m.Since) && time.Now().Before(m.Until) }

const (
	write         = "write" // the only step
	linkPurpose   = "member"
	addressColumn = "member" // for which addresses are sealed
	// linkPause is the shortest time between two mails with the link to one address.
	linkPause = 5 * time.Minute
	mostTries = 24
)

// nameOf returns a member's name that does not reveal the address.
func nameOf(mailHash []byte) string { return base64.RawURLEncoding.EncodeToString(mailHash) }

// Put makes people members for a period, and queues a mail with the link for each. An existing member gets the new
// period and another mail only if the end differs, or if the beginning differs and the old or the new beginning is in
// the future.
func (l *List) Put(addresses []string, since, until time.Time, language string) error {
	return l.Post.Store.Tx(func(tx *sql.Tx) error {
		for _, address := range addresses {
			hash := l.Post.Store.HashMail(address)
			name := nameOf(hash)
			_, err := tx.Exec(`insert into codes
				(code, step, due, created, mail, mail_hash, language, since, until, kind, name, types, allotments)
				values ($1, $2, $3, $3, $4, $5, $6, $7, $8, 'member', 'Members', '["member"]', '["members"]')
				on conflict (code) do update
				set step = excluded.step, due = excluded.due, created = excluded.created, busy = 0, tries = 0,
					version = codes.version + 1, language = excluded.language, since = excluded.since, until = excluded.until
				where codes.until != excluded.until
					or codes.since != excluded.since and (codes.since > $3 or excluded.since > $3)`, name, write, work.Now(),
				l.Post.Store.Seal(address, addressColumn, name), hash, language, since.UnixMilli(), until.UnixMilli())
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// End ends memberships now.
func (l *List) End(addresses []string) error {
	return l.Post.Store.Tx(func(tx *sql.Tx) error {
		var spellings []string
		for _, address := range addresses {
			spellings = append(spellings, mailaddr.Spellings(address)...)
		}
		for _, address := range spellings {
			_, err := tx.Exec(`update codes set until = $2 where code = $1 and until > $2`,
				nameOf(l.Post.Store.HashMail(address)), work.Now())
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// SendLink queues the link for a member again. Other addresses get no mail.
func (l *List) SendLink(address string) error {
	return l.Post.Store.Tx(func(tx *sql.Tx) error {
		now := work.Now()
		_, err := tx.Exec(`update codes set step = $2, due = $3, created = $3, tries = 0, version = version + 1
			where code = $1 and kind = 'member' and busy = 0 and until > $3 and created < $4`,
			nameOf(l.Post.Store.HashMail(address)), write, now, now-linkPause.Milliseconds())
		return err
	})
}

// Link returns the link that proves a membership. Its holder counts as the member.
func (l *List) Link(address string) string {
	return l.Post.Store.Link(linkPurpose, nameOf(l.Post.Store.HashMail(address)))
}

// IsMember reports whether a link proves a membership that is valid now.
func (l *List) IsMember(ctx context.Context, link string) (bool, error) {
	name, valid := l.Post.Store.ReadLink(linkPurpose, link)
	if !valid {
		return false, nil
	}
	m, err := find(ctx, l.Post.Store, name)
	return m != nil && m.Holds(), err
}

// Find returns the current or former member with an address, or nil.
func Find(ctx context.Context, s *store.Store, mailHash []byte) (*Member, error) {
	return find(ctx, s, nameOf(mailHash))
}

// Find works like [Find].
func (l *List) Find(ctx context.Context, mailHash []byte) (*Member, error) {
	return Find(ctx, l.Post.Store, mailHash)
}

func find(ctx context.Context, s *store.Store, name string) (*Member, error) {
	m := &Member{name: name}
	var address []byte
	var since, until int64
	err := s.QueryRowContext(ctx, `select mail, language, since, until, created from members where member = $1`, name).
		Scan(&address, &m.Language, &since, &until, &m.asked)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	m.Since, m.Until = time.UnixMilli(since), time.UnixMilli(until)
	m.Address, err = s.Unseal(address, addressColumn, name)
	return m, err
}

// Count returns how many members there are now.
func (l *List) Count(ctx context.Context) (members int64, err error) {
	err = l.Post.Store.QueryRowContext(ctx, `select count(*) from members where since <= $1 and until > $1`, work.Now()).
		Scan(&members)
	return members, err
}

// mostRefused is how many addresses Refused returns.
const mostRefused = 200

// Refused returns the addresses of members for which the mail server refused the last mail, the latest first.
func (l *List) Refused(ctx context.Context) (addresses []string, err error) {
	const query = `select m.member, m.mail from refused_addresses r join members m on m.mail_hash = r.mail_hash
		where m.until > $1 order by r.at desc limit $2`
	for scan := range l.Post.Store.Rows(ctx, query, work.Now(), mostRefused) {
		var name string
		var sealed []byte
		if err := scan(&name, &sealed); err != nil {
			return nil, err
		}
		address, err := l.Post.Store.Unseal(sealed, addressColumn, name)
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// Queue returns the queue of the mails with the link. They are sent slowly, because a whole club may join at once.
func (l *List) Queue() *work.Queue {
	return &work.Queue{
		Store: l.Post.Store, Table: "codes", Key: "code", Do: l.send, Log: l.Log, Pause: time.Hour, Tries: mostTries,
	}
}

func (l *List) send(ctx context.Context, t *work.Task) (work.Next, error) {
	m, err := find(ctx, l.Post.Store, t.ID)
	if err != nil {
		return work.Next{}, err
	}
	if m == nil || time.Now().After(m.Until) { // erased, or ended meanwhile
		return work.Next{Step: work.Failed}, nil
	}
	id := fmt.Sprintf("%s.%d", m.name, m.asked)
	return l.Post.Deliver(ctx, t, id, m.Address, func(context.Context) (*mail.Msg, error) { return l.write(m) })
}

func (l *List) write(to *Member) (*mail.Msg, error) {
	w := l.Post.Tickets.Words(to.Language)
	m := post.NewMail(w, w.T("member_mail"))
	m.Say(w.T("member_mail_text", w.InSentence(&to.Since), w.InSentence(&to.Until)))
	m.Button(w.T("member_mail_link"), w.T("mail_open"), l.Post.Tickets.URL+"/members/"+l.Link(to.Address))
	return l.Post.Write(to.Address, m)
}
