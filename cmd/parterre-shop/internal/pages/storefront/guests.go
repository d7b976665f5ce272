package storefront

import "github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"

// openInvitation leads from an invitation's mail into the waiting room.
func (v *visit) openInvitation() error {
	event := v.r.PathValue("event")
	guest, valid := v.Keys.ReadLink(newsletter.GuestPurpose(event), v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	fragment, err := (&newsletter.Letters{Post: v.Post}).GuestFragment(v.r.Context(), event, guest)
	if err != nil {
		return err
	}
	return v.goTo("/room/" + event + fragment)
}
