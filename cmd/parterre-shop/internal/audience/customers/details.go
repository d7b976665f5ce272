package customers

import (
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
)

// The most characters of a record's fields.
const (
	MaxName    = 100
	MaxMail    = 254
	MaxPhone   = 60
	MaxAddress = 300
	MaxNote    = 500
	MaxNumber  = 40
)

// Details are the fields of a record. It needs a name or an email.
type Details struct {
	Name    string `json:"name,omitempty"`
	Mail    string `json:"mail,omitempty"`
	Phone   string `json:"phone,omitempty"`
	Address string `json:"address,omitempty"`
	Note    string `json:"note,omitempty"`
	Number  string `json:"number,omitempty"` // from the house's earlier system
}

// field is one of the details.
type field struct {
	name      string
	label     i18n.Label
	value     *string
	maxLength int
	plain     func(string) string // returns the form in which two values are compared
}

func (d *Details) fields() []field {
	return []field{
		{"name", "Name", &d.Name, MaxName, plainName},
		{"mail", "Email", &d.Mail, MaxMail, strings.ToLower},
		{"phone", "Telephone", &d.Phone, MaxPhone, lastDigits},
		{"address", "Address", &d.Address, MaxAddress, strings.ToLower},
		{"note", "Note", &d.Note, MaxNote, strings.ToLower},
		{"number", "Customer number", &d.Number, MaxNumber, plainNumber},
	}
}

// Check puts each field on one line, and reads the email. It returns an [i18n.Refusal] for a field that is wrong.
func (d *Details) Check() error {
	d.Address = strings.Join(strings.FieldsFunc(d.Address, func(r rune) bool { return r == '\n' || r == '\r' }), ", ")
	for _, f := range d.fields() {
		*f.value = strings.Join(strings.Fields(*f.value), " ")
		if utf8.RuneCountInString(*f.value) > f.maxLength {
			return i18n.NewText("“%s” takes at most %s characters.", f.label, f.maxLength).At(f.name)
		}
	}
	if d.Name == "" && d.Mail == "" {
		return i18n.NewText("A customer needs a name or an email address.").At("name")
	}
	if d.Mail == "" {
		return nil
	}
	address, err := mailaddr.Read(d.Mail)
	if err != nil {
		return i18n.NewText("Nothing can be sent to “%s”: %s.", d.Mail, err).At("mail")
	}
	d.Mail = address
	return nil
}
