package httpapi

import (
	"net/http"
	"strings"

	"github.com/parterre/parterre/httpapi/internal/desk"
)

// getDeskPage handles GET /desk/{events}, the on-sale desk of an event or of a whole group. The page holds no figure:
// its script asks for them with the link's token.
func (a *api) getDeskPage(r *request) {
	r.name("events", func(events string) string { return eventKeyReason(strings.TrimSuffix(events, ":*")) })
	if r.problem != nil {
		return
	}

	page, policy := desk.Page(a.publicURLs)
	h := r.Writer.Header()
	h["Cache-Control"] = cacheControl
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	send(r.Context, http.StatusOK, htmlMedia, page)
}
