package bankfile

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// field is a field of a SWIFT message, such as :61:, with the lines that go on from it.
type field struct {
	line  int
	tag   string
	lines []string
}

var (
	swiftStart = regexp.MustCompile(`(?:^|\n|@@|\{4:|\x01):20:[^\n]*(?:\n|@@)(?:.*\n){0,3}?:25P?:`)
	swiftTag   = regexp.MustCompile(`^:(2[015]|25P|28C?|13D?|34F|6[02][FM]?|6[145]|86|90[CD]|NS):`)
	// wrappedTime matches a time of day in a text whose minutes begin a line, as a tag does.
	wrappedTime = regexp.MustCompile(`[T ][0-2]\d\n:[0-5]\d:[0-5]\d($|\D)`)
	// A balance has its direction, day, currency and amount.
	swiftBalance = regexp.MustCompile(`^([CD])\d{6}([A-Z]{3})?(\d+,?\d*)$`)
	// An entry has its value day, booking day, direction, a letter of the currency, amount, kind and references.
	swiftEntry = regexp.MustCompile(`^(\d{6})(\d{4}| {4})?([RE]?[CD])[A-Z]?(\d+,?\d*)[A-Z](.{0,3})(.*?)(?://(.*))?$`)
)

func isMT940(text []byte) bool {
	const head = 2048
	return swiftStart.Match(text[:min(len(text), head)])
}

// fromDOS returns a file in Windows-1252 if its umlauts are those of the code page 850, as some German banks' are.
func fromDOS(file []byte) []byte {
	const dos, windows = "\x84\x94\x81\x8e\x99\x9a\xe1\x82", "\xe4\xf6\xfc\xc4\xd6\xdc\xdf\xe9"
	hasAny := func(letters string) bool {
		return slices.ContainsFunc([]byte(letters), func(b byte) bool { return bytes.IndexByte(file, b) >= 0 })
	}
	if utf8.Valid(file) || hasAny("\x00"+windows[:6]) || !hasAny(dos[:6]) {
		return file
	}
	file = slices.Clone(file)
	for i, b := range file {
		if at := strings.IndexByte(dos, b); at >= 0 {
			file[i] = windows[at]
		}
	}
	return file
}

// readFields cuts a file into fields, and leaves out the envelopes of its messages.
func (f *File) readFields(text string) (fields []*field, err error) {
	if !strings.Contains(text, "\n:25") {
		text = strings.ReplaceAll(text, "@@", "\n")
	}
	if err := f.count(0, 2*strings.Count(text, "\n")); err != nil {
		return nil, err
	}
	var last *field
	number, isAmongEntries := 0, false
	for line := range strings.Lines(text) {
		number++
		line = strings.Trim(line, "\n\x01\x03\x1a")
		if strings.HasPrefix(line, "{") || strings.HasPrefix(line, "-}") {
			if _, rest, has := strings.Cut(line, "{4:"); has || !isAmongEntries || line[0] == '-' {
				line, last, isAmongEntries = rest, nil, false
			}
		}
		m := swiftTag.FindStringSubmatch(line)
		if m != nil && m[1] < "6" && isAmongEntries && last != nil &&
			wrappedTime.MatchString(last.lines[len(last.lines)-1]+"\n"+line) {
			m = nil
		}
		switch {
		case m != nil:
			last = &field{number, m[1], []string{line[len(m[0]):]}}
			fields, isAmongEntries = append(fields, last), m[1] == "61" || isAmongEntries && (m[1] == "86" || m[1] == "NS")
		case strings.TrimSpace(line) == "-" && !isAmongEntries:
			last = nil
		case last != nil && line != "":
			last.lines = append(last.lines, line)
		}
	}
	return fields, nil
}

func (f *File) readMT940(text string, s *Statement) error {
	fields, err := f.readFields(text)
	if err != nil {
		return err
	}

	for len(fields) > 0 {
		end := 1 + slices.IndexFunc(fields[1:], func(next *field) bool { return next.tag == "20" })
		if end == 0 {
			end = len(fields)
		}
		if err := f.readMessage(fields[:end], s); err != nil {
			return err
		}
		fields = fields[end:]
	}
	return nil
}

// message is a statement (MT940), or a report of entries that are not booked yet (MT942).
type message struct {
	account, currency string
	isReport          bool
	balances          []int64
	days              []time.Time // of the balances
	rows              []*Row
	texts             [][]string // of each row
}

func (f *File) readMessage(fields []*field, s *Statement) error {
	m := &message{}
	for _, one := range fields {
		if one.tag == "61" {
			if err := f.count(1, 0); err != nil {
				return err
			}
		}
		if size := len(one.lines) + len(strings.Join(one.lines, "")); size > maxText {
			return errDamaged
		}
		if err := m.read(one, s); err != nil {
			return &LineError{Line: one.line, Err: err}
		}
	}
	var sum int64
	firstRow := len(s.Rows)
	for i, r := range m.rows {
		r.Text = joined(m.texts[i]...)
		if r.State == Booked {
			sum += r.signed()
		}
		s.add(r)
	}
	switch {
	case m.isReport:
	case len(m.balances) != 2:
		return &LineError{Line: fields[0].line, Err: errNoEnd}
	case m.balances[0]+sum != m.balances[1]: // also without debits, since a payer's text may look like an entry
		s.doubtFrom(firstRow, fields[0].line)
	default:
		s.setEnds(firstRow, m.balances[0], m.balances[1])
		s.coverBalances(m.account, m.days[0], m.days[1], firstRow, false)
	}
	return nil
}

func (m *message) read(f *field, s *Statement) error {
	text := strings.TrimSpace(f.lines[0])
	isOpen := len(m.balances) == 1 || m.isReport
	switch f.tag[:2] {
	case "25":
		if m.account != "" {
			return errField
		}
		m.account = accountOf(text)
	case "34":
		m.isReport = len(m.balances) == 0
		m.currency = cmp.Or(m.currency, text[:min(len(text), len("CHF"))])
	case "60", "62":
		parts := swiftBalance.FindStringSubmatch(text)
		if parts == nil || m.isReport || (f.tag[:2] == "62") != isOpen ||
			terms.Either(m.currency, parts[2]) == terms.Unclear {
			return errField
		}

		m.currency = terms.Either(m.currency, parts[2])
		balance, err := fixedAmount(parts[3], ",", m.currency)
		if err != nil {
			return err
		}
		if parts[1] == "D" {
			balance = -balance
		}
		m.balances = append(m.balances, balance)
		m.days = append(m.days, balanceDay("060102", text[1:]))
		s.ignore(f.line, isBalance)
	case "64", "65", "90":
		s.ignore(f.line, isBalance)
	case "61":
		if !isOpen {
			return errField
		}
		return m.readEntry(f)
	case "86", "NS":
		if last := len(m.rows) - 1; isOpen && last >= 0 {
			m.texts[last] = append(m.texts[last], readNarrative(m.rows[last], f)...)
		} else {
			s.ignore(f.line, isNote)
		}
	}
	return nil
}

func (m *message) readEntry(f *field) (err error) {
	parts := swiftEntry.FindStringSubmatch(strings.TrimSpace(f.lines[0]))
	if parts == nil {
		return errField
	}
	r := &Row{Line: f.line, Format: "mt940", State: Booked, Currency: m.currency, Names: names(parts[7])}
	r.Account = strings.TrimSuffix(strings.TrimSuffix(m.account, m.currency), "/")
	if m.isReport {
		r.Format = "mt942"
	}
	if m.isReport || parts[3][0] == 'E' { // expected
		r.State = Pending
	}
	undoes := parts[3][0] == 'R' // RC undoes a credit
	r.IsDebit = strings.HasSuffix(parts[3], "D") != undoes
	r.IsReversal = undoes || parts[5] == "RTI" // a returned item
	if r.Amount, err = fixedAmount(parts[4], ",", m.currency); err != nil {
		return err
	}
	year := 2000 + numberOf(parts[1][:2])
	value, ok := swiftDay(year, parts[1][2:])
	r.Day, r.ValueDay = value, value
	if booking := strings.TrimSpace(parts[2]); ok && booking != "" {
		const halfYear = 6 // a booking day has no year: it is the one nearest to the value day
		if months := numberOf(booking[:2]) - int(value.Month()); months > halfYear {
			year--
		} else if months < -halfYear {
			year++
		}
		r.Day, ok = swiftDay(year, booking)
	}
	if !ok {
		return wrongDay(parts[1] + parts[2])
	}
	m.rows, m.texts = append(m.rows, r), append(m.texts, append(names(parts[6]), f.lines[1:]...))
	return nil
}

// swiftDay returns the day of a month and a date. Banks count interest with a 30 February, which is that month's last.
func swiftDay(year int, text string) (time.Time, bool) {
	month, date := time.Month(numberOf(text[:2])), numberOf(text[2:])
	last := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
	return time.Date(year, month, min(date, last), 0, 0, 0, 0, time.UTC),
		month >= time.January && month <= time.December && date >= 1 && date <= max(last, 30)
}

var (
	// subfields matches the beginning of a text in the form of German banks: a code, and a mark with a number.
	subfields = regexp.MustCompile(`^(\d{3})?([?>~<^])\d\d`)
	// sepaWords matches the words that begin the parts of a purpose.
	sepaWords = regexp.MustCompile(`(?:EREF|KREF|MREF|CRED|DEBT|SVWZ|ABWA|ABWE|IBAN|BIC|PURP|COAM|OAMT)\+`)
	// A reference is a word of its own, also where it meets the end of a full line.
	endsInReference = regexp.MustCompile(`RF\d[\d ]+$`)
	beginsReference = regexp.MustCompile(`^RF\d\d`)
	dutchName       = regexp.MustCompile(`/NAME/([^/]+)`)
)

// readNarrative returns the texts of a field :86:, and gives the row what else it says.
func readNarrative(r *Row, f *field) []string {
	const lineLength, subfieldLength = 65, 27
	text := strings.TrimSpace(strings.Join(f.lines, ""))
	m := subfields.FindStringSubmatch(text)
	if f.tag == "NS" { // each line begins with its number
		for i, line := range f.lines {
			f.lines[i] = line[min(len(line), 2):]
		}
		return f.lines
	}
	if m == nil {
		// Some banks count the tag into the first line's length.
		text = unwrap(f.lines, func(i, size int) bool {
			return size == lineLength || i == 0 && size == lineLength-len(":86:")
		})
		if name := dutchName.FindStringSubmatch(text); name != nil {
			r.Payer = joined(name[1])
		}
		r.IsReversal = r.IsReversal || terms.ReversalText.MatchString(text)
		r.IsSum = r.IsSum || terms.SumText.MatchString(text)
		return []string{text}
	}
	var pieces, purpose, payer, others []string
	for piece := range strings.SplitSeq(text[len(m[1])+1:], m[2]) {
		if len(piece) >= 2 && countDigits(piece[:2]) == 2 {
			pieces = append(pieces, piece)
		} else { // the payer has written the mark
			others = append(others, piece)
		}
	}
	account := ""
	for _, piece := range pieces {
		switch number, value := numberOf(piece[:2]), piece[2:]; {
		case number == 0:
			r.IsReversal, r.IsSum = r.IsReversal || terms.ReversalText.MatchString(value), terms.SumText.MatchString(value)
			others = append(others, value)
		case number >= 20 && number <= 29, number >= 60 && number <= 65:
			purpose = append(purpose, value)
		case number == 32, number == 33:
			payer = append(payer, value)
		case number == 31, number == 38:
			account = value
		case number != 10 && number != 30 && number != 34: // the bank's own codes
			others = append(others, value)
		}
	}
	isFull := func(_, size int) bool { return size >= subfieldLength }
	r.Payer = joined(unwrap(payer, isFull), account)
	r.IsReversal = r.IsReversal || slices.Contains([]string{"109", "159", "181"}, m[1]) // the codes of returns
	texts := slices.DeleteFunc(sepaWords.Split(unwrap(purpose, isFull), -1), func(part string) bool {
		return strings.TrimSpace(part) == "NOTPROVIDED"
	})
	return append(texts, others...)
}

// unwrap joins the lines of a text. A full line may end within a word, and any other ends with one.
func unwrap(lines []string, isFull func(i, size int) bool) string {
	var text strings.Builder
	for i, line := range lines {
		if i > 0 && (!isFull(i-1, utf8.RuneCountInString(lines[i-1])) || beginsReference.MatchString(line) ||
			endsInReference.MatchString(lines[i-1]) && strings.IndexFunc(line, unicode.IsLetter) == 0) {
			text.WriteByte(' ')
		}
		text.WriteString(line)
	}
	return text.String()
}
