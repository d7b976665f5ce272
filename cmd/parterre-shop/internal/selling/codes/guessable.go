package codes

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// seriesDistance is the most characters in which two codes of a series differ, their check digits included.
const seriesDistance = 5

var generatedCard = regexp.MustCompile(`^[` + alphabet + `]{4}(-[` + alphabet + `]{4}){3}$`)

// AllowOnline sets CountsOnline for the cards of a file whose codes cannot be guessed. Such a code is long, and
// resembles no other code of the file or of an earlier import. Since a single code reveals no series, it must also look
// like this shop's codes, unless staff have said that the codes are random.
func AllowOnline(ctx context.Context, s *store.Store, cards []*OldCard, areRandom bool) error {
	all, err := importedCodes(ctx, s)
	if err != nil {
		return err
	}
	for _, c := range cards {
		all = append(all, Plainest(c.Text))
	}
	numbered := inSeries(all)
	for _, c := range cards {
		code := Plainest(c.Text)
		isLong := utf8.RuneCountInString(code) >= MinOnlineLength
		c.CountsOnline = isLong && !numbered[code] && (areRandom || looksGenerated(c.Text))
	}
	return nil
}

// importedCodes returns the letters and digits of each imported gift card.
func importedCodes(ctx context.Context, s *store.Store) (all []string, _ error) {
	const portion = 1000
	for after := ""; ; {
		cards, err := ImportedCards(ctx, s, "", after, portion)
		if err != nil {
			return nil, err
		}
		if len(cards) == 0 {
			return all, nil
		}

		for _, c := range cards {
			all = append(all, Plainest(c.Text))
			after = c.ID
		}
	}
}

// looksGenerated reports whether a code has the form of this shop's gift cards, and does not end in a long number.
func looksGenerated(text string) bool {
	return generatedCard.MatchString(text) && strings.ContainsFunc(text[len(text)/2:], unicode.IsLetter)
}

// inSeries returns the codes that resemble a neighbour in alphabetical order.
func inSeries(all []string) map[string]bool {
	sorted := slices.Compact(slices.Sorted(slices.Values(all)))
	found := map[string]bool{}
	for i := 1; i < len(sorted); i++ {
		if distance([]rune(sorted[i-1]), []rune(sorted[i])) <= seriesDistance {
			found[sorted[i-1]] = true
			found[sorted[i]] = true
		}
	}
	return found
}

// distance counts the positions at which two codes differ, apart from an ending that they share.
func distance(a, b []rune) int {
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	count := max(len(a), len(b))
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			count--
		}
	}
	return count
}
