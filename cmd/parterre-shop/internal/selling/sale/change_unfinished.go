package sale

import (
	"crypto/rand"
	"database/sql"
	"slices"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// A change of tickets may concern several orders, which the core changes one by one. Once the first is changed, there
// is no way back, but the core may still refuse a later one. After a crash nobody sees that result, and a customer can
// do nothing about it. So staff get a case, on the page Open items, that names the places which have stayed unchanged.

// openUnfinishedCase returns the write that opens this case for places of an event, or nil if there are none.
func openUnfinishedCase(purchase string, kind ChangeKind, event string, places []string) func(*sql.Tx) error {
	if len(places) == 0 {
		return nil
	}

	const noAmount = 0
	p := &Purchase{ID: purchase, Event: event}
	detail := string(kind) + ": " + strings.Join(places, ", ") // Case.Unfinished parses it
	return p.newCase(CaseUnfinished, rand.Text(), noAmount, detail).open
}

// Unfinished returns the change that a case of the kind CaseUnfinished is about, and the places that have stayed.
func (c *Case) Unfinished() (_ ChangeKind, places string) {
	kind, places, _ := strings.Cut(c.Detail, ": ")
	return ChangeKind(kind), places
}

// placeOf returns the label of a ticket's place, or the ticket's name if the order does not have it.
func placeOf(o *client.Order, ticket string) string {
	if at := slices.IndexFunc(o.Places, func(p client.Place) bool { return p.Ticket == ticket }); at >= 0 {
		return labelOf(&o.Places[at])
	}
	return ticket
}
