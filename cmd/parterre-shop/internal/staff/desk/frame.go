package desk

import (
	"bytes"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
)

// section is a page that the menu or a tab leads to.
type section struct{ Role, Path, Name string }

// group is an entry of the menu, or a tab. It leads to the first of its sections that the user may see, and the others
// stand in a second row there.
type group struct {
	name     string
	sections []section
}

var menu = []group{
	{"Events", []section{{Reader, "/staff/", "Events"}}},
	{"Help a buyer", []section{{BoxOffice, "/staff/orders", "Help a buyer"}}},
	{"Money", []section{
		{BoxOffice, "/staff/money", "To be settled"},
		{BoxOffice, "/staff/till", "Till"},
		{BoxOffice, "/staff/invoices", "Invoices"},
		{BoxOffice, "/staff/bank", "Bank"},
	}},
	{"Gate", []section{{Gate, "/staff/gate/", "Gate"}}},
	{"Reports", []section{{Reader, "/staff/reports/", "Reports"}}},
	{"Audience", []section{
		{BoxOffice, "/staff/members", "Members"},
		{Planner, "/staff/codes", "Codes"},
		{BoxOffice, "/staff/gift-cards", "Gift cards"},
		{Planner, "/staff/letters", "Letters"},
		{Planner, "/staff/renewal", "Season tickets"},
	}},
	{"Settings", []section{
		{Planner, "/staff/paper", "Paper and VAT"},
		{Planner, "/staff/halls", "Halls"},
		{Planner, "/staff/account", "Bank account"},
	}},
}

// tabs lead to what can be done with an event, whose key stands in place of {event}, and whose show's scope in
// place of {show}.
var tabs = []group{
	{"Overview", []section{
		{Reader, "/staff/events/{event}", "Overview"},
		{Planner, "/staff/events/{event}/room", "Waiting room"},
		{Planner, "/staff/events/{event}/waiting", "Waiting list"},
	}},
	{"Page and texts", []section{
		{Planner, "/staff/events/{event}/page", "Page and texts"},
		{Planner, "/staff/events/{event}/questions", "Questions"},
		{Planner, "/staff/paper?for={show}", "Paper and VAT"},
	}},
	{"Dates", []section{
		{Planner, "/staff/events/{event}/times", "Name and times"},
		{Planner, "/staff/events/{event}/dates", "More dates"},
		{Planner, "/staff/events/{event}/cancel", "Cancel the event"},
	}},
	{"Prices", []section{
		{Planner, "/staff/events/{event}/prices", "Prices"},
		{Planner, "/staff/events/{event}/codes", "Codes"},
	}},
	{"Places", []section{
		{Planner, "/staff/events/{event}/allotments", "Kept places"},
		{Planner, "/staff/events/{event}/hall", "Hall"},
	}},
	{"Gate", []section{
		{Gate, "/staff/gate/{event}", "Scan tickets"},
		{Gate, "/staff/gate/{event}/tickets", "List of tickets"},
		{Planner, "/staff/gate/{event}/stewards", "Stewards"},
	}},
}

// Link is a link of the frame.
type Link struct {
	Path, Name string
	IsCurrent  bool
}

// navigation has the links to groups, and to the sections of the current group if it has several.
type navigation struct {
	Groups, Sections []Link
	IsExact          bool // a link leads to this very page
}

// navigate returns the links that the user may follow. The current link is the longest prefix of the page's path.
func (v *view) navigate(groups []group, event string) (n navigation) {
	longest, here := 0, v.R.URL.Path
	for _, g := range groups {
		var links []Link
		current := -1
		for _, s := range g.sections {
			if !v.Has(s.Role) {
				continue
			}
			to := strings.ReplaceAll(s.Path, "{event}", event)
			if v.About != nil {
				to = strings.ReplaceAll(to, "{show}", v.About.ShowScope())
			}
			if path, _, _ := strings.Cut(to, "?"); strings.HasPrefix(here, path) && len(path) > longest {
				longest, current, n.IsExact = len(path), len(links), here == path
			}
			links = append(links, Link{Path: to, Name: v.T(s.Name)})
		}
		if len(links) == 0 {
			continue
		}
		if current >= 0 {
			for i := range n.Groups {
				n.Groups[i].IsCurrent = false
			}
			links[current].IsCurrent, n.Sections = true, links
		}
		n.Groups = append(n.Groups, Link{links[0].Path, v.T(g.name), current >= 0})
	}
	if len(n.Sections) < 2 {
		n.Sections = nil
	}
	return n
}

// Menu returns the links on top of every page.
func (v *view) Menu() navigation {
	n := v.navigate(menu, "")
	if i := slices.IndexFunc(n.Groups, func(l Link) bool { return l.Name == v.T("Money") }); i >= 0 {
		n.Groups[i].Name += MoneyBadge(v.Visit)
	}
	return n
}

// Tabs returns the links to the pages of the event that this page is about.
func (v *view) Tabs() navigation { return v.navigate(tabs, v.About.Key()) }

// TieTo ties the page to an event: the page gets the event's name and tabs, and shows and reads times in its zone.
func (v *Visit) TieTo(e *catalog.Event, err error) (*catalog.Event, error) {
	if err == nil {
		v.About, v.Words = e, v.At(e.Zone)
	}
	return e, err
}

// Here returns the address to which a change of the language leads back.
func (v *view) Here() string {
	if v.R.Method != http.MethodGet {
		return v.FormPage().String()
	}
	return v.R.URL.RequestURI()
}

// view is the dot of a template.
type view struct {
	*Visit
	Title string // of the page
	Data  any
}

// Show sends a page, and translates its title. The frame adds the name of the event that the page is about.
func (v *Visit) Show(name, title string, data any) error { return v.ShowTitled(name, v.T(title), data) }

// ShowTitled sends a page whose title is a name, or is translated already.
func (v *Visit) ShowTitled(name, title string, data any) error {
	v.Note = v.takeNote()
	return v.ShowWithStatus(http.StatusOK, name, title, data)
}

// ShowWithStatus works like ShowTitled, without the note of the last form. It answers its own failure, and returns nil.
func (v *Visit) ShowWithStatus(status int, name, title string, data any) error {
	var text bytes.Buffer
	err := v.route.templates[[2]string{v.Lang, name}]().Execute(&text, &view{v, title, data})
	page := text.Bytes()
	if err == nil && v.returned != nil {
		status = v.returned.Status
		page, err = v.returned.refill(page, v.R.URL)
	}
	if err != nil {
		v.Log.Error("a page cannot be made", "page", name, "error", err)
		http.Error(v.W, v.T("This page cannot be made."), http.StatusInternalServerError)
		return nil
	}
	v.W.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.W.WriteHeader(status)
	_, _ = v.W.Write(page) // the browser has gone
	return nil
}

// When formats a time that is stored in milliseconds.
func (v *Visit) When(milliseconds int64) string {
	at := time.UnixMilli(milliseconds)
	return v.Date(&at)
}

// Done ends what a form asked for: the browser goes to a page, which says what was done. The note is translated, with
// values in place of %s.
func (v *Visit) Done(path, note string, values ...any) error {
	v.SetCookie(cookies.Note, url.QueryEscape(v.T(note, values...)))
	return v.GoTo(path)
}

// GoTo leads the browser to another address.
func (v *Visit) GoTo(address string) error {
	http.Redirect(v.W, v.R, address, http.StatusSeeOther)
	return nil
}

// takeNote returns the outcome of the last form. The note is shown once.
func (v *Visit) takeNote() string {
	cookie, err := v.R.Cookie(cookies.Note.Name)
	if err != nil {
		return ""
	}
	v.SetCookie(cookies.Note, "")
	note, _ := url.QueryUnescape(cookie.Value) // another program's cookie says nothing
	return note
}

// IsNamedByTab reports whether the current tab says the page's title, which then needs no heading.
func (v *view) IsNamedByTab() bool {
	n := v.Tabs()
	return slices.ContainsFunc(slices.Concat(n.Groups, n.Sections), func(l Link) bool {
		return l.IsCurrent && l.Name == v.Title
	})
}

// MoneyBadge returns how many cases wait for a person, for the menu. A failure only leaves the number out.
func MoneyBadge(v *Visit) string {
	counts, _ := v.Sale.CountCases(v.R.Context())
	var waiting int64
	for kind, count := range counts {
		if kind != sale.CasePending {
			waiting += count
		}
	}
	if waiting == 0 || !v.Covers(setting.All) {
		return ""
	}
	return " (" + strconv.FormatInt(waiting, 10) + ")"
}
