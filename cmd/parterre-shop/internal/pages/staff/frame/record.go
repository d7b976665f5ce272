package frame

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// CardAuthor returns the user as the author of a change of gift cards, which is mailed to all admins.
func (v *Visit) CardAuthor() (sale.Author, error) {
	change, err := v.People.BeginChange(v.R.Context(), &v.User, securitylog.GiftCards, v.Lang)
	if err != nil {
		return sale.Author{}, err
	}

	return sale.Author{Key: v.Me.Key, Log: change.Write}, nil
}

// Record writes into the security log that the user has given or taken something that no order's history keeps. Nobody
// gets a mail. The line must name no customer, since erasing a customer leaves it.
//
// The change is made by then, so a failure goes to the server's log, and the user still learns of the success.
func (v *Visit) Record(line *i18n.Text) {
	change := &securitylog.Change{Log: v.People.Audit, Subject: securitylog.Office, User: &v.User}
	if err := change.Save(line); err != nil {
		v.Log.Error("the security log lacks an entry", "by", v.Me.Key, "entry", line.Error(), "error", err)
	}
}
