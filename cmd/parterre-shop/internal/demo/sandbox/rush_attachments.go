package sandbox

import (
	"context"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
)

// chooseLinks saves the organiser's choice for --no-attachments, while the shop is stopped.
func (r *rushed) chooseLinks(ctx context.Context, db *store.Store) error {
	if !r.noAttachments {
		return nil
	}
	r.mailsBeforeLinks = len(r.Box.Mails())
	house := &shopsettings.House{Post: &mailer.Post{Store: db}, Apply: func(context.Context) {}}
	return house.Save(ctx, shopsettings.Values{shopsettings.Attachments: shopsettings.Links})
}

// checkLinks notes a shop that has ignored the choice, as an older build does.
func (r *rushed) checkLinks() {
	if !r.noAttachments {
		return
	}
	lacking := 0
	for _, m := range r.Box.Mails()[r.mailsBeforeLinks:] {
		if !strings.Contains(m.Text, "/tickets.pdf") {
			lacking++
		}
	}
	r.note(lacking, "mails had no link to their PDF file: --no-attachments needs a build after 0.4.0")
}
