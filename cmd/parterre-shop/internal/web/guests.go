package web

import "github.com/parterre/parterre/cmd/parterre-shop/internal/letters"

// openInvitation leads from an invitation's mail into the waiting room.
func (v *visit) openInvitation() error {
	event := v.r.PathValue("event")
	guest, valid := v.Keys.ReadLink(letters.GuestPurpose(event), v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	fragment, err := (&letters.Letters{Post: v.Post}).GuestFragment(v.r.Context(), event, guest)
	if err != nil {
		return err
	}
	return v.goTo("/room/" + event + fragment)
}
