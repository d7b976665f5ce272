package site

import (
	"encoding/base64"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
)

// cookies.Typed keeps what a buyer has typed while a form's buttons lead from page to page. It is sealed, and ends
// when the buyer has tickets.
const maxTypedBytes = 2048 // browsers keep cookies of 4 kB

var typedFields = []string{
	"name", "mail", "letters", "quantity", "category", DonationField,
	"wheelchairs", "apart", "restricted", "standing", "companion",
	"to_name", "to_street", "to_postcode", "to_town", "to_country", "to_extra", "to_vat_number", "to_order_number",
}

// KeepTyped keeps the fields that came with a request. A request without them changes nothing.
func (v *Visit) KeepTyped() {
	fields := url.Values{}
	for _, name := range typedFields {
		if value := v.R.PostFormValue(name); v.R.PostForm.Has(name) {
			fields.Set(name, value)
		}
	}
	v.KeepFields(fields)
}

// KeepFields keeps fields for the next page, unless they are too long for a cookie.
func (v *Visit) KeepFields(fields url.Values) {
	if text := fields.Encode(); text != "" && len(text) <= maxTypedBytes {
		sealed := v.Keys.Seal(text, cookies.Typed.Name, "")
		v.SetCookie(cookies.Typed, base64.RawURLEncoding.EncodeToString(sealed))
	}
}

// ForgetTyped removes the fields that were kept.
func (v *Visit) ForgetTyped() { v.SetCookie(cookies.Typed, "") }

// Typed returns the fields that were kept. A cookie that cannot be read counts as none.
func (v *Visit) Typed() url.Values {
	sealed, _ := base64.RawURLEncoding.DecodeString(v.Cookie(cookies.Typed.Name))
	text, _ := v.Keys.Unseal(sealed, cookies.Typed.Name, "")
	fields, _ := url.ParseQuery(text)
	return fields
}

// DonationField has the amount in the cart's form.
const DonationField = "donation"
