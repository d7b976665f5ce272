package pastedlist

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
)

var (
	mailLabel    = regexp.MustCompile(`\be?mail|courriel|^m[ée]l$`)
	contactLabel = regexp.MustCompile(`\b(?:add?ress|kontakt|contact)`)
	loneDigit    = regexp.MustCompile(` \d\b|\B\d$`)
	// entry matches the text between two separators. Separators within quotation marks belong to it.
	entry = regexp.MustCompile(`(?:"[^"]*"|[^,;，；、])+`)
	// bareAddress matches an address without the name and the brackets around it.
	bareAddress = regexp.MustCompile(`[^\s"(<\[]+@[^\s")>\]]+`)
	// mistyped matches an address that has lost its @.
	mistyped = regexp.MustCompile(`(?i)^\S+\.[a-z]{2,}$|[(\[ ]at[)\] ].*\.`)
	// handle matches a name in a social network.
	handle = regexp.MustCompile(`^(?:@\w+(?:\.\w)?|\pL+:? @\w+|\pL+: @[\w.]+|https?://\S+)$`)
	// beside matches the words and signs that part an address from a name or from the next address, as a comma does.
	beside = regexp.MustCompile(`(?: [-–/&]| and| und| et|:) ([^\s<"]+@)|(>) (\pL)`)
	// lacking matches what stands in the place of an address that is not known.
	lacking = regexp.MustCompile(`(?i)^(?:\PL*|n/?a|no|none|unknown|kein|keine|fehlt|unbekannt|aucune?|inconnue?|pas)` +
		`(?: |$)|\d`)
	// bracketed matches a name with its address in brackets, as Outlook shows a contact.
	bracketed  = regexp.MustCompile(`^[^@<]*[(\[]([^\s@]+@[^\s@]+)[)\]]$`)
	recipients = regexp.MustCompile(`(?i)^(?:to|cc|bcc|an|à|cci) ?: `)
	sender     = regexp.MustCompile(`(?i)^[> ]*(?:from|von|de) ?: `)
	// commaForDot matches an address with a comma in the place of a dot. Its one half may be a stranger's address.
	commaForDot = regexp.MustCompile(`(?:^|[\t;<]|[,;] )[a-z][-.\w]*,[-.\w]+@|@[-.\w]+,[a-z]{2,3}[>\s]*$`)
	// glued matches an address that begins with a bullet, or with a number of a list.
	glued = regexp.MustCompile(`^(?:[-*']|(\d{1,3}\.))`)
)

func isAddress(cell string) bool {
	_, err := mailaddr.Read(cell)
	return err == nil
}

var ofAddresses = content{
	isInAnyCell: true,
	isValue: func(cell string) bool {
		return isAddress(withoutBullet(cell)) || mistyped.MatchString(cell) || strings.Count(cell, "@") > 1
	},
	isHeading: func(labels []string) bool {
		return slices.ContainsFunc(labels, func(label string) bool {
			return namesAddresses(label) && (len(labels) > 1 || strings.Count(label, " ") < 2) ||
				partOf(label) > other && partOf(label) != person && len(labels) > 1
		})
	},
}

// namesAddresses reports whether a label is like "E-mail" or "Address 2", and not like "no e-mail".
func namesAddresses(label string) bool {
	return (mailLabel.MatchString(label) || contactLabel.MatchString(label)) &&
		!lacking.MatchString(loneDigit.ReplaceAllString(label, ""))
}

// withoutBullet returns a cell without its bullet or number. An address may begin with the same characters, so a space
// must follow them.
func withoutBullet(cell string) string {
	if mark := bullet.FindString(cell); strings.HasSuffix(mark, " ") || strings.HasPrefix(mark, "•") {
		return cell[len(mark):]
	}
	return cell[len(recipients.FindString(cell)):]
}

// Addresses returns the mail addresses of a list, each once: recipients from a mail program, rows of a spreadsheet, or
// addresses with spaces between them. A row without an address is an error, so that nobody is left out unnoticed.
func Addresses(text string, limit int) (*List[string], error) {
	const signsPerRow = 3 // other columns may have an @, too
	if strings.Count(text, "@") > signsPerRow*limit {
		return nil, ErrTooLong
	}
	t, err := readTable(text, limit, ofAddresses)
	if err != nil {
		return nil, err
	}
	t.dropAboveAddresses()
	columns := t.addressColumns()
	if len(columns) > 1 {
		t.doubtAbout(t.heading, ErrColumns)
	}
	var addresses []string
	var first *Error
	seen, count := map[string]bool{}, 0
	for _, r := range t.rows {
		if r.isTitle() && !strings.Contains(r.text, "@") || r.matches(sender) {
			t.leaveOut(r.text)
			continue
		}
		t.doubtParts(r)
		found, err := t.addressesOf(r, columns)
		if err == nil && len(found) == 0 {
			err = refuse(r.text, mailaddr.ErrForm)
		}
		if wrong, is := errors.AsType[*Error](err); is && first == nil {
			first = wrong
		} else if is {
			first.More = append(first.More, wrong.Text)
			if len(first.More) == maxLeftOut {
				break
			}
		}
		count += len(found)
		if count > limit {
			return nil, ErrTooLong
		}
		for _, address := range found {
			if key := strings.ToLower(mailaddr.ForSending(address)); !seen[key] {
				seen[key], addresses = true, append(addresses, address)
			}
		}
	}
	if first != nil {
		return nil, first
	}
	isBare := func(address string) bool { return !glued.MatchString(address) }
	areListed := len(addresses) > 1 && !slices.ContainsFunc(addresses, isBare) // else it may be "1.chair@…"
	for _, address := range addresses {
		if mark := glued.FindStringSubmatch(address); mark != nil && (mark[1] == "" || areListed) {
			t.doubtAbout(row{text: address}, mailaddr.ErrForm)
		}
	}
	return listOf(t, addresses), nil
}

// doubtParts doubts a row whose text without an @ may be half an address, or a recipient whose address is hidden.
func (t *table) doubtParts(r row) {
	if (t.separator != ',' || t.labels == nil) && r.matches(commaForDot) {
		t.doubtAbout(r, mailaddr.ErrForm)
	}
	isName := func(cell string) bool { return isWords(cell) && !strings.Contains(cell, `"`) }
	if t.separator == ';' && len(t.rows) == 1 && t.labels == nil && strings.Contains(r.text, "<") {
		if at := slices.IndexFunc(r.cells, isName); at >= 0 {
			t.doubtAbout(row{text: r.cells[at]}, mailaddr.ErrForm)
		}
	}
}

// dropAboveAddresses leaves out titles and a heading whose words are not known. A row that may be a person without an
// address stays.
func (t *table) dropAboveAddresses() {
	top := slices.IndexFunc(t.rows, func(r row) bool { return strings.Contains(r.text, "@") })
	if top <= 0 || top > maxTitleRows || t.labels != nil {
		return
	}
	sample := t.rows[top]
	column := slices.IndexFunc(sample.cells, func(cell string) bool { return strings.Contains(cell, "@") })
	for i, r := range slices.Backward(t.rows[:top]) {
		switch label := r.cell(max(column, 0)); {
		case len(r.cells) > maxColumns || slices.ContainsFunc(r.cells, mistyped.MatchString):
			return
		case len(r.filled()) > 1 && len(sample.cells) > 1 && i == top-1 && !lacking.MatchString(label):
			t.heading, t.labels = r, labelsOf(r)
		case len(r.filled()) > 1:
			return
		case t.labels != nil, r.isTitle(), year.MatchString(r.text), partOf(labelsOf(r)[0]) > other:
		case i == 0 && namesAddresses(labelsOf(r)[0]):
		case len(r.cells) > 1 || len(sample.cells) == 1 && strings.Contains(withoutBullet(sample.cells[0]), " "):
			return
		}
	}
	for _, r := range t.rows[:top] {
		t.leaveOut(r.text)
	}
	t.rows = t.rows[top:]
}

// addressColumns returns the columns that a heading gives to addresses; nil = any cell may have them.
func (t *table) addressColumns() (columns []int) {
	for _, label := range []*regexp.Regexp{mailLabel, contactLabel, nil} {
		for column := range t.labels {
			hasAddress := func(r row) bool { return strings.Index(r.cell(column), "@") > 0 }
			if (label == nil || label.MatchString(t.labels[column])) && slices.ContainsFunc(t.rows, hasAddress) {
				columns = append(columns, column)
			}
		}
		if columns != nil {
			break
		}
	}
	for i, column := range slices.Backward(slices.Clone(columns)) {
		if others := slices.Delete(slices.Clone(columns), i, i+1); t.onlyRepeats(column, others) {
			columns = others
		}
	}
	return columns
}

// onlyRepeats reports whether a column has no address beyond those of other columns, as Outlook's display names.
func (t *table) onlyRepeats(column int, others []int) bool {
	return !slices.ContainsFunc(t.rows, func(r row) bool {
		return strings.Contains(r.cell(column), "@") && !r.repeats(column, others)
	})
}

// repeats reports whether a cell's one address also stands alone in one of some other columns.
func (r row) repeats(column int, others []int) bool {
	found := bareAddress.FindAllString(r.cell(column), 2)
	isSame := func(other int) bool { return strings.EqualFold(r.cell(other), strings.Trim(found[0], "'")) }
	return len(found) == 1 && slices.ContainsFunc(others, isSame)
}

// addressesOf returns the addresses in some columns of a row, and leaves out those of the others.
func (t *table) addressesOf(r row, columns []int) ([]string, error) {
	areColumns := t.separator == '\t' && len(r.cells) > 1
	if columns == nil || len(r.cells) == 1 || t.isShifted(r) {
		return addressesIn(r.cells, areColumns)
	}

	var meant, others []string
	for column, cell := range r.cells {
		if slices.Contains(columns, column) {
			meant = append(meant, cell)
		} else if strings.Index(cell, "@") > 0 && !r.repeats(column, columns) {
			others = append(others, cell)
		}
	}

	found, err := addressesIn(meant, areColumns && len(meant) > 1)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		t.doubtAbout(r, ErrColumns)
		return addressesIn(others, areColumns)
	}
	for _, cell := range others {
		t.leaveOut(cell)
	}
	return found, nil
}

// addressesIn returns the addresses of some cells. Texts without an @ are names, or whatever else a spreadsheet has.
func addressesIn(cells []string, areColumns bool) (addresses []string, err error) {
	for _, cell := range cells {
		for _, text := range entry.FindAllString(beside.ReplaceAllString(withoutBullet(cell), "$2,$1$3"), -1) {
			text = strings.TrimSpace(text)
			signs := strings.Count(text, "@") + strings.Count(text, "＠")
			if signs == 0 && (areColumns || !mistyped.MatchString(text)) || handle.MatchString(text) ||
				areColumns && text[0] == '@' {
				continue
			}
			parts := []string{bracketed.ReplaceAllString(text, "$1")}
			if signs > 1 && !isAddress(text) {
				parts = strings.Fields(text)
			}
			for _, part := range parts {
				address, err := mailaddr.Read(part)
				if err != nil {
					return nil, refuse(part, err)
				}
				addresses = append(addresses, address)
			}
		}
	}
	return addresses, nil
}
