package gate

import (
	"errors"
	"html/template"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

const joinPath = "/staff/steward/"

// stewardsPage has a new code, and the phones that are signed in.
type stewardsPage struct {
	Code     template.HTML // "" = the page shows none
	Link     string
	Until    int64 // when the last code ends; 0 = no code is valid
	Phones   []session.Steward
	IsOnLoan bool // the phones stop when the manager signs out
}

func showStewards(v *frame.Visit, e *catalog.Event) error { return listStewards(v, e, &stewardsPage{}) }

func listStewards(v *frame.Visit, e *catalog.Event, p *stewardsPage) (err error) {
	if p.Phones, p.Until, err = v.Sessions.Phones(v.R.Context(), e.Key()); err != nil {
		return err
	}
	return v.Show("stewards", "Door staff", p)
}

// changeStewards shows a new code, ends the codes, or signs a phone out.
func changeStewards(v *frame.Visit, e *catalog.Event) (err error) {
	note := "The code signs nobody in any more."
	switch {
	case v.Field("do") == "code":
		return showCode(v, e)
	case v.Field("phone") != "":
		note, err = "The phone is signed out.", v.Sessions.EndPhone(e.Key(), v.Field("phone"))
	default:
		err = v.Sessions.EndCodes(e.Key())
	}
	if err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, note)
}

func showCode(v *frame.Visit, e *catalog.Event) error {
	if err := v.NeedRole(frame.Gate); err != nil {
		return err
	}
	code, isOnLoan, err := v.Sessions.NewCode(v.R.Context(), &v.User, e.Key())
	if err != nil {
		return err
	}
	p := &stewardsPage{Link: v.Tickets.URL + joinPath + code, IsOnLoan: isOnLoan}
	if p.Code, err = ticket.SVG(p.Link, v.T("Code for door staff")); err != nil {
		return err
	}
	return listStewards(v, e, p)
}

// join asks for a steward's name, and then signs the phone in.
func join(v *frame.Visit) error {
	code, err := v.Sessions.Code(v.R.Context(), v.R.PathValue("code"))
	switch {
	case errors.Is(err, session.ErrNoCode):
		return frame.Refuse(http.StatusNotFound, "This code has ended. Ask the manager for a new one.")
	case err != nil:
		return err
	case v.R.Method == http.MethodPost:
		return signStewardIn(v, code)
	}
	e, err := v.Server.Catalog.Event(v.R.Context(), code.Event)
	if err != nil {
		return err
	}
	return v.Show("steward", "Sign in for check-in", e)
}

func signStewardIn(v *frame.Visit, code *session.Steward) error {
	secret, err := v.Sessions.Join(*code, v.Field("name"))
	if err != nil {
		return err
	}
	v.SetCookie(cookies.Session, secret)
	return v.Done("/staff/gate/"+code.Event, "")
}
