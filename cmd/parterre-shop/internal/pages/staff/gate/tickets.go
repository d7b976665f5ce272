package gate

import (
	"cmp"
	"compress/gzip"
	"crypto/rand"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/checkin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// gateTicket is a ticket with its words. Phones get only the answers that are for the gate.
type gateTicket struct {
	checkin.Entry
	Place   string   `json:"place"`
	Holder  string   `json:"holder,omitempty"`  // those answers in a line
	Missing string   `json:"missing,omitempty"` // which required answers it lacks, in words
	Answers []string `json:"-"`                 // all that the user may see
}

// State returns a ticket's state in words, for the printed list.
func (t *gateTicket) State(v *frame.Visit) string {
	switch {
	case t.Void != "":
		return v.T(gateWords[t.Void][0])
	case t.Left != 0:
		return v.T("Out since %s", v.Clock(t.Left))
	case t.Since != 0 && t.Gate == "":
		return v.T("In since %s", v.Clock(t.Since))
	case t.Since != 0:
		return v.T("In since %s at gate %s", v.Clock(t.Since), t.Gate)
	}
	return ""
}

// gateTickets returns the tickets that a text finds, or all if it is empty, and the questions of their answers. isFull
// adds the buyers' names, and the answers that are not for the gate.
func gateTickets(v *frame.Visit, e *catalog.Event, text string, isFull bool) ([]gateTicket, []string, error) {
	entries, err := v.Gates.List(v.R.Context(), &ordersearch.Query{
		Text: text, Event: e, People: isFull, Holders: mayFindHolders(v, e),
	})
	if err != nil {
		return nil, nil, err
	}
	tickets := make([]gateTicket, len(entries))
	for i := range entries {
		t := &entries[i]
		tickets[i] = gateTicket{Entry: *t, Place: gatePlace(v, e, t.Label, t.IsArea, t.Type)}
	}
	questions, err := addAnswers(v, e, tickets, isFull)
	return tickets, questions, err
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
	FindsNames   bool   // the user may look for any names
}

func listTickets(v *frame.Visit, e *catalog.Event) (err error) {
	p := &ticketsPage{Event: e, Gate: v.R.FormValue("gate"), Wanted: v.Field("wanted"), Scan: rand.Text()}
	p.FindsNames = v.Has(frame.BoxOffice) || mayFindHolders(v, e)
	if p.Tickets, p.Questions, err = gateTickets(v, e, p.Wanted, v.Has(frame.BoxOffice)); err != nil {
		return err
	}
	sortByPlace(p.Tickets)
	return v.Show("gate-tickets", "Door list", p)
}

// sendTicketsFile sends the list for a spreadsheet, in the format that the path ends with.
func sendTicketsFile(v *frame.Visit, e *catalog.Event) error {
	tickets, questions, err := gateTickets(v, e, "", v.Has(frame.BoxOffice))
	if err != nil {
		return err
	}
	sortByPlace(tickets)
	table := &reports.Table{Columns: []any{v.T("Place"), v.T("Ticket"), v.T("Buyer"), v.T("State")}}
	for _, question := range questions {
		table.Columns = append(table.Columns, question)
	}
	for i := range tickets {
		t := &tickets[i]
		cells := []any{t.Place, t.Ticket, t.Buyer, t.State(v)}
		if t.Void == "split" { // files keep the words of the releases
			cells[3] = v.T("Passed on")
		}
		for _, answer := range t.Answers {
			cells = append(cells, answer)
		}
		table.Rows = append(table.Rows, reports.Row{Cells: cells})
	}
	if strings.HasSuffix(v.R.URL.Path, ".xlsx") {
		return frame.SendXLSX(v, "tickets", table)
	}
	return frame.SendCSV(v, "tickets", table)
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
	Keyboards []string             `json:"keyboards"` // see package scancode
	Tickets   []gateTicket         `json:"tickets"`

	// Barcodes has the names of imported tickets by the digests of their barcodes, and Layouts helps to read those.
	Barcodes map[string]string `json:"barcodes,omitempty"`
	Layouts  *scancode.Layouts `json:"layouts,omitempty"`
}

func sendTicketsJSON(v *frame.Visit, e *catalog.Event) (err error) {
	list := &offlineList{
		Event: e.Key(), At: time.Now().UnixMilli(), Cancelled: e.State == "cancelled", Mark: ticket.Mark(e.Key()),
		Key: v.Gates.PublicKey(), Words: gateTexts(v), Elsewhen: unnamedEvent(v),
		Zone: v.Zone().String(), Keyboards: scancode.Keyboards(),
	}
	if e.DoorsOpenAt != nil {
		list.Doors = e.DoorsOpenAt.UnixMilli()
	}
	if list.Others, err = eventsByMark(v); err != nil {
		return err
	}
	if list.Barcodes, err = v.Gates.BarcodeDigests(v.R.Context(), e.Key()); err != nil {
		return err
	}
	if len(list.Barcodes) > 0 {
		list.Layouts = scancode.AllLayouts()
	}
	if list.Tickets, _, err = gateTickets(v, e, "", false); err != nil {
		return err
	}
	v.W.Header().Set("Content-Type", "application/json")
	var out io.Writer = v.W
	if form.AcceptsGzip(v.R) {
		v.W.Header().Set("Content-Encoding", "gzip")
		z := gzip.NewWriter(v.W)
		defer func() { _ = z.Close() }()
		out = z
	}
	_ = json.NewEncoder(out).Encode(list) // the browser has gone
	return nil
}
