package pdf

import (
	"slices"

	"github.com/go-text/typesetting/bidi"
	"github.com/go-text/typesetting/shaping"
	classes "golang.org/x/text/unicode/bidi"
)

// Levels of the Unicode Bidirectional Algorithm (UAX #9). Deeper ones need control characters, which are left out.
const (
	leftToRight = iota
	rightToLeft
	embedded // left to right within right to left, as the number in "שורה 12"
)

func classOf(r rune) classes.Class {
	properties, _ := classes.LookupRune(r)
	return properties.Class()
}

// isRightToLeft reports whether the first letter of a paragraph is of a script that runs from right to left.
func isRightToLeft(text []rune) bool {
	for _, r := range text {
		if class := classOf(r); class == classes.L || class == classes.R || class == classes.AL {
			return class != classes.L
		}
	}
	return false
}

// levelsOf returns the level of each character of a paragraph.
func levelsOf(text []rune, fromRight bool) []int {
	base := bidi.LeftToRight
	if fromRight {
		base = bidi.RightToLeft
	}
	levels, runs := make([]int, len(text)), new(bidi.Paragraph).Segment(text, base)
	for n := range runs.NumRuns() {
		// The library joins the levels 0 and 2 in one run, and tells only its first level.
		run := runs.Run(n)
		inNumber := run.Level == embedded
		for i := run.Start; i < run.End; i++ {
			inNumber = classOf(text[i]) == classes.AN || inNumber && continuesNumber(text[i:run.End])
			switch {
			case !run.IsLeftToRight():
				levels[i] = rightToLeft
			case fromRight || inNumber:
				levels[i] = embedded
			}
		}
	}
	return levels
}

// continuesNumber reports whether a text begins with a digit, a sign such as %, or a separator before a digit.
func continuesNumber(text []rune) bool {
	switch classOf(text[0]) {
	case classes.EN, classes.AN, classes.ET:
		return true
	case classes.ES, classes.CS:
		return len(text) > 1 && (classOf(text[1]) == classes.EN || classOf(text[1]) == classes.AN)
	}
	return false
}

// reorder puts the runs of a line from the order of reading into the order from left to right (rule L2).
func reorder(runs []shaping.Output, levels []int) {
	for level := embedded; level > leftToRight; level-- {
		for start := 0; start < len(runs); start++ {
			end := start
			for end < len(runs) && levels[runs[end].Runes.Offset] >= level {
				end++
			}
			slices.Reverse(runs[start:end])
			start = end
		}
	}
}
