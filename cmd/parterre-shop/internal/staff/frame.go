package staff

import (
	"bytes"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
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
	{"Events", []section{
		{reader, "/staff/", "Events"},
	}},
	{"Help a buyer", []section{
		{boxOffice, "/staff/orders", "Help a buyer"},
	}},
	{"Money", []section{
		{boxOffice, moneyPath, "To be settled"},
		{boxOffice, tillPath, "Till"},
		{boxOffice, invoicesPath, "Invoices"},
		{boxOffice, bankPath, "Bank"},
	}},
	{"Gate", []section{
		{gate, "/staff/gate/", "Gate"},
	}},
	{"Reports", []section{
		{reader, "/staff/reports/", "Reports"},
	}},
	{"Audience", []section{
		{boxOffice, "/staff/members", "Members"},
		{planner, "/staff/codes", "Codes"},
		{boxOffice, giftPath, "Gift cards"},
		{planner, "/staff/letters", "Letters"},
		{planner, "/staff/renewal", "Season tickets"},
	}},
	{"Settings", []section{
		{planner, "/staff/paper", "Paper and VAT"},
		{planner, "/staff/halls", "Halls"},
		{planner, accountPath, "Bank account"},
	}},
}

// tabs lead to what can be done with an event, whose key stands in place of {event}, and whose show's scope in
// place of {show}.
var tabs = []group{
	{"Overview", []section{
		{reader, "/staff/events/{event}", "Overview"},
		{planner, "/staff/events/{event}/room", "Waiting room"},
		{planner, "/staff/events/{event}/waiting", "Waiting list"},
	}},
	{"Page and texts", []section{
		{planner, "/staff/events/{event}/page", "Page and texts"},
		{planner, "/staff/events/{event}/questions", "Questions"},
		{planner, "/staff/paper?for={show}", "Paper and VAT"},
	}},
	{"Dates", []section{
		{planner, "/staff/events/{event}/times", "Name and times"},
		{planner, "/staff/events/{event}/dates", "More dates"},
		{planner, "/staff/events/{event}/cancel", "Cancel the event"},
	}},
	{"Prices", []section{
		{planner, "/staff/events/{event}/prices", "Prices"},
		{planner, "/staff/events/{event}/codes", "Codes"},
	}},
	{"Places", []section{
		{planner, "/staff/events/{event}/allotments", "Kept places"},
		{planner, "/staff/events/{event}/hall", "Hall"},
	}},
	{"Gate", []section{
		{gate, "/staff/gate/{event}", "Scan tickets"},
		{gate, "/staff/gate/{event}/tickets", "List of tickets"},
		{planner, "/staff/gate/{event}/stewards", "Stewards"},
	}},
}

// navLink is a link of the frame.
type navLink struct {
	Path, Name string
	IsCurrent  bool
}

// navigation has the links to groups, and to the sections of the current group if it has several.
type navigation struct {
	Groups, Sections []navLink
	IsExact          bool // a link leads to this very page
}

// navigate returns the links that the user may follow. The current one has the longest path that the page's begins with.
func (v *Visit) navigate(groups []group, event string) (n navigation) {
	longest, here := 0, v.R.URL.Path
	for _, g := range groups {
		var links []navLink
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
			links = append(links, navLink{Path: to, Name: v.T(s.Name)})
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
		n.Groups = append(n.Groups, navLink{links[0].Path, v.T(g.name), current >= 0})
	}
	if len(n.Sections) < 2 {
		n.Sections = nil
	}
	return n
}

// Menu returns the links on top of every page.
func (v *Visit) Menu() navigation {
	n := v.navigate(menu, "")
	if i := slices.IndexFunc(n.Groups, func(l navLink) bool { return l.Name == v.T("Money") }); i >= 0 {
		n.Groups[i].Name += v.moneyBadge()
	}
	return n
}

// Tabs returns the links to the pages of the event that this page is about.
func (v *Visit) Tabs() navigation { return v.navigate(tabs, v.About.Key()) }

// about ties the page to an event: the page gets the event's name and tabs, and shows and reads times in its zone.
func (v *Visit) about(e *catalog.Event, err error) (*catalog.Event, error) {
	if err == nil {
		v.About, v.Words = e, v.At(e.Zone)
	}
	return e, err
}

// Here returns the address to which a change of the language leads back.
func (v *Visit) Here() string {
	if v.R.Method != http.MethodGet {
		return v.formPage().String()
	}
	return v.R.URL.RequestURI()
}

// view is what a page shows.
type view struct {
	*Visit
	Title string // of the page
	Note  string // on top of it
	Data  any
}

// Show sends a page, and translates its title. The frame adds the name of the event that the page is about.
func (v *Visit) Show(name, title string, data any) error { return v.showAs(name, v.T(title), data) }

// showAs sends a page whose title is a name, or is translated already.
func (v *Visit) showAs(name, title string, data any) error {
	v.show(http.StatusOK, name, &view{Title: title, Note: v.takeNote(), Data: data})
	return nil
}

func (v *Visit) show(status int, name string, data *view) {
	data.Visit = v
	var text bytes.Buffer
	err := pages[[2]string{v.Lang, name}]().Execute(&text, data)
	page := text.Bytes()
	if err == nil && v.returned != nil {
		status = v.returned.status
		page, err = v.returned.refill(page, v.R.URL)
	}
	if err != nil {
		v.Log.Error("a page cannot be made", "page", name, "error", err)
		http.Error(v.W, v.T("This page cannot be made."), http.StatusInternalServerError)
		return
	}
	v.W.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.W.WriteHeader(status)
	_, _ = v.W.Write(page) // the browser has gone
}

// When formats a time that is stored in milliseconds.
func (v *Visit) When(milliseconds int64) string {
	at := time.UnixMilli(milliseconds)
	return v.Date(&at)
}

// Done ends what a form asked for: the browser goes to a page, which says what was done. The note is translated, with
// values in place of %s.
func (v *Visit) Done(path, note string, values ...any) error {
	v.setCookie(v.W, cookies.Note, url.QueryEscape(v.T(note, values...)))
	http.Redirect(v.W, v.R, path, http.StatusSeeOther)
	return nil
}

// takeNote returns the outcome of the last form. The note is shown once.
func (v *Visit) takeNote() string {
	cookie, err := v.R.Cookie(cookies.Note.Name)
	if err != nil {
		return ""
	}
	v.setCookie(v.W, cookies.Note, "")
	note, _ := url.QueryUnescape(cookie.Value) // another program's cookie says nothing
	return note
}

// IsNamedByTab reports whether the current tab says the page's title, which then needs no heading.
func (p *view) IsNamedByTab() bool {
	n := p.Tabs()
	return slices.ContainsFunc(slices.Concat(n.Groups, n.Sections), func(l navLink) bool {
		return l.IsCurrent && l.Name == p.Title
	})
}
