package team

import (
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/httpapi/client"
)

type peoplePage struct {
	Roles  []frame.RoleBox
	People []*staffaccounts.Person
	Keys   []client.Key // that are nobody's
}

// Initials returns the first letters of the first two words of a name.
func (*peoplePage) Initials(name string) (letters string) {
	parts := strings.Fields(name)
	for _, part := range parts[:min(len(parts), 2)] {
		letters += string([]rune(part)[0])
	}
	return letters
}

// Time returns a time that is stored in milliseconds.
func (*peoplePage) Time(milliseconds int64) *time.Time { return new(time.UnixMilli(milliseconds)) }

func listPeople(v *frame.Visit) error {
	all, keys, err := v.People.List(v.R.Context(), &v.User)
	if err != nil {
		return err
	}
	return v.Show("people", "People", &peoplePage{frame.RoleBoxes, all, keys})
}

type personPage struct {
	*staffaccounts.Person
	Roles          []frame.RoleBox
	HasMail        bool
	MayInviteAgain bool
	Passkeys       []staffaccounts.Passkey
	Invitation     string          // its link; "" = this admin has none to copy
	Refusal        *mailer.Refusal // of the last mail; nil = there is none
}

// IsTicked reports whether a role's box is ticked at first. Most people who are invited are cashiers.
func (p *personPage) IsTicked(role string) bool {
	return p.Has(role) || p.ID == "" && slices.Contains([]string{frame.BoxOffice, frame.Gate, frame.Reader}, role)
}

func showInvitation(v *frame.Visit) error {
	page := &personPage{Person: &staffaccounts.Person{}, Roles: frame.RoleBoxes, HasMail: v.People.HasMail()}
	return v.Show("person", "Invite someone", page)
}

func readPerson(v *frame.Visit) (*staffaccounts.Person, error) {
	return v.People.Read(v.R.Context(), &v.User, v.R.PathValue("person"))
}

func showPerson(v *frame.Visit, p *staffaccounts.Person) (err error) {
	page := &personPage{Person: p, Roles: frame.RoleBoxes, HasMail: v.People.HasMail()}
	if page.Invitation, err = v.People.InvitationOf(v.R.Context(), &v.User, p); err != nil {
		return err
	}
	if page.Refusal, err = v.People.Post.Refusal(v.R.Context(), p.Mail); err != nil {
		return err
	}
	if page.MayInviteAgain, err = v.People.MayInviteAgain(v.R.Context(), p); err != nil {
		return err
	}
	if page.Passkeys, err = v.People.Passkeys(v.R.Context(), p.ID); err != nil {
		return err
	}
	v.FormVersion = p.Version()
	return v.ShowTitled("person", p.Name, page)
}

func readDetails(v *frame.Visit) staffaccounts.Details {
	return staffaccounts.Details{Name: v.Field("name"), Roles: v.R.PostForm["role"]}
}

func invite(v *frame.Visit) (err error) {
	d := readDetails(v)
	if d.Mail, err = v.MailField("mail"); err != nil {
		return err
	}
	p, err := v.People.Invite(v.R.Context(), v.Change, d)
	if err != nil {
		return err
	}
	return showInvited(v, p.ID)
}

func inviteAgain(v *frame.Visit) error {
	id := v.R.PathValue("person")
	if err := v.People.InviteAgain(v.R.Context(), v.Change, id); err != nil {
		return err
	}
	return showInvited(v, id)
}

func showInvited(v *frame.Visit, id string) error {
	v.Log.Info("a person was invited", "key", id, "by", v.Me.Key)
	if !v.People.HasMail() {
		return v.Done(peoplePath+"/"+id, "The shop sends no email yet. Copy the link, and hand it over yourself.")
	}
	if v.People.IsMailDown(v.R.Context()) {
		return v.Done(peoplePath+"/"+id, "Email is not going out. Copy the link, and hand it over yourself.")
	}
	return v.Done(peoplePath+"/"+id, "The invitation is on its way.")
}

func edit(v *frame.Visit) error {
	id, d := v.R.PathValue("person"), readDetails(v)
	if err := v.People.Edit(v.R.Context(), v.Change, id, v.Field(frame.VersionField), d); err != nil {
		return err
	}
	v.Log.Info("a person was changed", "key", id, "roles", d.Roles, "by", v.Me.Key)
	return v.Done(peoplePath, "Saved.")
}

func remove(v *frame.Visit, p *staffaccounts.Person) error {
	if !v.IsSure() {
		return v.Ask(v.T("Remove %s?", p.Name), v.T("Remove"), p.Mail,
			v.T("This signs the person out everywhere. Earlier sales keep the name."))
	}
	if err := v.People.Remove(v.R.Context(), v.Change, p.ID); err != nil {
		return err
	}
	v.Log.Info("a person was removed", "key", p.ID, "by", v.Me.Key)
	return v.Done(peoplePath, "The person is removed.")
}
