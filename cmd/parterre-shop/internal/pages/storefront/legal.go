package storefront

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// showLegal shows a text that only the organiser can write.
func showLegal(v *site.Visit) error {
	name := strings.TrimPrefix(v.R.URL.Path, "/")
	if !slices.Contains(append(v.Own(), v.Advice()...), name) {
		return site.ErrNotFound
	}
	return pages.Show(v, "legal", v.T(name+"_title"), v.Paragraphs(name))
}
