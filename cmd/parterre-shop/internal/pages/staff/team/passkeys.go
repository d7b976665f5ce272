package team

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

type passkeysPage struct{ Passkeys []staffaccounts.Passkey }

func listPasskeys(v *frame.Visit) error {
	all, err := v.People.Passkeys(v.R.Context(), v.Person)
	if err != nil {
		return err
	}
	return v.Show("passkeys", "Your passkeys", &passkeysPage{all})
}

func sendChallenge(v *frame.Visit) error {
	challenge, err := v.People.ChallengeToAdd(v.R.Context(), v.Person)
	if err != nil {
		return err
	}
	return frame.SendChallenge(v, challenge)
}

func addPasskey(v *frame.Visit) error {
	err := v.People.AddPasskey(v.R.Context(), v.Change, v.Field("name"), v.Field("state"), v.Field("answer"))
	if err != nil {
		return err
	}
	v.Log.Info("a passkey was added", "key", v.Person)
	return v.Done(passkeysPath, "The passkey is added.")
}

func removePasskey(v *frame.Visit) error {
	if err := v.People.RemovePasskey(v.R.Context(), v.Change, v.Field("passkey")); err != nil {
		return err
	}
	return v.Done(passkeysPath, "The passkey is removed, and you are signed out on your other devices.")
}

func resetPasskeys(v *frame.Visit, p *staffaccounts.Person) error {
	if !v.IsSure() {
		return v.Ask(v.T("Reset the passkeys of %s?", p.Name), v.T("Reset the passkeys"), p.Mail,
			v.T("This signs the person out everywhere. The mailbox alone then gives all of the person’s rights."),
			v.T("If the request came by email, confirm it in person or by phone."))
	}
	if err := v.People.ResetPasskeys(v.R.Context(), v.Change, p.ID); err != nil {
		return err
	}
	return v.Done(peoplePath+"/"+p.ID, "The passkeys are reset.")
}
