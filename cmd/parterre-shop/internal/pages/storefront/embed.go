package storefront

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// A theatre's own site shows a show's dates and seats with static/embed.js. The routes below /embed/ answer that
// script. They use no cookies: the script keeps the name of the next purchase, and the cart opens in the shop itself.

// ReadOrigins checks the sites that may embed the seat map, and returns them as browsers name them.
func ReadOrigins(sites []string) (origins []string, err error) {
	for _, address := range sites {
		origin := shows.Origin(address)
		if origin == "" {
			return nil, fmt.Errorf("--embed-in: %q is not the address of a site, such as https://www.theatre.example", address)
		}
		origins = append(origins, origin)
	}
	return origins, nil
}

// embeddedPaths are the paths that an embedded seat map asks for.
var embeddedPaths = regexp.MustCompile(`^/embed/e/[^/]+/\w+$|^/v1/events/[^/]+(/seats|/live|/holds(/[^/]+)?)?$`)

// admitSites lets the organiser's own sites choose places (CORS). All other requests go to guarded.
func admitSites(s *site.Server, open, guarded http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h, origin := w.Header(), r.Header.Get("Origin")
		if path := r.URL.Path; !slices.Contains(s.EmbedIn, origin) ||
			!embeddedPaths.MatchString(path) && !site.PublicPaths.MatchString(path) {
			guarded.ServeHTTP(w, r)
			return
		}
		site.AllowSite(h, origin)
		if r.Method != http.MethodOptions {
			open.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), site.AdmittedSiteKey{}, origin)))
			return
		}
		h.Set("Access-Control-Allow-Methods", "GET, POST, PATCH, DELETE")
		h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Idempotency-Key, Parterre-Pass")
		h.Set("Access-Control-Max-Age", "7200")
		w.WriteHeader(http.StatusNoContent)
	})
}
