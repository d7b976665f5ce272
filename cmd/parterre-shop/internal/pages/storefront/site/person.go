package site

import (
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// MaxName is how many characters a name may have.
const MaxName = 100

// ReadPerson reads the person that a form names. wrong is a note about what has to be corrected; "" = nothing.
func ReadPerson(r *http.Request, by *mailer.Post) (who sale.Person, wrong string) {
	who.Name = strings.TrimSpace(r.FormValue("name"))
	if who.Name == "" || utf8.RuneCountInString(who.Name) > MaxName {
		return who, "name"
	}
	who.Mail, wrong = ReadMail(r, by)
	return who, wrong
}

// ReadMail reads the mail address of a form. wrong is a note about what has to be corrected; "" = nothing.
func ReadMail(r *http.Request, by *mailer.Post) (address, wrong string) {
	address, err := by.Read(r.Context(), r.FormValue("mail"))
	if err != nil {
		return "", mailer.NoteFor(err)
	}
	return address, ""
}
