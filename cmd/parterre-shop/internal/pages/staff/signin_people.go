package staff

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

// readAddress reads the form's address. It does not ask the mail server, which strangers must not keep busy.
func readAddress(v *frame.Visit) (string, error) {
	address, err := mailaddr.Read(v.Field("mail"))
	if err != nil {
		return "", frame.InvalidAt("mail", "Nothing can be sent to “%s”: %s.", v.Field("mail"), err)
	}
	return address, nil
}

type codePage struct {
	Mail, To   string
	IsMailDown bool
}

func showCodeForm(v *frame.Visit) error {
	page := &codePage{v.Field("mail"), v.Field("to"), v.People.IsMailDown(v.R.Context())}
	title := v.T("Check your email")
	if page.IsMailDown {
		title = v.T("Email is not going out")
	}
	return v.ShowWithStatus(http.StatusOK, "code", title, page)
}

// networkOf returns where a request comes from.
func networkOf(v *frame.Visit) staffaccounts.Network {
	if address := v.Clients.Network(v.R); address != "" {
		return staffaccounts.Network{Address: address, IsSure: true}
	}
	address, isOfConnection := v.Clients.Apparent(v.R)
	return staffaccounts.Network{Address: address, IsSure: isOfConnection}
}

func askForMail(v *frame.Visit) error {
	address, err := readAddress(v)
	if err != nil {
		return err
	}
	if err := v.People.AskForMail(v.R.Context(), address, v.Field("to"), v.Lang, networkOf(v)); err != nil {
		return err
	}
	return showCodeForm(v)
}

func signInWithCode(v *frame.Visit) error {
	v.Again = func() error { return showCodeForm(v) }
	address, err := readAddress(v)
	if err != nil {
		return err
	}
	secret, err := v.People.UseCode(v.R.Context(), address, v.R.PostFormValue("code"))
	if err != nil {
		return err
	}
	return enter(v, secret, v.Field("to"))
}

func sendChallenge(v *frame.Visit) error {
	challenge, err := v.People.ChallengeToSignIn()
	if err != nil {
		return err
	}
	return frame.SendChallenge(v, challenge)
}

func signInWithPasskey(v *frame.Visit) error {
	secret, err := v.People.UsePasskey(v.R.Context(), v.Field("state"), v.Field("answer"))
	if err != nil {
		return err
	}
	return enter(v, secret, v.Field("to"))
}

// openLink reads the link in the path, and keeps that path out of the Referer of all further requests.
// With no-referrer, browsers would hide the form's origin, too.
func openLink(v *frame.Visit) (*staffaccounts.Link, error) {
	v.W.Header().Set("Referrer-Policy", "strict-origin")
	return v.People.Open(v.R.Context(), v.R.PathValue("token"))
}

// showLink only shows a button, since mail filters follow links.
func showLink(v *frame.Visit, l *staffaccounts.Link) error {
	title := v.T("Welcome")
	if l.Kind == staffaccounts.SignIn {
		title = v.T("Sign in")
	}
	return v.ShowWithStatus(http.StatusOK, "link", title, l)
}

func signInWithLink(v *frame.Visit, l *staffaccounts.Link) error {
	secret, err := useLink(v, l)
	if err != nil {
		return err
	}
	if l.HasOtherAdmins {
		v.SetCookie(cookies.Session, secret)
		return v.Done("/staff/people", "You are an admin, and the other admins keep their access. "+
			"If a mailbox is lost, remove its address here: anybody who reads its email can sign in.")
	}
	if l.Kind != staffaccounts.SignIn && l.Proof() != session.ByHandover && v.People.HasPasskeys() {
		v.SetCookie(cookies.Session, secret)
		return v.Done("/staff/", "Welcome. To sign in without an email next time, add a passkey under your name.")
	}
	return enter(v, secret, l.To)
}

func useLink(v *frame.Visit, l *staffaccounts.Link) (secret string, err error) {
	if l.Kind != staffaccounts.FirstRun {
		return v.People.Use(v.R.Context(), l)
	}
	address, err := readAddress(v)
	if err != nil {
		return "", err
	}
	return v.People.UseFirstRun(v.R.Context(), l, staffaccounts.Details{Name: v.Field("name"), Mail: address, Language: v.Lang})
}
