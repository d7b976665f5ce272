package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// takeOver makes tickets of another purchase orders of their own: one in each event.
func (s *Sale) takeOver(ctx context.Context, p *Purchase) (jobs.Next, error) {
	var taken []*Line
	for _, l := range p.Lines {
		from := Part{l.Event, l.Hold}
		o, err := s.takePart(ctx, p, &from, client.WithKey(p.ID+"/take/"+l.ID))
		if err != nil {
			return jobs.Next{}, err
		}
		if o == nil {
			continue
		}
		if err := s.copyOrder(ctx, from); err != nil {
			return jobs.Next{}, err
		}
		l.Hold, l.IsExtra = o.Order, l.IsExtra && len(taken) > 0
		taken, p.Currency = append(taken, l), o.Currency
	}
	if len(taken) == 0 {
		return jobs.Next{Step: jobs.Failed, Write: p.set(`reason = $2`, ReasonGone)}, nil
	}
	p.Lines = taken
	return jobs.Next{Step: Settle, Write: p.writeLines}, nil
}

// takePart takes the tickets of one event; nil = another person has them.
func (s *Sale) takePart(ctx context.Context, p *Purchase, from *Part, key client.Option) (*client.Order, error) {
	request := client.OrderSplitRequest{Tickets: from.own(p.Request.Take), Buyer: p.ID}
	if len(request.Tickets) == 0 { // a recovery has made their order
		return s.Core.Order(ctx, from.Event, from.Hold)
	}
	o, err := s.Core.SplitOrder(ctx, from.Event, from.Hold, request, key)
	if IsRefusal(err) { // another person was faster, or the call succeeded and its key has expired
		return s.takenBefore(ctx, p, from)
	}
	return o, err
}

// takenBefore returns the order that the tickets became, if it is this buyer's; nil = it is not.
func (s *Sale) takenBefore(ctx context.Context, p *Purchase, part *Part) (*client.Order, error) {
	from, err := s.Core.Order(ctx, part.Event, part.Hold)
	if IsRefusal(err) { // the event was deleted
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	for i := range from.Removed {
		if r := &from.Removed[i]; r.Order != "" && slices.Contains(p.Request.Take, r.Ticket) {
			o, err := s.Core.Order(ctx, part.Event, r.Order)
			if err != nil || o.Buyer == p.ID {
				return o, err
			}
		}
	}
	return nil, nil
}
