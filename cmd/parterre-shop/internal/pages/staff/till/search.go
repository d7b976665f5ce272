package till

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

var (
	// digitsAndSigns matches a day, a year or a time in digits, maybe as an ordinal number.
	digitsAndSigns = regexp.MustCompile(`^(\d[\d./:-]*?)(?:st|nd|rd|th|er)?[.,]*$`)
	number         = regexp.MustCompile(`0*(\d+)`)
)

// searchedLayouts are the ways in which a word of a search can name the start of a date.
var searchedLayouts = []string{
	"2", "2006", "2.1", "2.1.06", "2.1.2006", "2/1", "2/1/06", "2/1/2006", "1/2", "1/2/06", "1/2/2006", "2-1-2006",
	"2006-1", "2006-1-2", "15:04",
}

// fits reports whether each word of a search is in an offer's name or day. A number counts only as a whole, and is an
// hour only with its minutes.
func (o *offer) fits(v *frame.Visit, search string) bool {
	text := o.Name + " " + o.When
	if o.StartsAt != nil {
		text += " " + v.Date(o.StartsAt) + " " + strings.Fields(v.Words.T("weekdays"))[v.Words.Local(o.StartsAt).Weekday()]
	}
	return !slices.ContainsFunc(strings.Fields(search), func(word string) bool {
		digits := digitsAndSigns.FindStringSubmatch(word)
		if digits == nil {
			return !i18n.HasWords(text, word)
		}
		isInName := strings.Contains(o.Name, digits[1]) &&
			slices.Contains(number.FindAllString(o.Name, -1), number.FindString(word))
		return !isInName && (o.StartsAt == nil || !namesStart(digits[1], v.Words.Local(o.StartsAt)))
	})
}

func namesStart(digits string, start time.Time) bool {
	return slices.ContainsFunc(searchedLayouts, func(layout string) bool {
		return number.ReplaceAllString(start.Format(layout), "$1") == number.ReplaceAllString(digits, "$1")
	})
}
