package reference

import (
	"strings"
	"unicode/utf8"
)

// Wrapped breaks a paragraph into the manual's lines. Each line after the first begins with indent.
func Wrapped(paragraph, indent string) (text string) {
	const width = 120
	line := ""
	for word := range strings.FieldsSeq(paragraph) {
		switch {
		case line == "":
			line = word
		case utf8.RuneCountInString(line+" "+word) > width:
			text += line + "\n"
			line = indent + word
		default:
			line += " " + word
		}
	}
	return text + line + "\n"
}
