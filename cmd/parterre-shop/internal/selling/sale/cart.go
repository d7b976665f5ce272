package sale

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// This file is the end of the step Hold: once the core holds the places of all lines, it checks the limits of a cart,
// decides which line pays the fee per order, and writes the bill. A "date" is one performance, and an "extra" is a line
// that a buyer adds to tickets, such as parking. A "code" is a promo code.

// Reasons why a line does not fit into its cart.
const (
	ReasonCurrency = "other_currency"
	ReasonTooMany  = "too_many_places" // for one date, over all lines
	ReasonCartFull = "cart_full"
)

// ReasonExchangeCurrency says that the old tickets of an exchange were paid in another currency.
const ReasonExchangeCurrency = "exchange_currency"

// maxStaffPlaces is how many places of one date a cart from staff may have.
const maxStaffPlaces = 1000

// fillCart writes the prices, the fee and the deadline of all lines into the cart, which then waits for the buyer. A
// line that the buyer may not have is turned down.
func (s *Sale) fillCart(ctx context.Context, p *Purchase, held holds) (jobs.Next, error) {
	if err := s.shareFee(ctx, p, held); err != nil {
		return jobs.Next{}, err
	}

	places := p.addUp(held)
	wrong, why, err := s.judge(ctx, p, places)
	if err != nil {
		return jobs.Next{}, err
	}
	if wrong != nil {
		return p.turnDown(wrong, why), nil
	}

	// The fraud rules count the lines that a buyer has chosen. The new ones are counted now, since shareDeadline gives
	// them a deadline, after which they look like the others.
	choices := p.newChoices()

	if err := s.addVAT(ctx, p.Bill, nil); err != nil { // nil: there is no earlier bill whose rates must be kept
		return jobs.Next{}, err
	}
	if err := s.noteCredit(ctx, p); err != nil {
		return jobs.Next{}, err
	}
	if err := s.shareDeadline(ctx, p, held); err != nil {
		return jobs.Next{}, err
	}

	// The cart waits until its deadline. Write runs with the update, and gives gift cards their money back if the cart
	// now buys a gift card. The parameters $1 to $7 belong to the step itself: see withStep.
	next := jobs.Next{
		Step: Cart, Wait: time.Until(time.UnixMilli(p.PayUntil)), Write: p.refuseCardForCard,
		Update: withStep(`event = $8, hold = $9, lines = $10, bill = $11, amount = $12, currency = $13, pay_until = $14,
			discount = $15, choices = choices + $16, dates = $17, worth = $18, credit = $19`,
			p.Event, p.Lines[0].Hold, asJSON{p.Lines}, asJSON{p.Bill}, p.Amount, p.Currency, p.PayUntil, p.Discount, choices,
			p.dates(), p.Worth, p.Credit),
	}
	if p.IsReserved() {
		next = p.rest(next) // shortens the wait, so that the reservation is checked again before its holds end
	}
	return next, nil
}

// addUp works out the bill and the sums of a cart, and returns the places of each hold.
func (p *Purchase) addUp(held holds) map[Part][]client.Place {
	got := map[Part][]client.Place{}
	p.Bill = nil
	p.Amount = 0
	p.Discount = 0

	for _, l := range p.Lines {
		l.Total = 0
		l.Discount = l.Price() - worth(placesOf(held[l])) // the line has the list prices, and its holds the reduced ones

		for i := range held[l] {
			h := &held[l][i]
			fees := h.Fees
			l.Total += h.Total
			if l.NoFee { // the hold still has its fees per order: only the sale leaves them out
				fees = slices.DeleteFunc(slices.Clone(fees), isPerOrder)
				l.Total -= orderFees(h)
			}

			p.Bill.addPlaces(h.Event, h.Places)
			p.Bill.addFees(h.Event, fees)
			got[Part{h.Event, h.Hold}] = h.Places
		}

		p.Amount += l.Total
		p.Discount += l.Discount
	}
	return got
}

// misfit returns a line that goes beyond the limits of a cart, and why.
func (s *Sale) misfit(ctx context.Context, p *Purchase, held holds) (wrong *Line, why string, err error) {
	// New lines, whose Until is 0, are counted last. So a new line cannot push an older one out of the cart.
	lines := slices.Clone(p.Lines)
	slices.SortStableFunc(lines, func(a, b *Line) int { return cmp.Compare(min(b.Until, 1), min(a.Until, 1)) })

	counts := map[string]int{}
	for _, l := range lines {
		for i := range held[l] {
			event := held[l][i].Event
			if held[l][i].Currency != p.Currency {
				return l, ReasonCurrency, nil
			}
			if l.IsExtra {
				continue
			}

			counts[event] += l.Count()
			if counts[event] == l.Count() { // the event's first line: the core has checked that hold against the limit
				continue
			}
			limit, err := s.maxPlaces(ctx, p, l, event)
			if err != nil {
				return nil, "", err
			}
			if counts[event] > limit {
				return l, ReasonTooMany, nil
			}
		}
	}

	// The provider's payment names all holds in its metadata, so that a purchase can be rebuilt if the database loses
	// it. A cart must not grow beyond what fits there. The argument shop is "", since that part is not measured.
	if about := p.paymentMetadata(""); len(lines) > 1 && len(about.Extras)+len(about.Lines) > maxMetadataBytes {
		return lines[len(lines)-1], ReasonCartFull, nil
	}
	return nil, "", nil
}

// maxPlaces returns how many places of an event a cart may have when it gets a line. A promo code may have given that
// line its own limit.
func (s *Sale) maxPlaces(ctx context.Context, p *Purchase, l *Line, event string) (int, error) {
	if p.Request.ByStaff {
		return maxStaffPlaces, nil
	}

	e, err := s.Core.Event(ctx, event)
	if err != nil {
		return 0, err
	}
	limit := cmp.Or(l.MaxPlacesPerHold, e.MaxPlacesPerHold)
	return min(limit, cmp.Or(e.MaxPlacesPerBuyer, limit)), nil
}

func isPerOrder(fee client.Charge) bool { return fee.Per == "order" }

// orderFees returns the sum of a hold's fees per order.
func orderFees(h *client.Hold) (sum int64) {
	for _, fee := range h.Fees {
		if isPerOrder(fee) {
			sum += fee.Amount
		}
	}
	return sum
}

// shareFee makes a cart pay the fee per order only once, although the core charges it for each hold. One line, the
// bearer, keeps its fee, and the others get NoFee. A season (a subscription) always keeps its fee, and so is the
// bearer. Otherwise the bearer is the line with the highest fee, and of equal lines the first.
func (s *Sale) shareFee(ctx context.Context, p *Purchase, held holds) error {
	// An exchange pays no fee if the credit for its old tickets includes none.
	hasFee, err := s.noteWorth(ctx, p)
	if err != nil {
		return err
	}

	fees := map[*Line]int64{}
	var bearer *Line
	for _, l := range p.Lines {
		for i := range held[l] {
			fees[l] += orderFees(&held[l][i])
		}
		beatsBearer := bearer != nil && !bearer.IsSeason() && (l.IsSeason() || fees[l] > fees[bearer])
		comesFirst := bearer == nil || beatsBearer
		if hasFee && fees[l] > 0 && comesFirst {
			bearer = l
		}
	}

	for _, l := range p.Lines {
		isBorneByOther := l != bearer && !l.IsSeason()
		isWaived := fees[l] > 0 && (p.Request.WaivesFee || isBorneByOther)
		l.NoFee = isWaived || l.IsSplitOff
		// NoFee stays set only if the shop may waive fees. If not, the core will charge the fee, so the cart must show
		// it.
		if l.NoFee {
			if l.NoFee, err = s.Catalog.MayWaiveFees(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}
