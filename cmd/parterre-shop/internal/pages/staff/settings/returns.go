package settings

import (
	"fmt"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

const maxReturnHours = 365 * 24

// Hours returns how long before an event returns end; 0 = there are none.
func (p *housePage) Hours() float64 {
	before, _ := time.ParseDuration(p.Value(shopsettings.Returns)) // the shop has written it
	return before.Hours()
}

func showReturns(v *frame.Visit, p *housePage) error { return v.Show("returns", "Returns", p) }

func saveReturns(v *frame.Visit, p *housePage) error {
	hours, err := typed.Whole(v.Field("hours"))
	switch how := v.Field(shopsettings.Returns); {
	case !p.isFree(shopsettings.Returns), how != "never" && how != "until":
		return frame.ErrIncomplete
	case how == "never":
		hours = 0
	case err != nil || hours < 1 || hours > maxReturnHours:
		return frame.InvalidAt("hours", "Enter a whole number of hours from 1 to %s.", maxReturnHours)
	}
	return done(v, v.House.Save(v.R.Context(), shopsettings.Values{shopsettings.Returns: fmt.Sprint(hours, "h")}))
}
