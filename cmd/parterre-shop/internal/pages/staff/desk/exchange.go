package desk

import (
	"errors"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// ExchangeError returns the refusal that tells staff why tickets of an order cannot be exchanged, or else err.
func ExchangeError(old *ticket.Order, err error) error {
	switch {
	case !errors.Is(err, sale.ErrNoExchange):
		return err
	case errors.Is(err, sale.ErrPartOfSeason):
		return Refuse(http.StatusConflict,
			"Part of a subscription cannot be exchanged. Tick all its tickets, or refund some and sell new ones.")
	case errors.Is(err, sale.ErrOverNotTicked):
		return Refuse(http.StatusConflict,
			"A performance is over. To exchange its tickets all the same, tick them on the order.")
	case errors.Is(err, sale.ErrTicketsChanged):
		return Refuse(http.StatusConflict, "This order does not have all these tickets. Open it, and tick them again.")
	case old.IsSeason():
		return Refuse(http.StatusConflict,
			"A ticket of this subscription was transferred. Sell the new seats, then refund these.")
	}
	return Refuse(http.StatusConflict, "Only valid tickets of one performance can be exchanged at once.")
}
