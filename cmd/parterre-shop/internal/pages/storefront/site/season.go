package site

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// SeasonAt returns the season on sale whose page has a path.
func SeasonAt(v *Visit, path string) (*season.Season, error) {
	events, err := v.Catalog.OnSale(v.R.Context())
	if err != nil {
		return nil, err
	}
	if found := season.At(season.Find(events), path); found != nil {
		return found, nil
	}
	return nil, ErrNotFound
}

// NewSeason returns the purchase of a season that a form begins.
func NewSeason(v *Visit, of *season.Season) (*sale.Purchase, error) {
	p, err := NewPurchase(v, BeginPurpose, of.Events[0].Key())
	if err != nil {
		return nil, err
	}
	p.Request.Season = sale.RequestFor(of)

	rights, err := RightsAt(v, of.Events[0])
	if err != nil {
		return nil, err
	}
	if rights.GiftCard != nil {
		p.GiftCard = rights.GiftCard.ID
	}
	return p, nil
}

// TypeIn returns the given ticket type if the season has it, and else the season's first type.
func TypeIn(found *season.Season, ticketType string) string {
	if slices.Contains(found.Types, ticketType) {
		return ticketType
	}
	return found.Types[0]
}
