package planner

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// Progress is what a date of a change waits for.
type Progress struct {
	Carts  int
	Until  *time.Time      // when the last cart ends
	Offers []notices.Offer // of the waiting list
	// Reseated are sold seats, and the seats that their buyers would get. More are not listed.
	Reseated []client.Reseated
	More     int
	Digest   string // of all new seats, for [Decision]
}

// SeatField returns the name under which a user chooses another seat for a sold seat of a date.
func SeatField(event, sold string) string { return "seat:" + event + " " + sold }

// maxListed is how many new seats of a date can be changed by hand.
const maxListed = 200

// Progress finds the holds that a date waits for, and tries the move if there are none. A refusal lists nothing: the
// next step names it, and resumes the sale.
func (p *Planner) Progress(ctx context.Context, c *Change, d *Date) (now Progress, err error) {
	line, err := p.Notify.ReadLine(ctx, d.Event)
	if err != nil {
		return now, err
	}
	now.Offers = line.Offers
	for hold, err := range p.Cluster.AllHolds(ctx, d.Event, client.ListQuery{}) {
		if err != nil {
			return now, err
		}
		if slices.ContainsFunc(now.Offers, func(o notices.Offer) bool { return o.Purchase == hold.Buyer }) {
			continue
		}
		now.Carts++
		if hold.ExpiresAt != nil && (now.Until == nil || hold.ExpiresAt.After(*now.Until)) {
			now.Until = hold.ExpiresAt
		}
	}
	if now.Carts+len(now.Offers) == 0 {
		tried, _, _ := p.tryMove(ctx, d.Event, c.request(d))
		now.Digest, now.More = digestOf(tried), max(0, len(tried)-maxListed)
		now.Reseated = tried[:len(tried)-now.More]
	}
	return now, nil
}

// newSeats returns the typed seats as the new chart spells them, by the old seats.
func (p *Planner) newSeats(
	ctx context.Context, c *Change, d *Date, tried []client.Reseated, typed map[string]string,
) (map[string]string, error) {
	drawing, err := catalog.ReadDrawing(ctx, p.core, c.Chart)
	if err != nil {
		return nil, err
	}
	labels := drawing.Labels()
	names, known, places := chart.NewNames(labels), setOf(labels), map[string]string{}
	for _, r := range tried[:min(len(tried), maxListed)] {
		field := SeatField(d.Event, r.From)
		seat := names.Spell(typed[field])
		if !known[seat] || slices.Contains(c.Block.Seats, seat) {
			return nil, i18n.NewText("The seating plan has no seat “%s”.", seat).At(field)
		}
		places[r.From] = seat
	}
	return places, nil
}
