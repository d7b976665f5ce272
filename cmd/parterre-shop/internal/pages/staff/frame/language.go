package frame

import (
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// T returns an English text in the user's language, with values in place of %s. The text must be the shop's own.
func (v *Visit) T(english string, values ...any) string {
	return v.Translate(i18n.NewText(i18n.Label(english), values...))
}

// Translate returns a label, a text or an error in the user's language. Any other value stays as it is.
func (v *Visit) Translate(value any) string { return Translate(v.Lang, value) }

// Translate works like [Visit.Translate] for one of [i18n.Languages].
func Translate(language string, value any) string {
	return i18n.Translate(value, func(english string) string {
		return i18n.LanguageOf(language).ForStaff("", english)
	})
}

// Count returns a number of things in words. The text of a thing is its singular and its plural, as "ticket|tickets".
// A plural with s may be left out here.
func (v *Visit) Count(n any, thing string) string {
	number := fmt.Sprint(n)
	return number + " " + i18n.LanguageOf(v.Lang).Counted(number, bothNumbers(thing))
}

func bothNumbers(thing string) string {
	if strings.Contains(thing, "|") {
		return thing
	}
	return thing + "|" + thing + "s"
}

// ShortDay returns a day and its month, with the year unless the day is within the next months.
func (v *Visit) ShortDay(at *time.Time) string {
	day := v.StaffDay(at)
	if ahead := time.Until(*at); ahead < -24*time.Hour || ahead > 300*24*time.Hour {
		day += at.Format(" 2006")
	}
	return day
}
