package sale

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// Part is what a purchase has in one event: a hold, and later the order of that id.
type Part struct {
	Event string `json:"event"`
	Hold  string `json:"hold"`
}

// own returns the tickets of a part. Their names begin with its order.
func (p *Part) own(tickets []string) (own []string) {
	for _, name := range tickets {
		if strings.HasPrefix(name, p.Hold+"-") {
			own = append(own, name)
		}
	}
	return own
}

// Parts returns all parts of a purchase.
func (p *Purchase) Parts() (parts []Part) {
	for _, r := range p.reservations() {
		parts = append(parts, r.parts...)
	}
	return append(parts, p.Reissued...)
}

// chosenParts returns the parts with the places that were chosen: all except extras.
func (p *Purchase) chosenParts() []Part {
	events := p.SeasonEvents()
	isExtra := func(part Part) bool { return !slices.Contains(events, part.Event) }
	return append(p.reservations()[0].parts, slices.DeleteFunc(slices.Clone(p.Reissued), isExtra)...)
}

// IsReissued reports whether an order has tickets of the purchase under new codes. Such tickets were not passed on.
func (p *Purchase) IsReissued(event, order string) bool {
	return slices.Contains(p.Reissued, Part{event, order})
}

// numberOf returns the part of a ticket's name that stays the same when the ticket moves to another order.
func numberOf(ticket string) string { return ticket[strings.LastIndexByte(ticket, '-')+1:] }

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

// SeasonEvents returns the keys of the events of a season, or of the only one that was chosen.
func (p *Purchase) SeasonEvents() (keys []string) {
	for _, part := range p.reservations()[0].parts {
		keys = append(keys, part.Event)
	}
	return keys
}

// reservation is what is extended, paid and given back in one step: a hold, or those of a season.
type reservation struct {
	group, hold string // of a season; "" = it is a hold of its own
	parts       []Part
}

// reservations returns a purchase's reservations: the chosen places first, then the extras.
func (p *Purchase) reservations() []reservation {
	chosen := reservation{parts: append([]Part{{p.Event, p.Hold}}, p.Season.Others...)}
	if p.IsSeason() {
		chosen.group, _, _ = strings.Cut(p.Event, ":")
		chosen.hold = p.Season.Hold
	}
	all := []reservation{chosen}
	for i := range p.Extras {
		if e := &p.Extras[i]; e.Hold != "" {
			all = append(all, reservation{parts: []Part{{e.Event, e.Hold}}})
		}
	}
	return all
}

// extend keeps the places for a time from now, and returns its end. Unless it is overriding, it uses up one of the
// extensions that the event allows.
func (r *reservation) extend(
	ctx context.Context, core *client.Client, seconds int, isOverriding bool, options ...client.Option,
) (*time.Time, error) {
	extendGroup, extendOne := core.ExtendGroup, core.Extend
	if isOverriding {
		extendGroup, extendOne = core.ExtendGroupOverriding, core.ExtendOverriding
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

func (r *reservation) confirm(
	ctx context.Context, core *client.Client, reference string, key client.Option,
) (err error) {
	request := client.ConfirmRequest{Hold: r.hold, Reference: reference, IfExpired: "retake"}
	if r.group != "" {
		_, err = core.ConfirmGroup(ctx, r.group, request, key)
		return err
	}
	request.Hold = r.parts[0].Hold
	_, err = core.Confirm(ctx, r.parts[0].Event, request, key)
	return err
}

// giveBack gives the places back for good, and reports whether they had been sold.
func (r *reservation) giveBack(ctx context.Context, core *client.Client) (wasSold bool, err error) {
	if r.group != "" {
		err = core.ReleaseGroup(ctx, r.group, r.hold)
	} else {
		err = core.Release(ctx, r.parts[0].Event, r.parts[0].Hold)
	}
	switch client.CodeOf(err) {
	case client.CodeHoldConfirmed:
	case client.CodeUnknownHold: // the core forgets after a day which events a hold had
		if r.group == "" {
			return false, nil
		}
	default:
		if refused(err) { // it has ended
			err = nil
		}
		return false, err
	}
	for _, p := range r.parts {
		if _, err := core.CancelOrder(ctx, p.Event, p.Hold); err != nil && !refused(err) {
			return false, err
		}
	}
	return true, nil
}

// about returns what the provider keeps with the payment. Parts are written as "event hold", one after the other.
func (p *Purchase) about(shop string) pay.About {
	a := pay.About{Shop: shop, Purchase: p.ID, Event: p.Event, Hold: p.Hold, Gifts: p.writeGiftShares()}
	if p.IsSeason() {
		a.Season = p.Season.Hold + writeParts(p.Season.Others)
	}
	for _, r := range p.reservations()[1:] {
		a.Extras += writeParts(r.parts)
	}
	a.Extras = strings.TrimSpace(a.Extras)
	return a
}

func writeParts(parts []Part) (text string) {
	for _, p := range parts {
		text += " " + p.Event + " " + p.Hold
	}
	return text
}

func readParts(text string) (parts []Part) {
	for part := range slices.Chunk(strings.Fields(text), 2) {
		parts = append(parts, Part{part[0], part[len(part)-1]})
	}
	return parts
}

// extrasOf parses the extras that about wrote.
func extrasOf(a *pay.About) (extras []Extra) {
	for _, p := range readParts(a.Extras) {
		extras = append(extras, Extra{Event: p.Event, Hold: p.Hold})
	}
	return extras
}

func seasonOf(a *pay.About) Season {
	hold, others, _ := strings.Cut(a.Season, " ")
	return Season{Hold: hold, Others: readParts(others)}
}
