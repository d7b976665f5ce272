package staff

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

var errUnknownKey = &i18n.Refusal{
	Text: i18n.NewText("The cluster does not know this key."), Status: http.StatusUnauthorized, Field: "key",
}

// beginSession starts a session if the cluster accepts the token.
func beginSession(v *frame.Visit, token *oidc.Token, to string) error {
	secret, err := v.Sessions.Begin(v.R.Context(), token)
	if errors.Is(err, session.ErrNobody) {
		return errUnknownKey
	}
	if err != nil {
		return err
	}
	return enter(v, secret, to)
}

// enter gives the browser a session, and leads it to the page that the user wanted.
func enter(v *frame.Visit, secret, to string) error {
	v.SetCookie(cookies.Session, secret)
	if !frame.OwnPath.MatchString(to) {
		to = "/staff/"
	}
	return v.GoTo(to)
}

type signInPage struct {
	To                                     string
	IsAgain                                bool // the user's sign-in is too old for that page
	NeedsPasskey                           bool // that page accepts no other proof from the user
	Provider, HasPeople, ByMail, ByPasskey bool
}

func showSignIn(v *frame.Visit) error {
	count, err := v.People.Count(v.R.Context())
	if err != nil {
		return err
	}
	page := &signInPage{
		To: v.R.FormValue("to"), IsAgain: v.Field("again") != "", Provider: v.Sessions.Provider != nil, HasPeople: count > 0,
	}
	page.NeedsPasskey = v.Field("again") == "passkey"
	page.ByMail = page.HasPeople && v.People.HasMail()
	page.ByPasskey = page.HasPeople && v.People.HasPasskeys() && !v.IsFramed()
	return v.ShowWithStatus(http.StatusOK, "sign-in", v.T("Sign in"), page)
}

// signInWithKey refuses a provider's token, which signing out leaves in the browser's history.
func signInWithKey(v *frame.Visit) error {
	key := typed.Key(v.R.FormValue("key"))
	if !strings.HasPrefix(key, session.KeyPrefix) {
		return errUnknownKey
	}
	return beginSession(v, &oidc.Token{ID: key}, v.R.FormValue("to"))
}

func goToProvider(v *frame.Visit) error {
	if v.Sessions.Provider == nil {
		return frame.Refuse(http.StatusNotFound, "There is no provider to sign in with.")
	}
	return v.Sessions.Provider.Begin(v.W, v.R, v.R.FormValue("to"))
}

func comeFromProvider(v *frame.Visit) error {
	err := error(oidc.ErrOther)
	if v.Sessions.Provider != nil {
		var token *oidc.Token
		var to string
		if token, to, err = v.Sessions.Provider.Finish(v.W, v.R); err == nil {
			err = beginSession(v, token, to)
		}
	}
	if errors.Is(err, oidc.ErrOther) {
		return frame.Refuse(http.StatusBadRequest, "This sign-in took too long, or began in another browser. Sign in again.")
	}
	return err
}

func signOut(v *frame.Visit) error {
	var token *oidc.Token
	if cookie, err := v.R.Cookie(cookies.Session.Name); err == nil {
		if token, err = v.Sessions.End(v.R.Context(), cookie.Value); err != nil {
			return err
		}
	}
	v.SetCookie(cookies.Session, "")
	return v.GoTo(cmp.Or(leaveProvider(v, token), "/staff/sign-in"))
}

// leaveProvider keeps the next person at a shared machine from getting in with a click. It returns the provider's page
// for signing out; "" = there is none to go to. token is the session's token; nil = it had ended.
func leaveProvider(v *frame.Visit, token *oidc.Token) string {
	if v.Sessions.Provider == nil || token != nil && token.ExpiresAt.IsZero() { // an API key
		return ""
	}
	page := v.Sessions.Provider.Leave(v.W, v.R, cmp.Or(token, &oidc.Token{}))
	if token == nil || v.IsFramed() { // providers refuse frames
		return ""
	}
	return page
}
