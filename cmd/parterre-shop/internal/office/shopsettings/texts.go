package shopsettings

import (
	"cmp"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// LegalTexts are the keys of the texts that staff write in each language.
var LegalTexts = []string{"terms", "privacy", "access", "directions"}

// MaxTextBytes bounds each of them.
const MaxTextBytes = 100_000

// TextName returns the name of the setting that has a text in a language.
func TextName(key, lang string) string { return key + "_" + lang }

// Texts returns the texts of program and files together with the saved ones.
func (s *Saved) Texts(ofFiles i18n.Texts) i18n.Texts {
	own := i18n.Texts{}
	for _, lang := range i18n.Languages {
		own[lang] = Values{Contact: s.Values[Contact], Imprint: s.imprint(ofFiles.In(lang, nil))}
		for _, key := range LegalTexts {
			own[lang][key] = s.Values[TextName(key, lang)]
		}
	}
	return ofFiles.Filled(own)
}

// imprint returns the legal notice. Receipts and mails name the seller with its first paragraph. It is empty until
// staff have saved the page Organisation, since they may have entered address and tax number for invoices only.
func (s *Saved) imprint(w *i18n.Words) string {
	if s.Seller.Name == "" || s.VersionOf(Imprint) == 0 {
		return ""
	}
	seller := strings.TrimLeft(strings.Join(ticket.SellerLines(&s.Seller, w), "\n"), "#") // or it would be a heading
	return ticket.Join("\n\n", seller, cmp.Or(w.T(Contact), s.Values[Contact]), s.Values[Imprint])
}
