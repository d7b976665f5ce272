package site

import (
	"bytes"
	"cmp"
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

//go:embed pages
var pageFiles embed.FS

var functions = template.FuncMap{"code": ticket.SVG, "now": jobs.Now, "lack": Lack, "link": link, "next": next}

// Pages are the pages of an area within the frame, by their names.
type Pages map[string]*template.Template

// ParsePages returns the pages in an area's folder pages. They can call the templates in its folder pages/parts, and in
// that of this package.
func ParsePages(area fs.FS) Pages {
	frame := template.New("frame.html").Funcs(functions)
	template.Must(frame.ParseFS(pageFiles, "pages/frame.html", "pages/parts/*.html"))
	files, _ := fs.Glob(area, "pages/*.html") // the patterns are right
	parts, _ := fs.Glob(area, "pages/parts/*.html")
	all := Pages{}
	for _, file := range files {
		page := template.Must(frame.Clone())
		name := strings.TrimSuffix(path.Base(file), ".html")
		all[name] = template.Must(page.ParseFS(area, append([]string{file}, parts...)...))
	}
	return all
}

func next(i int) int { return i + 1 }

// link marks the link of a line of the organiser's contact as safe: templates would refuse a phone's.
func link(line i18n.Line) template.URL { return template.URL(line.Link) }

// View is what a page shows.
type View struct {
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
	Cart  *CartLink // nil = the browser has none
	Data  any

	HidesCart bool

	kept *keptParts
}

const usualPageBytes = 16 << 10

// withFields are the pages that show a note about a name or a mail address at the field.
var withFields = []string{"cart", "take", "orders", "tickets", "event"}

// Show answers with a page.
func (p Pages) Show(v *Visit, name, title string, data any) error {
	return p.Send(v, http.StatusOK, name, &View{Title: title, Data: data})
}

// Send works like Show, with a status and a view of the handler's own.
func (p Pages) Send(v *Visit, status int, name string, shown *View) error {
	note, query := v.R.FormValue("note"), v.R.URL.Query()
	query.Del("note")
	shown.Words, shown.Shop, shown.kept = v.Words, v.Name, &v.kept
	shown.Path = strings.TrimSuffix(v.R.URL.EscapedPath()+"?"+query.Encode(), "?")
	shown.Colour, shown.Note = cmp.Or(v.Look.Colour, PlainColour), v.Note(note)
	if field, _, _ := strings.Cut(note, "_"); (field == "name" || field == "mail") && slices.Contains(withFields, name) {
		shown.Wrong, shown.Note = map[string]string{field: shown.Note}, ""
		if shown.Typed == nil {
			shown.Typed = v.Typed()
		}
	} else if name == "event" && (field == "wish" || field == "wheelchairs") {
		shown.Typed = v.Typed()
	}
	if shown.Cart == nil && !shown.HidesCart {
		shown.Cart = v.LastCart()
	}
	page := bytes.NewBuffer(make([]byte, 0, usualPageBytes))
	if err := p[name].ExecuteTemplate(page, "frame.html", shown); err != nil {
		return err
	}
	v.W.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.sharePage(name)
	body := EncodePage(v.W.Header(), page.Bytes(), form.AcceptsGzip(v.R) && !mayLeakByLength(v.R, shown))
	v.W.WriteHeader(status)
	_, _ = v.W.Write(body) // the buyer has gone
	return nil
}

// The seconds after which a page looks again how things are.
const (
	RefreshSoon  = 1
	RefreshLater = 5
)
