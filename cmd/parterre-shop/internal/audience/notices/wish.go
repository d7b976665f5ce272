package notices

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// Wish is what a person in line has asked for. Unless it says more, that is ordinary seats, side by side.
type Wish struct {
	Quantity    int
	Category    string // "" = any
	Wheelchairs int    // how many of the places are wheelchair places
	Accepts     catalog.Traits
	isRanked    bool // it is of a ballot's entry
}

// wishColumns are the columns of the subscriber s that Wish.fields reads.
const wishColumns = `s.quantity, s.category, s.wheelchairs, s.accepts`

func (w *Wish) fields() []any { return []any{&w.Quantity, &w.Category, &w.Wheelchairs, &w.Accepts} }

// Option is a trait that a person can accept. Name is its field in the form, and a part of its text's key.
type Option struct {
	Name  string
	Trait catalog.Traits
}

var options = []Option{
	{"apart", catalog.Apart},
	{"restricted", catalog.Restricted},
	{"standing", catalog.Standing},
	{"companion", catalog.Companion},
}

// OptionsOf returns the options among some traits.
func OptionsOf(t catalog.Traits) []Option {
	return slices.DeleteFunc(slices.Clone(options), func(o Option) bool { return !t.Has(o.Trait) })
}

// Options returns what the person has accepted.
func (w Wish) Options() []Option { return OptionsOf(w.Accepts) }

// at returns the wish with all that it implies at an event. A category without ordinary seats asks for its places.
func (w Wish) at(e *catalog.Event) Wish {
	if has := e.TraitsIn(w.Category); !has.Has(catalog.Ordinary) {
		w.Accepts |= catalog.Restricted | catalog.Standing
		if has.Has(catalog.Wheelchair) && !has.Has(catalog.Restricted|catalog.Standing) {
			w.Wheelchairs = max(w.Wheelchairs, 1)
		}
	}
	return w
}

// allows reports whether places with some traits are what the person has asked for.
func (w Wish) allows(t catalog.Traits) bool {
	if w.Wheelchairs > 0 {
		t &^= catalog.Wheelchair | catalog.Companion
	}
	return t&^(w.Accepts|catalog.Ordinary) == 0
}

func (w Wish) takesSeat(s catalog.Seat) bool {
	return (w.Category == "" || s.Category == w.Category) && w.allows(s.Traits)
}

func (w Wish) takesArea(e *catalog.Event, area string) bool {
	isIt := func(p catalog.Part) bool { return p.Key == area && p.Category == w.Category }
	return w.Wheelchairs == 0 && w.allows(catalog.Standing) && (w.Category == "" || slices.ContainsFunc(e.Areas, isIt))
}

// choose returns the free places that fulfil a wish, or an empty selection: seats side by side, or else standing
// places, or else seats apart. The core's own choice would fall back on places that nobody has asked for.
func (w Wish) choose(e *catalog.Event, free *catalog.Vacancies) (chosen client.Selection) {
	w = w.at(e)
	suitable, ticketType := w.suitable(free.Seats), e.UsualType(false)
	seats := w.together(suitable)
	if seats == nil {
		for _, a := range free.Areas {
			if a.Free >= int64(w.Quantity) && w.takesArea(e, a.Area) {
				return client.Selection{Areas: []client.AreaQuantity{{Area: a.Area, Quantity: w.Quantity, Type: ticketType}}}
			}
		}
	}
	if seats == nil && w.allows(catalog.Apart) {
		seats = w.apart(suitable)
	}
	for _, s := range seats {
		chosen.Tickets = append(chosen.Tickets, client.SeatTicket{Seat: s.Label, Type: ticketType})
	}
	return chosen
}

// suitable returns the free seats that may be among those of a wish. A companion seat stays with its wheelchair place
// while that place is free.
func (w Wish) suitable(free []catalog.Seat) (seats []catalog.Seat) {
	for i, s := range free {
		isNeeded := w.Wheelchairs == 0 && s.Traits.Has(catalog.Companion) &&
			isBesideWheelchair(s, free[max(0, i-1):min(i+2, len(free))])
		if w.takesSeat(s) && !isNeeded {
			seats = append(seats, s)
		}
	}
	return seats
}

func isBesideWheelchair(s catalog.Seat, others []catalog.Seat) bool {
	return slices.ContainsFunc(others, func(o catalog.Seat) bool {
		return o.Traits.Has(catalog.Wheelchair) && (o.Position == s.Position-1 || o.Position == s.Position+1)
	})
}

func count(seats []catalog.Seat, t catalog.Traits) (n int) {
	for i := range seats {
		if seats[i].Traits.Has(t) {
			n++
		}
	}
	return n
}

// together returns the best neighbours among some seats, or nil. They come from an end of the shortest run of free
// seats, so that the next parties can sit together, too. An entry gets the best end that leaves no single seat.
func (w Wish) together(seats []catalog.Seat) (best []catalog.Seat) {
	var least []int
	for len(seats) > 0 {
		length := 1
		for length < len(seats) && seats[length].Position == seats[0].Position+length {
			length++
		}
		for at := 0; at+w.Quantity <= length; at++ {
			block := seats[at : at+w.Quantity]
			companions := count(block, catalog.Companion)
			if count(block, catalog.Wheelchair) != w.Wheelchairs ||
				companions > w.Wheelchairs && !w.Accepts.Has(catalog.Companion) {
				continue
			}
			if w.Wheelchairs > 0 {
				companions = -companions
			}
			cost := []int{
				count(block, catalog.Restricted), companions, min(at, length-at-w.Quantity), length, block[w.Quantity/2].Rank,
			}
			if w.isRanked {
				cost[3] = store.Bit(length == w.Quantity+1)
			}
			if best == nil || slices.Compare(cost, least) < 0 {
				best, least = block, cost
			}
		}
		seats = seats[length:]
	}
	return best
}

// apart returns the best of some seats wherever they are, or nil if there are too few.
func (w Wish) apart(seats []catalog.Seat) (chosen []catalog.Seat) {
	seats = slices.SortedStableFunc(slices.Values(seats), func(a, b catalog.Seat) int {
		return cmp.Or(cmp.Compare(a.Traits&catalog.Restricted, b.Traits&catalog.Restricted), cmp.Compare(a.Rank, b.Rank))
	})
	fill := func(upTo int, suits func(catalog.Seat) bool) {
		for _, s := range seats {
			if len(chosen) < upTo && suits(s) && !slices.Contains(chosen, s) {
				chosen = append(chosen, s)
			}
		}
	}
	fill(w.Wheelchairs, func(s catalog.Seat) bool { return s.Traits.Has(catalog.Wheelchair) })
	if len(chosen) < w.Wheelchairs {
		return nil
	}
	fill(w.Quantity, func(s catalog.Seat) bool { return !s.Traits.Has(catalog.Wheelchair) && isBesideWheelchair(s, chosen) })
	fill(w.Quantity, func(s catalog.Seat) bool {
		return !s.Traits.Has(catalog.Wheelchair) && (!s.Traits.Has(catalog.Companion) || w.Wheelchairs == 0)
	})
	if len(chosen) < w.Quantity {
		return nil
	}
	return chosen
}

// take removes chosen places from the free ones.
func take(free *catalog.Vacancies, chosen client.Selection) {
	free.Seats = slices.DeleteFunc(free.Seats, func(s catalog.Seat) bool {
		return slices.ContainsFunc(chosen.Tickets, func(t client.SeatTicket) bool { return t.Seat == s.Label })
	})
	for i := range free.Areas {
		if a := &free.Areas[i]; len(chosen.Areas) > 0 && chosen.Areas[0].Area == a.Area {
			a.Free -= int64(chosen.Areas[0].Quantity)
		}
	}
}
