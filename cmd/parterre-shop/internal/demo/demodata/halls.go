package demodata

import (
	"cmp"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/venue"
)

// The category and the area of a hall without seats.
const (
	standing = "standing"
	floor    = "floor"
)

// halls returns the charts by their names.
func (s *Season) halls() (map[string]*chart.Document, error) {
	theatre, err := venue.Make(venue.Options{Kind: venue.Theatre, Seats: s.Seats, Seed: 1})
	stadium, stadiumErr := venue.Make(venue.Options{Kind: venue.Stadium, Seats: 3000, Seed: 1})
	if err = cmp.Or(err, stadiumErr); err != nil {
		return nil, err
	}
	theatre.Name, stadium.Name = playhouse.Name, harbour.Name
	for i := range theatre.Tables { // they are nearest to the stage, but the best seats face it
		theatre.Tables[i].Rank = new(uint32(s.Seats))
	}
	plain := strings.NewReplacer("First", "Category 1", "Second", "Category 2", "Third", "Category 3")
	for i := range theatre.Categories { // "First" may be taken for a row or a floor
		theatre.Categories[i].Name = plain.Replace(theatre.Categories[i].Name)
	}
	halls := map[string]*chart.Document{
		"theatre": theatre, "stadium": stadium, "small-hall": studio(),
		"cellar": ground(cellar.Name, "Admission", 250), "meadow": ground(meadow.Name, "Festival pass", 4000),
		"camping": ground("Camping", "Pitch for a tent", 600), "donation": ground("Donation", "Donation", 1_000_000),
		"gifts": ground("Gift card", "Gift card", 1_000_000),
		"car-park": {
			Name:       "Car park",
			Categories: []chart.Category{{Key: "P", Name: "Car park"}},
			Areas:      []chart.Area{{Key: "Level 1", Name: "Level 1", Category: "P", Capacity: 80}},
		},
		"stall": {
			Name:       "Foyer",
			Categories: []chart.Category{{Key: "P", Name: "Programme"}, {Key: "S", Name: "T-shirt"}},
			Areas: []chart.Area{
				{Key: "programme", Name: "Programme", Category: "P", Capacity: 300},
				{Key: "shirt-s", Name: "T-shirt, small", Category: "S", Capacity: 20},
				{Key: "shirt-m", Name: "T-shirt, medium", Category: "S", Capacity: 30},
				{Key: "shirt-l", Name: "T-shirt, large", Category: "S", Capacity: 3},
			},
		},
	}
	for _, hall := range halls {
		translate(hall)
	}
	return halls, nil
}

// ground returns a hall with one area.
func ground(hall, area string, places int64) *chart.Document {
	return &chart.Document{
		Name: hall, FocalPoint: &chart.Point{Y: -3}, Categories: []chart.Category{{Key: standing, Name: area}},
		Areas: []chart.Area{{Key: floor, Name: area, Category: standing, Capacity: places, X: -10, Width: 20, Height: 8}},
	}
}

// studio returns a hall of eight rows.
func studio() *chart.Document {
	const seats = 14
	section := chart.Section{Category: "1"}
	for i, row := range "ABCDEFGH" {
		run := &chart.Run{Count: seats, First: 1, X: -(seats - 1) / 2.0, Y: 1.2 * float64(i), DX: 1}
		section.Rows = append(section.Rows, chart.Row{Key: string(row), Seats: chart.Seats{Run: run}})
	}
	return &chart.Document{
		Name: smallHall.Name, FocalPoint: &chart.Point{Y: -3}, Categories: []chart.Category{{Key: "1", Name: "Seats"}},
		Sections: []chart.Section{section},
	}
}
