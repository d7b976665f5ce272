package storefront

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/hex"
	"errors"
	"html/template"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/nodeproxy"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// Keys sign and seal what the pages give to browsers: links, forms and cookies.
type Keys interface {
	Link(purpose, id string) string
	ReadLink(purpose, link string) (id string, valid bool)
	Seal(value, column, row string) []byte
	Unseal(sealed []byte, column, row string) (string, error)
	HashAddress(address string) []byte
	Push() (private, public string)
}

// Server answers buyers' browsers.
type Server struct {
	Keys    Keys
	Sale    *sale.Sale
	Catalog catalog.Public
	Tickets *ticket.Maker
	Post    *mailer.Post
	Notify  *notices.Notify
	Ballots *ballot.Ballots
	Also    *listing.Also
	Log     *slog.Logger
	Name    string // of the shop
	// Nodes are the core's, to which the seat map's requests are passed on.
	Nodes   *nodeproxy.Nodes
	Look    Look
	Wallets Wallets
	// Members is where buyers with an account at the organiser sign in; nil = there are no accounts.
	Members     *oidc.Provider
	Memberships *membership.List
	// Staff answers below /staff/.
	Staff http.Handler
	// AddressHeader is where a proxy writes the client's address; "" = nowhere.
	AddressHeader string
	// EmbedIn are the origins of the sites in which buyers may choose places.
	EmbedIn []string
	House   *shopsettings.House
	// Sessions knows whether staff may preview a closed shop.
	Sessions *session.Sessions
	// Guesses counts the wrong codes.
	Guesses *codes.Guard
	// Bodies is the shop's share of the memory for large bodies.
	Bodies *form.Share

	seasons   catalog.Recent[*client.SeatMap] // by path
	feed      catalog.Recent[[]byte]
	postponed catalog.Recent[*time.Time]     // by event and start
	ballots   catalog.Recent[*ballot.Ballot] // by event
	records   catalog.Recent[[]byte]         // by ballot and phase
	proxy     http.Handler
}

// policy allows nothing from elsewhere: neither script nor style in the page, and no frames around it.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
	"font-src 'self'; manifest-src 'self'; worker-src 'self'; base-uri 'none'; frame-ancestors 'none'"

func secure(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin") // addresses of orders are secrets
		h.Set("Cache-Control", "no-store")
		next.ServeHTTP(w, r)
	})
}

// visit is a request of a buyer's browser.
type visit struct {
	*Server
	*i18n.Words
	w http.ResponseWriter
	r *http.Request
	// Catalog has the events that this visitor may see.
	Catalog catalog.Public
	scope   Scope
	// isLedHere says that anybody may have sent the browser to this address, which begins a cart.
	isLedHere bool
	// isNameShared says that another person may know the name of the purchase that begins. Its choice may join the
	// browser's cart, but no later choice may join it.
	isNameShared bool
}

func (s *Server) visit(w http.ResponseWriter, r *http.Request) *visit {
	return &visit{Server: s, Words: s.Tickets.Words(i18n.Of(r)), w: w, r: r, Catalog: s.Catalog}
}

var (
	//go:embed pages
	pageFiles embed.FS
	//go:embed static
	staticFiles embed.FS

	functions = template.FuncMap{"code": ticket.SVG, "now": jobs.Now, "lack": lack, "link": link, "next": next}
	pages     = parsePages()
)

// parsePages returns the pages by their names. The files in parts define the templates that pages call.
func parsePages() map[string]*template.Template {
	all := map[string]*template.Template{}
	files, _ := fs.Glob(pageFiles, "pages/*.html") // the pattern is right
	for _, file := range files {
		page := template.New("frame.html").Funcs(functions)
		all[strings.TrimSuffix(path.Base(file), ".html")] = template.Must(
			page.ParseFS(pageFiles, "pages/frame.html", file, "pages/parts/*.html"))
	}
	return all
}

func next(i int) int { return i + 1 }

// link marks the link of a line of the organiser's contact as safe: templates would refuse a phone's.
func link(line i18n.Line) template.URL { return template.URL(line.Link) }

// view is what a page shows.
type view struct {
	*i18n.Words
	Shop    string
	Colour  string
	Title   string
	Refresh int    // seconds until the page asks for itself again; 0 = it does not
	Path    string // with its query, for the same page in another language
	Note    string // on top of the page
	// Wrong has a note that stands at its field instead, by the field's name.
	Wrong map[string]string
	Typed url.Values
	Cart  *cartLink // nil = the browser has none
	Data  any

	hidesCart bool
}

// withFields are the pages that show a note about a name or a mail address at the field.
var withFields = []string{"cart", "take", "orders", "tickets", "event"}

// show answers with a page.
func (v *visit) show(name, title string, data any) error {
	return v.send(http.StatusOK, name, &view{Title: title, Data: data})
}

func (v *visit) send(status int, name string, shown *view) error {
	note, query := v.r.FormValue("note"), v.r.URL.Query()
	query.Del("note")
	shown.Words, shown.Shop = v.Words, v.Name
	shown.Path = strings.TrimSuffix(v.r.URL.EscapedPath()+"?"+query.Encode(), "?")
	shown.Colour, shown.Note = cmp.Or(v.Look.Colour, plainColour), v.Note(note)
	if field, _, _ := strings.Cut(note, "_"); (field == "name" || field == "mail") && slices.Contains(withFields, name) {
		shown.Wrong, shown.Note = map[string]string{field: shown.Note}, ""
		if shown.Typed == nil {
			shown.Typed = v.typed()
		}
	} else if name == "event" && (field == "wish" || field == "wheelchairs") {
		shown.Typed = v.typed()
	}
	if shown.Cart == nil && !shown.hidesCart {
		shown.Cart = v.lastCart()
	}
	var page bytes.Buffer
	if err := pages[name].ExecuteTemplate(&page, "frame.html", shown); err != nil {
		return err
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.sharePage(name)
	body := encodePage(v.w.Header(), page.Bytes(), form.AcceptsGzip(v.r) && !mayLeakByLength(v.r, shown))
	v.w.WriteHeader(status)
	_, _ = v.w.Write(body) // the buyer has gone
	return nil
}

// withQuery returns a path with those fields of a query that are not empty.
func withQuery(path string, query url.Values) string {
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
	return strings.TrimSuffix(path+"?"+query.Encode(), "?")
}

// goTo leads the browser to another page.
func (v *visit) goTo(address string) error {
	if v.isEmbedded() {
		return v.sendJSON(map[string]string{"to": address})
	}
	http.Redirect(v.w, v.r, address, http.StatusSeeOther)
	return nil
}

var errNotFound = errors.New("web: not found")

// fail explains an error on a page.
func (v *visit) fail(err error) {
	status, text := http.StatusServiceUnavailable, v.T("error_503")
	refused, isRefused := errors.AsType[*form.Error](err)
	switch code := client.CodeOf(err); {
	case isRefused && refused.Field != "":
		status, text = refused.Status, v.T("error_422", refused.Field)
		if len(v.r.PostForm) > 0 { // the form's page will show the other fields again
			v.r.PostForm.Set(refused.Field, "")
			v.keepTyped()
		}
	case isRefused && refused.IsTooLarge():
		status, text = refused.Status, v.T("error_413")
	case isRefused && refused.Status == http.StatusServiceUnavailable: // other large bodies have the memory
	case isRefused:
		status, text = refused.Status, v.T("error_400")
	case errors.Is(err, sale.ErrNotFound), errors.Is(err, errNotFound), code == client.CodeUnknownEvent:
		status, text = http.StatusNotFound, v.T("error_404")
	case errors.Is(err, sale.ErrBusy):
		status, text = http.StatusConflict, v.T("error_409")
	default:
		if v.r.Context().Err() != nil { // the buyer has gone
			return
		}
		// The path itself may be a secret.
		v.Log.Warn("a request failed", "path", v.r.Pattern, "purchase", telemetry.PurchaseOf(v.r.Context()), "error", err)
	}
	isOfOrder := status == http.StatusNotFound && strings.HasPrefix(v.r.URL.Path, "/o/") // whether it exists or not
	if v.send(status, "error", &view{Title: text, Data: isOfOrder}) != nil {
		http.Error(v.w, text, status)
	}
}

// origin returns a keyed hash of the client's address or IPv6 network, by which the rules against fraud count.
func (v *visit) origin() string {
	address := v.r.Header.Get(v.AddressHeader)
	if address == "" {
		return ""
	}
	return hex.EncodeToString(v.Keys.HashAddress(cmp.Or(codes.NetworkOf(address), address)))
}

// ownPath matches the paths of this shop. Browsers drop tabs and line breaks, and read \ as /, so paths with them may
// lead elsewhere.
var ownPath = regexp.MustCompile(`^/([^/\\\x00-\x20][^\\\x00-\x20]*)?$`)

func (v *visit) setLanguage() error {
	v.setCookie(cookies.Language, v.r.PathValue("lang"))
	back := v.r.FormValue("to")
	if !ownPath.MatchString(back) {
		back = "/"
	}
	return v.goTo(back)
}

// showLegal shows a text that only the organiser can write.
func (v *visit) showLegal() error {
	name := strings.TrimPrefix(v.r.URL.Path, "/")
	if !slices.Contains(append(v.Own(), v.Advice()...), name) {
		return errNotFound
	}
	return v.show("legal", v.T(name+"_title"), v.Paragraphs(name))
}
