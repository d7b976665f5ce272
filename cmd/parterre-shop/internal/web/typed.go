package web

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"time"
)

// typedCookie keeps what a buyer has typed while a form's buttons lead from page to page. It is sealed, and ends when
// the buyer has tickets.
const (
	typedCookie   = "typed"
	typedTime     = 2 * time.Hour
	maxTypedBytes = 2048 // browsers keep cookies of 4 kB
)

var typedFields = []string{
	"name", "mail", "letters", "quantity", "category", donationField,
	"to_name", "to_street", "to_postcode", "to_town", "to_country",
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
		sealed := v.Keys.Seal(text, typedCookie, "")
		v.setTyped(base64.RawURLEncoding.EncodeToString(sealed), int(typedTime.Seconds()))
	}
}

func (v *visit) forgetTyped() { v.setTyped("", -1) }

func (v *visit) setTyped(value string, seconds int) {
	http.SetCookie(v.w, &http.Cookie{
		Name: typedCookie, Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteLaxMode,
	})
}

// typed returns the fields that were kept. A cookie that cannot be read counts as none.
func (v *visit) typed() url.Values {
	c, err := v.r.Cookie(typedCookie)
	if err != nil {
		return nil
	}
	sealed, _ := base64.RawURLEncoding.DecodeString(c.Value)
	text, _ := v.Keys.Unseal(sealed, typedCookie, "")
	fields, _ := url.ParseQuery(text)
	return fields
}
