package frame

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/renewal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Renewals returns what a purchase's subscriber can still renew.
func (v *Visit) Renewals(p *sale.Purchase) ([]*renewal.Offer, error) {
	if !slices.ContainsFunc(p.Lines, (*sale.Line).IsSeason) {
		return nil, nil
	}
	seasons, err := v.Catalog.Seasons(v.R.Context())
	if err != nil {
		return nil, err
	}
	finder := &renewal.Finder{Sale: v.Sale, Seasons: seasons, Allotment: v.Allotment}
	return finder.OpenOffers(v.R.Context(), p)
}

// Allotment returns an event's allotment, or nil.
func (v *Visit) Allotment(ctx context.Context, e *catalog.Event, name string) (*client.Allotment, error) {
	all, err := v.Catalog.Allotments(ctx, e.Key())
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(all, func(a client.Allotment) bool { return a.Allotment == name }); at >= 0 {
		return &all[at], nil
	}
	return nil, nil
}
