package settings

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
)

func showAttachments(v *desk.Visit, p *housePage) error {
	return v.Show("attachments", "Email attachments", p)
}

func saveAttachments(v *desk.Visit, _ *housePage) error {
	choice := v.Field(shopsettings.Attachments)
	if choice != shopsettings.Files && choice != shopsettings.Links {
		return desk.InvalidAt(shopsettings.Attachments, "Choose attachments or links.")
	}
	return done(v, v.House.Save(v.R.Context(), shopsettings.Values{shopsettings.Attachments: choice}))
}
