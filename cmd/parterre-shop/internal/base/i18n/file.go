package i18n

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
)

// The kinds of a file's sections.
const (
	forLanguage  = "language"
	forCustomers = "customers"
	forStaff     = "staff"
)

// entry is a key and its text in the file of a language.
type entry struct {
	line          int
	kind, section string
	key, text     string
}

var heading = regexp.MustCompile(`^\[\s*(?:(language)|(customers|staff)\s*:\s*([\w-]+))\s*\]$`)

// readEntries reads the file of a language:
//
//	# A comment
//	[customers: cart]
//	key = text
//
//	[staff: till]
//	A long key, or one with = in it
//	= text
func readEntries(file string, content []byte) ([]entry, error) {
	lines := strings.Split(decode(content), "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	entries := make([]entry, 0, bytes.Count(content, []byte("=")))
	var kind, section string
	for i := 0; i < len(lines); i++ {
		line, number := lines[i], i+1
		if line == "" || line[0] == '#' {
			continue
		}
		if line[0] == '[' || kind == "" {
			parts := heading.FindStringSubmatch(line)
			if parts == nil {
				return nil, fmt.Errorf("%s:%d: expected [language], [customers: name] or [staff: name], but found %q",
					file, number, line)
			}
			kind, section = parts[1]+parts[2], parts[3]
			continue
		}
		key, text, hasText := strings.Cut(line, "=")
		if key == "" {
			return nil, fmt.Errorf("%s:%d: this text has no key on the line above it", file, number)
		}
		if i+1 < len(lines) && strings.HasPrefix(lines[i+1], "=") {
			i++
			key, text = line, lines[i][1:]
		} else if !hasText {
			return nil, fmt.Errorf("%s:%d: %q needs = and a text, on the same line or the next", file, number, line)
		}
		entries = append(entries, entry{number, kind, section, strings.TrimSpace(key), strings.TrimSpace(text)})
	}
	return entries, nil
}

// decode returns a file's text, however an editor has saved it. Plain UTF-8 is taken as it is, for a fast start.
func decode(content []byte) string {
	text := string(content)
	has := func(mark string) bool { return strings.Contains(text, mark) }
	if !utf8.ValidString(text) || has("\r") || has("\x00") || has("\ufeff") {
		return string(typed.Text(content))
	}
	return text
}

var escape = regexp.MustCompile(`\\u[[:xdigit:]]{4}`)

// unescape puts the character in place of each number such as \u00a0.
func unescape(text string) string {
	if !strings.Contains(text, `\u`) {
		return text
	}
	return escape.ReplaceAllStringFunc(text, func(written string) string {
		number, _ := strconv.ParseUint(written[2:], 16, 16) // the pattern has checked it
		return string(rune(number))
	})
}
