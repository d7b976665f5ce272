package moving

import (
	"cmp"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// A stray is a row whose error may be in the cells that name its order. An import never adds a ticket to an order, so
// each order to which the row may belong waits until the row is mended.

// clue is a number, an email or a name of a customer, with what the customer has bought; "" = that is not known.
type clue struct{ customer, bought string }

func cluesOf(row *movefile.Row, bought string) (all []clue) {
	for _, text := range []string{row.Customer.Number, row.Customer.Mail, row.Customer.Name} {
		if text != "" {
			all = append(all, clue{strings.ToLower(text), bought})
		}
	}
	return all
}

// noteStray remembers to which orders a row with an error may belong.
func (g *grouping) noteStray(row *movefile.Row, r *reading) {
	for _, number := range row.PossibleOrders {
		g.straysByKey[sale.KeyOfOldNumber(number)] = row.Line
	}
	bought := boughtIn(r.subscription, r.events)
	if row.IsMisplaced {
		bought = ""
	}
	if sale.KeyOfOldNumber(row.Order) == "" {
		for _, c := range cluesOf(row, bought) {
			g.straysByClue[c] = row.Line
		}
	}
}

// failForStray fails an order to which a stray may belong.
func (g *grouping) failForStray(o *group) {
	if o.State != New || len(o.tickets) == 0 {
		return
	}
	line, t := g.straysByKey[o.Order.Key], o.tickets[0]
	if sale.KeyOfOldNumber(t.Order) == "" {
		for _, c := range cluesOf(t.Row, boughtIn(t.subscription, t.events)) {
			line = cmp.Or(line, g.straysByClue[c], g.straysByClue[clue{customer: c.customer}])
		}
	}
	if line != 0 {
		g.fail(o.item, t.Line, i18n.NewText("Row %s has an error, and may belong to this order.", line))
	}
}
