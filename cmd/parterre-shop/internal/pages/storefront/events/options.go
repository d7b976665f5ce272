package events

import (
	"cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// option is a line of the list in which a buyer says where the places are to be.
type option struct {
	Value, Text string
	IsDisabled  bool
}

// Options returns the categories that have free places, and all areas.
func (p *eventPage) Options(w *i18n.Words) (all []option) {
	withPrice := func(name, category string) string {
		return name + " · " + w.Money(p.PriceWithFees(p.Usual, category), p.Currency)
	}
	if len(p.Sections) > 0 {
		all = append(all, option{Text: w.T("anywhere")})
		for _, c := range p.Categories {
			if p.Left.Has(c.Key) {
				all = append(all, option{Value: "category:" + c.Key, Text: withPrice(cmp.Or(c.Name, c.Key), c.Key)})
			}
		}
		if p.HasWheelchair && p.Season == nil {
			all = append(all, option{Value: "wheelchair", Text: w.T("wheelchair")})
		}
	}
	for _, a := range p.Areas {
		name := cmp.Or(a.Name, a.Key)
		if len(p.Sections) > 0 {
			name = w.T("standing", name)
		}
		isGone := !p.Left.IsEmpty() && !p.Left.Has(a.Category)
		all = append(all, option{"area:" + a.Key, withPrice(name, a.Category), isGone})
	}
	return all
}
