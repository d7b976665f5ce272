package account

import (
	"encoding/json"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// A buyer with an account at the organiser finds all orders without a mail. A membership shows prices and places of its
// own. Buying needs neither.

// signInMember sends the browser to the organiser's provider.
func signInMember(v *site.Visit) error {
	if v.Members == nil {
		return site.ErrNotFound
	}
	return v.Members.Begin(v.W, v.R, "")
}

// showMember leads a signed-in buyer to all orders of the buyer's address.
func showMember(v *site.Visit) error {
	address := memberAddress(v)
	if address == "" {
		return v.GoTo("/orders?note=sign_in")
	}
	v.SetCookie(cookies.Member, v.Memberships.Link(address))
	return v.GoTo(v.Post.OrdersLink(address))
}

// memberAddress returns the mail address of a buyer who returns from the provider. The address must be verified, since
// otherwise anybody could enter a stranger's address there.
func memberAddress(v *site.Visit) string {
	if v.Members == nil {
		return ""
	}
	token, _, err := v.Members.Finish(v.W, v.R)
	if err != nil {
		v.Log.Warn("a member could not sign in", "error", err)
		return ""
	}
	var says struct {
		Email    string `json:"email"`
		Verified bool   `json:"email_verified"`
	}
	if err := json.Unmarshal(token.Claims, &says); err != nil || !says.Verified || says.Email == "" {
		v.Log.Warn("a member could not sign in: let the provider put email and email_verified=true into the ID token")
		return ""
	}
	return says.Email
}

// showMembership handles the link that members get by mail.
func showMembership(v *site.Visit) error {
	is, err := v.Memberships.IsMember(v.R.Context(), v.R.PathValue("link"))
	if err != nil {
		return err
	}
	if !is {
		return v.GoTo("/?note=no_member")
	}
	v.SetCookie(cookies.Member, v.R.PathValue("link"))
	return v.GoTo("/?note=member")
}
