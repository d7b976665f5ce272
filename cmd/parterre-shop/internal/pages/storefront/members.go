package storefront

import (
	"encoding/json"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
)

// A buyer with an account at the organiser finds all orders without a mail. A membership shows prices and places of its
// own. Buying needs neither.

// signInMember sends the browser to the organiser's provider.
func (v *visit) signInMember() error {
	if v.Members == nil {
		return errNotFound
	}
	return v.Members.Begin(v.w, v.r, "")
}

// showMember leads a signed-in buyer to all orders of the buyer's address.
func (v *visit) showMember() error {
	address := v.memberAddress()
	if address == "" {
		return v.goTo("/orders?note=sign_in")
	}
	v.setCookie(cookies.Member, v.Memberships.Link(address))
	return v.goTo(v.Post.OrdersLink(address))
}

// memberAddress returns the mail address of a buyer who returns from the provider. The address must be verified, since
// otherwise anybody could enter a stranger's address there.
func (v *visit) memberAddress() string {
	if v.Members == nil {
		return ""
	}
	token, _, err := v.Members.Finish(v.w, v.r)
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
func (v *visit) showMembership() error {
	is, err := v.Memberships.IsMember(v.r.Context(), v.r.PathValue("link"))
	if err != nil {
		return err
	}
	if !is {
		return v.goTo("/?note=no_member")
	}
	v.setCookie(cookies.Member, v.r.PathValue("link"))
	return v.goTo("/?note=member")
}

// isMember reports whether a request comes from a member. The link in its cookie is checked each time.
func (v *visit) isMember() bool {
	is, err := v.Memberships.IsMember(v.r.Context(), v.cookie(cookies.Member.Name))
	if err != nil {
		v.Log.Warn("a membership cannot be looked up", "error", err)
	}
	return is
}
