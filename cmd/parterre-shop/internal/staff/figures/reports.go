package figures

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// report is a report that staff can ask for. No report names a buyer; those for staff who sell name purchases.
type report struct {
	Key, Name, About string
	role             string
	make             reportMaker
}

// reportMaker makes a report from books that have the names of the user's events.
type reportMaker func(context.Context, *desk.Visit, *reports.Books, *reports.Query) (*reports.Table, error)

func fromBooks(read func(*reports.Books, context.Context, *reports.Query) (*reports.Table, error)) reportMaker {
	return func(ctx context.Context, _ *desk.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
		return read(b, ctx, q)
	}
}

var allReports = []report{
	{
		"sales", "Sales by day", "Tickets, fees and refunds, for each day.", desk.Reader,
		fromBooks((*reports.Books).Sales),
	},
	{
		"settlement", "Settlement",
		"The revenue of each event, and the share that is owed to the organiser. Choose one event to see its categories.",
		desk.Reader, fromBooks((*reports.Books).Settlement),
	},
	{"refunds", "Refunds", "Tickets that were returned or cancelled.", desk.Reader, fromBooks((*reports.Books).Refunds)},
	{"no-shows", "No-shows", "Tickets that were not used.", desk.Reader, fromBooks((*reports.Books).NoShows)},
	{
		"allotments", "Allotments",
		"What is free and held in each allotment now, and what was sold and taken from it.", desk.Reader,
		func(ctx context.Context, v *desk.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
			return b.Allotments(ctx, v.Core, q)
		},
	},
	{
		"giving-up", "Where customers give up", "How far customers got after they began a purchase.", desk.Reader,
		fromBooks((*reports.Books).GivingUp),
	},
	{
		"payments", "Cash, cards and transfers", "The money of tills, bank and gift cards, for each day.", desk.Reader,
		fromBooks((*reports.Books).Payments),
	},
	{
		"orders", "Orders with VAT", "For the accountant: each order with its VAT, and how it was paid.", desk.BoxOffice,
		fromBooks((*reports.Books).Orders),
	},
	{
		"invoices", "Invoices with VAT", "For the accountant: each invoice and credit note with its VAT.", desk.BoxOffice,
		fromBooks((*reports.Books).Invoices),
	},
	{
		"pivot", "Custom report", "Tickets or revenue by any two things, such as categories and days.", desk.Reader,
		pivotTable,
	},
	{
		"comparison", "Reconciliation",
		"Compares cluster, books and payment provider to the cent, purchase by purchase, and names those that differ.",
		desk.Seller, compareMoney,
	},
}

func listReports(v *desk.Visit) error {
	var allowed []report
	for _, r := range allReports {
		if v.Has(r.role) {
			allowed = append(allowed, r)
		}
	}
	return v.Show("reports", "Reports", allowed)
}

// defaultDays is how many days a report covers by default.
const defaultDays = 28

// readQuery reads what a form asks for. Without dates it takes the most recent days. The last day counts in full.
func readQuery(v *desk.Visit, days int) (*reports.Query, error) {
	q := &reports.Query{Events: v.R.FormValue("events"), Allowed: v.Me.Events}
	q.From, q.Until = midnight(v, days-1), midnight(v, 0)
	for _, f := range []struct {
		field, name string
		into        *time.Time
	}{{"from", "“From”", &q.From}, {"until", "“Until”", &q.Until}} {
		if text := v.R.FormValue(f.field); text != "" {
			at, err := typed.Time(text, v.Tickets.Zone)
			if err != nil || !at.IsDay || at.Year() < 2000 || at.Year() > 2200 {
				return nil, desk.InvalidAt(f.field, "%s must be a day, such as 2027-03-01.", words.Label(f.name))
			}
			*f.into = at.Time
		}
	}
	if q.Until.Before(q.From) {
		return nil, desk.InvalidAt("until", "“Until” is before “From”.")
	}
	q.Until = q.Until.AddDate(0, 0, 1)
	return q, nil
}

// reportPage is a report with the form that asks for it.
type reportPage struct {
	*report
	*reports.Table
	*reports.Query
	Choice reports.Choice
	Charts []figure
	Known  []catalog.Part // events and groups that the form offers
}

func (*reportPage) Dimensions() []reports.Dimension { return reports.Dimensions }

func (*reportPage) Measures() []reports.Measure { return reports.Measures }

// Cell returns a cell in the user's language.
func (*reportPage) Cell(v *desk.Visit, row reports.Row, cell any) string {
	return cellText(v, row, cell)
}

// LastDay returns the last day that the report covers.
func (p *reportPage) LastDay() time.Time { return p.Until.AddDate(0, 0, -1) }

const (
	// maxReportTime bounds how long a report may take. The comparison asks others, page by page.
	maxReportTime = 2 * time.Minute
	// comparePatience is how long the comparison waits for what is under way.
	comparePatience = 5 * time.Second
)

func showReport(v *desk.Visit, r *report) error {
	days := defaultDays
	if r.Key == "comparison" { // payment providers are slow to list what was long ago
		days = 1
	}
	q, err := readQuery(v, days)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(v.R.Context(), maxReportTime)
	defer cancel()
	names, err := desk.ReadEventNames(ctx, v)
	if err != nil {
		return err
	}
	books := v.Books
	books.Names = names
	table, err := r.make(ctx, v, &books, q)
	switch {
	case errors.Is(err, reports.ErrTooMuch):
		return desk.Invalid("That would be too long. Choose fewer events or days, or another sum.")
	case errors.Is(err, reports.ErrNoChoice):
		return desk.Invalid("There is no such sum.")
	case err != nil:
		return err
	}
	switch v.R.FormValue("as") {
	case "csv":
		return desk.SendCSV(v, r.Key, table)
	case "xlsx":
		return desk.SendXLSX(v, r.Key, table)
	}
	p := &reportPage{report: r, Table: table, Query: q, Choice: readChoice(v), Charts: drawReport(v, table)}
	p.Known = eventChoices(names, q.Events)
	return v.Show("report", r.Name, p)
}

// readChoice returns what the pivot table is to show.
func readChoice(v *desk.Visit) reports.Choice {
	c := reports.Choice{Rows: v.R.FormValue("rows"), Columns: v.R.FormValue("columns"), Measure: v.R.FormValue("sum")}
	if c.Rows == "" {
		c = reports.Choice{Rows: "category", Columns: "type", Measure: "takings"}
	}
	return c
}

func pivotTable(ctx context.Context, v *desk.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	return b.Pivot(ctx, q, readChoice(v))
}

func compareMoney(ctx context.Context, v *desk.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	c := &reports.Comparison{Books: b, Sale: v.Sale, Patience: comparePatience}
	return c.Since(ctx, q.From)
}

// eventChoices returns what a report can be limited to: groups, events, and what the request names.
func eventChoices(n *desk.EventNames, chosen string) (all []catalog.Part) {
	var events []catalog.Part
	for _, e := range n.Sorted {
		events = append(events, catalog.Part{Key: e.Key(), Name: n.EventName(e)})
		if group := setting.Group(e.Key()); strings.Contains(e.Key(), ":") {
			part := catalog.Part{Key: group + ":*", Name: n.T("The group “%s”", group)}
			if !slices.ContainsFunc(all, func(p catalog.Part) bool { return p.Key == part.Key }) {
				all = append(all, part)
			}
		}
	}
	for key, name := range n.Deleted {
		if n.IsFor(key) {
			events = append(events, catalog.Part{Key: key, Name: name})
		}
	}
	slices.SortFunc(events[len(n.Sorted):], func(a, b catalog.Part) int { return cmp.Compare(a.Name, b.Name) })
	all = append(all, events...)
	if chosen != "" && !slices.ContainsFunc(all, func(p catalog.Part) bool { return p.Key == chosen }) {
		all = append(all, catalog.Part{Key: chosen, Name: chosen})
	}
	return all
}

// cellText returns a cell of a report in the user's language.
func cellText(v *desk.Visit, row reports.Row, cell any) string {
	if amount, isMoney := cell.(reports.Money); isMoney {
		return v.Money(int64(amount), row.Currency)
	}
	return v.Translate(cell)
}
