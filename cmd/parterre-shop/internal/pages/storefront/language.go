package storefront

import (
	"regexp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// ownPath matches the paths of this shop. Browsers drop tabs and line breaks, and read \ as /, so paths with them may
// lead elsewhere.
var ownPath = regexp.MustCompile(`^/([^/\\\x00-\x20][^\\\x00-\x20]*)?$`)

func setLanguage(v *site.Visit) error {
	v.SetCookie(cookies.Language, v.R.PathValue("lang"))
	back := v.R.FormValue("to")
	if !ownPath.MatchString(back) {
		back = "/"
	}
	return v.GoTo(back)
}
