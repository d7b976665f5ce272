package sale

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file maps the lines of a purchase to holds and orders in the core, and has the calls that extend, sell and
// release them. A line has one part, or one for each event of a subscription (a season). When its tickets get new
// barcodes ("new codes"), they move to further orders, which count as parts, too. A ticket's name is its order's ID, a
// dash and its number.

// Part is what a purchase has in one event: a hold, and later the order of that id.
type Part struct {
	Event string `json:"event"`
	Hold  string `json:"hold"`
}

// own returns those of some tickets that belong to the part's order.
func (p *Part) own(tickets []string) (own []string) {
	for _, name := range tickets {
		if strings.HasPrefix(name, p.Hold+"-") {
			own = append(own, name)
		}
	}
	return own
}

// NewOrder is an order to which tickets of a line have moved for new codes.
type NewOrder struct {
	Part
	Line string `json:"line,omitempty"` // "" = the first line of its event, as in release 0.3.0
}

// Parts returns the holds of a line.
func (l *Line) Parts() []Part { return append([]Part{{l.Event, l.Hold}}, l.Season.Others...) }

// PartsOf returns the holds or orders of a line, and then the orders that have its tickets under new codes.
func (p *Purchase) PartsOf(l *Line) []Part {
	parts := l.Parts()
	for _, o := range p.Reissued {
		hasEvent := func(l *Line) bool { return slices.Contains(l.Events(), o.Event) }
		// Release 0.3.0 named no line, and meant the first line of the order's event.
		if o.Line == l.ID || (o.Line == "" && slices.IndexFunc(p.Lines, hasEvent) == slices.Index(p.Lines, l)) {
			parts = append(parts, o.Part)
		}
	}
	return parts
}

// Parts returns all parts of a purchase.
func (p *Purchase) Parts() []Part { return p.partsIf(func(*Line) bool { return true }) }

// partsIf returns the parts of some lines.
func (p *Purchase) partsIf(counts func(*Line) bool) (parts []Part) {
	for _, l := range p.Lines {
		if counts(l) {
			parts = append(parts, p.PartsOf(l)...)
		}
	}
	return parts
}

// LineOf returns the line that has a ticket, or nil.
func (p *Purchase) LineOf(ticket string) *Line {
	for _, l := range p.Lines {
		if slices.ContainsFunc(p.PartsOf(l), func(part Part) bool { return part.own([]string{ticket}) != nil }) {
			return l
		}
	}
	return nil
}

// IsReissued reports whether an order has tickets of the purchase under new codes. Such tickets were not passed on.
func (p *Purchase) IsReissued(event, order string) bool {
	return slices.ContainsFunc(p.Reissued, func(o NewOrder) bool { return o.Part == Part{event, order} })
}

// TicketNumber returns the part of a ticket's name that stays the same when the ticket moves to another order.
func TicketNumber(ticket string) string { return ticket[strings.LastIndexByte(ticket, '-')+1:] }

// Events returns the keys of all events that a purchase is about.
func (p *Purchase) Events() (keys []string) {
	for _, part := range p.Parts() {
		keys = append(keys, part.Event)
	}
	for i := range p.Bill {
		keys = append(keys, p.Bill[i].Event)
	}

	slices.Sort(keys)
	return slices.Compact(keys)
}

// holdUnit is what is extended, paid and given back in one call: a hold, or the holds of a group.
type holdUnit struct {
	name        string // tells the unit from the purchase's other units in idempotency keys
	group, hold string // the group of events and the ID of its hold; both are "" for the hold of a single event
	parts       []Part
}

// holdUnits returns the holds of a line, in the units in which the core handles them. A new line has none, since the
// shop has not yet checked that its hold is this buyer's.
func (l *Line) holdUnits() (all []holdUnit) {
	if l.IsNew {
		return nil
	}

	if l.Season.Hold != "" {
		group, _, _ := strings.Cut(l.Event, ":") // the key of an event in a group is "group:name"
		return []holdUnit{{name: l.ID, group: group, hold: l.Season.Hold, parts: l.Parts()}}
	}

	for i, part := range l.Parts() {
		all = append(all, holdUnit{name: l.ID, parts: []Part{part}})
		if i > 0 {
			all[i].name += "/" + part.Hold
		}
	}
	return all
}

// extend keeps the places for a time from now, and returns its end. Unless it is overriding, it uses up one of the
// extensions that the event allows.
func (r *holdUnit) extend(
	ctx context.Context, core *client.Client, seconds int, isOverriding bool, options ...client.Option,
) (*time.Time, error) {
	extendGroup := core.ExtendGroup
	extendOne := core.Extend
	if isOverriding {
		extendGroup = core.ExtendGroupOverriding
		extendOne = core.ExtendOverriding
	}

	if r.group != "" {
		h, err := extendGroup(ctx, r.group, r.hold, seconds, options...)
		if err != nil {
			return nil, err
		}
		return h.ExpiresAt, nil
	}

	h, err := extendOne(ctx, r.parts[0].Event, r.parts[0].Hold, seconds, options...)
	if err != nil {
		return nil, err
	}
	return h.ExpiresAt, nil
}

// confirm sells the places of a line of a purchase. metadata has the purchase's record, or is nil.
func (l *Line) confirm(ctx context.Context, core *client.Client, p *Purchase, metadata client.Metadata) (err error) {
	var refusal error
	for _, r := range l.holdUnits() {
		key := fmt.Sprintf("%s/confirm/%d/%s", p.ID, p.round, r.name)
		request := client.ConfirmRequest{Hold: r.hold, Reference: p.ID, IfExpired: "retake"}
		if metadata != nil {
			// An idempotency key belongs to one body, and the record may change between two tries.
			key = fmt.Sprintf("%s/%.8x", key, sha256.Sum256([]byte(record.Text(metadata))))
			request.Metadata = &metadata
		}
		if l.NoFee {
			request.OrderFees = new(false)
		}

		if r.group != "" {
			_, err = core.ConfirmGroup(ctx, r.group, request, client.WithKey(key))
		} else {
			request.Hold = r.parts[0].Hold
			err = p.confirmOwn(ctx, core, r.parts[0], request, key)
		}
		// After a recovery, the buyer may already have tickets for the line's other events. So those are still
		// confirmed, and the refusal is returned at the end.
		if IsRefusal(err) && p.mayHaveTickets() {
			refusal = err
		} else if err != nil {
			return err
		}
	}
	return refusal
}

// confirmOwn sells a hold that belongs to no group.
//
// Staff may exceed the limits per buyer when they hold places. But if their hold has expired, the core takes the places
// again and does apply those limits. So after that refusal, a purchase by staff tries once more with an override. If
// the shop's API key may not override, the first refusal stands. Each of the two calls has an idempotency key of its
// own, so a repeated step gets the same answers again.
func (p *Purchase) confirmOwn(
	ctx context.Context, core *client.Client, part Part, request client.ConfirmRequest, key string,
) error {
	firstErr := p.confirmPart(ctx, core, part, request, client.WithKey(key))
	if !p.Request.ByStaff || client.CodeOf(firstErr) != client.CodeBuyerLimit {
		return firstErr
	}

	request.Override = true
	err := p.confirmPart(ctx, core, part, request, client.WithKey(key+"/override"))
	if client.CodeOf(err) == client.CodeNotAllowed {
		return firstErr
	}
	return err
}

// confirmPart sells one hold. If that is the whole sale, it keeps the order for the step Settle, since a read of it
// would cost the cluster another log entry. [Sale.Follow] notices a later change, as it does after a read.
func (p *Purchase) confirmPart(
	ctx context.Context, core *client.Client, part Part, request client.ConfirmRequest, key client.Option,
) error {
	var answer client.Meta
	order, err := core.Confirm(ctx, part.Event, request, key, client.WithMeta(&answer))
	if err != nil {
		return err
	}

	// Dropped has the places that were removed from the cart but are still held. The kept order must be current: a
	// replayed answer shows the order as it was at the first try, and the order may have changed since.
	isWholeSale := len(p.Parts()) == 1 && len(p.Lines[0].Season.Dropped) == 0
	if isWholeSale && !answer.Replayed && !p.mayHaveTickets() {
		p.justSold = order
	}
	return nil
}

// giveBack gives the places of a line back for good, and reports whether some had been sold.
func (l *Line) giveBack(ctx context.Context, core *client.Client) (wasSold bool, _ error) {
	for _, r := range l.holdUnits() {
		was, err := r.giveBack(ctx, core)
		if err != nil {
			return false, err
		}
		wasSold = wasSold || was
	}
	return wasSold, nil
}

// giveBack gives the places back for good, and reports whether they had been sold.
func (r *holdUnit) giveBack(ctx context.Context, core *client.Client) (wasSold bool, err error) {
	// The release comes first. Once it has succeeded, no confirm that is still on its way can sell the places.
	if r.group != "" {
		err = core.ReleaseGroup(ctx, r.group, r.hold)
	} else {
		err = core.Release(ctx, r.parts[0].Event, r.parts[0].Hold)
	}

	switch client.CodeOf(err) {
	case client.CodeHoldConfirmed: // its orders are cancelled below
	case client.CodeUnknownHold: // the core forgets after a day which events a group's hold had, so it may be sold
		if r.group == "" {
			return false, nil
		}
	default:
		if IsRefusal(err) { // the hold has ended already
			return false, nil
		}
		return false, err
	}

	for _, p := range r.parts {
		if _, err := core.CancelOrder(ctx, p.Event, p.Hold); err != nil && !IsRefusal(err) {
			return false, err
		}
	}
	return true, nil
}
