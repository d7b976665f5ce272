package saletest

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// planningKey is the key of a context's flag that is set until a request makes its first change.
type planningKey struct{}

// AfterThePlan returns a context in which a [Crash] spares the reads of a plan, so that the request is always accepted.
func AfterThePlan(ctx context.Context) context.Context {
	return context.WithValue(ctx, planningKey{}, new(true))
}

// isPlanning reports whether a request is such a read.
func isPlanning(r *http.Request) bool {
	flag, _ := r.Context().Value(planningKey{}).(*bool)
	if flag != nil && r.Method != http.MethodGet {
		*flag = false
	}
	return flag != nil && *flag
}

// Refund lets staff refund exactly some tickets.
func Refund(ctx context.Context, s *sale.Sale, id string, tickets []string) error {
	request := sale.ChangeRequest{Kind: sale.ToRefund, Tickets: tickets, ByStaff: true}
	_, err := s.Accept(AfterThePlan(ctx), &sale.Purchase{ID: id}, request, sale.Consent{})
	return err
}

// Return lets a buyer return tickets, without a deadline.
func Return(ctx context.Context, s *sale.Sale, p *sale.Purchase, tickets []string) error {
	_, err := s.Accept(AfterThePlan(ctx), p, sale.ChangeRequest{Kind: sale.ToRefund, Tickets: tickets}, sale.Consent{})
	return err
}

// Transfer lets a buyer pass tickets on to the purchase with an id.
func Transfer(ctx context.Context, s *sale.Sale, from *sale.Purchase, tickets []string, id string, to sale.Person) error {
	request := sale.ChangeRequest{Kind: sale.ToTransfer, Tickets: tickets}
	_, err := s.Accept(AfterThePlan(ctx), from, request, sale.Consent{NewID: id, NewOwner: to})
	return err
}

// PlanExchange returns the staff's plan for exchanging exactly some tickets, or its first obstacle.
func PlanExchange(ctx context.Context, s *sale.Sale, p *sale.Purchase, tickets []string) (*sale.Plan, error) {
	pl, err := s.Plan(ctx, p, sale.ChangeRequest{
		Kind: sale.ToExchange, Tickets: tickets, ByStaff: true, OnlyTicked: true,
	})
	if err != nil {
		return nil, err
	}
	return pl, pl.Err()
}

// Plans returns the plan for a request.
func (c *Counter) Plans(request sale.ChangeRequest) *sale.Plan {
	c.T.Helper()
	pl, err := c.Plan(c.T.Context(), c.Now(), request)
	c.Must(err)
	return pl
}

// NamesAt returns the names of the valid tickets for some events.
func (c *Counter) NamesAt(events ...string) (names []string) {
	c.T.Helper()
	for _, t := range c.TicketsOf(c.T, c.ID) {
		if slices.Contains(events, t.Event) {
			names = append(names, t.Name)
		}
	}
	return names
}

// Exchanges fills a cart that takes the place of the tickets of a request.
func (c *Counter) Exchanges(request sale.ChangeRequest, lines ...*sale.Line) *Counter {
	c.T.Helper()
	request.Kind = sale.ToExchange
	pl := c.Plans(request)
	c.Must(pl.Err())
	p := WithLines(rand.Text(), lines...)
	p.Request.ByStaff = request.ByStaff
	p.MakeExchange(c.Now(), pl)
	c.Must(c.Start(c.T.Context(), p))
	return &Counter{World: c.World, Sale: c.Sale, T: c.T, ID: p.ID}
}
