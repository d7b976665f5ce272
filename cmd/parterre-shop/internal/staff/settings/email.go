package settings

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

const emailPath = "/staff/email"

// emailPage has the mail server, and the sender's DNS records if the user has asked for them.
type emailPage struct {
	*housePage
	Records []venue.Record
	To      string // the user's address; "" = the user is no person
}

func showEmail(v *desk.Visit, p *housePage) (err error) {
	page := &emailPage{housePage: p}
	if sender := p.Value(venue.Sender); v.Field("dns") != "" && sender != "" {
		if page.Records, err = v.House.Records(v.R.Context(), sender); err != nil {
			return err
		}
	}
	if v.Person != "" {
		me, err := v.People.Read(v.R.Context(), &v.User, v.Person)
		if err != nil {
			return err
		}
		page.To = me.Mail
	}
	return v.Show("email", "Email", page)
}

func saveEmail(v *desk.Visit, p *housePage) error {
	password := v.R.PostFormValue(venue.PasswordField)
	err := v.House.SaveMail(v.R.Context(), v.Change, p.saved, venue.Mail{
		Host: v.Field(venue.MailHost), User: v.Field(venue.MailUser), Password: password,
		Sender: v.Field(venue.Sender), To: v.Field(venue.ToField),
	}, v.T("Test email from %s", v.Shop), v.T("The shop at %s can send emails.", v.Tickets.URL))
	// A refusal at the user name may ask to leave the password out.
	if why, is := errors.AsType[*words.Refusal](err); is && password != "" && why.Field != venue.MailUser {
		return desk.InvalidAt(why.Field, "%s Type the password again, since the page does not keep it.", why.Text)
	}
	if err != nil {
		return err
	}
	v.Log.Info("settings were saved", "by", v.Me.Key, "page", emailPath)
	return v.Done(emailPath+"?dns=1", "Saved. The test email is on its way.")
}
