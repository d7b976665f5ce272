package orders

import (
	"net/url"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// The list of an order's tickets works without scripts. Its boxes have three names: ticket, date for a whole evening,
// and with for an add-on that follows its tickets. The hidden fields whole and offered say which boxes of the last two
// kinds the page has shown, so that a missing tick has a meaning.

// evening is a performance with its tickets and add-ons.
type evening struct {
	*catalog.Event
	Rows              []ticketRow
	HasValid, IsWhole bool // IsWhole = all its valid tickets are ticked
}

// ticketRow is a valid or an ended ticket.
type ticketRow struct {
	*ticket.Ticket
	Label             string
	IsAddOn           bool
	IsTicked, Follows bool
	Fate, Successor   string // Fate is "" for a valid ticket
	NewSeat           string // with its date, if the ticket was exchanged for one that is valid
	CameIn            *time.Time
	HasEndedCode      bool // the ticket is valid, and has the code of a ticket that has left the order
	MayHaveEndedCode  bool // the order's history cannot rule that out
}

// SuccessorNumber returns the short number of the order that the ticket was exchanged for.
func (r *ticketRow) SuccessorNumber() string { return sale.ShortNumber(r.Successor) }

// IsOver reports whether the performance lets nobody in any more.
func (e *evening) IsOver() bool { return e.StartsAt != nil && !time.Now().Before(e.LastAdmission()) }

// eveningsOf lists the valid and the ended tickets of an order by date.
func eveningsOf(o *ticket.Order, ended []ticket.Ended, c *change) (all []*evening) {
	tickets := slices.Concat(o.Tickets, o.Earlier)
	ends := map[string]*ticket.Ended{}
	hasEndedCode, mayHaveEndedCode := map[string]bool{}, map[string]bool{}
	for i := range ended {
		t := &ended[i]
		for _, name := range t.Revived {
			hasEndedCode[name] = true
		}
		if t.MayBeRevived {
			mayHaveEndedCode[t.Name] = true
		}
		if o.Fate(t) != "" && !t.Of.IsForgotten() && !slices.Contains(t.Revived, t.Name) {
			tickets = slices.DeleteFunc(tickets, func(stale ticket.Ticket) bool { return stale.Name == t.Name })
			tickets = append(tickets, t.Ticket)
			ends[t.Name] = t
		}
	}
	for _, date := range o.ByDates(tickets) {
		e := &evening{Event: date.Of}
		isAnyUnticked := false
		for i := range date.Tickets {
			t := &date.Tickets[i]
			row := ticketRow{Ticket: t, Label: o.NameUnder(t, date.Of), IsAddOn: o.IsAddOn(t)}
			row.HasEndedCode, row.MayHaveEndedCode = hasEndedCode[t.Name], mayHaveEndedCode[t.Name]
			if end := ends[t.Name]; end != nil {
				row.Fate, row.Successor = o.Fate(end), end.Successor
			} else {
				row.IsTicked, row.Follows = c.tickOf(t.Name)
			}
			if row.Fate == "" && t.InOrder == "" && t.Of == date.Of {
				e.HasValid = true
				isAnyUnticked = isAnyUnticked || !row.IsTicked || row.Follows
			}
			e.Rows = append(e.Rows, row)
		}
		e.IsWhole = e.HasValid && !isAnyUnticked
		all = append(all, e)
	}
	return all
}

// rowsOf returns the rows of all evenings.
func rowsOf(evenings []*evening) (rows []*ticketRow) {
	for _, e := range evenings {
		for i := range e.Rows {
			rows = append(rows, &e.Rows[i])
		}
	}
	return rows
}

// addScanTimes notes when the scanned tickets were let in.
func addScanTimes(v *frame.Visit, o *ticket.Order, evenings []*evening) error {
	var used []sale.Ticket
	for _, row := range rowsOf(evenings) {
		if row.IsUsed {
			used = append(used, row.Ticket.Ticket)
		}
	}

	times, err := v.Sale.ScanTimes(v.R.Context(), o.Purchase, used)
	if err != nil {
		return err
	}

	for _, row := range rowsOf(evenings) {
		if at, has := times[row.Name]; has {
			row.CameIn = new(row.Of.InZone(at.UnixMilli()))
		}
	}
	return nil
}

// addNewSeats names the seats for which tickets were exchanged, as far as the user may see their events.
func addNewSeats(v *frame.Visit, o *ticket.Order, evenings []*evening) (err error) {
	byExchange := map[string]map[string]sale.NewTicket{}
	for _, row := range rowsOf(evenings) {
		if row.Successor != "" && byExchange[row.Successor] == nil {
			if byExchange[row.Successor], err = v.Sale.NewTickets(v.R.Context(), row.Successor); err != nil {
				return err
			}
		}
		t, has := byExchange[row.Successor][row.Name]
		if !has || !v.Catalog.Events.Covers([]string{t.Event}) {
			continue
		}
		row.Successor = t.Purchase
		if row.NewSeat, err = v.Tickets.NameNewSeat(v.R.Context(), o, t.Ticket); err != nil {
			return err
		}
	}
	return nil
}

// readTicks returns the ticked tickets. An evening's box that was changed counts for all its tickets.
func readTicks(form url.Values, o *ticket.Order) []string {
	names := slices.Clone(form["ticket"])
	for i := range o.Tickets {
		t := &o.Tickets[i]
		isWhole := slices.Contains(form["date"], t.Event)
		if isWhole == slices.Contains(form["whole"], t.Event) {
			continue
		}
		names = slices.DeleteFunc(names, func(name string) bool { return name == t.Name })
		if isWhole {
			names = append(names, t.Name)
		}
	}
	return names
}

var errTicketsGone = frame.Invalid("This order does not have all these tickets. If you pressed twice, the first press " +
	"may have worked: see the order’s history.")

// checkTicks refuses a form that names no ticket, or any that is not valid.
func checkTicks(o *ticket.Order, names []string) error {
	switch {
	case len(names) == 0:
		return frame.Invalid("Choose at least one ticket.")
	case !ticket.HasAll(o.Tickets, names):
		return errTicketsGone
	}
	return nil
}

// keepTicks writes the ticks of the list into the form that was sent. A refused form comes back with its own values,
// which must fit the plan beside them.
func keepTicks(form url.Values, evenings []*evening) {
	if len(form) == 0 {
		return
	}
	for _, field := range []string{"date", "whole", "ticket", "with", "offered"} {
		form.Del(field)
	}
	for _, e := range evenings {
		if e.IsWhole {
			form.Add("date", e.Key())
		}
		for _, row := range e.Rows {
			if row.IsTicked {
				form.Add("ticket", row.Name)
				form.Add("with", row.Name)
			}
		}
	}
}
