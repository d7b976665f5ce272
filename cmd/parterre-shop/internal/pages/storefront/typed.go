package storefront

import (
	"encoding/base64"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
)

// cookies.Typed keeps what a buyer has typed while a form's buttons lead from page to page. It is sealed, and ends
// when the buyer has tickets.
const maxTypedBytes = 2048 // browsers keep cookies of 4 kB

var typedFields = []string{
	"name", "mail", "letters", "quantity", "category", donationField,
	"wheelchairs", "apart", "restricted", "standing", "companion",
	"to_name", "to_street", "to_postcode", "to_town", "to_country", "to_extra", "to_vat_number", "to_order_number",
}

// keepTyped keeps the fields that came with a request. A request without them changes nothing.
func (v *visit) keepTyped() {
	fields := url.Values{}
	for _, name := range typedFields {
		if value := v.r.PostFormValue(name); v.r.PostForm.Has(name) {
			fields.Set(name, value)
		}
	}
	v.keepFields(fields)
}

// keepBuyer keeps the name and the address of an earlier purchase, unless something was typed since.
func (v *visit) keepBuyer(purchase string) error {
	who, err := v.Sale.Buyer(v.r.Context(), purchase)
	if err == nil && who.Mail != "" && !v.typed().Has("name") {
		v.keepFields(url.Values{"name": {who.Name}, "mail": {who.Mail}})
	}
	return err
}

func (v *visit) keepFields(fields url.Values) {
	if text := fields.Encode(); text != "" && len(text) <= maxTypedBytes {
		sealed := v.Keys.Seal(text, cookies.Typed.Name, "")
		v.setCookie(cookies.Typed, base64.RawURLEncoding.EncodeToString(sealed))
	}
}

func (v *visit) forgetTyped() { v.setCookie(cookies.Typed, "") }

// typed returns the fields that were kept. A cookie that cannot be read counts as none.
func (v *visit) typed() url.Values {
	sealed, _ := base64.RawURLEncoding.DecodeString(v.cookie(cookies.Typed.Name))
	text, _ := v.Keys.Unseal(sealed, cookies.Typed.Name, "")
	fields, _ := url.ParseQuery(text)
	return fields
}
