package audience

import (
	"errors"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

type membersPage struct {
	Members int64
	Refused []string // addresses
}

func showMembers(v *desk.Visit) error {
	count, err := v.Members.Count(v.R.Context())
	if err != nil {
		return err
	}
	refused, err := v.Members.Refused(v.R.Context())
	if err != nil {
		return err
	}
	return v.Show("members", "Members", &membersPage{count, refused})
}

// setMembers makes people members, or ends that.
func setMembers(v *desk.Visit) error {
	addresses, err := readAddresses(v, "addresses")
	if err != nil {
		return err
	}
	count := v.Count(len(addresses), "membership")
	if v.R.FormValue("do") == "end" {
		if err := v.Members.End(addresses); err != nil {
			return err
		}
		return v.Done("/staff/members", "%s ended.", count)
	}
	for _, address := range addresses {
		if err := v.Letters.Post.Server.Reaches(v.R.Context(), address); err != nil {
			return desk.InvalidAt("addresses", unreachableInList, address, err)
		}
	}
	since, until, err := readPeriod(v)
	if err != nil {
		return err
	}
	if since.IsZero() {
		*since = time.Now().Truncate(time.Minute)
	}
	if !until.After(*since) || !until.After(time.Now()) {
		return desk.InvalidAt("until", "“Until” must be in the future, and after “From”.")
	}
	if err := v.Members.Put(addresses, *since, *until, words.Of(v.R)); err != nil {
		return err
	}
	return v.Done("/staff/members", "%s set. Each new one gets an email with its link.", count)
}

const mostAddresses = 10_000 // buyers wait while these are written

// readAddresses reads a pasted list of mail addresses.
func readAddresses(v *desk.Visit, field string) ([]string, error) {
	if text := v.R.FormValue(field); strings.Count(text, "@") > mostAddresses || len(text) > 2*desk.LongFormBytes {
		return nil, desk.InvalidAt(field, "This list is too long. Paste at most %s addresses at a time.", mostAddresses)
	}
	addresses, err := mailaddr.ReadList(v.R.FormValue(field))
	if wrong, is := errors.AsType[*mailaddr.ListError](err); is {
		return nil, desk.InvalidAt(field, unreachableInList, wrong.Entry, wrong.Err)
	}
	if len(addresses) == 0 {
		return nil, desk.InvalidAt(field, "Type the members’ email addresses.")
	}
	return addresses, nil
}

const unreachableInList = "Nothing can be sent to “%s”: %s. Correct this address, or leave it out."
