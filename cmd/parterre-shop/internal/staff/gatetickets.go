package staff

import (
	"cmp"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/scanner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// gateTicket is a ticket as lists have it. Phones get no names of buyers, and only the answers that are for the gate.
type gateTicket struct {
	Ticket  string   `json:"ticket"`
	Place   string   `json:"place"`
	Void    string   `json:"void,omitempty"`  // why it lets nobody in: cancelled, changed, split or unpaid
	Since   int64    `json:"since,omitempty"` // when the holder came in, if still inside; in Unix milliseconds
	Left    int64    `json:"left,omitempty"`  // when they went out again
	Gate    string   `json:"gate,omitempty"`
	Holder  string   `json:"holder,omitempty"` // those answers in a line
	Buyer   string   `json:"-"`
	Answers []string `json:"-"` // all that the user may see

	order, owner string // the owner is a purchase
}

// State returns a ticket's state in words, for the printed list.
func (t *gateTicket) State(v *Visit) string {
	switch {
	case t.Void != "":
		return v.T(gateWords[t.Void][0])
	case t.Left != 0:
		return v.T("Out since %s", v.Clock(t.Left))
	case t.Since != 0:
		return v.T("In since %s at gate %s", v.Clock(t.Since), v.gateName(t.Gate))
	}
	return ""
}

// gateTickets reads an event's tickets from the books.
func (v *Visit) gateTickets(e *catalog.Event) (tickets []gateTicket, err error) {
	const query = `select o.buyer, t.order_id, t.ticket, t.kind, t.place, t.ticket_type,
			case when t.cancelled_at is null and p.billing = $2 then '` + scanUnpaid + `'
			when t.cancelled_at is null then ''
				when t.cancelled_why = '' then 'cancelled' else t.cancelled_why end,
			coalesce(a.gate, ''), coalesce(substr(cast(a.at as text), 1, 19), ''),
			coalesce(substr(cast(a.left_at as text), 1, 19), '')
		from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
		left join admissions a on a.event = t.event and a.order_id = t.order_id and a.ticket = t.ticket
		left join purchases p on p.purchase = o.buyer
		where t.event = $1 order by length(t.place), t.place, t.ticket`
	tickets = []gateTicket{} // an empty list in JSON, not null
	for scan := range v.store().Rows(v.R.Context(), query, e.Key(), sale.Withheld) {
		var t gateTicket
		var kind, ticketType, since, left string
		err := scan(&t.owner, &t.order, &t.Ticket, &kind, &t.Place, &ticketType, &t.Void, &t.Gate, &since, &left)
		if err != nil {
			return nil, err
		}
		t.Place = v.gatePlace(e, t.Place, kind == "area", ticketType)
		if at, err := time.Parse(time.DateTime, left); err == nil {
			t.Left = at.UnixMilli()
		} else if at, err := time.Parse(time.DateTime, since); err == nil {
			t.Since = at.UnixMilli()
		}
		tickets = append(tickets, t)
	}
	return tickets, nil
}

// namedTickets works like gateTickets, and adds the owners' names for users who may see them. A ticket that was passed
// on has its new owner's name, not the payer's.
func (v *Visit) namedTickets(e *catalog.Event) ([]gateTicket, error) {
	tickets, err := v.gateTickets(e)
	sortByPlace(tickets)
	if err != nil || !v.Has(boxOffice) {
		return tickets, err
	}
	names := map[string]string{}
	const query = `select purchase, name from people where purchase in (select buyer from orders where event = $1)`
	for scan := range v.store().Rows(v.R.Context(), query, e.Key()) {
		var purchase string
		var sealed []byte
		if err := scan(&purchase, &sealed); err != nil {
			return nil, err
		}
		if names[purchase], err = v.store().Unseal(sealed, "name", purchase); err != nil {
			return nil, err
		}
	}
	for i := range tickets {
		tickets[i].Buyer = names[tickets[i].owner]
	}
	return tickets, nil
}

// sortByPlace sorts tickets as a steward looks for them: seat 9 comes before seat 10.
func sortByPlace(tickets []gateTicket) {
	order, buffer := collate.New(language.Und, collate.Numeric), &collate.Buffer{}
	keys := make(map[string]string, len(tickets))
	for i := range tickets {
		keys[tickets[i].Place] = string(order.KeyFromString(buffer, tickets[i].Place))
		buffer.Reset()
	}
	slices.SortStableFunc(tickets, func(a, b gateTicket) int { return cmp.Compare(keys[a.Place], keys[b.Place]) })
}

// ticketsPage is the list for printing, and for finding a visitor who has no phone.
type ticketsPage struct {
	*catalog.Event
	Wanted, Gate string
	Tickets      []gateTicket
	Questions    []string
	Scan         string // begins the names of the scans that the page's buttons make
}

func (v *Visit) listTickets(e *catalog.Event) error {
	p := &ticketsPage{Event: e, Gate: v.R.FormValue("gate"), Wanted: v.text("wanted"), Scan: rand.Text()}
	var err error
	if p.Tickets, err = v.namedTickets(e); err == nil && p.Wanted != "" {
		p.Tickets, err = v.wantedTickets(e, p.Tickets, p.Wanted)
	}
	if err == nil {
		p.Questions, err = v.addAnswers(e, p.Tickets, v.Has(boxOffice))
	}
	if err != nil {
		return err
	}
	return v.Show("gate-tickets", "List of tickets", p)
}

// wantedTickets returns the tickets that a text finds.
func (v *Visit) wantedTickets(e *catalog.Event, all []gateTicket, text string) ([]gateTicket, error) {
	hits, err := v.Sale.LookUp(v.R.Context(), &sale.Query{
		Text: text, Event: e, People: v.Has(boxOffice), Holders: v.mayFindHolders(e),
	})
	isFound := map[string]bool{}
	for _, hit := range hits {
		isFound[cmp.Or(hit.Ticket, hit.Order, hit.Owner)] = true
	}
	return slices.DeleteFunc(all, func(t gateTicket) bool {
		return !isFound[t.Ticket] && !isFound[t.order] && !isFound[t.owner]
	}), err
}

// sendTicketsFile sends the list for a spreadsheet, in the format that the path ends with.
func (v *Visit) sendTicketsFile(e *catalog.Event) error {
	tickets, err := v.namedTickets(e)
	if err != nil {
		return err
	}
	questions, err := v.addAnswers(e, tickets, v.Has(boxOffice))
	if err != nil {
		return err
	}
	table := &reports.Table{Columns: []any{v.T("Place"), v.T("Ticket"), v.T("Buyer"), v.T("State")}}
	for _, question := range questions {
		table.Columns = append(table.Columns, question)
	}
	for i := range tickets {
		t := &tickets[i]
		cells := []any{t.Place, t.Ticket, t.Buyer, t.State(v)}
		for _, answer := range t.Answers {
			cells = append(cells, answer)
		}
		table.Rows = append(table.Rows, reports.Row{Cells: cells})
	}
	if strings.HasSuffix(v.R.URL.Path, ".xlsx") {
		return v.sendXLSX("tickets", table)
	}
	return v.sendCSV("tickets", table)
}

// offlineList is all that a phone needs to decide without a connection.
type offlineList struct {
	Event     string               `json:"event"`
	At        int64                `json:"at"`    // when it was made, in Unix milliseconds
	Doors     int64                `json:"doors"` // when they open; 0 = at any time
	Cancelled bool                 `json:"cancelled"`
	Key       []byte               `json:"key"` // checks signatures
	Mark      string               `json:"mark"`
	Others    map[string]string    `json:"others"`   // titles of other events, by their marks
	Elsewhen  string               `json:"elsewhen"` // stands for an event that Others lacks
	Words     map[string][2]string `json:"words"`
	Zone      string               `json:"zone"`      // in which times are told; "Local" = the phone's
	Keyboards []string             `json:"keyboards"` // see package scanner
	Tickets   []gateTicket         `json:"tickets"`
}

func (v *Visit) sendTicketsJSON(e *catalog.Event) (err error) {
	list := &offlineList{
		Event: e.Key(), At: time.Now().UnixMilli(), Cancelled: e.State == "cancelled", Mark: ticket.Mark(e.Key()),
		Key: v.store().TicketSigner.Public().(ed25519.PublicKey), Words: v.gateTexts(), Elsewhen: v.T("another day"),
		Zone: v.Zone().String(), Keyboards: scanner.Keyboards(),
	}
	if e.DoorsOpenAt != nil {
		list.Doors = e.DoorsOpenAt.UnixMilli()
	}
	if list.Others, err = v.eventMarks(); err != nil {
		return err
	}
	if list.Tickets, err = v.gateTickets(e); err != nil {
		return err
	}
	if _, err := v.addAnswers(e, list.Tickets, false); err != nil {
		return err
	}
	v.W.Header().Set("Content-Type", "application/json")
	var out io.Writer = v.W
	if strings.Contains(v.R.Header.Get("Accept-Encoding"), "gzip") {
		v.W.Header().Set("Content-Encoding", "gzip")
		z := gzip.NewWriter(v.W)
		defer func() { _ = z.Close() }()
		out = z
	}
	v.W.WriteHeader(http.StatusOK)
	_ = json.NewEncoder(out).Encode(list) // the browser has gone
	return nil
}
