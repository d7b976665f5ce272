package httpapi

import (
	"net/http"
	"strings"

	"github.com/parterre/parterre/httpapi/internal/desk"
)

// getDeskPage handles GET /desk/{events}. The desk is the web page on which an organiser watches and steers the sale of
// one event, or of a whole group ("tour:*"). The page itself has no data: its script fetches them, with the token in
// the page's link.
func (a *api) getDeskPage(r *request) {
	// The page is the same for all events, so the name in the path is only checked.
	r.pathName("events", func(events string) string { return eventKeyReason(strings.TrimSuffix(events, ":*")) })
	if r.problem != nil {
		return
	}

	page, policy := desk.Page(a.publicURLs)
	h := r.Writer.Header()
	h["Cache-Control"] = cacheControl // no-cache
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	send(r.Context, http.StatusOK, htmlMedia, page)
}
