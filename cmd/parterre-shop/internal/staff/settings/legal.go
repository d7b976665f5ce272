package settings

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// legalPage has the legal texts in each language, first in the user's.
type legalPage struct {
	*housePage
	Languages, Keys []string
}

// Name returns the name of a text's field.
func (*legalPage) Name(key, lang string) string { return venue.TextName(key, lang) }

// IsWritten reports whether a language has a text. Its fields are then unfolded, so that nobody forgets them.
func (p *legalPage) IsWritten(lang string) bool {
	return slices.ContainsFunc(p.Keys, func(key string) bool { return p.Value(p.Name(key, lang)) != "" })
}

func legalFields() (names []string) {
	for _, lang := range words.Languages {
		for _, key := range venue.LegalTexts {
			names = append(names, venue.TextName(key, lang))
		}
	}
	return names
}

func showLegal(v *desk.Visit, p *housePage) error {
	others := slices.DeleteFunc(slices.Clone(words.Languages), func(lang string) bool { return lang == v.Lang })
	return v.Show("legal", "Legal texts", &legalPage{p, append([]string{v.Lang}, others...), venue.LegalTexts})
}

func saveLegal(v *desk.Visit, p *housePage) error {
	values := venue.Values{}
	if err := p.readTexts(v, values, venue.MaxTextBytes, legalFields()...); err != nil {
		return err
	}
	return done(v, v.House.Save(v.R.Context(), values))
}
