package staff

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

type membersPage struct {
	Members int64
	Refused []string // addresses
}

func (v *Visit) showMembers() error {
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
func (v *Visit) setMembers() error {
	addresses, err := v.addresses("addresses")
	if err != nil {
		return err
	}
	count := v.Count(int64(len(addresses)), "membership")
	if v.R.FormValue("do") == "end" {
		if err := v.Members.End(addresses); err != nil {
			return err
		}
		return v.Done("/staff/members", "%s ended.", count)
	}
	if err := v.checkReach(addresses); err != nil {
		return err
	}
	since, err := v.moment("since", "“From”")
	if err != nil {
		return err
	}
	until, err := v.moment("until", "“Until”")
	if err != nil {
		return err
	}
	if since.IsZero() {
		*since = time.Now().Truncate(time.Minute)
	}
	if !until.After(*since) || !until.After(time.Now()) {
		return invalidAt("until", "“Until” must be in the future, and after “From”.")
	}
	if err := v.Members.Put(addresses, *since, *until, words.Of(v.R)); err != nil {
		return err
	}
	return v.Done("/staff/members", "%s set. Each new one gets a mail with its link.", count)
}
