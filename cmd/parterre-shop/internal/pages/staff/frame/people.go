package frame

import (
	"encoding/json"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
)

// The routes of these roles must be guarded: see [Route.Guarded].
const (
	// Operator is the role of admins.
	Operator = session.Operator
	// Manager stands in place of Operator on the routes that a shop among several organisers needs, too. See
	// [session.Sessions.IsManager].
	Manager = "manager"
)

// RoleBox is a role of the cluster, as a box on a page.
type RoleBox struct {
	Key string
	May i18n.Label
}

// Name returns what pages call the role.
func (b RoleBox) Name() i18n.Label { return staffaccounts.RoleNames[b.Key] }

// RoleBoxes are the roles that an admin can give, in the order of [staffaccounts.Roles].
var RoleBoxes = []RoleBox{
	{BoxOffice, "Sell, refund, issue gift cards, book payments, see customers and money"},
	{Gate, "Scan tickets, see the door list"},
	{Planner, "Create and cancel events, set prices and VAT, write newsletters, edit the shop’s texts and look"},
	{Reader, "See sales figures, without names"},
	{Operator, "Set bank account, payments and email, give anybody any role, and with Box office close the books"},
}

// RoleName returns what the user calls a role: a person knows its box, and the user of a key its name in the API.
func (v *Visit) RoleName(role string) string {
	for _, box := range RoleBoxes {
		if v.Person != "" && (box.Key == role || box.Key == BoxOffice && role == Seller) {
			return v.Translate(box.Name())
		}
	}
	return role
}

// HasAdmins reports whether anybody can be an admin here. With several organisers, nobody can.
func (v *Visit) HasAdmins() bool { return v.Sessions.Events.IsAll() }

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
func SendChallenge(v *Visit, challenge *staffaccounts.Challenge) error {
	v.W.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(v.W).Encode(challenge)
}
