package sale

import (
	"context"
	"maps"
	"slices"
)

// This file finds the subscribers of some events, and the seats that they may renew for the next season, which are
// called their regular seats. subscription_renewal.go works that out for one subscription.

// renewal is the right to renew a seat. sold is the seat that the subscription was sold with, and seat is its regular
// seat now. For another seller's subscription, only seat and ticketType are set.
type renewal struct{ purchase, line, sold, seat, ticketType string }

// SeatsToKeep returns the seats to keep free for renewals: the regular seats of the subscriptions for some events.
// counts selects the subscriptions by their ticket type. shared has the seats that several subscriptions claim, as when
// one subscriber has moved away from a seat at each performance, and it was sold again.
func (s *Sale) SeatsToKeep(
	ctx context.Context, events []string, counts func(ticketType string) bool,
) (seats, shared []string, _ error) {
	all, err := s.renewalsAt(ctx, events, "" /* any seat */)
	if err != nil {
		return nil, nil, err
	}

	owners := map[string]string{}
	for _, r := range all {
		if !counts(r.ticketType) {
			continue
		}
		if owner, isKnown := owners[r.seat]; isKnown && owner != r.purchase {
			shared = append(shared, r.seat)
		}
		owners[r.seat] = r.purchase
	}

	slices.SortFunc(shared, CompareLabels)
	return slices.SortedFunc(maps.Keys(owners), CompareLabels), slices.Compact(shared), nil
}

// SubscribersAt returns the regular seats of the subscriptions for some events, by purchase. counts selects the
// subscriptions by their ticket type. Other sellers' subscriptions have the purchase "". If seat is not "", only
// subscriptions that ever had it are read.
func (s *Sale) SubscribersAt(
	ctx context.Context, events []string, seat string, counts func(ticketType string) bool,
) (map[string][]string, error) {
	all, err := s.renewalsAt(ctx, events, seat)
	if err != nil {
		return nil, err
	}

	seats := map[string][]string{}
	for _, r := range all {
		if counts(r.ticketType) {
			seats[r.purchase] = append(seats[r.purchase], r.seat)
		}
	}
	return seats, nil
}

// renewalsAt returns the rights of the subscriptions for any of some events. If seat is not "", it reads only the
// purchases that ever had a subscription's ticket for that seat, but returns their other seats as well.
func (s *Sale) renewalsAt(ctx context.Context, events []string, seat string) ([]renewal, error) {
	// Find the subscriptions by their tickets, whose types begin with "season". An order without a purchase is another
	// seller's. Nothing more is known of it, so each of its valid tickets counts as a right.
	purchases, others := map[string]bool{}, map[renewal]bool{}
	for _, event := range events {
		for scan := range s.Store.Rows(ctx, `select coalesce(p.purchase, ''), t.place, t.ticket_type
			from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
			left join purchases p on p.purchase = o.reference
			where t.event = $1 and $2 in ('', t.place) and substr(t.ticket_type, 1, 6) = 'season' and t.kind = 'seat'
			and (t.cancelled_at is null or p.purchase is not null)`, event, seat) {
			var r renewal
			if err := scan(&r.purchase, &r.seat, &r.ticketType); err != nil {
				return nil, err
			}
			if r.purchase == "" {
				others[r] = true
			} else {
				purchases[r.purchase] = true
			}
		}
	}

	// The rights of the shop's own subscriptions are worked out from their purchases.
	all := slices.Collect(maps.Keys(others))
	for id := range purchases {
		own, err := s.renewalsOf(ctx, id, events)
		if err != nil {
			return nil, err
		}
		all = append(all, own...)
	}
	return all, nil
}

// renewalsOf returns the rights of a purchase's subscriptions for any of some events.
func (s *Sale) renewalsOf(ctx context.Context, id string, events []string) (all []renewal, _ error) {
	p, err := s.Find(ctx, id)
	if err != nil {
		return nil, err
	}

	for _, l := range p.Lines {
		if !slices.ContainsFunc(l.Events(), func(event string) bool { return slices.Contains(events, event) }) {
			continue
		}

		seats, err := s.subscribedSeats(ctx, p, l)
		if err != nil {
			return nil, err
		}
		for _, seat := range seats {
			if seat.renews() {
				all = append(all, renewal{
					purchase: id, line: l.ID, sold: seat.Sold, seat: seat.label(), ticketType: seat.ticketType(),
				})
			}
		}
	}
	return all, nil
}
