package moving

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// checkPlaces fails a new order whose places are not free, or belong to offered tickets. Otherwise its standing places
// count as taken.
func (p *portion) checkPlaces(ctx context.Context, it *item) error {
	standing := map[string]int64{}
	for _, place := range it.Order.Places {
		for evening, event := range place.Events {
			free, err := p.freeAt(ctx, event)
			if err != nil {
				return err
			}
			s, area, when := spotOf(place), areaAt(event, place.Area), p.Performances[event].When
			if s.area != "" {
				standing[area]++
			}
			spare, hasOffer := p.spare[event][s.label()]
			switch row := place.Rows[evening]; {
			case s.area == "" && free[s] == 0:
				p.fail(it, row, i18n.NewText("Seat %s is sold, reserved or in a cart here (%s).", s.label(), when))
			case p.Standing[area]+standing[area] > free[s]:
				p.fail(it, row, i18n.NewText("The area %s has too few free places (%s).", s.label(), when))
			case hasOffer && (s.area == "" || p.Standing[area]+standing[area] > spare):
				p.fail(it, row, offeredError(s, when))
			}
		}
	}
	if it.State == New {
		for area, count := range standing {
			p.Standing[area] += count
		}
	}
	return nil
}

// offeredError returns why an order cannot have a place for which a ticket is on offer.
func offeredError(s spot, when string) error {
	if s.area != "" {
		return i18n.NewText("The area %s has tickets that are offered for resale (%s), and this order could take one of "+
			"their places. Have these offers withdrawn first.", s.label(), when)
	}
	return i18n.NewText("Seat %s is sold here, and its ticket is offered for resale (%s). It still belongs to its seller.",
		s.label(), when)
}

// freeAt returns how many places of each seat, area and table are free at an event, in any allotment. A cancelled or
// deleted event has none. The places of offered tickets are among them, so it also reads the event's entry in p.spare.
func (p *portion) freeAt(ctx context.Context, event string) (map[spot]int64, error) {
	const allotmentsAtOnce = 16
	if free := p.free[event]; free != nil {
		return free, nil
	}

	e, err := p.Catalog.Event(ctx, event, client.Strong())
	if err != nil && client.CodeOf(err) != client.CodeUnknownEvent {
		return nil, err
	}
	if err != nil || e.IsCancelled() {
		p.free[event] = map[spot]int64{}
		return p.free[event], nil
	}

	list, err := p.Catalog.Core.Allotments(ctx, event)
	if err != nil {
		return nil, err
	}
	names, free := []string{"open"}, map[spot]int64{}
	for _, a := range list.Allotments {
		if a.Free > 0 {
			names = append(names, a.Allotment)
		}
	}
	for some := range slices.Chunk(names, allotmentsAtOnce) {
		vacancies, err := p.Catalog.Vacancies(ctx, e, client.Strong(), client.TakingFrom(some...))
		if err != nil {
			return nil, err
		}
		addVacancies(free, vacancies)
	}
	if p.spare[event], err = p.Sale.SparePlaces(ctx, event); err != nil {
		return nil, err
	}
	p.free[event] = free
	return free, nil
}

func addVacancies(free map[spot]int64, v *catalog.Vacancies) {
	for _, s := range v.Seats {
		free[spot{seat: s.Label}] = 1
	}
	for _, t := range v.Tables {
		free[spot{table: t.Table}] = 1
	}
	for _, a := range v.Areas {
		free[spot{area: a.Area}] += a.Free
	}
}
