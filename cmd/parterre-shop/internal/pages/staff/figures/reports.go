package figures

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// report is a report that staff can ask for. No report names a buyer; some name purchases.
type report struct {
	Key, Name, About string
	role             string
	make             reportMaker
}

// scope returns the events that the key of a user with the report's role must be for.
func (r *report) scope() frame.Scope {
	if r.Key == "comparison" || r.IsOfBooks() {
		return frame.OfShop
	}
	return frame.Filtered
}

// IsOfBooks reports whether it shows the journal's accounts. Their amounts stand far to the right, so a phone shows
// each row as a block.
func (r *report) IsOfBooks() bool {
	return slices.Contains([]string{"journal", "journal-by-day", "balances"}, r.Key)
}

// check refuses a user with the report's role whose key is for too few events. Only the box office sees the orders
// and invoices of some events.
func (r *report) check(v *frame.Visit) error {
	if r.scope() == frame.OfShop || (r.Key == "orders" || r.Key == "invoices") && !v.Has(frame.BoxOffice) {
		return v.CheckShop()
	}
	return nil
}

// reportMaker makes a report from books that have the names of the user's events.
type reportMaker func(context.Context, *frame.Visit, *reports.Books, *reports.Query) (*reports.Table, error)

func fromBooks(read func(*reports.Books, context.Context, *reports.Query) (*reports.Table, error)) reportMaker {
	return func(ctx context.Context, _ *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
		return read(b, ctx, q)
	}
}

var allReports = []report{
	{
		"sales", "Sales by day", "Tickets, fees and refunds, for each day.", frame.Reader,
		fromBooks((*reports.Books).Sales),
	},
	{
		"settlement", "Settlement",
		"The revenue of each event, and the share that is owed to the organiser. Choose one event to see its categories.",
		frame.Reader, fromBooks((*reports.Books).Settlement),
	},
	{"refunds", "Refunds", "Tickets that were returned or cancelled.", frame.Reader, fromBooks((*reports.Books).Refunds)},
	{"no-shows", "No-shows", "Tickets that were not used.", frame.Reader, fromBooks((*reports.Books).NoShows)},
	{
		"allotments", "Allotments",
		"What is free and held in each allotment now, and what was sold and taken from it.", frame.Reader,
		func(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
			return b.Allotments(ctx, v.Core, q)
		},
	},
	{
		"giving-up", "Where customers give up", "How far customers got after they began a purchase.", frame.Reader,
		fromBooks((*reports.Books).GivingUp),
	},
	{
		"payments", "Cash, cards and transfers",
		"The money of tills, bank, gift cards and payment provider, for each day.", frame.Reader, paymentsTable,
	},
	{
		"orders", "Orders with VAT", "For the accountant: each order with its VAT, and how it was paid.", frame.Reader,
		fromBooks((*reports.Books).Orders),
	},
	{
		"invoices", "Invoices with VAT", "For the accountant: each invoice and credit note with its VAT.", frame.Reader,
		fromBooks((*reports.Books).Invoices),
	},
	{"journal", "Journal", "For the accountant: each entry, with its accounts and its VAT.", frame.Reader, journalTable},
	{
		"journal-by-day", "Journal by day", "For the accountant: the entries, summed up for each day and pair of accounts.",
		frame.Reader, fromBooks((*reports.Books).JournalByDay),
	},
	{
		"balances", "Balances", "For the accountant: each account on a chosen day, and VAT by rate.", frame.Reader,
		balancesTable,
	},
	{
		"pivot", "Custom report", "Tickets or revenue by any two things, such as categories and days.", frame.Reader,
		pivotTable,
	},
	{
		"comparison", "Reconciliation",
		"Compares cluster, books and payment provider to the cent, purchase by purchase, and names those that differ.",
		frame.Seller, compareMoney,
	},
}

func listReports(v *frame.Visit) error {
	var allowed []report
	for _, r := range allReports {
		if v.Has(r.role) && r.check(v) == nil {
			allowed = append(allowed, r)
		}
	}
	return v.Show("reports", "Reports", allowed)
}

// defaultDays is how many days a report covers by default.
const defaultDays = 28

// readQuery reads what a form asks for. Without dates it takes the most recent days. The last day counts in full.
// With 0 days it reads only the last day.
func readQuery(v *frame.Visit, days int) (q *reports.Query, err error) {
	q = &reports.Query{Events: v.R.FormValue("events"), Allowed: v.Me.Events}
	q.From = midnight(v, days-1)
	q.Until = midnight(v, 0)

	if v.R.FormValue("from") != "" {
		if q.From, err = v.DayField("from", "“From”"); err != nil {
			return nil, err
		}
	}
	if v.R.FormValue("until") != "" {
		if q.Until, err = v.DayField("until", "“Until”"); err != nil {
			return nil, err
		}
	}

	if days == 0 {
		q.From = q.Until
	}
	if q.Until.Before(q.From) {
		return nil, frame.InvalidAt("until", "“Until” is before “From”.")
	}
	q.Until = journal.EndOf(q.Until, v.Tickets.Zone)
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
	// IsRefused says that it would be too long. The form is still shown, so that less can be chosen.
	IsRefused bool
}

// HasEvents reports whether the report can be limited to some events.
func (p *reportPage) HasEvents() bool { return p.scope() != frame.OfShop }

func (*reportPage) Dimensions() []reports.Dimension { return reports.Dimensions }

func (*reportPage) Measures() []reports.Measure { return reports.Measures }

// Cell returns a cell in the user's language.
func (*reportPage) Cell(v *frame.Visit, row reports.Row, cell any) string {
	return cellText(v, row, cell)
}

// Names returns the names of the columns in the user's language.
func (p *reportPage) Names(v *frame.Visit) (names []string) {
	for _, column := range p.Columns {
		names = append(names, v.Translate(column))
	}
	return names
}

// IsLong reports whether a cell is a key that may be broken anywhere, as a voucher is.
func (*reportPage) IsLong(cell any) bool {
	const maxWhole = 16
	key, _ := cell.(string)
	return len(key) > maxWhole && !strings.Contains(key, " ")
}

// LastDay returns the last day that the report covers.
func (p *reportPage) LastDay() time.Time { return p.Until.Add(-time.Millisecond) }

const (
	// maxReportTime bounds how long a report may take. The comparison asks others, page by page.
	maxReportTime = 2 * time.Minute
	// comparePatience is how long the comparison waits for what is under way.
	comparePatience = 5 * time.Second
)

func showReport(v *frame.Visit, r *report) error {
	days := defaultDays
	switch r.Key {
	case "comparison": // payment providers are slow to list what was long ago
		days = 1
	case "balances":
		days = 0
	}
	q, err := readQuery(v, days)
	if err := cmp.Or(r.check(v), err); err != nil {
		return err
	}

	as := v.R.FormValue("as")
	if r.Key == "journal" && (as == "csv" || as == "ledger") {
		return streamJournal(v, q, as == "ledger")
	}

	ctx, cancel := context.WithTimeout(v.R.Context(), maxReportTime)
	defer cancel()
	events, err := offeredEvents(v)
	if err != nil {
		return err
	}

	named := v.Books
	names := frame.NewEventNames(v, events...)
	named.Names = names
	table, err := r.make(ctx, v, &named, q)
	p := &reportPage{report: r, Query: q, Choice: readChoice(v)}
	p.Known = eventChoices(v, events, q.Events)
	switch err = cmp.Or(err, names.Err); {
	case errors.Is(err, reports.ErrTooMuch):
		why, _ := errors.AsType[*i18n.Text](err)
		why = cmp.Or(why, i18n.NewText("That would be too long. Choose fewer events or days, or another sum."))
		p.Table = &reports.Table{Notes: []*i18n.Text{why}}
		p.IsRefused = true
		return v.ShowWithStatus(http.StatusUnprocessableEntity, "report", v.T(r.Name), p)
	case errors.Is(err, reports.ErrNoChoice):
		return frame.Invalid("There is no such sum.")
	case err != nil:
		return err
	case as == "csv":
		return frame.SendCSV(v, r.Key, table)
	case as == "xlsx":
		return frame.SendXLSX(v, r.Key, table)
	}

	if err := named.NameEvents(ctx, table); err != nil {
		return err
	}
	p.Table = table
	p.Charts = drawReport(v, table)
	return v.Show("report", r.Name, p)
}

// readChoice returns what the pivot table is to show.
func readChoice(v *frame.Visit) reports.Choice {
	c := reports.Choice{Rows: v.R.FormValue("rows"), Columns: v.R.FormValue("columns"), Measure: v.R.FormValue("sum")}
	if c.Rows == "" {
		c = reports.Choice{Rows: "category", Columns: "type", Measure: "takings"}
	}
	return c
}

func paymentsTable(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	if v.Covers(shows.All) { // the drawers' own money belongs to no event
		q.Allowed = nil
	}
	return b.Payments(ctx, q)
}

func pivotTable(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	return b.Pivot(ctx, q, readChoice(v))
}

func compareMoney(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	c := &reports.Comparison{Books: b, Sale: v.Sale, Patience: comparePatience}
	return c.Since(ctx, q.From)
}

// offeredEvents returns the events of a report's filter: the recent ones, unless the user asks for all.
func offeredEvents(v *frame.Visit) ([]*catalog.Event, error) {
	if v.R.FormValue("list") == "past" {
		return v.Catalog.AllAndDeleted(v.R.Context())
	}
	return v.RecentEvents()
}

// eventChoices returns what a report can be limited to: groups, events, and what the request names.
func eventChoices(v *frame.Visit, offered []*catalog.Event, chosen string) (all []catalog.Part) {
	var events []catalog.Part
	hasGroup := map[string]bool{}
	for _, e := range catalog.SortByDate(offered) {
		events = append(events, catalog.Part{Key: e.Key(), Name: v.EventName(e)})
		if group := shows.Group(e.Key()); strings.Contains(e.Key(), ":") && !hasGroup[group] {
			hasGroup[group] = true
			all = append(all, catalog.Part{Key: group + ":*", Name: v.T("The group “%s”", group)})
		}
	}
	all = append(all, events...)
	if chosen != "" && !slices.ContainsFunc(all, func(p catalog.Part) bool { return p.Key == chosen }) {
		// A filter may have any text, so a failed read must not fail the report.
		all = append(all, catalog.Part{Key: chosen, Name: frame.NewEventNames(v).Event(chosen)})
	}
	return all
}

// cellText returns a cell of a report in the user's language.
func cellText(v *frame.Visit, row reports.Row, cell any) string {
	if amount, isMoney := cell.(reports.Money); isMoney {
		return v.Money(int64(amount), row.Currency)
	}
	if rate, isRate := cell.(reports.Rate); isRate {
		return v.Words.TaxRate(int(rate))
	}
	return v.Translate(cell)
}
