package desk

import (
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/people"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// Operator is the role of admins. Its routes also need a recent sign-in.
const Operator = session.Operator

// RoleBox is a role of the cluster, as a box on a page.
type RoleBox struct {
	Key       string
	Name, May words.Label
}

// RoleBoxes are the roles that an admin can give, in the order of [people.Roles].
var RoleBoxes = []RoleBox{
	{BoxOffice, "Box office", "Sell, refund, see customers and money"},
	{Gate, "Check-in", "Scan tickets"},
	{Planner, "Events", "Create events, set prices, write newsletters"},
	{Reader, "Reports", "See sales figures, without names"},
	{Operator, "Admin", "Set up payments and email, and give anybody any role"},
}

// RoleName returns what the user calls a role: a person knows its box, and the user of a key its name in the API.
func (v *Visit) RoleName(role string) string {
	for _, box := range RoleBoxes {
		if v.Person != "" && (box.Key == role || box.Key == BoxOffice && role == Seller) {
			return v.Translate(box.Name)
		}
	}
	return role
}

// Recent wraps a handler that needs a recent sign-in, although its route is not for admins alone.
func Recent(do Handler) Handler {
	return func(v *Visit) error {
		if !v.People.IsRecent(&v.User) {
			return v.askToSignInAgain()
		}
		return do(v)
	}
}

// askToSignInAgain leads to the sign-in. A form stays in its tab, from which the browser can send it again.
func (v *Visit) askToSignInAgain() error {
	const again = signInPath + "?again=yes"
	if v.Sessions.Provider != nil {
		v.Sessions.Provider.AskAgain(v.W)
	}
	if v.R.Method == http.MethodGet {
		return v.GoTo(again + "&to=" + url.QueryEscape(v.R.URL.RequestURI()))
	}
	return v.ShowWithStatus(http.StatusUnauthorized, "sign-in-again", v.T("Sign in again"), again)
}

// NameOf returns the name of the person who has or had a key. It returns the key's name if there is none to read.
func (v *Visit) NameOf(key string) string {
	if v.names == nil {
		v.names = map[string]string{}
	}
	if _, isRead := v.names[key]; !isRead {
		v.names[key], _ = v.People.NameOf(v.R.Context(), key) // the page is of use without it
	}
	return v.names[key]
}

// UserName returns what pages call the user. Logs and rows have the name of the key.
func (v *Visit) UserName() string {
	if v.Person == "" {
		return v.Me.Key
	}
	return v.NameOf(v.Person)
}

// SendChallenge answers the script that asks a device for a passkey.
func SendChallenge(v *Visit, challenge *people.Challenge) error {
	v.W.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(v.W).Encode(challenge)
}
