package settings

import (
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/venue"
)

func showPayments(v *desk.Visit, p *housePage) error {
	if v.Sale.IsOnline() && v.Sale.Pay.IsTest() {
		v.Warning = v.T("The key is for tests: tickets are valid, but no money moves.")
	}
	p.Seller.IBAN = bank.InFours(p.Seller.IBAN)
	return v.Show("payments", "Payments", p)
}

func savePayments(v *desk.Visit, p *housePage) error {
	switch how, key := v.Field(venue.Payments), typed.Unquote(v.Field(venue.KeyField)); {
	case !p.isFree(venue.Payments), how != venue.Online && how != venue.Offline:
		return desk.ErrIncomplete
	case how == venue.Offline && key == "":
		return done(v, v.House.Save(v.R.Context(), venue.Values{venue.Payments: how}))
	default: // refunds may need a new key while payments are off
		return done(v, v.House.Connect(v.R.Context(), p.saved, key, how))
	}
}
