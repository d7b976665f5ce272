package shows

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// Paper is the paper on which staff print tickets: A4, or a width and a height in millimetres, as "82 x 150".
type Paper string

// A4 is the paper that buyers get, too.
const A4 Paper = "A4"

// The limits of a ticket printer's paper, in millimetres. It may be upright or across.
const (
	MinShortSide = 50
	MinLongSide  = 80
	MaxSide      = 300
)

var paperSides = regexp.MustCompile(`^([\d.,]+)(?:mm)?(?:[x×*]|by|mal|sur)([\d.,]+)(?:mm)?$`)

// ParsePaper reads a paper as people type it, and reports whether tickets fit on it. An empty text stays empty.
func ParsePaper(text string) (_ Paper, isValid bool) {
	text = strings.ToLower(strings.Join(strings.Fields(typed.Trim(text)), ""))
	if text == "" || text == "a4" {
		return Paper(strings.ToUpper(text)), true
	}
	sides := paperSides.FindStringSubmatch(text)
	if sides == nil {
		return "", false
	}
	width, height := readMillimetres(sides[1]), readMillimetres(sides[2])
	if long := max(width, height); min(width, height) < MinShortSide || long < MinLongSide || long > MaxSide {
		return "", false
	}
	return Paper(fmt.Sprintf("%g x %g", width, height)), true
}

// readMillimetres returns a length with at most two decimals, or 0 for any other text.
func readMillimetres(text string) float64 {
	number, isNumber := typed.ReadNumber(text)
	if hundredths, fits := number.Scaled(2); isNumber && fits {
		return float64(hundredths) / 100
	}
	return 0
}

// Size returns the size of a ticket printer's paper. isStock is false for A4, and if no paper is set.
func (p Paper) Size() (width, height float64, isStock bool) {
	_, err := fmt.Sscanf(string(p), "%g x %g", &width, &height)
	return width, height, err == nil
}
