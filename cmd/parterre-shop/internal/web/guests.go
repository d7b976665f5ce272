package web

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/letters"
	"github.com/parterre/parterre/httpapi/client"
)

// openInvitation leads from an invitation's mail into the waiting room.
func (v *visit) openInvitation() error {
	event := v.r.PathValue("event")
	guest, valid := v.Keys.ReadLink(letters.GuestPurpose(event), v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	path, err := (&letters.Letters{Post: v.Post}).RoomPath(v.r.Context(), event, guest)
	if code := client.CodeOf(err); code == client.CodeUnknownEvent || code == client.CodeUnknownRoom {
		return errNotFound
	}
	if err != nil {
		return err
	}
	return v.goTo(path)
}
