package settings

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

func showAttachments(v *frame.Visit, p *housePage) error {
	return v.Show("attachments", "Email attachments", p)
}

func saveAttachments(v *frame.Visit, _ *housePage) error {
	choice := v.Field(shopsettings.Attachments)
	if choice != shopsettings.Files && choice != shopsettings.Links {
		return frame.InvalidAt(shopsettings.Attachments, "Choose attachments or links.")
	}
	return done(v, v.House.Save(v.R.Context(), shopsettings.Values{shopsettings.Attachments: choice}))
}
