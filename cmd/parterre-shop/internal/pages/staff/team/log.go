package team

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

type logPage struct {
	Entries    []*securitylog.Entry
	Recipients string // their names
	Older      int    // how many entries the next page skips; 0 = there is none
}

func showLog(v *frame.Visit) error {
	skip, err := v.CountField("skip")
	if err != nil {
		return err
	}
	entries, err := v.People.Audit.Read(v.R.Context(), skip)
	if err != nil {
		return err
	}
	managers, err := v.People.Managers(v.R.Context())
	if err != nil {
		return err
	}
	var names []string
	for _, p := range managers {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	page := &logPage{Entries: entries, Recipients: strings.Join(names, ", ")}
	if len(entries) == securitylog.PageSize {
		page.Older = skip + securitylog.PageSize
	}
	return v.Show("security-log", "Security log", page)
}
