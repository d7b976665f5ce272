package programme

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

func sendEmptyFeed(v *site.Visit) error { return v.SendJSON([]any{}) }

func sendEmptySitemap(v *site.Visit) error { return sendSitemap(v, &catalog.Programme{}) }

// sendEmbeddedSoon tells the script on the organiser's own site that the shop is not open yet.
func sendEmbeddedSoon(v *site.Visit) error {
	v.W.Header().Set(site.AllowOrigin, "*")
	return v.SendJSON(map[string]any{
		"title": v.Name, "lang": v.Lang, "dates": []embeddedDate{{Link: "/", Day: v.T("soon_title")}},
		"texts": map[string]string{"later_dates": "", "with_fees": ""},
	})
}
