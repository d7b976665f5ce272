package staff

import (
	"errors"
	"html/template"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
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

func (v *Visit) showStewards(e *catalog.Event) error { return v.listStewards(e, &stewardsPage{}) }

func (v *Visit) listStewards(e *catalog.Event, p *stewardsPage) (err error) {
	if p.Phones, p.Until, err = v.Sessions.Phones(v.R.Context(), e.Key()); err != nil {
		return err
	}
	return v.Show("stewards", "Stewards", p)
}

// changeStewards shows a new code, ends the codes, or signs a phone out.
func (v *Visit) changeStewards(e *catalog.Event) (err error) {
	note := "The code signs nobody in any more."
	switch {
	case v.text("do") == "code":
		return v.showCode(e)
	case v.text("phone") != "":
		note, err = "The phone is signed out.", v.Sessions.EndPhone(e.Key(), v.text("phone"))
	default:
		err = v.Sessions.EndCodes(e.Key())
	}
	if err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, note)
}

func (v *Visit) showCode(e *catalog.Event) error {
	if err := v.need(gate); err != nil {
		return err
	}
	code, isOnLoan, err := v.Sessions.NewCode(v.R.Context(), &v.User, e.Key())
	if err != nil {
		return err
	}
	p := &stewardsPage{Link: v.Tickets.URL + joinPath + code, IsOnLoan: isOnLoan}
	if p.Code, err = ticket.SVG(p.Link, v.T("Code for stewards")); err != nil {
		return err
	}
	return v.listStewards(e, p)
}

// join asks for a steward's name, and then signs the phone in.
func (s *Server) join(w http.ResponseWriter, r *http.Request) {
	v := s.nobody(w, r)
	code, err := s.Sessions.Code(r.Context(), r.PathValue("code"))
	switch {
	case errors.Is(err, session.ErrNoCode):
		err = &refusal{http.StatusNotFound, "This code has ended. Ask the manager for a new one."}
	case err != nil:
	case r.Method == http.MethodPost:
		err = v.signStewardIn(code)
	default:
		var e *catalog.Event
		if e, err = s.Catalog.Event(r.Context(), code.Event); err == nil {
			err = v.Show("steward", "Sign in at the gate", e)
		}
	}
	if err != nil {
		v.fail(err)
	}
}

func (v *Visit) signStewardIn(code *session.Steward) error {
	secret, err := v.Sessions.Join(*code, v.text("name"))
	if errors.Is(err, session.ErrName) {
		return invalidAt("name", "Type your name, in at most %s characters.", session.MaxName)
	}
	if err != nil {
		return err
	}
	v.setCookie(v.W, cookies.Session, secret)
	return v.Done("/staff/gate/"+code.Event, "")
}
