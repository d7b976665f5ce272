package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// Lifetime is as long as the browser keeps its cookie.
	Lifetime    = cookies.SessionTime
	renewBefore = time.Minute // a token ends

	// Operator is the role that makes keys.
	Operator = "operator"
	// KeyPrefix begins an API key. The key's ID follows.
	KeyPrefix = "ptk_"
)

// Sessions signs the staff in and out.
type Sessions struct {
	Store   *store.Store
	Cluster *client.Client
	// Provider is where people sign in; nil = by API key only.
	Provider *oidc.Provider
	// Events are this shop's events, if the cluster has other organisers too; empty = all. A user who may see other
	// events cannot sign in.
	Events scope.Names

	renewing singleflight.Group // by session
}

// User is a person who is signed in.
type User struct {
	// Me is the user's key, with its rights.
	Me *client.Key
	// Core asks the cluster in the user's name.
	Core *client.Client
	// Credential is the API key or the token that Core sends; "" = the user is a steward, who only borrows it.
	Credential string
	Origin

	session string   // the hash of the secret
	senders []string // the names of the keys behind Origin.loans
}

// Origin says how a session began. It is empty for a steward.
type Origin struct {
	Since  time.Time // of the user's last proof; zero = it is unknown
	Person string    // who signed in by link, code or passkey; "" = it was by API key or provider
	Proof  Proof     // "" = an earlier version began the person's session

	loans []string // of the admins through whose links the session was handed over
}

// content is the sealed part of a session.
type content struct {
	oidc.Token
	Loans []string `json:"loans,omitempty"`
}

// Proof is a way of signing in.
type Proof string

// The proofs. They are stored.
const (
	ByKey        Proof = "key"
	ByProvider   Proof = "provider"
	ByLink       Proof = "link" // of a sign-in mail
	ByCode       Proof = "code"
	ByPasskey    Proof = "passkey"
	ByInvitation Proof = "invitation"
	ByHandover   Proof = "handover" // a link that an admin made for a person who had joined before
	BySetup      Proof = "setup"    // a first-run link
)

// Has reports whether the user has a role.
func (u *User) Has(role string) bool { return slices.Contains(u.Me.Roles, role) }

// IsManager reports whether a user answers for the shop's money. That is an admin. With several organisers nobody is
// an admin, so it is a user with the roles box_office and planner for all of the shop's events.
func (s *Sessions) IsManager(u *User) bool {
	if s.Events.IsAll() {
		return u.Has(Operator)
	}
	return u.Has("box_office") && u.Has("planner") && scope.Names(u.Me.Events).Covers(s.Events)
}

// Begin starts a session if the cluster accepts the token, and returns its secret.
func (s *Sessions) Begin(ctx context.Context, token *oidc.Token) (secret string, err error) {
	if _, err := s.identify(ctx, s.Cluster.As(token.ID)); err != nil {
		return "", err
	}
	secret = rand.Text()
	return secret, s.insert(hashOf(secret), &content{Token: *token})
}

// User returns the owner of a secret, with the current rights. It returns the user of a refused key, too.
func (s *Sessions) User(ctx context.Context, secret string) (*User, error) {
	session := hashOf(secret)
	if strings.HasPrefix(secret, stewardMark) {
		return s.steward(ctx, session)
	}
	return s.user(ctx, session)
}

// Reread returns a user with the rights and the proof of this moment, or ErrNobody if the session has ended.
func (s *Sessions) Reread(ctx context.Context, user *User) (*User, error) {
	return s.user(ctx, user.session)
}

func (s *Sessions) user(ctx context.Context, session string) (*User, error) {
	token, origin, err := s.token(ctx, session)
	if err != nil {
		return nil, err
	}
	senders, err := s.senders(ctx, origin.loans)
	if err != nil {
		return nil, err
	}

	core := s.Cluster.As(token.ID)
	// Partial result: a key that is refused here comes with its identity, and [Sessions.User] returns its user, too.
	me, err := s.identify(ctx, core)
	if me == nil {
		return nil, err
	}
	return &User{Me: me, Core: core, Credential: token.ID, Origin: origin, session: session, senders: senders}, err
}

// End signs the owner of a secret out, and returns the session's token; nil = it had expired. A steward's token is
// empty.
func (s *Sessions) End(ctx context.Context, secret string) (*oidc.Token, error) {
	if strings.HasPrefix(secret, stewardMark) {
		return &oidc.Token{}, s.Store.ExecTx(`delete from stewards where secret = $1`, hashOf(secret))
	}
	token, _, _ := s.read(ctx, hashOf(secret)) // it may have expired
	return token, s.Store.ExecTx(`delete from staff_sessions where session = $1`, hashOf(secret))
}

// identify asks the cluster for the identity of a client's key.
func (s *Sessions) identify(ctx context.Context, core *client.Client) (*client.Key, error) {
	me, err := core.Me(ctx)
	switch client.CodeOf(err) {
	case client.CodeKeyUnknown, client.CodeKeyExpired:
		return nil, ErrNobody
	}
	if err != nil {
		return nil, err
	}
	if !s.Events.IsAll() { // an operator's bounds do not limit the keys that it makes
		me.Roles = slices.DeleteFunc(me.Roles, func(role string) bool { return role == Operator })
	}
	return me, s.admit(me)
}

// admit refuses a key that could see another organiser's events. That includes all staff of other organisers.
// A planner's key must also name its charts, if only as *. Other roles have no pages that name a hall.
func (s *Sessions) admit(me *client.Key) error {
	if me.Partner { // the staff's pages show all orders from the shop's database
		return i18n.NewText("The key %s is a partner’s, and cannot sign in here.", me.Key).Forbidden()
	}
	lacksCharts := slices.Contains(me.Roles, "planner") && len(me.Charts) == 0
	if !s.Events.IsAll() && (!s.Events.Covers(me.Events) || lacksCharts) {
		return i18n.NewText("The key %s is not for this shop alone.", me.Key).Forbidden()
	}
	return nil
}

func hashOf(secret string) string {
	hash := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(hash[:])
}

// token returns a session's token, and renews it if it expires soon. Concurrent requests share one renewal, because
// providers treat a second use of a refresh token as theft.
func (s *Sessions) token(ctx context.Context, session string) (*oidc.Token, Origin, error) {
	token, origin, err := s.read(ctx, session)
	if err != nil {
		return token, origin, err
	}
	if !s.endsSoon(token) {
		return token, origin, nil
	}
	renewed, err, _ := s.renewing.Do(session, func() (any, error) {
		return s.renew(context.WithoutCancel(ctx), session) // the others need it though this browser leaves
	})
	if err != nil {
		return nil, origin, err
	}
	return renewed.(*oidc.Token), origin, nil
}

func (s *Sessions) read(ctx context.Context, session string) (token *oidc.Token, origin Origin, err error) {
	var sealed []byte
	var until int64
	var isFirstRun bool
	err = s.Store.QueryRowContext(ctx, `select token, until, person, proof, is_first_run = 1 from staff_sessions
		where session = $1 and until > $2`, session, time.Now().UnixMilli()).
		Scan(&sealed, &until, &origin.Person, &origin.Proof, &isFirstRun)
	if errors.Is(err, sql.ErrNoRows) {
		err = ErrNobody
	}
	if err != nil {
		return nil, origin, err
	}
	text, err := s.Store.Unseal(sealed, "token", session)
	if err != nil {
		return nil, origin, err
	}
	var stored content
	err = json.Unmarshal([]byte(text), &stored)
	token = &stored.Token
	origin.loans = stored.Loans
	origin.Since = time.UnixMilli(until).Add(-Lifetime)
	if !token.ExpiresAt.IsZero() && token.ProvedAt.Before(origin.Since) { // a provider may sign in without asking
		origin.Since = token.ProvedAt
	}
	switch {
	case !token.ExpiresAt.IsZero():
		origin.Proof = ByProvider
	case origin.Person == "":
		origin.Proof = ByKey
	case isFirstRun:
		origin.Proof = cmp.Or(origin.Proof, BySetup)
	}
	return token, origin, err
}

func (s *Sessions) endsSoon(token *oidc.Token) bool {
	return token.Refresh != "" && s.Provider != nil && time.Until(token.ExpiresAt) <= renewBefore
}

// renew exchanges a session's token for a new one, unless another request has just done it.
func (s *Sessions) renew(ctx context.Context, session string) (*oidc.Token, error) {
	token, _, err := s.read(ctx, session)
	if err != nil {
		return token, err
	}
	if !s.endsSoon(token) {
		return token, nil
	}
	renewed, err := s.Provider.Renew(ctx, token)
	if err != nil { // another shop program may have done it, or the provider is away
		return token, nil //nolint:nilerr // the cluster says whether it is still good
	}
	renewed.ProvedAt = token.ProvedAt
	sealed, err := s.seal(session, &content{Token: *renewed})
	if err != nil {
		return nil, err
	}
	isThere, err := s.Store.ChangeTx(`update staff_sessions set token = $2 where session = $1`, session, sealed)
	if err == nil && !isThere { // they have signed out meanwhile
		err = ErrNobody
	}
	return renewed, err
}

func (s *Sessions) seal(session string, c *content) ([]byte, error) {
	text, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	return s.Store.Seal(string(text), "token", session), nil
}

// insert writes a new session, together with further writes.
func (s *Sessions) insert(session string, c *content, also ...func(*sql.Tx) error) error {
	sealed, err := s.seal(session, c)
	if err != nil {
		return err
	}
	now := time.Now()
	return s.Store.Tx(store.InOrder(
		store.Statement(`insert into staff_sessions (session, token, until) values ($1, $2, $3)`,
			session, sealed, now.Add(Lifetime).UnixMilli()),
		store.InOrder(also...),
		store.Statement(`delete from staff_sessions where until < $1`, now.UnixMilli())))
}
