package history

import "slices"

// Terms are the conditions of an event with partners, waiting rooms and live prices. Its chart must have categories.
// Later changes of prices and categories are operations.
type Terms struct {
	Accounts []string `json:"accounts"` // of the partners
	// Settled says that the history has each account's whole list of orders, and each partner's whole feed.
	Settled bool `json:"settled"`

	// Rooms names the rooms that ask for a pass. Their numbers begin with GeneralRoom.
	Rooms      []string    `json:"rooms"`
	Allotments []Allotment `json:"allotments"`
	// RoomLimits are the places that each of Rooms allows a buyer; 0 or missing = no limit.
	RoomLimits []uint32 `json:"room_limits,omitempty"`

	// FeatureLevel is the cluster's level before the first sale; 0 = unknown. It may have risen since.
	FeatureLevel int `json:"feature_level,omitempty"`

	Prices       []int64 `json:"prices"` // at the beginning, by category
	FeePerOrder  int64   `json:"fee_per_order"`
	FeePerTicket int64   `json:"fee_per_ticket"`
}

// GeneralRoom is the number of the room that guards the open and the released places.
const GeneralRoom = 1

// LimitOf returns the places that a room allows a buyer; 0 = no limit.
func (t *Terms) LimitOf(room uint32) uint32 {
	if room < GeneralRoom || int(room-GeneralRoom) >= len(t.RoomLimits) {
		return 0
	}
	return t.RoomLimits[room-GeneralRoom]
}

// Allotment is a set of seats with its guard.
type Allotment struct {
	Name     string   `json:"name"`
	Seats    []uint32 `json:"seats"`
	Room     uint32   `json:"room"`     // 0 = it needs no pass
	Released uint64   `json:"released"` // the revision of its release; 0 = never
}

// Fare is the category and the price of one place.
type Fare struct {
	Category uint32 // number in Chart.Categories, or NoCategory
	Price    int64
}

// NoCategory stands for a category that the chart does not have.
const NoCategory = ^uint32(0)

// Total returns the total of a hold or order whose seats have these fares.
func (t *Terms) Total(fares []Fare) int64 {
	if len(fares) == 0 {
		return 0
	}
	total := t.FeePerOrder
	for _, f := range fares {
		total += f.Price + t.FeePerTicket
	}
	return total
}

// fit reports whether the terms name only seats and categories of a chart.
func (t *Terms) fit(c *Chart) bool {
	allBelow := func(numbers []uint32, limit int) bool { return len(numbers) == 0 || int(slices.Max(numbers)) < limit }
	return len(t.Prices) == len(c.Categories) && len(c.CategoryOf) == len(c.Seats) &&
		allBelow(c.CategoryOf, len(c.Categories)) &&
		!slices.ContainsFunc(t.Allotments, func(a Allotment) bool { return !allBelow(a.Seats, len(c.Seats)) })
}
