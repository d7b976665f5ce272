//go:build !race

package layers

import (
	"bytes"
	"go/ast"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// pageAddresses has the addresses of each page with a form whose action is missing, or begins with a computed path.
var pageAddresses = map[string]string{
	"staff/audience/ballot":        "/staff/events/*/ballot",
	"staff/audience/codes":         "/staff/codes /staff/events/*/codes",
	"staff/audience/gift-cards":    "/staff/gift-cards",
	"staff/audience/invitations":   "/staff/events/*/room/invitations",
	"staff/audience/letters":       "/staff/letters",
	"staff/audience/members":       "/staff/members",
	"staff/audience/renewal":       "/staff/renewal",
	"staff/audience/subscriptions": "/staff/subscriptions",
	"staff/events/allotments":      "/staff/events/*/allotments",
	"staff/events/cancel":          "/staff/events/*/cancel",
	"staff/events/dates":           "/staff/events/*/dates",
	"staff/events/hall":            "/staff/events/*/hall",
	"staff/events/hall-review":     "/staff/events/*/hall",
	"staff/events/new-event":       "/staff/new-event",
	"staff/events/postpone":        "/staff/events/*/times",
	"staff/events/prices":          "/staff/events/*/prices",
	"staff/events/room":            "/staff/events/*/room",
	"staff/events/times":           "/staff/events/*/times",
	"staff/figures/books":          "/staff/reports/books",
	"staff/gate/gate-tickets":      "/staff/gate/*/tickets",
	"staff/gate/steward":           "/staff/steward/*",
	"staff/gate/stewards":          "/staff/gate/*/stewards",
	"staff/link":                   "/staff/link/*",
	"staff/orders/account":         "/staff/account",
	"staff/orders/answers":         "/staff/orders/*/answers",
	"staff/orders/new-invoice":     "/staff/orders/*/invoice",
	"staff/orders/orders":          "/staff/orders",
	"staff/orders/readdress":       "/staff/orders/*/recipient",
	"staff/orders/seats":           "/staff/orders/*/seats/*",
	"staff/settings/branding":      "/staff/branding",
	"staff/settings/coins":         "/staff/rounding",
	"staff/settings/email":         "/staff/email",
	"staff/settings/legal":         "/staff/legal",
	"staff/settings/organisation":  "/staff/organisation",
	"staff/settings/paper":         "/staff/paper",
	"staff/settings/payments":      "/staff/payments",
	"staff/settings/questions":     "/staff/events/*/questions",
	"staff/settings/returns":       "/staff/returns",
	"staff/settings/attachments":   "/staff/attachments",
	"staff/settings/show-page":     "/staff/events/*/page",
	"staff/team/person":            "/staff/people/* /staff/people/new/",

	"storefront/account/orders":        "/orders",
	"storefront/ballots/entry":         "/entry/*",
	"storefront/cart/cart":             "/o/*",
	"storefront/events/event":          "/e/* /season/*/* /o/*",
	"storefront/notifications/letters": "/letters/*",
	"storefront/notifications/news":    "/news/*",
	"storefront/orders/failed":         "/o/*",
	"storefront/orders/return":         "/o/*",
	"storefront/orders/take":           "/take/*",
	"storefront/orders/tickets":        "/o/*",
	"storefront/orders/account":        "/o/*",
}

// computedNames has the names of the fields that a page's handler chooses. A page that only repeats a form adds none.
var computedNames = map[string]string{
	"staff/frame/question":      "",
	"staff/events/hall-change":  "seat:*",
	"staff/events/hall-review":  "",
	"staff/events/stage":        "kept_drawing kept_note look_*",
	"staff/orders/answers":      "*",
	"staff/orders/bank-columns": "column* direction* state* phrase* unsigned order decimal",
	"staff/settings/legal":      "terms_* privacy_* access_* directions_*",
	"staff/settings/paper":      "vat:*",
	"staff/till/sell":           "cart last instead exchanged date view find show tendered ask customer",

	"storefront/cart/cart":      "type:*",
	"storefront/events/event":   "apart restricted standing companion",
	"storefront/orders/tickets": "*",
}

const releasedSale = "id places type:* quantity category pay ?show name mail language why minutes"

// sentOtherwise has the fields that no template of today names, by address.
var sentOtherwise = map[string]string{
	// The page's own query
	"/e/*":                    "?instead",
	"/season/*/*":             "?instead",
	"/staff/orders":           "?list",
	"/staff/orders/*/seats/*": "?show",
	"/staff/paper":            "?for",
	"/staff/subscriptions":    "?edit",

	// Scripts and mail programs
	"/embed/e/*/map":  "names",
	"/embed/e/*/cart": "id hold pass ?instead where quantity type:*", // the choice of the event's page
	"/e/*/news":       "device",
	"/o/*/news":       "device",
	"/room/*/news":    "device visitor",
	"/news/*":         "List-Unsubscribe",
	"/letters/*":      "List-Unsubscribe",

	// Pages of earlier versions
	"/o/*/add":                   "quantity:*",
	"/o/*/return":                "asked",
	"/o/*/pass":                  "ticket",
	"/staff/events/*/prices":     "per_person bound was_bound known_payers had_known_payers",
	"/staff/reports/books":       "numbers",
	"/staff/events/*/sell":       releasedSale,
	"/staff/orders/*/exchange/*": releasedSale + " ?ticket",
	"/staff/orders/*/pay": `?pay sum given card codes name mail language why minutes
		to_name to_extra to_street to_postcode to_town to_country`,
}

// notForHandler has the fields of templates that an address must not take.
var notForHandler = map[string]string{
	// The template has them for another of its addresses.
	"/e/*":               "choice",
	"/season/*/*":        "hold pass amount greeting",
	"/o/*/code":          "instead ?instead",
	"/staff/people/new/": "version",
	"/staff/people/*":    "mail",

	// They only tell the forms of a page apart.
	"/staff/bank/aside":         "?all",
	"/staff/events/*/questions": "?for ?of",
	"/staff/money":              "?for",
	"/staff/orders/*/money":     "?for",
	"/staff/till/cash":          "?in",
	"/staff/till/close":         "?in",
}

// Each route that takes a form is sent the fields of all pages: as values, as files and in the query. Its handler must
// get those that its own pages offer, and no others.
func TestEveryFormTakesOnlyTheFieldsOfItsPage(t *testing.T) {
	routes := formRoutes()
	offered := offeredFields(t, routes)
	all := url.Values{"unknown": {"1"}}
	for address, body := range routes {
		for _, name := range slices.Concat(offered[address], body.Offered()) {
			all.Set(strings.TrimPrefix(name, "?"), "1")
		}
	}
	for address, body := range routes {
		for way, r := range requestsWith(t, all, body.HasFiles) {
			if refused := form.Read(httptest.NewRecorder(), r, body); refused != nil {
				t.Fatalf("%s, %s: %v", address, way, refused)
			}
			for _, field := range slices.Sorted(maps.Keys(all)) {
				isOffered := isAmong(offered[address], "?"+field) || way != inQuery && isAmong(offered[address], field)
				switch isTaken := hasField(r, field); {
				case isTaken && !isOffered:
					t.Errorf("%s takes %q %s, which its page does not offer", address, field, way)
				case isOffered && !isTaken:
					t.Errorf("%s drops %q %s: add it to staff/fields.go or storefront/fields.go", address, field, way)
				}
			}
		}
	}
}

var pathWildcard = regexp.MustCompile(`\{[^}]*\}`)

// formRoutes returns the bodies of all routes that take a form, by address.
func formRoutes() map[string]form.Body {
	routes := map[string]form.Body{}
	add := func(pattern string, body form.Body) {
		if !body.IsRaw && !strings.HasPrefix(pattern, "GET ") {
			path := strings.TrimSuffix(strings.TrimPrefix(pattern, "POST "), "{$}")
			routes[pathWildcard.ReplaceAllString(path, computed)] = body
		}
	}
	for _, route := range staff.AllRoutes() {
		add(route.Pattern, route.Body)
	}
	for _, route := range storefront.AllRoutes(&site.Server{}) {
		add(route.Pattern, route.Body)
	}
	return routes
}

// offeredFields returns the fields that pages offer, by address.
func offeredFields(t *testing.T, routes map[string]form.Body) map[string][]string {
	offered := map[string][]string{}
	for _, s := range allSubmissions(t) {
		hasRoute := false
		for _, address := range s.addresses() {
			if _, is := routes[address]; is {
				hasRoute = true
				offered[address] = append(offered[address], s.fields...)
			}
		}
		if !hasRoute && len(s.fields) > 0 && s.page != "staff/frame/question" { // any staff's route may ask
			t.Errorf("%s posts %v to %q, which is no route: see pageAddresses", s.page, s.fields, s.action)
		}
	}
	for address := range routes {
		fields := slices.DeleteFunc(offered[address], func(field string) bool {
			return slices.Contains(strings.Fields(notForHandler[address]), field)
		})
		if strings.HasPrefix(address, "/staff/") {
			fields = append(fields, frame.QuestionFields...)
		}
		offered[address] = append(fields, strings.Fields(sentOtherwise[address])...)
	}
	return offered
}

// addresses returns where a submission can go.
func (s submission) addresses() (all []string) {
	if strings.HasPrefix(s.action, "/") {
		return []string{s.action}
	}
	for address := range strings.FieldsSeq(pageAddresses[s.page]) {
		all = append(all, address+strings.TrimPrefix(s.action, computed))
	}
	return all
}

func isAmong(names []string, field string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		start, isPrefix := strings.CutSuffix(name, computed)
		return name == field || isPrefix && strings.HasPrefix(field, start) && !strings.HasPrefix(field, "?")
	})
}

const inQuery = "in the query"

// requestsWith returns a request for each way of sending some fields.
func requestsWith(t *testing.T, fields url.Values, withFiles bool) map[string]*http.Request {
	encoded := httptest.NewRequest("POST", "/", strings.NewReader(fields.Encode()))
	encoded.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	var content bytes.Buffer
	parts := multipart.NewWriter(&content)
	for field := range fields {
		must(parts.CreateFormField(field))
		if withFiles {
			must(parts.CreateFormFile(field, "file"))
		}
	}
	if err := parts.Close(); err != nil {
		t.Fatal(err)
	}
	inParts := httptest.NewRequest("POST", "/", &content)
	inParts.Header.Set("Content-Type", parts.FormDataContentType())

	besideForm := httptest.NewRequest("POST", "/?"+fields.Encode(), nil)
	besideForm.Header = encoded.Header

	return map[string]*http.Request{
		"in the body": encoded,
		"as a part":   inParts,
		inQuery:       besideForm,
		"in the query of a program that sends no form": httptest.NewRequest("POST", "/?"+fields.Encode(), nil),
	}
}

func hasField(r *http.Request, field string) bool {
	if parts := r.MultipartForm; parts != nil && (parts.Value[field] != nil || parts.File[field] != nil) {
		return true
	}
	return r.Form.Has(field) || r.PostForm.Has(field)
}

// The URL still has the fields that form.Read has dropped.
func TestHandlersReadNoFieldFromTheURL(t *testing.T) {
	passQueryOn := regexp.MustCompile(`/(storefront/site/pages|staff/frame/refill|staff/frame/refusal|staff/events/map)\.go:`)
	for _, u := range unitsOf("pages", "pages") {
		for _, place := range u.places(func(n ast.Node) bool {
			used, is := n.(*ast.SelectorExpr)
			return is && used.Sel.Name == "Query" && u.typeOf(used.X) == "net/url.URL"
		}) {
			if !passQueryOn.MatchString(place) {
				t.Errorf("%s: read the request's Form in place of its URL's Query", place)
			}
		}
	}
}
