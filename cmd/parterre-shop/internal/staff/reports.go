package staff

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
)

// report is a report that staff can ask for. No report names a buyer; those for staff who sell name purchases.
type report struct {
	Key, Name, About string
	role             string
	make             func(context.Context, *Visit, *reports.Query) (*reports.Table, error)
}

func fromBooks(read func(*reports.Books, context.Context, *reports.Query) (*reports.Table, error)) func(
	context.Context, *Visit, *reports.Query,
) (*reports.Table, error) {
	return func(ctx context.Context, v *Visit, q *reports.Query) (*reports.Table, error) {
		return read(v.books(), ctx, q)
	}
}

var allReports = []report{
	{
		"sales", "Sales by day", "Tickets, fees and money that was given back, for each day.", reader,
		fromBooks((*reports.Books).Sales),
	},
	{
		"settlement", "Settlement",
		"The takings of each event, and the share that is owed to the organiser. Choose one event to see its categories.",
		reader, fromBooks((*reports.Books).Settlement),
	},
	{"refunds", "Refunds", "Tickets that were returned or cancelled.", reader, fromBooks((*reports.Books).Refunds)},
	{"no-shows", "No-shows", "Tickets that were not used.", reader, fromBooks((*reports.Books).NoShows)},
	{
		"allotments", "Kept places",
		"What is free and held in each allotment now, and what was sold and taken from it.", reader,
		func(ctx context.Context, v *Visit, q *reports.Query) (*reports.Table, error) {
			return v.books().Allotments(ctx, v.Core, q)
		},
	},
	{
		"giving-up", "Where buyers give up", "How far buyers got after they began a purchase.", reader,
		fromBooks((*reports.Books).GivingUp),
	},
	{
		"payments", "Cash, cards and transfers", "The money of tills, bank and gift cards, for each day.", reader,
		fromBooks((*reports.Books).Payments),
	},
	{
		"orders", "Orders with VAT", "For the accountant: each order with its VAT, and how it was paid.", boxOffice,
		fromBooks((*reports.Books).Orders),
	},
	{
		"invoices", "Invoices with VAT", "For the accountant: each invoice and credit note with its VAT.", boxOffice,
		fromBooks((*reports.Books).Invoices),
	},
	{"pivot", "Any sum", "Tickets or money by any two things, such as categories and days.", reader, pivotTable},
	{
		"comparison", "Does the money agree?",
		"Compares cluster, books and payment provider to the cent, purchase by purchase, and names those that differ.",
		seller, compareMoney,
	},
}

func reportPages() []Route {
	all := []Route{get(reader, Filtered, "/staff/reports/{$}", (*Visit).listReports)}
	for _, r := range allReports {
		scope := Filtered
		if r.Key == "comparison" {
			scope = OfShop
		}
		all = append(all, get(r.role, scope, "/staff/reports/"+r.Key, func(v *Visit) error { return v.showReport(&r) }))
	}
	return all
}

func (v *Visit) books() *reports.Books {
	named := v.Books
	named.Names = v.names
	return &named
}

func (v *Visit) listReports() error {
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

// query reads what a form asks for. Without dates it takes the most recent days. All days count in full, the last day
// too.
func (v *Visit) query(days int) (*reports.Query, error) {
	year, month, day := time.Now().In(v.Tickets.Zone).Date()
	q := &reports.Query{Events: v.R.FormValue("events"), Allowed: v.Me.Events}
	q.From = time.Date(year, month, day-days+1, 0, 0, 0, 0, v.Tickets.Zone)
	q.Until = time.Date(year, month, day, 0, 0, 0, 0, v.Tickets.Zone)
	for _, f := range []struct {
		field, name string
		into        *time.Time
	}{{"from", "“From”", &q.From}, {"until", "“Until”", &q.Until}} {
		if text := v.R.FormValue(f.field); text != "" {
			at, err := typed.Time(text, v.Tickets.Zone)
			if err != nil || !at.IsDay || at.Year() < 2000 || at.Year() > 2200 {
				return nil, invalidAt(f.field, "%s must be a day, such as 2027-03-01.", phrase(f.name))
			}
			*f.into = at.Time
		}
	}
	if q.Until.Before(q.From) {
		return nil, invalidAt("until", "“Until” is before “From”.")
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
func (*reportPage) Measures() []reports.Measure     { return reports.Measures }

// LastDay returns the last day that the report covers.
func (p *reportPage) LastDay() time.Time { return p.Until.AddDate(0, 0, -1) }

const (
	// maxReportTime bounds how long a report may take. The comparison asks others, page by page.
	maxReportTime = 2 * time.Minute
	// comparePatience is how long the comparison waits for what is under way.
	comparePatience = 5 * time.Second
)

func (v *Visit) showReport(r *report) error {
	days := defaultDays
	if r.Key == "comparison" { // payment providers are slow to list what was long ago
		days = 1
	}
	q, err := v.query(days)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(v.R.Context(), maxReportTime)
	defer cancel()
	names, err := v.eventNames(ctx)
	if err != nil {
		return err
	}
	v.names = names
	table, err := r.make(ctx, v, q)
	switch {
	case errors.Is(err, reports.ErrTooMuch):
		return invalid("That would be too long. Choose fewer events or days, or another sum.")
	case errors.Is(err, reports.ErrNoChoice):
		return invalid("There is no such sum.")
	}
	if err != nil {
		return err
	}
	switch v.R.FormValue("as") {
	case "csv":
		return v.sendCSV(r.Key, table)
	case "xlsx":
		return v.sendXLSX(r.Key, table)
	}
	p := &reportPage{report: r, Table: table, Query: q, Choice: v.choice(), Charts: v.drawReport(table)}
	p.Known = names.choices(q.Events)
	return v.Show("report", r.Name, p)
}

// sendCSV sends a table as a spreadsheet reads it in the country of the browser's language.
func (v *Visit) sendCSV(name string, table *reports.Table) error {
	v.W.Header().Add("Vary", "Accept-Language")
	return v.send(name+".csv", "text/csv; charset=utf-8", func(out io.Writer) error {
		return table.WriteCSV(out, reports.DialectOf(v.R.Header.Get("Accept-Language")))
	})
}

func (v *Visit) sendXLSX(name string, table *reports.Table) error {
	return v.send(name+".xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", table.WriteXLSX)
}

// send sends a file as a download.
func (v *Visit) send(name, kind string, write func(io.Writer) error) error {
	v.W.Header().Set("Content-Type", kind)
	v.W.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	if err := write(v.W); err != nil { // the browser has gone
		v.Log.Info("a report was not sent", "report", name, "error", err)
	}
	return nil
}

// choice returns what the pivot table is to show.
func (v *Visit) choice() reports.Choice {
	c := reports.Choice{Rows: v.R.FormValue("rows"), Columns: v.R.FormValue("columns"), Measure: v.R.FormValue("sum")}
	if c.Rows == "" {
		c = reports.Choice{Rows: "category", Columns: "type", Measure: "takings"}
	}
	return c
}

func pivotTable(ctx context.Context, v *Visit, q *reports.Query) (*reports.Table, error) {
	return v.books().Pivot(ctx, q, v.choice())
}

func compareMoney(ctx context.Context, v *Visit, q *reports.Query) (*reports.Table, error) {
	c := &reports.Comparison{Books: v.books(), Sale: v.Sale, Patience: comparePatience}
	return c.Since(ctx, q.From)
}
