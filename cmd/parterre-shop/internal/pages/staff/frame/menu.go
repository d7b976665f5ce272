package frame

import (
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// entry is a link of the menu, for users with a role and a key for a scope. In its path, {event} stands for the event
// that the page is about, and {show} for the scope of that event's show.
type entry struct {
	role       string
	scope      Scope
	path, name string
}

// sections are the row on top of every page, each with its column of pages. A section without a path leads to the
// first of its pages that the user may open.
var sections = []struct {
	entry
	pages []entry
}{
	{entry{Reader, Filtered, "/staff/", "Events"}, []entry{
		{Reader, OfEvent, "/staff/events/{event}", "Overview"},
		{Planner, OfShow, "/staff/events/{event}/page", "Description"},
		{Planner, OfEvent, "/staff/events/{event}/times", "Times"},
		{Planner, OfEvent, "/staff/events/{event}/dates", "Performances"},
		{Planner, OfEvent, "/staff/events/{event}/prices", "Prices"},
		{Planner, OfEvent, "/staff/events/{event}/codes", "Promo codes"},
		{Planner, OfEvent, "/staff/events/{event}/allotments", "Allotments"},
		{Planner, OfEvent, "/staff/events/{event}/hall", "Seating plan"},
		{Planner, OfEvent, "/staff/events/{event}/questions", "Questions"},
		{Planner, OfShow, "/staff/paper?for={show}", "Ticket layout and VAT"},
		{Planner, OfEvent, "/staff/events/{event}/waiting", "Waiting list"},
		{BoxOffice, OfEvent, "/staff/events/{event}/line", "Waiting list"},
		{Planner, OfShow, "/staff/events/{event}/ballot", "Ballot"},
		{Planner, OfEvent, "/staff/events/{event}/room", "Waiting room"},
		{Planner, OfEvent, "/staff/events/{event}/touts", "Against touts"},
	}},
	{entry{BoxOffice, Filtered, "/staff/sell", "Till"}, nil},
	{entry{BoxOffice, Filtered, "/staff/orders", "Orders"}, nil},
	{entry{Gate, Filtered, checkInPath, "Check-in"}, []entry{
		{Gate, OfEvent, "/staff/gate/{event}", "Scan tickets"},
		{Gate, OfEvent, "/staff/gate/{event}/tickets", "Door list"},
		{Planner, OfEvent, "/staff/gate/{event}/stewards", "Door staff"},
	}},
	{entry{name: "Marketing"}, []entry{
		{Planner, Filtered, "/staff/codes", "Promo codes"},
		{BoxOffice, OfShop, "/staff/gift-cards", "Gift cards"},
		{Planner, Filtered, "/staff/subscriptions", "Subscriptions"},
		{Planner, Filtered, "/staff/renewal", "Renew subscriptions"},
		{BoxOffice, OfShop, "/staff/subscribers", "Subscribers"},
		{BoxOffice, OfShop, "/staff/members", "Members"},
		{Planner, Filtered, "/staff/letters", "Newsletters"},
	}},
	{entry{name: "Finance"}, []entry{
		{BoxOffice, OfShop, openItemsPath, "Open items"},
		{BoxOffice, OfShop, "/staff/till", "Cash-up"},
		{BoxOffice, OfShop, "/staff/invoices", "Invoices"},
		{BoxOffice, OfShop, "/staff/bank", "Bank import"},
		{BoxOffice, OfShop, "/staff/reports/books", "Books"},
	}},
	{entry{Reader, Filtered, "/staff/reports/", "Reports"}, nil},
	{entry{name: "Settings"}, []entry{
		{Planner, OfShop, "/staff/organisation", "Organisation"},
		{Planner, OfShop, "/staff/legal", "Legal texts"},
		{Planner, OfShop, "/staff/branding", "Branding"},
		{Operator, OfShop, "/staff/payments", "Payments"},
		{Operator, OfShop, "/staff/email", "Email"},
		{Planner, OfShop, "/staff/attachments", "Email attachments"},
		{Planner, OfShop, "/staff/returns", "Returns"},
		{Planner, OfShop, "/staff/paper", "Ticket layout and VAT"},
		{Planner, Filtered, "/staff/halls", "Seating plans"},
		{Manager, OfShop, "/staff/account", "Bank account"},
		{Planner, OfShop, "/staff/rounding", "Cash rounding"},
		{Manager, OfShop, "/staff/move", "Move in and out"},
		{Operator, OfShop, "/staff/people", "People"},
		{Manager, OfShop, securitylog.Path, "Security log"},
	}},
}

const (
	checkInPath   = "/staff/gate/"
	openItemsPath = "/staff/money"
)

// performancePages are the pages of an event that a gift card's menu leaves out.
var performancePages = []string{"dates", "allotments", "waiting", "line", "ballot", "room"}

// Link is a link of the frame.
type Link struct {
	Path, Name string
	IsCurrent  bool
	IsFolded   bool // it stands under "High demand"
}

// menu has the links that a user may follow from a page.
type menu struct{ Sections, Pages []Link }

// Menu returns the sections, and the pages of the current one: that with the longest prefix of the page's path.
func (v *view) Menu() (m menu) {
	if v.IsFramed() {
		return m
	}
	current, longest, isForShop := -1, 0, (v.Has(Reader) || v.Has(Operator)) && v.Covers(shows.All)
	here := strings.Replace(v.R.URL.Path, "/staff/customers", "/staff/orders", 1) // they share a section
	for _, s := range sections {
		own, pages := v.links(isForShop, s.entry), v.links(isForShop, s.pages...)
		all := append(own, pages...)
		if len(all) == 0 {
			continue
		}
		for _, l := range all {
			if path, _, _ := strings.Cut(l.Path, "?"); strings.HasPrefix(here, path) && len(path) > longest {
				current, longest, m.Pages = len(m.Sections), len(path), pages
			}
		}
		first := Link{Path: all[0].Path, Name: v.T(s.name)}
		if first.Path == openItemsPath {
			first.Name += MoneyBadge(v.Visit)
		}
		if first.Path == checkInPath && len(pages) > 0 { // its list has no past events
			first.Path = pages[0].Path
		}
		m.Sections = append(m.Sections, first)
	}
	if current >= 0 {
		m.Sections[current].IsCurrent = true
	}
	return m
}

// links returns the entries that the user may open. isForShop says whether the key is for all events of the shop.
// Neighbours with the same name are one page, which has an address for each role.
func (v *view) links(isForShop bool, entries ...entry) (links []Link) {
	for _, e := range entries {
		isOfEvent := e.scope == OfEvent || e.scope == OfShow
		if !v.Has(e.role) || e.scope == OfShop && !isForShop || isOfEvent && v.About == nil ||
			e.scope == OfShow && !v.Covers(v.About.ShowScope()) {
			continue
		}
		page := strings.TrimPrefix(e.path, "/staff/events/{event}/")
		if isOfEvent {
			e.path = strings.NewReplacer("{event}", v.About.Key(), "{show}", v.About.ShowScope()).Replace(e.path)
		}
		path, _, _ := strings.Cut(e.path, "?")
		l := Link{e.path, v.T(e.name), path == v.R.URL.Path, slices.Contains(highDemandPages, page)}
		isUseless := isOfEvent && v.About.Kind == shows.GiftCard && slices.Contains(performancePages, page)
		if last := len(links) - 1; last >= 0 && links[last].Name == l.Name {
			links[last].IsCurrent = links[last].IsCurrent || l.IsCurrent
		} else if l.IsCurrent || !isUseless {
			links = append(links, l)
		}
	}
	return links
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
	if waiting == 0 || !v.Covers(shows.All) {
		return ""
	}
	return " (" + strconv.FormatInt(waiting, 10) + ")"
}
