package renewal

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Subscriber is an order with a subscription.
type Subscriber struct {
	Purchase string
	Buyer    sale.Person
	Seats    []string

	// Compare fills in these fields.
	Renewed, Taken, Open []string // the seats that the subscriber, somebody else, and nobody has in the next season
	NextPurchase         string   // the subscriber's order in the next season, maybe of other seats; "" = none
}

// Subscribers returns this shop's subscribers for some events, in the order of their seats. The arguments are those of
// [sale.Sale.SubscribersAt].
func Subscribers(
	ctx context.Context, s *sale.Sale, events []string, seat string, counts func(ticketType string) bool,
) (all []*Subscriber, _ error) {
	found, err := s.SubscribersAt(ctx, events, seat, counts)
	if err != nil {
		return nil, err
	}

	delete(found, "")
	for purchase, seats := range found {
		buyer, err := s.Buyer(ctx, purchase)
		if err != nil {
			return nil, err
		}
		slices.SortFunc(seats, sale.CompareLabels)
		all = append(all, &Subscriber{Purchase: purchase, Buyer: buyer, Seats: seats})
	}

	slices.SortFunc(all, func(a, b *Subscriber) int {
		return cmp.Or(sale.CompareLabels(a.Seats[0], b.Seats[0]), strings.Compare(a.Purchase, b.Purchase))
	})
	return all, nil
}

func subscribersOf(ctx context.Context, s *sale.Sale, of *season.Season, seat string) ([]*Subscriber, error) {
	return Subscribers(ctx, s, of.Keys(), seat, func(key string) bool { return slices.Contains(of.Types, key) })
}

// marks returns the texts of which two orders of one customer share at least one.
func (s *Subscriber) marks() []string {
	all := []string{s.Buyer.Customer, strings.ToLower(s.Buyer.Mail)}
	return slices.DeleteFunc(all, func(mark string) bool { return mark == "" })
}

// renews reports whether an order for the same seat has the buyer of an earlier one. With the seat, a name is enough.
func (s *Subscriber) renews(earlier *Subscriber) bool {
	isShared := func(mark string) bool { return slices.Contains(earlier.marks(), mark) }
	hasName := s.Buyer.Name != "" && strings.EqualFold(s.Buyer.Name, earlier.Buyer.Name)
	return hasName || s.Buyer == earlier.Buyer || slices.ContainsFunc(s.marks(), isShared)
}

// Compare notes for each subscriber what has become of the regular seats in the next season.
func Compare(ctx context.Context, s *sale.Sale, ending []*Subscriber, next *season.Season) error {
	later, err := subscribersOf(ctx, s, next, "")
	if err != nil {
		return err
	}
	bySeat := map[string]*Subscriber{}
	for _, l := range later {
		for _, seat := range l.Seats {
			bySeat[seat] = l
		}
	}

	isRenewal := map[*Subscriber]bool{}
	for _, e := range ending {
		for _, seat := range e.Seats {
			switch l := bySeat[seat]; {
			case l == nil:
				e.Open = append(e.Open, seat)
			case l.renews(e):
				e.Renewed = append(e.Renewed, seat)
				e.NextPurchase = l.Purchase
				isRenewal[l] = true
			default:
				e.Taken = append(e.Taken, seat)
			}
		}
	}

	noteOtherSeats(ending, slices.DeleteFunc(later, func(l *Subscriber) bool { return isRenewal[l] }))
	return nil
}

// noteOtherSeats finds the subscribers who have renewed no seat among the next season's other orders.
func noteOtherSeats(ending, later []*Subscriber) {
	byMark := map[string]string{}
	for _, l := range later {
		for _, mark := range l.marks() {
			byMark[mark] = l.Purchase
		}
	}
	for _, e := range ending {
		for _, mark := range e.marks() {
			e.NextPurchase = cmp.Or(e.NextPurchase, byMark[mark])
		}
	}
}

// OpenOffers works like [Finder.Offers], without the seats that a subscription of the next season has already.
func (f *Finder) OpenOffers(ctx context.Context, p *sale.Purchase) ([]*Offer, error) {
	all, err := f.Offers(ctx, p)
	if err != nil {
		return nil, err
	}

	for _, o := range all {
		seats := o.Seats
		o.Seats = nil
		for _, seat := range seats {
			later, err := subscribersOf(ctx, f.Sale, o.Next, seat.Seat)
			if err != nil {
				return nil, err
			}
			if !slices.ContainsFunc(later, func(l *Subscriber) bool { return slices.Contains(l.Seats, seat.Seat) }) {
				o.Seats = append(o.Seats, seat)
			}
		}
	}

	return slices.DeleteFunc(all, func(o *Offer) bool { return len(o.Seats) == 0 }), nil
}
