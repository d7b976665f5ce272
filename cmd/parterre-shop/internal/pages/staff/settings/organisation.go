package settings

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

const (
	organisationPath = "/staff/organisation"
	maxName          = 70
	maxContactBytes  = 1000
)

// SellerLines returns the seller's address.
func (p *housePage) SellerLines() []string { return p.Seller.Letter(p.Seller.Country) }

func showOrganisation(v *frame.Visit, p *housePage) error {
	frame.WarnOfCharacters(v, v.Shop, v.Seller())
	frame.WarnOfVATNumber(v, &p.Seller)
	return v.Show("organisation", "Organisation", p)
}

func saveOrganisation(v *frame.Visit, p *housePage) error {
	values := shopsettings.Values{shopsettings.Name: strings.Join(strings.Fields(typed.Name(v.Field(shopsettings.Name))), " ")}
	// Once there is an IBAN, only a manager's page has the seller's fields.
	hasSeller := p.Seller.IBAN == "" || v.R.Form.Has("to_name")
	names := []string{shopsettings.Name}
	if hasSeller {
		names = append(names, "to_name")
	}
	for _, field := range names {
		if n := utf8.RuneCountInString(typed.Name(v.Field(field))); p.isFree(field) && (n == 0 || n > maxName) {
			return frame.InvalidAt(field, "The name must have 1 to %s characters.", maxName)
		}
	}
	zone := v.Zone()
	if p.isFree(shopsettings.Zone) {
		zone, _ = shows.ParseZone(v.Field(shopsettings.Zone))
		if zone == nil {
			return frame.InvalidAt(shopsettings.Zone, "Enter a time zone such as Europe/Zurich.")
		}
		values[shopsettings.Zone] = zone.String()
	}
	values[shopsettings.Imprint] = p.Value(shopsettings.Imprint) // its row publishes the seller
	if hasSeller {
		if err := frame.ReadSeller(v, &p.Seller, p.Seller.IBAN != ""); err != nil {
			return err
		}
	}
	err := cmp.Or(
		p.readTexts(v, values, maxContactBytes, shopsettings.Contact), p.readTexts(v, values, shopsettings.MaxTextBytes, shopsettings.Imprint))
	if err != nil {
		return err
	}

	isAsked, err := askAboutZone(v, zone)
	if err != nil {
		return err
	}
	if isAsked {
		return nil
	}

	save := func(v *frame.Visit) error { return v.House.SaveWith(v.R.Context(), v.Change, values, &p.Seller) }
	if shopsettings.ChangesPayee(&p.saved.Seller, &p.Seller) {
		err = v.Guard(frame.Manager, securitylog.Account, save)
	} else {
		err = save(v)
	}
	if p.Seller.HasWrongVATNumber() {
		return doneAt(v, organisationPath, err) // which warns
	}
	return done(v, err)
}
