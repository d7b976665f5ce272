package web

import (
	"bytes"
	"cmp"
	"database/sql"
	"embed"
	"encoding/hex"
	"errors"
	"html/template"
	"io/fs"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/nodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/signin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// Server answers buyers' browsers.
type Server struct {
	Sale    *sale.Sale
	Catalog *catalog.Catalog
	Tickets *ticket.Maker
	Post    *post.Post
	Notify  *notify.Notify
	Log     *slog.Logger
	Name    string // of the shop
	// Nodes are the core's, to which the seat map's requests are passed on.
	Nodes   *nodes.Nodes
	Look    Look
	Wallets Wallets
	// Members is where buyers with an account at the organiser sign in; nil = there are no accounts.
	Members     *signin.Provider
	Memberships *membership.List
	// Staff answers below /staff/.
	Staff http.Handler
	// AddressHeader is where a proxy writes the client's address; "" = nowhere.
	AddressHeader string
	// EmbedIn are the origins of the sites in which buyers may choose places.
	EmbedIn []string

	seasons    catalog.Recent[*client.SeatMap] // by path
	feed       catalog.Recent[[]byte]
	thumbnails catalog.Recent[[]byte]     // by picture
	postponed  catalog.Recent[*time.Time] // by event and start
	also       *listing.Also
	guard      codes.Guard
}

// routes are the pages, and what their forms ask for. First comes the path of a purchase.
var routes = map[string]func(*visit) error{
	"GET /{$}":                (*visit).showHome,
	"GET /s/{show}":           with((*visit).production, (*visit).showShow),
	"GET /e/{event}":          with((*visit).event, (*visit).showEvent),
	"POST /e/{event}":         with((*visit).event, (*visit).start),
	"GET /o/{link}":           with((*visit).order, (*visit).showOrder),
	"POST /o/{link}/add":      with((*visit).cart, (*visit).setExtra),
	"POST /o/{link}/drop":     with((*visit).cart, (*visit).drop),
	"POST /o/{link}/update":   with((*visit).cart, (*visit).updateCart),
	"POST /o/{link}/donate":   with((*visit).cart, (*visit).donate),
	"POST /o/{link}/leave":    with((*visit).cart, (*visit).leave),
	"POST /o/{link}/checkout": with((*visit).purchase, (*visit).checkOut),
	"GET /o/{link}/paid":      with((*visit).purchase, (*visit).returnFromPayment),
	"POST /o/{link}/again":    with((*visit).order, (*visit).again),

	"GET /e/{event}/sale.ics": with((*visit).event, (*visit).sendReminder),
	"GET /o/{link}/return":    with((*visit).order, (*visit).askAboutReturn),
	"GET /o/{link}/pass":      with((*visit).order, (*visit).passOn),
	"POST /o/{link}/address":  with((*visit).order, (*visit).correctAddress),
	"POST /orders/forget":     (*visit).forgetOrders,

	"GET /embed/s/{show}":        (*visit).sendEmbeddedShow,
	"POST /embed/e/{event}/map":  with((*visit).event, (*visit).sendEmbeddedMap),
	"POST /embed/e/{event}/cart": with((*visit).event, (*visit).start),

	"GET /c/{code}":        (*visit).followCode,
	"POST /e/{event}/code": with((*visit).event, (*visit).typeCode),
	"POST /o/{link}/code":  with((*visit).cart, (*visit).useCode),

	"GET /v1/events/{event}": (*visit).sendEvent,

	"GET /o/{link}/tickets.pdf":     with((*visit).order, (*visit).sendPDF),
	"GET /o/{link}/receipt.pdf":     with((*visit).order, (*visit).sendReceipt),
	"GET /o/{link}/event.ics":       with((*visit).order, (*visit).sendCalendar),
	"GET /o/{link}/apple/{ticket}":  with((*visit).pass, (*visit).sendApplePass),
	"GET /o/{link}/google/{ticket}": with((*visit).pass, (*visit).openGoogleWallet),

	"GET /o/{link}/invoices/{number}": with((*visit).purchase, (*visit).sendInvoice),
	"POST /o/{link}/invoice":          with((*visit).purchase, (*visit).askForInvoice),

	"POST /o/{link}/return":  with((*visit).order, (*visit).giveBack),
	"POST /o/{link}/answers": with((*visit).order, (*visit).answer),
	"POST /o/{link}/pass":    with((*visit).order, (*visit).passOn),
	"POST /o/{link}/renew":   with((*visit).order, (*visit).renew),
	"GET /o/{link}/{form}":   with((*visit).purchase, (*visit).showOrderAgain),
	"GET /take/{link}":       (*visit).showTake,
	"POST /take/{link}":      (*visit).take,

	// The seat map takes a season for an event.
	"GET /season/{group}/{type}":                          with((*visit).season, (*visit).showSeason),
	"POST /season/{group}/{type}":                         with((*visit).season, (*visit).startSeason),
	"GET /season/{group}/{type}/v1/events/{event}":        with((*visit).season, (*visit).sendSeason),
	"GET /season/{group}/{type}/v1/events/{event}/seats":  with((*visit).season, (*visit).sendSeasonMap),
	"GET /season/{group}/{type}/v1/events/{event}/live":   with((*visit).season, (*visit).followSeason),
	"GET /season/{group}/{type}/v1/charts/{chart}/layout": (*visit).findLayout,

	"GET /orders":         (*visit).askForOrders,
	"POST /orders":        (*visit).sendOrders,
	"GET /orders/{link}":  (*visit).listOrders,
	"GET /members":        (*visit).signInMember,
	"GET /members/back":   (*visit).showMember,
	"GET /members/{link}": (*visit).showMembership,

	"GET /e/{event}/news":     (*visit).showEventAgain,
	"POST /e/{event}/news":    (*visit).tellOfSeats,
	"POST /o/{link}/news":     with((*visit).order, (*visit).tellOfOrder),
	"POST /room/{event}/news": (*visit).tellOfTurn,
	"GET /news/{link}":        (*visit).showNews,
	"POST /news/{link}":       (*visit).decideNews,
	"GET /letters/{link}":     (*visit).showLetters,
	"POST /letters/{link}":    (*visit).decideLetters,

	"GET /terms":           (*visit).showLegal,
	"GET /privacy":         (*visit).showLegal,
	"GET /imprint":         (*visit).showLegal,
	"GET /access":          (*visit).showLegal,
	"GET /directions":      (*visit).showLegal,
	"GET /language/{lang}": (*visit).setLanguage,
	"GET /events.json":     (*visit).sendFeed,
	"GET /sitemap.xml":     (*visit).sendSitemap,
	"GET /robots.txt":      (*visit).sendRobots,
}

// with answers a request that needs something to be read first.
func with[T any](read func(*visit) (T, error), do func(*visit, T) error) func(*visit) error {
	return func(v *visit) error {
		needed, err := read(v)
		if err != nil {
			return err
		}
		return do(v, needed)
	}
}

// Handler returns all routes. It refuses forms that other sites' pages send (CSRF).
func (s *Server) Handler() http.Handler {
	s.also = &listing.Also{Store: s.Sale.Store, Log: s.Log}
	mux := s.Routes()
	return secure(s.admitSites(mux, http.NewCrossOriginProtection().Handler(mux)))
}

// Routes returns the routes without the checks of Handler.
func (s *Server) Routes() *form.Mux {
	mux := &form.Mux{}
	refuse := func(w http.ResponseWriter, r *http.Request, e *form.Error) { s.visit(w, r).fail(e) }
	for route, do := range routes {
		serve := func(w http.ResponseWriter, r *http.Request) {
			v := s.visit(w, r)
			if err := do(v); err != nil {
				v.fail(err)
			}
		}
		switch route {
		case "POST /news/{link}", "POST /letters/{link}":
			mux.Handle(route, oneClickBody, refuse, serve)
		case "GET /o/{link}/return", "GET /o/{link}/pass", "GET /take/{link}", "POST /take/{link}", "GET /language/{lang}":
			long := form.Public.With(form.Line(form.LongURLBytes), "{link}")
			long.HasLongURL, long.IsLinked = true, true
			mux.Handle(route, long, refuse, serve)
		case "POST /o/{link}/answers":
			mux.HandleUnread(route, serve)
		default:
			linked := form.Public
			linked.IsLinked = true
			mux.Handle(route, linked, refuse, serve)
		}
	}
	mux.Handle("POST /webhooks/payment", form.Raw(maxWebhookBytes), form.Send, s.takeWebhook)
	mux.HandleUnread("/", func(w http.ResponseWriter, r *http.Request) { s.visit(w, r).fail(errNotFound) })
	mux.HandleUnread("/staff/", func(w http.ResponseWriter, r *http.Request) { s.Staff.ServeHTTP(w, r) })
	mux.HandleUnread("GET /pictures/{picture}/{file}", s.sendPicture)
	s.routeStatic(mux)
	s.routeNodes(mux)
	return mux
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
	*words.Words
	w http.ResponseWriter
	r *http.Request
}

func (s *Server) visit(w http.ResponseWriter, r *http.Request) *visit {
	return &visit{s, s.Tickets.Words(words.Of(r)), w, r}
}

var (
	//go:embed pages
	pageFiles embed.FS
	//go:embed static
	staticFiles embed.FS

	functions = template.FuncMap{"code": ticket.SVG, "now": work.Now, "lack": lack, "link": link, "next": next}
	pages     = parsePages()
)

// parsePages returns the pages by their names. The files in parts fill the blocks that a page leaves open.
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
func link(line words.Line) template.URL { return template.URL(line.Link) }

// view is what a page shows.
type view struct {
	*words.Words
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
	body := encodePage(v.w.Header(), page.Bytes(), acceptsGzip(v.r) && !mayLeakByLength(v.r, shown))
	v.w.WriteHeader(status)
	_, _ = v.w.Write(body) // the buyer has gone
	return nil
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
	case isRefused && refused.IsTooLarge():
		status, text = refused.Status, v.T("error_413")
	case isRefused:
		status, text = refused.Status, v.T("error_400")
	case errors.Is(err, sql.ErrNoRows), errors.Is(err, errNotFound), code == client.CodeUnknownEvent:
		status, text = http.StatusNotFound, v.T("error_404")
	case errors.Is(err, sale.ErrBusy):
		status, text = http.StatusConflict, v.T("error_409")
	default:
		if v.r.Context().Err() != nil { // the buyer has gone
			return
		}
		v.Log.Warn("a request failed", "path", v.r.Pattern, "error", err) // the path itself may be a secret
	}
	if v.send(status, "error", &view{Title: text}) != nil {
		http.Error(v.w, text, status)
	}
}

// address returns the buyer's client address. Behind a proxy only a header can tell it.
func (s *Server) address(r *http.Request) string {
	if s.AddressHeader == "" {
		return ""
	}
	return r.Header.Get(s.AddressHeader)
}

// origin returns a keyed hash of the address, by which the rules against fraud count.
func (v *visit) origin() string {
	address := v.address(v.r)
	if address == "" {
		return ""
	}
	return hex.EncodeToString(v.Sale.Store.HashAddress(address))
}

// ownPath matches the paths of this shop. Browsers drop tabs and line breaks, and read \ as /, so paths with them may
// lead elsewhere.
var ownPath = regexp.MustCompile(`^/([^/\\\x00-\x20][^\\\x00-\x20]*)?$`)

func (v *visit) setLanguage() error {
	http.SetCookie(v.w, &http.Cookie{
		Name: words.Cookie, Value: v.r.PathValue("lang"), Path: "/", MaxAge: 365 * 24 * 3600,
		SameSite: http.SameSiteLaxMode, HttpOnly: true,
	})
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
