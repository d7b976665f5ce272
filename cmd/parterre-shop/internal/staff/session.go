package staff

import (
	"cmp"
	"errors"
	"net/http"
	"regexp"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/signin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

const signInPath = "/staff/sign-in"

// visit returns the request's user with the current rights.
func (s *Server) visit(w http.ResponseWriter, r *http.Request) (*Visit, error) {
	v := s.nobody(w, r)
	cookie, err := r.Cookie(cookies.Session.Name)
	if err != nil {
		return v, session.ErrNobody
	}
	user, err := s.Sessions.User(r.Context(), cookie.Value)
	if user != nil {
		v.User, v.Catalog = *user, scope.Cut(r.Context(), s.Catalog, user.Me, user.Core)
	}
	return v, err
}

// nobody returns the visit of a user who has not signed in.
func (s *Server) nobody(w http.ResponseWriter, r *http.Request) *Visit {
	form, _ := r.Context().Value(returnedKey{}).(*returned)
	return &Visit{
		Server: s, W: w, R: r, User: session.User{Me: &client.Key{}}, Words: s.Tickets.Words(words.Of(r)), returned: form,
	}
}

// begin starts a session if the cluster accepts the token.
func (s *Server) begin(w http.ResponseWriter, r *http.Request, token *signin.Token, to string) error {
	secret, err := s.Sessions.Begin(r.Context(), token)
	if errors.Is(err, session.ErrNobody) {
		return &formError{refusal: &refusal{http.StatusUnauthorized, "The cluster does not know this key."}, field: "key"}
	}
	if err != nil {
		return err
	}
	s.setCookie(w, cookies.Session, secret)
	if !ownPath.MatchString(to) {
		to = "/staff/"
	}
	http.Redirect(w, r, to, http.StatusSeeOther)
	return nil
}

// ownPath matches the paths of these pages.
var ownPath = regexp.MustCompile(`^/staff/[^\\\x00-\x20]*$`)

type signInPage struct {
	To       string
	Provider bool
}

func (s *Server) showSignIn(w http.ResponseWriter, r *http.Request) {
	page := &signInPage{r.FormValue("to"), s.Sessions.Provider != nil}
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
	if s.Sessions.Provider != nil {
		err = s.Sessions.Provider.Begin(w, r, r.FormValue("to"))
	}
	if err != nil {
		s.nobody(w, r).fail(err)
	}
}

func (s *Server) comeFromProvider(w http.ResponseWriter, r *http.Request) {
	err := error(signin.ErrOther)
	if s.Sessions.Provider != nil {
		var token *signin.Token
		var to string
		if token, to, err = s.Sessions.Provider.Finish(w, r); err == nil {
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
	if cookie, err := r.Cookie(cookies.Session.Name); err == nil {
		if token, err = s.Sessions.End(r.Context(), cookie.Value); err != nil {
			s.nobody(w, r).fail(err)
			return
		}
	}
	s.setCookie(w, cookies.Session, "")
	http.Redirect(w, r, cmp.Or(s.leaveProvider(w, r, token), "/staff/sign-in"), http.StatusSeeOther)
}

// leaveProvider keeps the next person at a shared machine from getting in with a click. It returns the provider's page
// for signing out; "" = there is none to go to. token is the session's token; nil = it had ended.
func (s *Server) leaveProvider(w http.ResponseWriter, r *http.Request, token *signin.Token) string {
	if s.Sessions.Provider == nil || token != nil && token.ExpiresAt.IsZero() { // an API key
		return ""
	}
	page := s.Sessions.Provider.Leave(w, r, cmp.Or(token, &signin.Token{}))
	if token == nil || r.Header.Get("Sec-Fetch-Dest") == "iframe" { // providers refuse frames
		return ""
	}
	return page
}
