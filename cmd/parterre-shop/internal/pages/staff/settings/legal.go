package settings

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

// legalPage has the legal texts in each language, first in the user's.
type legalPage struct {
	*housePage
	Languages, Keys []string
}

// Name returns the name of a text's field.
func (*legalPage) Name(key, lang string) string { return shopsettings.TextName(key, lang) }

// LanguageName returns what a language calls itself.
func (*legalPage) LanguageName(lang string) string { return i18n.LanguageOf(lang).Name() }

// IsWritten reports whether a language has a text. Its fields are then unfolded, so that nobody forgets them.
func (p *legalPage) IsWritten(lang string) bool {
	return slices.ContainsFunc(p.Keys, func(key string) bool { return p.Value(p.Name(key, lang)) != "" })
}

func legalFields() (names []string) {
	for _, lang := range i18n.Languages {
		for _, key := range shopsettings.LegalTexts {
			names = append(names, shopsettings.TextName(key, lang))
		}
	}
	return names
}

func showLegal(v *frame.Visit, p *housePage) error {
	others := slices.DeleteFunc(slices.Clone(i18n.Languages), func(lang string) bool { return lang == v.Lang })
	return v.Show("legal", "Legal texts", &legalPage{p, append([]string{v.Lang}, others...), shopsettings.LegalTexts})
}

func saveLegal(v *frame.Visit, p *housePage) error {
	values := shopsettings.Values{}
	if err := p.readTexts(v, values, shopsettings.MaxTextBytes, legalFields()...); err != nil {
		return err
	}
	return done(v, v.House.Save(v.R.Context(), values))
}
