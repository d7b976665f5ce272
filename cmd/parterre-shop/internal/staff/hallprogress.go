package staff

import (
	"slices"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
	"github.com/parterre/parterre/httpapi/client"
)

// hallProgress shows what the dates of a change wait for.
type hallProgress struct {
	Dates    []*waitingDate
	HasSeats bool // new seats are listed, so the page waits for the user
}

// waitingDate is a date of a change as it is now.
type waitingDate struct {
	*movingDate
	Carts  int
	Until  *time.Time     // when the last cart ends
	Offers []notify.Offer // of the waiting list
	Seats  []newSeat
	More   int // new seats that are not listed
	Digest string
}

// newSeat is a sold seat, and the seat that its buyer would get.
type newSeat struct{ Field, From, To, ToName string }

// mostListed is how many new seats of a date can be changed by hand.
const mostListed = 200

func newSeatField(event, from string) string { return "seat:" + event + " " + from }

func (v *Visit) showHallChange(c *hallChange) error {
	p := &hallProgress{}
	for _, d := range c.Dates {
		if !v.isFor(d.Event) {
			continue
		}
		date := &waitingDate{movingDate: d}
		if p.Dates = append(p.Dates, date); d.IsOver {
			continue
		}
		if err := v.readCarts(date); err != nil {
			return err
		}
		if date.Carts+len(date.Offers) == 0 {
			if err := v.listNewSeats(c, date); err != nil {
				return err
			}
		}
		p.HasSeats = p.HasSeats || len(date.Seats) > 0
	}
	return v.Show("hall-change", "The hall is being changed", p)
}

// readCarts finds the holds that a date waits for.
func (v *Visit) readCarts(date *waitingDate) error {
	line, err := v.Notify.ReadLine(v.R.Context(), date.Event)
	if err != nil {
		return err
	}
	date.Offers = line.Offers
	for hold, err := range v.Cluster.AllHolds(v.R.Context(), date.Event, client.ListQuery{}) {
		if err != nil {
			return err
		}
		if slices.ContainsFunc(date.Offers, func(o notify.Offer) bool { return o.Purchase == hold.Buyer }) {
			continue
		}
		if date.Carts++; hold.ExpiresAt != nil && (date.Until == nil || hold.ExpiresAt.After(*date.Until)) {
			date.Until = hold.ExpiresAt
		}
	}
	return nil
}

// listNewSeats tries the move. A refusal lists nothing: the next step names it, and resumes the sale.
func (v *Visit) listNewSeats(c *hallChange, date *waitingDate) error {
	tried, _ := v.tryMove(date.Event, c.request(date.movingDate))
	if len(tried) == 0 {
		return nil
	}
	old, err := v.Catalog.Event(v.R.Context(), date.Event, client.Strong())
	if err != nil {
		return err
	}
	hall, err := v.namedHall(c.Chart)
	if err != nil {
		return err
	}
	date.Digest, date.More = digestOf(tried), max(0, len(tried)-mostListed)
	for _, r := range tried[:len(tried)-date.More] {
		date.Seats = append(date.Seats, newSeat{
			newSeatField(date.Event, r.From), old.PlaceName(v.Words, r.From, false).String(), r.To,
			hall.PlaceName(v.Words, r.To, false).String(),
		})
	}
	return nil
}

// namedHall returns the names of a chart.
func (v *Visit) namedHall(name string) (*catalog.Event, error) {
	return v.Catalog.WithChart(v.R.Context(), &catalog.Event{Event: client.Event{Chart: name}})
}

// readNewSeats reads the new seats of the form, by the old ones.
func (v *Visit) readNewSeats(c *hallChange, d *movingDate, tried []client.Reseated) (map[string]string, error) {
	drawing, err := v.drawingOf(c.Chart)
	if err != nil {
		return nil, err
	}
	labels := drawing.Labels()
	names, known, places := chart.NewNames(labels), setOf(labels), map[string]string{}
	for _, r := range tried[:min(len(tried), mostListed)] {
		field := newSeatField(d.Event, r.From)
		seat := names.Spell(v.text(field))
		if !known[seat] || slices.Contains(c.Block.Seats, seat) {
			return nil, invalidAt(field, "The hall has no seat “%s”.", seat)
		}
		places[r.From] = seat
	}
	return places, nil
}
