package journal

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Numbering gives the house's number to an account, or to a part of it.
type Numbering struct {
	Title
	Part   string // a rate of VAT or a till; "" = the whole account
	Number string // "" = none
}

// HasParts reports whether the account is kept apart by rate of VAT or by till.
func (t Title) HasParts() bool {
	kept := (&Line{Row: Row{Rate: 1}, Till: "1"}).account(t.Key)
	return kept.Rate != 0 || kept.Till != ""
}

// ReadNumberings returns all accounts that the shop can use, and those parts of accounts that have a number.
func ReadNumberings(ctx context.Context, s *store.Store) (accounts, parts []Numbering, err error) {
	numbers, _, err := ReadNumbers(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	var isOlderThanBooks bool
	if err := s.QueryRowContext(ctx, `select books_opened != 1 from shop`).Scan(&isOlderThanBooks); err != nil {
		return nil, nil, err
	}
	for _, t := range Chart {
		if t.Key != OldTill || isOlderThanBooks || numbers[t.Key] != "" {
			accounts = append(accounts, Numbering{Title: t, Number: numbers[t.Key]})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(numbers)) {
		if key, part, isPart := strings.Cut(name, " "); isPart {
			parts = append(parts, Numbering{TitleOf(key), part, numbers[name]})
		}
	}
	return accounts, parts, nil
}

// NumbersText returns the text that [SaveNumbers] takes for the rows of a form, or refuses the first faulty row at its
// field. It leaves out the rows without a number.
func NumbersText(rows []Numbering) (string, error) {
	var lines []string
	seen := Numbers{}
	for i, n := range rows {
		if n.Number == "" {
			continue
		}

		row := fmt.Sprint("#", i)
		if !accountNumber.MatchString(n.Number) {
			return "", i18n.NewText("An account’s number has at most 20 digits or letters, and no spaces.").At("number" + row)
		}
		if placeOf(n.Key) < 0 {
			return "", i18n.NewText("Choose the account that gets this number.").At("account" + row)
		}

		line := strings.Join(strings.Fields(n.Key+" "+n.Part), " ") + " = " + n.Number
		parsed, err := parseNumbers(line)
		if err != nil {
			return "", i18n.NewText("Enter a rate of VAT, such as 2.6.").At("part" + row)
		}

		maps.Copy(seen, parsed)
		lines = append(lines, line)
		if len(seen) < len(lines) {
			return "", i18n.NewText("This account has a number already. Name another rate or till.").At("part" + row)
		}
	}
	return strings.Join(lines, "\n"), nil
}
