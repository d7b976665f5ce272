package ticket

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// A bound ticket stays with its buyer: it has the buyer's name, its code comes late, and it can go back to the line.

const (
	// CodesBefore is how long before its event a bound ticket gets its code.
	CodesBefore = 24 * time.Hour
	// lineBefore is until how long before its event a bound ticket can go back to the line.
	lineBefore = 2 * time.Hour
)

// ErrShortLine says that too few people wait for the places that a buyer wants to return.
var ErrShortLine = errors.New("ticket: too few people wait for these places")

// bind puts the buyer's name on bound tickets, in place of any answer, and keeps their codes back until they are due.
func (m *Maker) bind(o *Order) error {
	if !o.HasBound() {
		return nil
	}

	who, err := m.Sale.BuyerOf(o.Purchase)
	if err != nil {
		return err
	}

	for i := range o.Tickets {
		if t := &o.Tickets[i]; t.Of.IsBound {
			t.Holder = who.Name
			t.IsEarly = t.Of.StartsAt == nil || time.Until(*t.Of.StartsAt) > CodesBefore
			if t.IsEarly {
				t.keptCode = cmp.Or(t.Code, t.keptCode)
				t.Code = ""
			}
		}
	}
	return nil
}

// HasBound reports whether an order has a bound ticket.
func (o *Order) HasBound() bool {
	return slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Of.IsBound })
}

// BoundRules returns the rules of the bound tickets of an order or a cart, once for each title.
func (o *Order) BoundRules() (rules []string) {
	for _, key := range o.Purchase.Events() {
		e := o.EventOf(key)
		if rule := e.TitleIn(o.Lang) + " – " + o.T("bound_rule"); e.IsBound && !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// needsLine reports whether a ticket can be returned only because people wait. A season's date cannot.
func (o *Order) needsLine(t *Ticket) bool {
	return t.Of.IsBound && t.Of.StartsAt != nil && !t.CanReturn() && !o.LineOf(t.Name).IsSeason() &&
		!o.LineOf(t.Name).IsFromSeason() && o.Payer == "" && o.Request.PaidBy == "" && o.Payment != sale.AtTill
}

// HopesForLine reports whether an order has a ticket whose return depends on a waiting list that has not ended.
func (o *Order) HopesForLine() bool {
	return slices.ContainsFunc(o.Tickets, func(t Ticket) bool {
		return t.isForLine || o.needsLine(&t) && t.Of.Keep > 0 && time.Until(*t.Of.StartsAt) > lineBefore
	})
}

// OfferLine lets the buyer return the bound tickets for which enough people wait. That changes by the minute, so mails
// and paper do not promise it.
func (m *Maker) OfferLine(ctx context.Context, o *Order) error {
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if m.LineTakes == nil || !o.needsLine(t) {
			continue
		}
		takes, err := m.lines.Read(ctx, t.Event+" "+t.Category, time.Second, func(ctx context.Context) (int, error) {
			return m.LineTakes(ctx, t.Of, t.Category, 1)
		})
		if err != nil {
			return err
		}
		if takes > 0 {
			t.ReturnUntil, t.isForLine = beforeDoors(t.Of, t.Of.StartsAt.Add(-lineBefore)), true
		}
	}
	return nil
}

// CheckLine returns ErrShortLine unless the line takes all of the named tickets that [Maker.OfferLine] has opened.
func (m *Maker) CheckLine(ctx context.Context, o *Order, names []string) error {
	counts := map[[2]string]int{} // by event and category
	for _, t := range Only(o.Tickets, names) {
		if t.isForLine {
			counts[[2]string{t.Event, t.Category}]++
		} else if o.needsLine(&t) {
			return ErrShortLine
		}
	}

	for of, count := range counts {
		takes, err := m.LineTakes(ctx, o.events[of[0]], of[1], count)
		if err != nil {
			return err
		}
		if takes < count {
			return ErrShortLine
		}
	}
	return nil
}
