package frame

import (
	"cmp"
	"io"
	"mime/multipart"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Field returns the text that was typed into a field.
func (v *Visit) Field(field string) string { return typed.Trim(v.R.FormValue(field)) }

// WholeField reads a whole number; an empty field is 0. name is what the form calls it.
func (v *Visit) WholeField(field, name string) (int, error) {
	n, err := typed.Whole(cmp.Or(v.Field(field), "0"))
	if err != nil {
		return 0, InvalidAt(field, "%s %s.", i18n.Label(name), err)
	}
	return int(n), nil
}

// CountField reads a number of places. An empty field is 0.
func (v *Visit) CountField(field string) (int, error) { return v.WholeField(field, "“How many”") }

// LimitField reads how many tickets one order may have.
func (v *Visit) LimitField(maximum int) (int, error) {
	limit, err := v.WholeField("per_order", "“Most tickets in one order”")
	if err == nil && (limit < 1 || limit > maximum) {
		err = InvalidAt("per_order", "“Most tickets in one order” must be 1 to %d.", maximum)
	}
	return limit, err
}

// AmountField reads an amount of money. name is what the form calls it.
func (v *Visit) AmountField(field, name, currency string) (int64, error) {
	amount, err := i18n.ReadAmount(v.Field(field), currency)
	if err != nil {
		return 0, InvalidAt(field, "%s %s.", i18n.Label(name), err)
	}
	return amount, nil
}

// localTime is how browsers send a day and a time.
const localTime = "2006-01-02T15:04"

// Local formats a time for a form.
func (v *Visit) Local(t *time.Time) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return t.In(v.Zone()).Format(localTime)
}

// TimeField reads a time from a form; an empty field is the zero time. name is what the form calls it.
func (v *Visit) TimeField(field, name string) (*time.Time, error) {
	text := v.R.FormValue(field)
	if text == "" {
		return &time.Time{}, nil
	}
	at, err := typed.Time(text, v.Zone())
	if err != nil {
		return nil, InvalidAt(field, "%s %s.", i18n.Label(name), err)
	}
	if at.IsDay {
		return nil, InvalidAt(field, "%s must be a day and a time, such as 2027-03-01 19:30.", i18n.Label(name))
	}
	return &at.Time, nil
}

// DayField reads a day, and returns its first moment in the shop's zone.
func (v *Visit) DayField(field string, name i18n.Label) (time.Time, error) {
	at, err := typed.Time(v.R.FormValue(field), v.Tickets.Zone)
	if err != nil || !at.IsDay || at.Year() < 2000 || at.Year() > 2200 {
		return time.Time{}, InvalidAt(field, "%s must be a day, such as 2027-03-01.", name)
	}
	return at.Time, nil
}

// FileField reads the file that came in a field; nil = there is none.
func (v *Visit) FileField(field string) ([]byte, error) {
	if v.R.MultipartForm == nil || len(v.R.MultipartForm.File[field]) == 0 {
		return nil, nil
	}
	return ReadFile(v.R.MultipartForm.File[field][0])
}

// ReadFile reads a file that came with a form.
func ReadFile(sent *multipart.FileHeader) ([]byte, error) {
	file, err := sent.Open()
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return io.ReadAll(file)
}

// lineBreaks are the breaks that word processors and other systems put into a text.
var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\v", "\n", "\f", "\n", "\u0085", "\n", "\u2028", "\n",
	"\u2029", "\n\n")

// PlainLines returns a pasted text with plain line breaks, and without characters that control a terminal.
func PlainLines(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' || r == '\ufeff' {
			return -1
		}
		return r
	}, lineBreaks.Replace(norm.NFC.String(text)))
}

// LeftOut returns the sentence that names the unused parts of a pasted list, if it has any.
func (v *Visit) LeftOut(parts []string) []string {
	if len(parts) == 0 {
		return nil
	}
	return []string{v.T("Left out of the list: %s", strings.Join(parts, " · "))}
}

// MailField reads the mail address in a field of the form.
func (v *Visit) MailField(field string) (string, error) {
	if v.Field(field) == "" {
		return "", InvalidAt(field, "The email address is missing.")
	}
	address, err := v.Letters.Post.Read(v.R.Context(), v.Field(field))
	if err != nil {
		return "", InvalidAt(field, "Nothing can be sent to “%s”: %s.", v.Field(field), err)
	}
	return address, nil
}
