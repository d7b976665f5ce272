package team

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/people"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
)

// ofPerson wraps a handler that is about the user's own passkeys. It needs a recent sign-in, since a new passkey would
// otherwise turn an unattended browser into a lasting way in.
func ofPerson(do desk.Handler) desk.Handler {
	return func(v *desk.Visit) error {
		if v.Person == "" {
			return desk.Refuse(http.StatusForbidden, "Passkeys are for people who were invited. Sign in by email first.")
		}
		return desk.Recent(do)(v)
	}
}

type passkeysPage struct{ Passkeys []people.Passkey }

func listPasskeys(v *desk.Visit) error {
	all, err := v.People.Passkeys(v.R.Context(), v.Person)
	if err != nil {
		return err
	}
	return v.Show("passkeys", "Your passkeys", &passkeysPage{all})
}

func sendChallenge(v *desk.Visit) error {
	challenge, err := v.People.ChallengeToAdd(v.R.Context(), v.Person)
	if err != nil {
		return err
	}
	return desk.SendChallenge(v, challenge)
}

func addPasskey(v *desk.Visit) error {
	err := v.People.AddPasskey(v.R.Context(), &v.User, v.Field("name"), v.Field("state"), v.Field("answer"))
	if err != nil {
		return err
	}
	v.Log.Info("a passkey was added", "key", v.Person)
	return v.Done(passkeysPath, "The passkey is added.")
}

func removePasskey(v *desk.Visit) error {
	if err := v.People.RemovePasskey(v.R.Context(), &v.User, v.Field("passkey")); err != nil {
		return err
	}
	return v.Done(passkeysPath, "The passkey is removed, and you are signed out on your other devices.")
}
