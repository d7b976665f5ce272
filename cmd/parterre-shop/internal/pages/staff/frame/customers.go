package frame

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// SeesCustomers reports whether the user may read and write customers' records.
func (v *Visit) SeesCustomers() bool { return v.Has(BoxOffice) && v.Covers(shows.All) }

// RecordOf returns the record of a buyer, or nil if there is none that the user may see.
func (v *Visit) RecordOf(who sale.Person) (*customers.Record, error) {
	if !v.SeesCustomers() {
		return nil, nil
	}
	return v.Customers.Of(v.R.Context(), who)
}
