package codes

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// LookUp returns the code or gift card that a typed text means, or nil. A code with exactly these letters and digits
// comes first. Otherwise a code whose name staff have chosen may be typed without its accents, or with characters that
// look alike, unless the text fits several codes. Generated codes must be exact: [Guard] counts on their length.
func LookUp(ctx context.Context, s *store.Store, typed string) (*Code, error) {
	c, err := Find(ctx, s, IDOf(s.Keys, typed))
	if err != nil {
		return nil, err
	}
	if c != nil {
		return c, nil
	}
	meant := spellingsOf(typed)
	var fitting []string
	for scan := range s.Rows(ctx, `select code, name from codes where alike in ($1, '?') and alike != ''`, meant.key()) {
		var id, name string
		if err := scan(&id, &name); err != nil {
			return nil, err
		}
		if meant.fits(spellingsOf(name)) && id == IDOf(s.Keys, name) {
			fitting = append(fitting, id)
		}
	}
	if len(fitting) != 1 {
		return nil, nil
	}
	return Find(ctx, s, fitting[0])
}

// spellings has the short and the long spelling of a code, as fruh and frueh, with letters for the digits that look
// like them.
type spellings [2]string

var lookAlikes = strings.NewReplacer("0", "o", "1", "i", "l", "i", "2", "z", "5", "s", "8", "b")

func spellingsOf(text string) spellings {
	var short, long strings.Builder
	for _, letter := range Plainest(text) {
		written := i18n.Spell(unicode.ToLower(letter))
		short.WriteString(written[0])
		long.WriteString(written[1])
	}
	return spellings{lookAlikes.Replace(short.String()), lookAlikes.Replace(long.String())}
}

func (s spellings) fits(other spellings) bool {
	return slices.Contains(other[:], s[0]) || slices.Contains(other[:], s[1])
}

// unsteady matches the letters in which the short and the long spelling of a letter can differ.
var unsteady = regexp.MustCompile(`[abcdefghijkopstuvy]`)

// key returns what all spellings of a code have in common. It is stored, so it must never change.
func (s spellings) key() string { return "=" + unsteady.ReplaceAllString(s[0], "") }
