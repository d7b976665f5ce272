package people

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// LinkPath begins the path of every link. The token follows.
const LinkPath = "/staff/link/"

// The kinds of links. They are stored.
const (
	FirstRun   = "first-run"
	Invitation = "invitation"
	SignIn     = "sign-in"
)

var lifetimes = map[string]time.Duration{FirstRun: FirstRunTime, Invitation: invitationTime, SignIn: signInTime}

// ErrGone means that a link is unknown, used or expired, or that its key was revoked.
var ErrGone error = &words.Refusal{
	Text: words.NewText("This link was used already, or has expired. Ask for a new one. " +
		"If no admin can sign in, run “sudo parterre-shop setup” on the server again."),
	Status: http.StatusGone,
}

// Link signs somebody in once.
type Link struct {
	Kind   string
	Person *Person // is set by [People.Open]; nil for FirstRun
	// HasOtherAdmins is set by [People.UseFirstRun]. Such an admin may be the same person with a lost address.
	HasOtherAdmins bool
	linkContent

	person, sender string
}

// linkContent is the sealed part of a link.
type linkContent struct {
	Token    string `json:"token"`
	Code     string `json:"code,omitempty"`     // of SignIn
	To       string `json:"to,omitempty"`       // the page that the person wanted
	Secret   string `json:"secret,omitempty"`   // of FirstRun's key
	Language string `json:"language,omitempty"` // of the mail
}

func newLink(kind, person string, content linkContent) *Link {
	content.Token = rand.Text()
	return &Link{Kind: kind, person: person, linkContent: content}
}

func newInvitation(p *Person, sender, language string) *Link {
	l := newLink(Invitation, p.ID, linkContent{Language: language})
	l.sender = sender
	return l
}

func (l *Link) id() string { return hashOf(l.Token) }

func (l *Link) address(shop string) string { return strings.TrimRight(shop, "/") + LinkPath + l.Token }

func hashOf(secret string) string {
	hash := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(hash[:])
}

// insert stores a link, and queues its mail if isMailed.
func (l *Link) insert(db *store.Store, isMailed bool) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		content, err := seal(db, l.linkContent, "staff link", l.id())
		if err != nil {
			return err
		}
		now, step := work.Now(), work.Done
		if isMailed {
			step = "send"
		}
		_, err = tx.Exec(`insert into staff_links (link, step, due, created, kind, person, sender, content, until)
			values ($1, $2, $3, $4, $5, $6, $7, $8, $9)`, l.id(), step, sql.NullInt64{Int64: now, Valid: isMailed}, now,
			l.Kind, l.person, l.sender, content, now+lifetimes[l.Kind].Milliseconds())
		return err
	}
}

// invite stores an invitation in place of its person's other links.
func (s *People) invite(l *Link) func(*sql.Tx) error {
	return store.InOrder(store.Statement(`update staff_people set invited = $2 where person = $1`, l.person, work.Now()),
		endLinks(l.person), l.insert(s.Store, s.HasMail()))
}

// endLinks ends a person's links. The rows stay, since they count the mails.
func endLinks(person string) func(*sql.Tx) error {
	return store.Statement(`update staff_links set until = 0 where person = $1 and until > 0`, person)
}

// endLinksFrom ends the invitations that a former admin may have copied. Their people can still ask for a mail.
func endLinksFrom(sender string) func(*sql.Tx) error {
	return store.Statement(`update staff_links set until = 0 where sender = $1 and until > 0`, sender)
}

// InvitationOf returns the link of a person's open invitation, if this admin has made it; "" = there is none.
func (s *People) InvitationOf(ctx context.Context, admin *session.User, p *Person) (string, error) {
	l, err := first(s.links(ctx, `kind = 'invitation' and person = $2`, p.ID))
	if l == nil || l.sender != admin.Me.Key || p.Key == nil {
		return "", err
	}
	return l.address(s.Post.Tickets.URL), nil
}

// Open returns the link with a token, and does not use it.
func (s *People) Open(ctx context.Context, token string) (*Link, error) {
	return s.open(ctx, hashOf(token))
}

func (s *People) open(ctx context.Context, id string) (*Link, error) {
	l, err := first(s.links(ctx, `link = $2`, id))
	if l == nil {
		return nil, cmp.Or(err, ErrGone)
	}
	secret := l.Secret
	if l.Kind != FirstRun {
		if l.Person, err = s.byID(ctx, l.person); l.Person == nil {
			return nil, cmp.Or(err, ErrGone)
		}
		secret = l.Person.secret
	}
	if _, err = s.Sessions.UserOf(ctx, secret); err == nil {
		err = s.checkSender(ctx, l)
	}
	if errors.Is(err, session.ErrNobody) {
		err = ErrGone
	}
	return l, err
}

// checkSender refuses the invitation of a person who is no admin any more, and who may have copied it. Only the cluster
// knows that, and the shop cannot ask it about a sender who is no person.
func (s *People) checkSender(ctx context.Context, l *Link) error {
	p, err := s.byID(ctx, l.sender)
	if p == nil {
		return err
	}
	sender, err := s.Sessions.UserOf(ctx, p.secret)
	if err == nil && !slices.Contains(sender.Me.Roles, session.Operator) {
		return ErrGone
	}
	return err
}

// Use signs the person of an opened link in, and returns the session's secret.
func (s *People) Use(ctx context.Context, l *Link) (string, error) {
	return s.begin(ctx, l.Person, "link", l.Kind == FirstRun, l.spend())
}

func (l *Link) spend() func(*sql.Tx) error {
	return changeOrGone(`update staff_links set until = 0 where link = $1 and until > $2`, l.id(), work.Now())
}

// changeOrGone returns a write that fails with ErrGone if its statement changes no row.
func changeOrGone(statement string, values ...any) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		isChanged, err := store.Changed(tx.Exec(statement, values...))
		if err == nil && !isChanged {
			return ErrGone
		}
		return err
	}
}

// begin begins a person's session if spend succeeds, and ends the person's links.
func (s *People) begin(
	ctx context.Context, p *Person, by string, isFirstRun bool, spend func(*sql.Tx) error,
) (string, error) {
	seen := changeOrGone(`update staff_people set seen = $2, seen_by = $3 where person = $1 and removed = 0`,
		p.ID, work.Now(), by)
	secret, err := s.Sessions.BeginFor(ctx, p.secret, isFirstRun, store.InOrder(seen, spend, endLinks(p.ID)))
	if errors.Is(err, session.ErrNobody) {
		return "", ErrGone
	}
	if err == nil {
		s.Log.Info("a person has signed in", "key", p.ID, "by", by)
	}
	return secret, err
}

// links returns the valid links that meet a condition. The condition's parameter is $2.
func (s *People) links(ctx context.Context, condition, value string) (all []*Link, err error) {
	query := `select link, kind, person, sender, content from staff_links where until > $1 and ` + condition
	for scan := range s.Store.Rows(ctx, query, work.Now(), value) {
		l, id, content := &Link{}, "", []byte{}
		if err := scan(&id, &l.Kind, &l.person, &l.sender, &content); err != nil {
			return nil, err
		}
		if err := unseal(s.Store, content, "staff link", id, &l.linkContent); err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// EndAll ends all people's links, passkeys and sessions: a backup has those that were used or ended since.
func EndAll(db *store.Store) error {
	return db.Tx(store.InOrder(store.Statement(`update staff_links set until = 0 where until > 0`),
		store.Statement(`delete from staff_passkeys`), session.EndPeople()))
}

func seal(db *store.Store, value any, as, row string) ([]byte, error) {
	text, err := json.Marshal(value)
	return db.Seal(string(text), as, row), err
}

func unseal(db *store.Store, sealed []byte, as, row string, into any) error {
	text, err := db.Unseal(sealed, as, row)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}
