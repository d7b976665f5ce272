package mailaddr

import (
	"regexp"
	"strings"
)

// ListError names the entry of a list that is no address.
type ListError struct {
	Entry string
	Err   error
}

func (e *ListError) Error() string { return e.Entry + ": " + e.Err.Error() }
func (e *ListError) Unwrap() error { return e.Err }

var (
	// cell matches the text between two separators. Separators within quotation marks belong to it.
	cell = regexp.MustCompile(`(?:"[^"]*"|[^\t,;，；、])+`)
	// mistyped matches an address that has lost its @.
	mistyped = regexp.MustCompile(`^\S+\.[a-z]{2,}$`)
)

// ReadList returns the addresses of a pasted list, each once: recipients from a mail program, rows of a spreadsheet with
// their heading, or addresses with spaces between them. A row without an address is an error, so that nobody is left out
// unnoticed.
func ReadList(text string) (addresses []string, err error) {
	seen, isFirst := map[string]bool{}, true
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune("\r\n\v\u2028", r) }) {
		if strings.Trim(clean(line), ",; ") == "" {
			continue
		}
		found, err := readLine(line)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 && !(isFirst && isHeading(line)) {
			return nil, &ListError{clean(line), ErrForm}
		}
		isFirst = false
		for _, address := range found {
			if key := strings.ToLower(ForSending(address)); !seen[key] {
				seen[key], addresses = true, append(addresses, address)
			}
		}
	}
	return addresses, nil
}

// heading matches the words by which lists name their column of addresses.
var heading = regexp.MustCompile(`(?i)mail|add?ress|courriel`)

func isHeading(line string) bool {
	return heading.MatchString(line) && !mistyped.MatchString(clean(line))
}

// readLine returns the addresses of one line. Cells without an @ are names, or whatever else a spreadsheet has.
func readLine(line string) (addresses []string, err error) {
	isRow := strings.Contains(line, "\t")
	for _, entry := range cell.FindAllString(line, -1) {
		entry = clean(entry)
		if !strings.Contains(entry, "@") && (isRow || !mistyped.MatchString(entry)) {
			continue
		}
		found, err := readCell(entry)
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, found...)
	}
	return addresses, nil
}

// readCell returns the address of a cell, or its addresses if it has nothing else.
func readCell(entry string) (addresses []string, err error) {
	address, err := Read(entry)
	if err == nil {
		return []string{address}, nil
	}
	if strings.Count(entry, "@") < 2 {
		return nil, &ListError{entry, err}
	}
	for word := range strings.FieldsSeq(entry) {
		if address, err = Read(word); err != nil {
			return nil, &ListError{word, err}
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}
