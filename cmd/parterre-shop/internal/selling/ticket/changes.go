package ticket

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// ChangeRequest returns a buyer's request for some tickets, with the rights that their deadlines give.
func (o *Order) ChangeRequest(kind sale.ChangeKind, tickets []string) sale.ChangeRequest {
	request := sale.ChangeRequest{Kind: kind, Tickets: tickets, Rights: map[string]sale.Right{}}
	for i := range o.Tickets {
		switch t := &o.Tickets[i]; {
		case !t.CanReturn():
		case t.IsOpened():
			request.Rights[t.Name] = sale.ReturnAlone
		default:
			request.Rights[t.Name] = sale.ReturnWithPlace
		}
	}
	return request
}

// Accept works like [sale.Sale.Accept] for a buyer's return, and checks the line. Returns to a line take turns, so that
// each finds the places that the last has freed.
func (m *Maker) Accept(ctx context.Context, o *Order, request sale.ChangeRequest, digest string) (*sale.Result, error) {
	if slices.ContainsFunc(Only(o.Tickets, request.Tickets), func(t Ticket) bool { return t.isForLine }) {
		unlock, err := m.Sale.Store.Lock(ctx, "returns to a line")
		if err != nil {
			return nil, err
		}
		defer unlock()

		valid, err := m.Sale.Tickets(ctx, o.Purchase)
		if err != nil {
			return nil, err
		}
		isFirstTime := slices.ContainsFunc(valid, func(t sale.Ticket) bool {
			return slices.Contains(request.Tickets, t.Name)
		})
		if isFirstTime {
			if err := m.CheckLine(ctx, o, request.Tickets); err != nil {
				return nil, err
			}
		}
	}

	return m.Sale.Accept(ctx, o.Purchase, request, sale.Consent{Digest: digest})
}

// Choices has the tickets that a buyer's page offers to tick.
type Choices struct {
	// Return has a ticket for each place of a subscription, and each ticket that can be returned alone.
	Return   []Ticket
	Exchange [][]Ticket // by date
	Seasons  [][]Ticket // the subscriptions that can be exchanged whole
	// HasBrokenSeason says that a subscription cannot be returned, since an evening was passed on or exchanged.
	HasBrokenSeason bool
}

// Choices returns what the buyer of an order can give back. It does not ask the core; the plan decides.
func (m *Maker) Choices(ctx context.Context, o *Order) (c Choices, _ error) {
	var valid []sale.Ticket
	for i := range o.Tickets {
		valid = append(valid, o.Tickets[i].Ticket)
	}
	places, err := m.Sale.SeasonPlaces(ctx, o.Purchase, valid)
	if err != nil {
		return c, err
	}

	rights := o.ChangeRequest(sale.ToRefund, nil).Rights
	isBroken := map[string]bool{}
	for _, place := range places {
		c.HasBrokenSeason = c.HasBrokenSeason || place.IsBroken
		isHidden := place.IsBroken
		for _, t := range place.Tickets {
			isBroken[t.Name] = place.IsBroken
			if rights[t.Name] != sale.ReturnWithPlace {
				continue
			}
			if isHidden {
				delete(rights, t.Name)
			}
			isHidden = true // the first ticket stands for the place
		}
	}

	c.Return = o.ticketsIf(func(t Ticket) bool { return rights[t.Name] != sale.NoReturn })

	mayExchange := func(t Ticket) bool {
		return t.CanExchange() && !t.IsUsed && !t.Of.Kind.IsUntaxed() && !o.LineOf(t.Name).IsExtra
	}
	for _, event := range o.Purchase.Dates() {
		if open := o.ticketsIf(func(t Ticket) bool { return t.Event == event && mayExchange(t) }); len(open) > 0 {
			c.Exchange = append(c.Exchange, open)
		}
	}

	isBarred := func(t Ticket) bool { return !mayExchange(t) || !t.CanReturn() || isBroken[t.Name] }
	for _, l := range o.Lines {
		all := o.ticketsIf(func(t Ticket) bool { return l.IsSeason() && o.LineOf(t.Name) == l })
		if len(all) > 0 && !slices.ContainsFunc(all, isBarred) {
			c.Seasons = append(c.Seasons, all)
		}
	}
	return c, nil
}

func (o *Order) ticketsIf(counts func(Ticket) bool) []Ticket {
	return slices.DeleteFunc(slices.Clone(o.Tickets), func(t Ticket) bool { return !counts(t) })
}
