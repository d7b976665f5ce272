package i18n

import (
	"regexp"
	"strings"
)

// Line is a line of the box office's contact.
type Line struct {
	Text string
	Link string // for a phone number or a mail address; "" = it is neither
}

var (
	phoneLine = regexp.MustCompile(`^\+?[\d(][\d ()./-]{6,}$`)
	mailLine  = regexp.MustCompile(`^[^\s@?&]+@[^\s@?&]+$`)
	notDialed = regexp.MustCompile(`\(0\)|[^+\d]`)
)

// Contact returns the lines that say how the box office is reached.
func (w *Words) Contact() (lines []Line) {
	for text := range strings.Lines(w.texts["contact"]) {
		text = strings.TrimSpace(text)
		switch {
		case phoneLine.MatchString(text):
			lines = append(lines, Line{text, "tel:" + notDialed.ReplaceAllString(text, "")})
		case mailLine.MatchString(text):
			lines = append(lines, Line{text, "mailto:" + text})
		case text != "":
			lines = append(lines, Line{Text: text})
		}
	}
	return lines
}
