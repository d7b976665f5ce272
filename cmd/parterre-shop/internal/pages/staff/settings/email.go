package settings

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

const emailPath = "/staff/email"

// emailPage has the mail server, and the sender's DNS records if the user has asked for them.
type emailPage struct {
	*housePage
	Records []shopsettings.Record
	To      string // the user's address; "" = the user is no person
}

func showEmail(v *frame.Visit, p *housePage) (err error) {
	page := &emailPage{housePage: p}
	if sender := p.Value(shopsettings.Sender); v.Field("dns") != "" && sender != "" {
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

func saveEmail(v *frame.Visit, p *housePage) error {
	password := v.R.PostFormValue(shopsettings.PasswordField)
	err := v.House.SaveMail(v.R.Context(), v.Change, p.saved, shopsettings.Mail{
		Host: v.Field(shopsettings.MailHost), User: v.Field(shopsettings.MailUser), Password: password,
		Sender: v.Field(shopsettings.Sender), To: v.Field(shopsettings.ToField),
	}, v.T("Test email from %s", v.Shop), v.T("The shop at %s can send emails.", v.Tickets.URL))
	// A refusal at the user name may ask to leave the password out.
	if why, is := errors.AsType[*i18n.Refusal](err); is && password != "" && why.Field != shopsettings.MailUser {
		return frame.InvalidAt(why.Field, "%s Type the password again, since the page does not keep it.", why.Text)
	}
	if err != nil {
		return err
	}
	v.Log.Info("settings were saved", "by", v.Me.Key, "page", emailPath)
	return v.Done(emailPath+"?dns=1", "Saved. The test email is on its way.")
}
