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
	"fmt"
	"log/slog"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// Allotment is the name of the allotment for members.
const Allotment = "members"

// List has all members.
type List struct {
	Post *mailer.Post
	Log  *slog.Logger
}

// Member is a person with a membership for a period.
type Member struct {
	Address, Language string
	Since, Until      time.Time

	asked int64 // when the last mail was asked for
}

// Holds reports whether the membership is valid now.
func (m *Member) Holds() bool { return !time.Now().Before(m.Since) && time.Now().Before(m.Until) }

const (
	linkPurpose   = "member"
	addressColumn = "member" // for which addresses are sealed
	// linkPause is the shortest time between two mails with the link to one address.
	linkPause = 5 * time.Minute
	maxTries  = 24
)

// nameOf returns a member's name that does not reveal the address.
func nameOf(mailHash []byte) string { return base64.RawURLEncoding.EncodeToString(mailHash) }

// Put makes people members for a period, and queues a mail with the link for each. An existing member gets a new
// period and another mail as [codes.PutMember] says.
func (l *List) Put(addresses []string, since, until time.Time, language string) error {
	return l.Post.Store.Tx(func(tx *sql.Tx) error {
		for _, address := range addresses {
			hash := l.Post.Store.HashMail(address)
			name := nameOf(hash)
			err := codes.PutMember(tx, &codes.Membership{
				ID: name, Language: language, Sealed: l.Post.Store.Seal(address, addressColumn, name), Hash: hash,
				Since: since, Until: until,
			})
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
		for _, address := range addresses {
			for _, spelling := range mailaddr.Spellings(address) {
				if err := codes.EndMember(tx, nameOf(l.Post.Store.HashMail(spelling))); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// SendLink queues the link for a member again. Other addresses get no mail.
func (l *List) SendLink(address string) error {
	return codes.QueueLink(l.Post.Store, nameOf(l.Post.Store.HashMail(address)), linkPause)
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
	if err != nil {
		return false, err
	}
	return m != nil && m.Holds(), nil
}

// Find returns the current or former member with an address, or nil.
func (l *List) Find(ctx context.Context, mailHash []byte) (*Member, error) {
	return find(ctx, l.Post.Store, nameOf(mailHash))
}

func find(ctx context.Context, s *store.Store, name string) (*Member, error) {
	m := &Member{}
	var address []byte
	var since, until int64
	err := s.QueryRowContext(ctx, `select mail, language, since, until, created from members where member = $1`, name).
		Scan(&address, &m.Language, &since, &until, &m.asked)
	if err != nil {
		return nil, store.Optional(err)
	}
	m.Since, m.Until = time.UnixMilli(since), time.UnixMilli(until)
	m.Address, err = s.Unseal(address, addressColumn, name)
	return m, err
}

// Count returns how many members there are now.
func (l *List) Count(ctx context.Context) (members int64, err error) {
	err = l.Post.Store.QueryRowContext(ctx, `select count(*) from members where since <= $1 and until > $1`, jobs.Now()).
		Scan(&members)
	return members, err
}

// Addresses returns the addresses of all who are members now.
func (l *List) Addresses(ctx context.Context) ([]string, error) {
	return l.unseal(ctx, `select member, mail from members where since <= $1 and until > $1`, jobs.Now())
}

// maxRefused is how many addresses Refused returns.
const maxRefused = 200

// Refused returns the addresses of members for which the mail server refused the last mail, the latest first.
func (l *List) Refused(ctx context.Context) (addresses []string, err error) {
	const query = `select m.member, m.mail from refused_addresses r join members m on m.mail_hash = r.mail_hash
		where m.until > $1 order by r.at desc limit $2`
	return l.unseal(ctx, query, jobs.Now(), maxRefused)
}

// unseal returns the addresses that a query for members and their mail finds.
func (l *List) unseal(ctx context.Context, query string, args ...any) (addresses []string, err error) {
	members, err := l.Post.Store.UnsealAll(ctx, addressColumn, query, args...)
	if err != nil {
		return nil, err
	}

	for _, m := range members {
		addresses = append(addresses, m.Text)
	}
	return addresses, nil
}

// Queue returns the queue of the mails with the link. They are sent slowly, because a whole club may join at once.
func (l *List) Queue() *jobs.Queue {
	q := codes.MemberQueue(l.Post.Store)
	q.Do, q.Log, q.Pause, q.Tries = l.send, l.Log, time.Hour, maxTries
	return q
}

func (l *List) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	m, err := find(ctx, l.Post.Store, t.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	if m == nil || time.Now().After(m.Until) { // erased, or ended meanwhile
		return jobs.Next{Step: jobs.Failed}, nil
	}
	id := fmt.Sprintf("%s.%d", t.ID, m.asked)
	return l.Post.Deliver(ctx, t, id, m.Address, func(context.Context) (*mail.Msg, error) { return l.write(m) })
}

func (l *List) write(to *Member) (*mail.Msg, error) {
	w := l.Post.Tickets.Words(to.Language)
	m := mailer.NewMail(w, w.T("member_mail"))
	m.Say(w.T("member_mail_text", w.InSentence(&to.Since), w.InSentence(&to.Until)))
	m.Button(w.T("member_mail_link"), w.T("mail_open"), l.Post.Tickets.URL+"/members/"+l.Link(to.Address))
	return l.Post.Write(to.Address, m)
}
