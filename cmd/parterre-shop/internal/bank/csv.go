package bank

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// The meanings of columns. All other columns are a transfer's text.
const (
	ofDay = iota
	ofValueDay
	ofCredit // has only money that arrives
	ofAmount // has a sign, or a column with the direction beside it
	ofDirection
	ofCurrency
	ofPayer
	ofState
	ofNothing // such as the balance, which would look like an invoice's number
	meanings
)

// headings match the names that banks give to columns in English, German and French, in small letters.
var headings = [meanings]*regexp.Regexp{
	ofDay: regexp.MustCompile(`^((booking|posting|transaction|entry|completed) )?date( completed)?$|^booked( at| on)?$|` +
		`^(buchungs)?(datum|tag)$|^buchung$|^date (de |d')?(comptabilisation|comptable|op[ée]ration|transaction)$`),
	ofValueDay: regexp.MustCompile(`^value( date)?$|^valuta|^wertstellung|^(date (de )?)?valeur$|^abschlussdatum$`),
	ofCredit:   regexp.MustCompile(`^(credit( amount)?|paid in|money in|gutschrift|haben|eingang|crédit)$`),
	ofAmount:   regexp.MustCompile(`^((transaction |credit/debit )?amount|betrag|umsatz|montant)$`),
	ofDirection: regexp.MustCompile(
		`^(credit ?/ ?debit|debit ?/ ?credit|soll ?/ ?haben|s/h|sens|crédit ?/ ?débit|débit ?/ ?crédit)( indicator)?$`),
	ofCurrency: regexp.MustCompile(`^(currency|ccy|w(ä|ae)hrung|whg|devise|monnaie)$`),
	ofPayer: regexp.MustCompile(`^(name|payer|counterparty|nom|donneur d'ordre)$|auftraggeber|zahlungspflichtige|` +
		`^name zahlungsbeteiligter$`),
	ofState: regexp.MustCompile(`^(status|state|info|statut|état)$`),
	ofNothing: regexp.MustCompile(`balance|saldo|solde|auftragskonto|` +
		`^(debit|débit|belastung|lastschrift|soll|paid out|money out|ausgang)\b`),
}

var (
	// unit matches the currency in a heading such as "Gutschrift in CHF" or "Betrag (€)".
	unit      = regexp.MustCompile(`(?i: in| en)?(?: ?\(([A-Za-z]{3}|€)\)| ([A-Z]{3}|€|euros))$`)
	isDebit   = regexp.MustCompile(`(?i)^(d|s|db|dr|dbit|d[eé]bit|soll|belastung)$`)
	isPending = regexp.MustCompile(`(?i)pending|vorgemerkt|en attente|declined|reverted`)
	noCents   = strings.NewReplacer(".-", "", ",-", "")
	shortDay  = regexp.MustCompile(`^(\d\d?)[./-](\d\d?)[./-](\d\d|\d{4})\b`)
)

// layout is the meaning of a file's columns.
type layout struct {
	at       map[int]int // the first column of each meaning
	texts    []int
	currency string
	width    int
}

// readHeading returns the layout that a row describes; nil = it is no heading.
func readHeading(row []string, currency string) *layout {
	l := &layout{at: map[int]int{}, currency: currency, width: len(row)}
	for column, name := range row {
		name, named := strings.ReplaceAll(typed.Name(name), "’", "'"), ""
		if m := unit.FindStringSubmatch(name); m != nil && m[0] != name {
			name, named = strings.TrimSuffix(name, m[0]), strings.ToUpper(m[1]+m[2])
		}
		name = strings.ReplaceAll(strings.ToLower(name), "_", " ")
		meaning := slices.IndexFunc(headings[:], func(h *regexp.Regexp) bool { return h.MatchString(name) })
		if _, isKnown := l.at[meaning]; meaning < 0 {
			l.texts = append(l.texts, column)
		} else if !isKnown {
			l.at[meaning] = column
		}
		if named != "" && (meaning == ofCredit || meaning == ofAmount) {
			l.currency = strings.NewReplacer("€", "EUR", "EUROS", "EUR").Replace(named)
		}
	}
	has := func(meaning int) bool { _, has := l.at[meaning]; return has }
	if (has(ofDay) || has(ofValueDay)) && (has(ofCredit) || has(ofAmount)) {
		return l
	}
	return nil
}

// mostTitleRows is how many rows may stand above the heading, with the account's name and balance.
const mostTitleRows = 40

// rowReader reads rows of about maxText bytes at most, since each cell takes many times its bytes.
type rowReader struct {
	*csv.Reader
	text *io.LimitedReader
}

func (r rowReader) read() ([]string, error) {
	r.text.N = maxText
	row, err := r.Read()
	if r.text.N == 0 {
		return nil, errDamaged
	}
	return row, err
}

func (f *File) readCSV(text, currency string) ([]Transfer, error) {
	for _, separator := range ";,\t|" {
		limited := &io.LimitedReader{R: strings.NewReader(text)}
		r := rowReader{csv.NewReader(limited), limited}
		r.Comma, r.FieldsPerRecord, r.LazyQuotes, r.TrimLeadingSpace = separator, -1, true, separator != '\t'
		for range mostTitleRows {
			row, err := r.read()
			if err != nil {
				break
			}
			if err := f.count(0, 10*len(row)); err != nil {
				return nil, err
			}
			if l := readHeading(row, currency); l != nil {
				return f.readRows(l, r)
			}
		}
	}
	return nil, errFormat
}

func (f *File) readRows(l *layout, r rowReader) (found []Transfer, err error) {
	for {
		row, err := r.read()
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		if err != nil {
			return nil, errDamaged
		}
		if err := f.count(1, 0); err != nil {
			return nil, err
		}
		t, err := l.readRow(row)
		if err != nil {
			line, _ := r.FieldPos(0)
			return nil, &LineError{line, err}
		}
		found = append(found, t)
	}
}

// LineError is an error in one line of a file.
type LineError struct {
	Line int
	Err  error
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d %v", e.Line, e.Err) }

var (
	errNoCurrency = errors.New("names no currency: add a column Currency")
	errTooWide    = errors.New("has more cells than the heading")
)

// readRow returns a row's transfer. Its amount is 0 if no money has arrived, as in a debit or a total.
func (l *layout) readRow(row []string) (t Transfer, err error) {
	cell := func(meaning int) string {
		if column, has := l.at[meaning]; has && column < len(row) {
			return strings.Trim(typed.Trim(strings.TrimPrefix(row[column], `="`)), `"`)
		}
		return ""
	}
	day, sum := cmp.Or(cell(ofDay), cell(ofValueDay)), cell(ofCredit)
	if _, has := l.at[ofCredit]; !has {
		sum = cell(ofAmount)
	}
	const digits = "0123456789"
	isNegative := strings.ContainsAny(noCents.Replace(sum), "-−(") || isDebit.MatchString(cell(ofDirection))
	if !strings.ContainsAny(day, digits) || strings.Trim(sum, "-–") == "" || isNegative || isPending.MatchString(cell(ofState)) {
		return t, nil
	}
	t = Transfer{Currency: strings.ToUpper(cmp.Or(cell(ofCurrency), l.currency)), Format: "csv"}
	switch {
	case len(row) > l.width && joined(row[l.width:]...) != "": // a comma in an amount would cut off its cents
		return t, errTooWide
	case len(t.Currency) != len("CHF"):
		return t, errNoCurrency
	}
	if t.Amount, err = words.ReadAmount(strings.Trim(sum, "+"), t.Currency); err != nil {
		return t, wrongAmount(sum)
	}
	var texts []string
	for _, column := range l.texts {
		if column < len(row) {
			texts = append(texts, row[column])
		}
	}
	t.Payer, t.Text = joined(cell(ofPayer)), joined(texts...)
	t.Day, err = readDay(day)
	return t, err
}

// readDay reads a day as European banks write it: the month never stands first, and a year may have two digits.
func readDay(written string) (time.Time, error) {
	text := written
	if m := shortDay.FindStringSubmatch(text); m != nil {
		text = m[1] + "." + m[2] + "." + "20"[:4-len(m[3])] + m[3]
	} else if day, err := time.Parse("20060102", text); err == nil {
		return day, nil
	}
	at, err := typed.Time(text, time.UTC)
	if err != nil {
		return time.Time{}, wrongDay(written)
	}
	year, month, day := at.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC), nil
}
