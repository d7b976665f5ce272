package sale

import (
	"context"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// A show can bind its tickets to their buyer. This file checks that before tickets go to another person or address.

// ErrBound says that tickets stay with their buyer, so that only staff can give them to another person or address.
var ErrBound = errors.New("sale: the tickets stay with their buyer")

// checkUnbound returns ErrBound if one of the named tickets of a purchase stays with its buyer.
func (s *Sale) checkUnbound(ctx context.Context, p *Purchase, tickets []string) error {
	for _, part := range p.Parts() { // a part is one order of the purchase, at one event
		if len(part.ticketsAmong(tickets)) == 0 { // none of the named tickets is in this order
			continue
		}

		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, part.Event)
		if err != nil {
			return err
		}
		if show.IsBound {
			return ErrBound
		}
	}
	return nil
}
