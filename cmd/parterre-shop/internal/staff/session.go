package staff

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
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/signin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	signInPath    = "/staff/sign-in"
	sessionCookie = "staff"
	sessionTime   = 12 * time.Hour // a long day at the box office
	renewBefore   = time.Minute    // a token ends
)

// errNobody means that the request is not signed in.
var errNobody = errors.New("staff: nobody has signed in")

// visit returns the request's user with the current rights. So a person who leaves the organiser loses access at once.
func (s *Server) visit(w http.ResponseWriter, r *http.Request) (*Visit, error) {
	v := s.nobody(w, r)
	cookie, err := r.Cookie(sessionCookie)
	if err != nil {
		return v, errNobody
	}
	if v.session = hashOf(cookie.Value); strings.HasPrefix(cookie.Value, stewardMark) {
		return v, v.visitAsSteward()
	}
	token, err := s.token(r.Context(), v.session)
	if err != nil {
		return v, err
	}
	core := s.Cluster.As(token.ID)
	me, err := s.identify(r.Context(), core)
	if me != nil {
		v.Me, v.Core, v.key = me, core, token.ID
	}
	return v, err
}

// nobody returns the visit of a user who has not signed in.
func (s *Server) nobody(w http.ResponseWriter, r *http.Request) *Visit {
	form, _ := r.Context().Value(returnedKey{}).(*returned)
	return &Visit{Server: s, W: w, R: r, Me: &client.Key{}, Words: s.Tickets.Words(words.Of(r)), returned: form}
}

// identify asks the cluster for the identity of a client's key.
func (s *Server) identify(ctx context.Context, core *client.Client) (*client.Key, error) {
	me, err := core.Me(ctx)
	switch client.CodeOf(err) {
	case client.CodeKeyUnknown, client.CodeKeyExpired:
		return nil, errNobody
	}
	if err != nil {
		return nil, err
	}
	return me, s.admit(me)
}

// admit refuses a key that could see another organiser's events or change its halls. That includes all staff of other
// organisers.
func (s *Server) admit(me *client.Key) error {
	if len(s.Events) == 0 {
		return nil
	}
	isForeign := func(events string) bool { return !reports.Matches(s.Events, events) }
	isPlanner := slices.Contains(me.Roles, planner)
	if len(me.Events) == 0 || slices.ContainsFunc(me.Events, isForeign) || isPlanner && len(me.Charts) == 0 {
		return &formError{&refusal{http.StatusForbidden, "The key %s is not for this shop alone."}, "key", []any{me.Key}}
	}
	return nil
}

func hashOf(session string) string {
	hash := sha256.Sum256([]byte(session))
	return hex.EncodeToString(hash[:])
}

func (s *Server) store() *store.Store { return s.Sale.Store }

// token returns a session's token, and renews it if it expires soon. Concurrent requests share one renewal, because
// providers treat a second use of a refresh token as theft.
func (s *Server) token(ctx context.Context, session string) (*signin.Token, error) {
	token, err := s.readToken(ctx, session)
	if err != nil || !s.endsSoon(token) {
		return token, err
	}
	renewed, err, _ := s.renewing.Do(session, func() (any, error) {
		return s.renew(context.WithoutCancel(ctx), session) // the others need it though this browser leaves
	})
	if err != nil {
		return nil, err
	}
	return renewed.(*signin.Token), nil
}

func (s *Server) readToken(ctx context.Context, session string) (*signin.Token, error) {
	var sealed []byte
	err := s.store().QueryRowContext(ctx, `select token from staff_sessions where session = $1 and until > $2`,
		session, time.Now().UnixMilli()).Scan(&sealed)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, errNobody
	}
	if err != nil {
		return nil, err
	}
	text, err := s.store().Unseal(sealed, "token", session)
	if err != nil {
		return nil, err
	}
	token := &signin.Token{}
	return token, json.Unmarshal([]byte(text), token)
}

func (s *Server) endsSoon(token *signin.Token) bool {
	return token.Refresh != "" && s.SignIn != nil && time.Until(token.ExpiresAt) <= renewBefore
}

// renew exchanges a session's token for a new one, unless another request has just done it.
func (s *Server) renew(ctx context.Context, session string) (*signin.Token, error) {
	token, err := s.readToken(ctx, session)
	if err != nil || !s.endsSoon(token) {
		return token, err
	}
	renewed, err := s.SignIn.Renew(ctx, token)
	if err != nil { // another shop program may have done it, or the provider is away
		return token, nil //nolint:nilerr // the cluster says whether it is still good
	}
	if renewed.Refresh == "" {
		renewed.Refresh = token.Refresh
	}
	sealed, err := s.seal(session, renewed)
	if err != nil {
		return nil, err
	}
	isThere, err := store.Changed(s.store().ExecContext(ctx, `update staff_sessions set token = $2 where session = $1`,
		session, sealed))
	if err == nil && !isThere { // they have signed out meanwhile
		err = errNobody
	}
	return renewed, err
}

func (s *Server) seal(session string, token *signin.Token) ([]byte, error) {
	text, err := json.Marshal(token)
	return s.store().Seal(string(text), "token", session), err
}

// keep writes a new session.
func (s *Server) keep(session string, token *signin.Token) error {
	sealed, err := s.seal(session, token)
	if err != nil {
		return err
	}
	now := time.Now()
	return s.store().Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`insert into staff_sessions (session, token, until) values ($1, $2, $3)`,
			session, sealed, now.Add(sessionTime).UnixMilli())
		if err == nil {
			_, err = tx.Exec(`delete from staff_sessions where until < $1`, now.UnixMilli())
		}
		return err
	})
}

// begin starts a session if the cluster accepts the token.
func (s *Server) begin(w http.ResponseWriter, r *http.Request, token *signin.Token, to string) error {
	_, err := s.identify(r.Context(), s.Cluster.As(token.ID))
	if errors.Is(err, errNobody) {
		return &formError{refusal: &refusal{http.StatusUnauthorized, "The cluster does not know this key."}, field: "key"}
	}
	if err != nil {
		return err
	}
	session := rand.Text()
	if err := s.keep(hashOf(session), token); err != nil {
		return err
	}
	http.SetCookie(w, s.sessionCookie(session, int(sessionTime.Seconds())))
	if !ownPath.MatchString(to) {
		to = "/staff/"
	}
	http.Redirect(w, r, to, http.StatusSeeOther)
	return nil
}

func (s *Server) sessionCookie(value string, seconds int) *http.Cookie {
	return s.inFrames(&http.Cookie{
		Name: sessionCookie, Value: value, Path: "/staff/", MaxAge: seconds, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: strings.HasPrefix(s.Tickets.URL, "https:"),
	})
}

// ownPath matches the paths of these pages.
var ownPath = regexp.MustCompile(`^/staff/[^\\\x00-\x20]*$`)

type signInPage struct {
	To       string
	Provider bool
}

func (s *Server) showSignIn(w http.ResponseWriter, r *http.Request) {
	page := &signInPage{r.FormValue("to"), s.SignIn != nil}
	v := s.nobody(w, r)
	v.show(http.StatusOK, "sign-in", &view{Title: v.T("Sign in"), Data: page})
}

func (s *Server) signInWithKey(w http.ResponseWriter, r *http.Request) {
	key := typed.Key(r.FormValue("key"))
	if err := s.begin(w, r, &signin.Token{ID: key}, r.FormValue("to")); err != nil {
		s.nobody(w, r).fail(err)
	}
}

func (s *Server) goToProvider(w http.ResponseWriter, r *http.Request) {
	err := error(&refusal{http.StatusNotFound, "There is no provider to sign in with."})
	if s.SignIn != nil {
		err = s.SignIn.Begin(w, r, r.FormValue("to"))
	}
	if err != nil {
		s.nobody(w, r).fail(err)
	}
}

func (s *Server) comeFromProvider(w http.ResponseWriter, r *http.Request) {
	err := error(signin.ErrOther)
	if s.SignIn != nil {
		var token *signin.Token
		var to string
		if token, to, err = s.SignIn.Finish(w, r); err == nil {
			err = s.begin(w, r, token, to)
		}
	}
	if errors.Is(err, signin.ErrOther) {
		err = &refusal{http.StatusBadRequest, "This sign-in took too long, or began in another browser. Sign in again."}
	}
	if err != nil {
		s.nobody(w, r).fail(err)
	}
}

func (s *Server) signOut(w http.ResponseWriter, r *http.Request) {
	var token *signin.Token
	if cookie, err := r.Cookie(sessionCookie); err == nil {
		token, _ = s.readToken(r.Context(), hashOf(cookie.Value)) // it may have ended
		query := `delete from staff_sessions where session = $1`
		if strings.HasPrefix(cookie.Value, stewardMark) {
			query, token = `delete from stewards where secret = $1`, &signin.Token{} // no provider has signed it in
		}
		_, err = s.store().ExecContext(r.Context(), query, hashOf(cookie.Value))
		if err != nil {
			s.nobody(w, r).fail(err)
			return
		}
	}
	http.SetCookie(w, s.sessionCookie("", -1))
	http.Redirect(w, r, cmp.Or(s.leaveProvider(w, r, token), "/staff/sign-in"), http.StatusSeeOther)
}

// leaveProvider keeps the next person at a shared machine from getting in with a click. It returns the provider's page
// for signing out; "" = there is none to go to. token is the session's token; nil = it had ended.
func (s *Server) leaveProvider(w http.ResponseWriter, r *http.Request, token *signin.Token) string {
	if s.SignIn == nil || token != nil && token.ExpiresAt.IsZero() { // an API key
		return ""
	}
	page := s.SignIn.Leave(w, r, cmp.Or(token, &signin.Token{}))
	if token == nil || r.Header.Get("Sec-Fetch-Dest") == "iframe" { // providers refuse frames
		return ""
	}
	return page
}
