package storefront

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// A theatre's own site shows a show's dates and seats with static/embed.js. These routes answer that script. They use
// no cookies: the script keeps the name of the next purchase, and the cart opens in the shop itself.

// ReadOrigins checks the sites that may embed the seat map, and returns them as browsers name them.
func ReadOrigins(sites []string) (origins []string, err error) {
	for _, site := range sites {
		origin := shows.Origin(site)
		if origin == "" {
			return nil, fmt.Errorf("--embed-in: %q is not the address of a site, such as https://www.theatre.example", site)
		}
		origins = append(origins, origin)
	}
	return origins, nil
}

// embeddedPaths are the paths that an embedded seat map asks for, and publicPaths those that any site may read.
var (
	embeddedPaths = regexp.MustCompile(`^/embed/e/[^/]+/\w+$|^/v1/events/[^/]+(/seats|/live|/holds(/[^/]+)?)?$`)
	publicPaths   = regexp.MustCompile(`^/seatmap\.js$|^/v1/charts/[^/]+/layout$`)
)

const allowOrigin = "Access-Control-Allow-Origin"

// siteKey finds the origin of an admitted site in a request's context.
type siteKey struct{}

// admitSites lets the organiser's own sites choose places (CORS). All other requests go to guarded.
func (s *Server) admitSites(open, guarded http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h, origin := w.Header(), r.Header.Get("Origin")
		if path := r.URL.Path; !slices.Contains(s.EmbedIn, origin) ||
			!embeddedPaths.MatchString(path) && !publicPaths.MatchString(path) {
			guarded.ServeHTTP(w, r)
			return
		}
		allowSite(h, origin)
		if r.Method != http.MethodOptions {
			open.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), siteKey{}, origin)))
			return
		}
		h.Set("Access-Control-Allow-Methods", "GET, POST, PATCH, DELETE")
		h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, Idempotency-Key, Parterre-Pass")
		h.Set("Access-Control-Max-Age", "7200")
		w.WriteHeader(http.StatusNoContent)
	})
}

func allowSite(h http.Header, origin string) {
	h.Set(allowOrigin, origin)
	h.Set("Access-Control-Expose-Headers", "Retry-After, Idempotent-Replayed")
	h.Add("Vary", "Origin")
}

// allowSites does the same for a node's answer, whose headers replace the shop's. All sites may read the map's script
// and a hall's drawing, since browsers cache these for all origins alike.
func allowSites(answer *http.Response) {
	if publicPaths.MatchString(answer.Request.URL.Path) {
		answer.Header.Set(allowOrigin, "*")
	} else if origin, isAdmitted := answer.Request.Context().Value(siteKey{}).(string); isAdmitted {
		allowSite(answer.Header, origin)
	}
}

// embeddedDate is a date for the script. Event is empty if its link is to be followed, since it has no map to offer.
type embeddedDate struct {
	Event   string `json:"event,omitempty"`
	Link    string `json:"link"`
	Day     string `json:"day"`
	Details string `json:"details"`
	Price   string `json:"price"`
	State   string `json:"state"`
}

// sendEmbeddedShow sends a show's next dates. Any site may read them.
func (v *visit) sendEmbeddedShow() error {
	v.w.Header().Set(allowOrigin, "*")
	show, err := v.production()
	if err != nil {
		return err
	}
	offers, err := v.offers()
	if err != nil {
		return err
	}
	var dates []embeddedDate
	for _, d := range v.dates(show, 0, offers) {
		next := embeddedDate{Link: d.Path(), Day: d.Day, Details: d.Details, Price: d.Offer.Price, State: d.Offer.State}
		if d.Offer.chance == isOnSale && slices.Contains(v.EmbedIn, v.r.Header.Get("Origin")) {
			e, err := v.Catalog.WithChart(v.r.Context(), d.Event)
			if err == nil && e.HasSeats() { // else the shop's page has the form, or the error
				next.Event = d.Key()
			}
		}
		dates = append(dates, next)
	}
	texts := map[string]string{}
	for _, key := range []string{
		"other_dates", "later_dates", "with_fees", "your_cart", "to_cart", "error_503", "embed_open",
	} {
		texts[key] = v.T(key)
	}
	return v.sendJSON(map[string]any{
		"title": show.TitleIn(v.Lang), "lang": v.Lang, "dates": dates, "hasMore": len(show.Dates) > len(dates),
		"texts": texts,
	})
}

// sendEmbeddedMap sends the attributes of a seat map. The form's field names has what the last answer had in it.
func (v *visit) sendEmbeddedMap(event *catalog.Event) error {
	page := &eventPage{Event: event, Types: event.Types(false)}
	page.isAtBoxOffice = v.isAtBoxOffice(event, page.Types)
	percent, err := v.Catalog.Share(v.r.Context(), event)
	if err != nil || page.Closed() != "" || percent < shows.Everybody { // a silent launch needs the shop's cookie
		return cmp.Or(err, errNotFound) // the script leads to the shop's page
	}
	next, err := v.purchasesOf(v.r.PostFormValue("names"), beginPurpose)
	if err != nil {
		return err
	}
	token, err := v.mapToken(page, next.id)
	if err != nil {
		return err
	}
	return v.sendJSON(map[string]any{"id": next.name, "names": next.names, "carts": next.carts, "map": map[string]any{
		"event": event.Key(), "token": token, "type": event.UsualType(false), "max": event.MaxPlacesPerHold, "lang": v.Lang,
		"money": v.MoneySample(event.Currency), "messages": v.TypeNames(page.Types),
	}})
}

// isEmbedded reports whether a request comes from the script, which follows no redirects.
func (v *visit) isEmbedded() bool { return strings.HasPrefix(v.r.URL.Path, "/embed/") }
