package figures

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// salePage is how an event sells.
type salePage struct {
	*catalog.Event
	Map     *frame.EventMap
	Buttons []stateChange
	Free    client.Counts
	Today   int64 // places sold
	Tasks   []task
	Dates   []*showRow // of its show, if that has several
	Now     *sales
	Past    []reports.PastEvent // that it can be compared with
	Then    *pastEvent          // the chosen one; nil = none
	Tables  []table
	Charts  []figure
}

// table is a table of texts; the first one of a row names it.
type table struct {
	Head []string
	Rows [][]string
}

// pastEvent is the earlier event that was chosen.
type pastEvent struct {
	reports.PastEvent
	Sales *sales // at the same time before its start
}

func showSale(v *frame.Visit, e *catalog.Event) error {
	p := &salePage{Event: e, Buttons: stateChanges[e.State]}
	free, err := v.Core.Availability(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	p.Free = free.Total
	if p.Map, err = frame.ReadMap(v, e); err != nil {
		return err
	}
	if err := p.readSales(v); err != nil {
		return err
	}
	p.addTables(v, free)
	if err := p.readShow(v); err != nil {
		return err
	}
	if err := frame.WarnOfEvent(v, e); err != nil {
		return err
	}
	return v.Show("sale", "Overview", p)
}

// readShow reads the other dates of the event's show, and what needs the staff.
func (p *salePage) readShow(v *frame.Visit) error {
	dates, err := frame.ReadDatesOf(v, p.Event)
	if err != nil {
		return err
	}
	if len(dates) > 1 {
		if p.Dates, err = rowsOf(v, dates); err != nil {
			return err
		}
	}

	if p.Tasks, err = eventTasks(v, dates); err != nil {
		return err
	}
	p.Tasks = slices.DeleteFunc(p.Tasks, func(t task) bool { return t.Path == v.R.URL.Path }) // this page says it
	return nil
}

// readSales reads what was sold, and draws it.
func (p *salePage) readSales(v *frame.Visit) (err error) {
	now := time.Now()
	begins := *cmp.Or(p.StartsAt, &now)
	sold, err := v.Books.Sold(v.R.Context(), p.Key())
	if err != nil {
		return err
	}
	p.Now = sumUp(sold, now)
	p.Today = p.Now.Total.Places - sumUp(sold, midnight(v, 0).Add(-time.Second)).Total.Places
	courses := []*course{{Class: "now", Sold: sold, Begins: begins, Until: now}}
	earlier, err := p.compare(v, begins.Sub(now))
	if err != nil {
		return err
	}
	if earlier != nil {
		courses = append(courses, earlier)
	}
	p.Charts = append(drawCourses(v, courses), drawLastDay(v, sold, now, p.Currency))
	return nil
}

// compare finds the earlier event that was chosen, and what it had sold at the same time before its start; nil = none
// was chosen.
func (p *salePage) compare(v *frame.Visit, near time.Duration) (_ *course, err error) {
	if p.Past, err = v.Books.PastEvents(v.R.Context(), ownEvents(v), &p.Event.Event); err != nil {
		return nil, err
	}
	chosen := slices.IndexFunc(p.Past, func(e reports.PastEvent) bool { return e.Key == v.R.FormValue("with") })
	if chosen < 0 {
		return nil, nil
	}

	p.Then = &pastEvent{PastEvent: p.Past[chosen]}
	sold, err := v.Books.Sold(v.R.Context(), p.Then.Key)
	if err != nil {
		return nil, err
	}
	p.Then.Sales = sumUp(sold, p.Then.StartsAt.Add(-near))
	return &course{Class: "then", Sold: sold, Begins: *p.Then.StartsAt, Until: *p.Then.StartsAt}, nil
}

// addTables puts side by side what is free, what was sold, and what had been sold of the earlier event.
func (p *salePage) addTables(v *frame.Visit, free *client.Availability) {
	p.Tables = append(p.Tables, p.categoryTable(v, free))
	if len(p.TicketTypes) > 0 {
		types := table{Head: append([]string{v.T("Ticket type")}, p.head(v)...)}
		for i := range p.TicketTypes {
			key := p.TicketTypes[i].Key
			row := p.cells(v, func(s *sales) reports.Sum { return s.Types[key] })
			types.Rows = append(types.Rows, append([]string{v.Type(key)}, row...))
		}
		p.Tables = append(p.Tables, types)
	}
	if allotments := p.allotmentTable(v); len(allotments.Rows) > 0 {
		p.Tables = append(p.Tables, allotments)
	}
}

func (p *salePage) categoryTable(v *frame.Visit, free *client.Availability) table {
	left := map[string]string{}
	for i := range free.Categories {
		left[free.Categories[i].Category] = fmt.Sprint(free.Categories[i].Free)
	}
	t := table{Head: append([]string{v.T("Price category"), v.T("Free")}, p.head(v)...)}
	categories := p.Categories
	if p.Now.Categories[""] != (reports.Sum{}) {
		categories = append(slices.Clone(categories), catalog.Part{Name: v.T("Fees for orders")})
	}
	for _, c := range categories {
		row := p.cells(v, func(s *sales) reports.Sum { return s.Categories[c.Key] })
		t.Rows = append(t.Rows, append([]string{cmp.Or(c.Name, c.Key), left[c.Key]}, row...))
	}
	return t
}

// head names the columns of cells.
func (p *salePage) head(v *frame.Visit) []string {
	if p.Then == nil {
		return []string{v.T("Sold"), p.Currency}
	}
	return []string{v.T("Sold"), p.Currency, v.T("Sold then"), v.T("%s then", p.Currency)}
}

// cells returns the places and money of a part of the sales, now and then.
func (p *salePage) cells(v *frame.Visit, of func(*sales) reports.Sum) (cells []string) {
	all := []*sales{p.Now}
	if p.Then != nil {
		all = append(all, p.Then.Sales)
	}
	for _, s := range all {
		part := of(s)
		cells = append(cells, fmt.Sprint(part.Places), v.Amount(part.Money, p.Currency))
	}
	return cells
}

// allotmentTable returns what is left in each allotment, and what was sold from it.
func (p *salePage) allotmentTable(v *frame.Visit) table {
	free, held := map[string]string{}, map[string]string{}
	for _, a := range p.Map.Allotments {
		free[a.Allotment], held[a.Allotment] = fmt.Sprint(a.Free), fmt.Sprint(a.Held)
	}
	t := table{Head: append([]string{v.T("Allotment for"), v.T("Free"), v.T("In carts or reserved")}, p.head(v)...)}
	for _, name := range p.allotments() {
		row := p.cells(v, func(s *sales) reports.Sum { return s.Allotments[name] })
		t.Rows = append(t.Rows, append([]string{v.AllotmentName(name), free[name], held[name]}, row...))
	}
	return t
}

// allotments returns the event's allotments, and the allotments from which it or the earlier event sold. The list is
// empty if all places were always open.
func (p *salePage) allotments() []string {
	all := maps.Clone(p.Now.Allotments)
	if p.Then != nil {
		maps.Copy(all, p.Then.Sales.Allotments)
	}
	for _, a := range p.Map.Allotments {
		all[a.Allotment] = reports.Sum{}
	}
	names := slices.Sorted(maps.Keys(all))
	if !slices.ContainsFunc(names, func(name string) bool { return name != "" && name != frame.OpenAllotment }) {
		return nil
	}
	return names
}

// sales are what an event had sold at a moment.
type sales struct {
	Total             reports.Sum
	Categories, Types map[string]reports.Sum // Categories[""] are the fees for orders
	Allotments        map[string]reports.Sum // without the fees for orders; "" = the allotment is unknown
}

func sumUp(all []reports.Sold, until time.Time) *sales {
	s := &sales{
		Categories: map[string]reports.Sum{}, Types: map[string]reports.Sum{}, Allotments: map[string]reports.Sum{},
	}
	for _, part := range all {
		if part.At.After(until) {
			break
		}
		s.Total = s.Total.Plus(part.Sum)
		s.Categories[part.Category] = s.Categories[part.Category].Plus(part.Sum)
		s.Types[part.Type] = s.Types[part.Type].Plus(part.Sum)
		if part.Category != "" {
			s.Allotments[part.Allotment] = s.Allotments[part.Allotment].Plus(part.Sum)
		}
	}
	return s
}

// stateChange is a state that an event can have next, and what a button calls the step to it.
type stateChange struct{ State, Name string }

var stateChanges = map[string][]stateChange{
	"draft":   {{"on_sale", "Put on sale"}},
	"on_sale": {{"paused", "Pause the sale"}, {"closed", "End the sale"}},
	"paused":  {{"on_sale", "Go on selling"}, {"closed", "End the sale"}},
	"closed":  {{"on_sale", "Sell again"}},
	// A cancellation does no harm until the first orders are cancelled.
	"cancelled": {{"paused", "It takes place after all"}},
}

// stateVersion is the state alone, since an Overview stays open while prices and times change.
var stateVersion = frame.VersionWithEvent(func(_ *frame.Visit, e *catalog.Event) (string, error) { return e.State, nil })

// setState takes one of the steps that the Overview offers in the event's state.
func setState(v *frame.Visit, e *catalog.Event) error {
	state := v.R.FormValue("state")
	switch {
	case state == e.State: // the form was sent twice
		return v.Done(v.EventPath(""), "Now: %s.", v.State(state))
	case !slices.ContainsFunc(stateChanges[e.State], func(step stateChange) bool { return step.State == state }):
		return frame.ErrChanged
	case state == "on_sale" && len(e.Prices) == 0:
		return frame.ErrNoPrices
	}
	if e.IsDraft() {
		isAsked, err := v.AskAboutBallot(e)
		if err != nil {
			return err
		}
		if isAsked {
			return nil
		}
	}

	var isOvertaken bool
	err := catalog.RetryIfChanged(func() error {
		now, err := v.Core.Event(v.R.Context(), e.Key(), client.Strong())
		if err != nil {
			return err
		}
		if now.State == state {
			return nil
		}
		isOvertaken = now.State != e.State
		if !isOvertaken {
			_, err = v.Core.PatchEvent(v.R.Context(), e.Key(), client.Settings{State: state, IfVersion: now.Version})
		}
		return err
	})
	if isOvertaken {
		return frame.ErrChanged
	}
	if err != nil {
		return err
	}
	return v.Done(v.EventPath(""), "Now: %s.", v.State(state))
}
