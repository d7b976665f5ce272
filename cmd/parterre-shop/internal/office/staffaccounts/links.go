package staffaccounts

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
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
var ErrGone error = &i18n.Refusal{
	Text: i18n.NewText("This link was used already, or has expired. Ask for a new one. " +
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
	// Loan is the [session.User.Loan] of an invitation's sender; "" = a command or release 0.4.0 made the invitation.
	Loan string `json:"loan,omitempty"`
	// EndsWithSession means that the sender has signed in through a provider.
	EndsWithSession bool `json:"ends_with_session,omitempty"`
}

func newLink(kind, person string, content linkContent) *Link {
	content.Token = rand.Text()
	return &Link{Kind: kind, person: person, linkContent: content}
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
		content, err := db.SealJSON(l.linkContent, "staff link", l.id())
		if err != nil {
			return err
		}
		now, step := jobs.Now(), jobs.Done
		if isMailed {
			step = "send"
		}
		_, err = tx.Exec(`insert into staff_links (link, step, due, created, kind, person, sender, content, until)
			values ($1, $2, $3, $4, $5, $6, $7, $8, $9)`, l.id(), step, sql.NullInt64{Int64: now, Valid: isMailed}, now,
			l.Kind, l.person, l.sender, content, now+lifetimes[l.Kind].Milliseconds())
		return err
	}
}

// endLinks ends a person's links. The rows stay, since they count the mails.
func endLinks(person string) func(*sql.Tx) error {
	return store.Statement(`update staff_links set until = 0 where person = $1 and until > 0`, person)
}

// Open returns the link with a token, and does not use it.
func (s *People) Open(ctx context.Context, token string) (*Link, error) {
	return s.open(ctx, hashOf(token))
}

func (s *People) open(ctx context.Context, id string) (*Link, error) {
	l, err := first(s.links(ctx, `link = $2`, id))
	if err != nil {
		return nil, err
	}
	if l == nil {
		return nil, ErrGone
	}

	secret := l.Secret
	if l.Kind != FirstRun {
		l.Person, err = s.byID(ctx, l.person)
		if err != nil {
			return nil, err
		}
		if l.Person == nil {
			return nil, ErrGone
		}
		secret = l.Person.secret
	}

	if _, err = s.Sessions.UserOf(ctx, secret); err == nil {
		err = s.checkInvitation(ctx, l)
	}
	if errors.Is(err, session.ErrNobody) {
		err = ErrGone
	}
	return l, err
}

// Use signs the person of an opened link in, and returns the session's secret.
func (s *People) Use(ctx context.Context, l *Link) (string, error) {
	var loan string
	if l.Proof() == session.ByHandover { // the sender may be the link's real user
		loan = l.Loan
	}
	return s.begin(ctx, l.Person, l.Proof(), loan, l.spend())
}

// Proof returns what the use of an opened link proves.
func (l *Link) Proof() session.Proof {
	switch {
	case l.Kind == FirstRun:
		return session.BySetup
	case l.Kind == SignIn:
		return session.ByLink
	case l.Person.Seen != 0 && l.sender != "":
		return session.ByHandover
	}
	return session.ByInvitation
}

func (l *Link) spend() func(*sql.Tx) error {
	return changeOrGone(`update staff_links set until = 0 where link = $1 and until > $2`, l.id(), jobs.Now())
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

// begin begins a person's session if spend succeeds, and ends the person's links. See [session.Sessions.BeginFor].
func (s *People) begin(
	ctx context.Context, p *Person, proof session.Proof, loan string, spend func(*sql.Tx) error,
) (string, error) {
	by := "link"
	if proof == session.ByCode || proof == session.ByPasskey {
		by = string(proof)
	}
	seen := changeOrGone(`update staff_people set seen = $2, seen_by = $3 where person = $1 and removed = 0`,
		p.ID, jobs.Now(), by)
	secret, err := s.Sessions.BeginFor(ctx, p.secret, proof, loan, store.InOrder(seen, spend, endLinks(p.ID)))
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
	for scan := range s.Store.Rows(ctx, query, jobs.Now(), value) {
		l, id, content := &Link{}, "", []byte{}
		if err := scan(&id, &l.Kind, &l.person, &l.sender, &content); err != nil {
			return nil, err
		}
		if err := s.Store.UnsealJSON(content, "staff link", id, &l.linkContent); err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// EndAll ends all links, passkeys, sessions and scanners: a backup has those that were used or ended since. An open
// invitation gets a token that nobody knows, so that its person can still ask for a sign-in mail.
func EndAll(ctx context.Context, db *store.Store) error {
	invitations, err := (&People{Store: db}).links(ctx, `kind = $2`, Invitation)
	if err != nil {
		return err
	}
	writes := []func(*sql.Tx) error{
		store.Statement(`update staff_links set until = 0 where until > 0 and kind != 'invitation'`),
		store.Statement(`delete from staff_passkeys`),
		session.EndAll(),
	}
	for _, l := range invitations {
		former := l.id()
		l.Token = rand.Text()
		content, err := db.SealJSON(l.linkContent, "staff link", l.id())
		if err != nil {
			return err
		}
		writes = append(writes,
			store.Statement(`update staff_links set link = $2, content = $3 where link = $1`, former, l.id(), content))
	}
	return db.Tx(store.InOrder(writes...))
}
