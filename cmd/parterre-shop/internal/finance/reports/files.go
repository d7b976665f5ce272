package reports

import (
	"archive/zip"
	"embed"
	"encoding/csv"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"slices"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// sheet returns the names of the table's columns and then some rows, for other programs. The currency has a column of
// its own.
func (t *Table) sheet(rows iter.Seq2[Row, error]) iter.Seq2[Row, error] {
	hasMoney := t.AfterCurrency > 0 || slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Currency != "" })
	with := func(row Row) Row {
		if hasMoney {
			row.Cells = slices.Insert(slices.Clip(row.Cells), len(row.Cells)-t.AfterCurrency, any(row.Currency))
		}
		return row
	}
	names := Row{Currency: "Currency"}
	for _, name := range t.Columns {
		names.Cells = append(names.Cells, fmt.Sprint(name))
	}
	return func(yield func(Row, error) bool) {
		if yield(with(names), nil) {
			rows(func(row Row, err error) bool { return yield(with(row), err) })
		}
	}
}

// ownRows yields the table's rows.
func (t *Table) ownRows(yield func(Row, error) bool) {
	for _, row := range t.Rows {
		if !yield(row, nil) {
			return
		}
	}
}

// Dialect is how the spreadsheets of a country read CSV. Its zero value has commas between cells, and money as 12.50.
type Dialect struct{ Semicolons, DecimalComma bool }

// DialectOf returns the dialect for the first language in a header Accept-Language. Countries that write 12,50 have
// semicolons between cells, and so has Switzerland. Programs name no language, and get commas.
func DialectOf(acceptLanguage string) Dialect {
	tags, _, err := language.ParseAcceptLanguage(acceptLanguage)
	if err != nil || len(tags) == 0 {
		return Dialect{}
	}
	if region, _ := tags[0].Region(); region.String() == "CH" || region.String() == "LI" {
		return Dialect{Semicolons: true}
	}
	hasComma := strings.Contains(message.NewPrinter(tags[0]).Sprintf("%.1f", 1.5), ",")
	return Dialect{hasComma, hasComma}
}

// WriteCSV writes the table after a byte order mark, without which Excel does not read it as UTF-8.
func (t *Table) WriteCSV(out io.Writer, d Dialect) error { return t.StreamCSV(out, d, t.ownRows) }

// StreamCSV works like WriteCSV, for rows that are read while they are written.
func (t *Table) StreamCSV(out io.Writer, d Dialect, rows iter.Seq2[Row, error]) error {
	if _, err := io.WriteString(out, "\ufeff"); err != nil {
		return err
	}
	w := csv.NewWriter(out)
	if d.Semicolons {
		w.Comma = ';'
	}
	for row, err := range t.sheet(rows) {
		if err != nil {
			return err
		}
		var texts []string
		for _, cell := range row.Cells {
			text := row.plain(cell)
			if _, isRate := cell.(Rate); d.DecimalComma && (isRate || row.IsNumber(cell)) {
				text = strings.Replace(text, ".", ",", 1)
			}
			texts = append(texts, text)
		}
		if err := w.Write(texts); err != nil {
			return err
		}
	}
	w.Flush()
	return w.Error()
}

// plain formats a cell for other programs.
func (r Row) plain(cell any) string {
	switch v := cell.(type) {
	case Money:
		return english.Amount(int64(v), r.Currency)
	case string:
		return noFormula(v)
	}
	return fmt.Sprint(cell)
}

// noFormula keeps Excel from computing typed text as a formula: the name of a buyer, or of a category.
func noFormula(text string) string {
	if text != "" && strings.ContainsRune("=+-@\t\r", rune(text[0])) {
		return "'" + text
	}
	return text
}

//go:embed all:workbook
var workbook embed.FS

// WriteXLSX writes the table as a workbook of Excel (ISO/IEC 29500): a sheet, and what lies in workbook. Cells have the
// formats 1 = with two decimals, and 2 = a day.
func (t *Table) WriteXLSX(out io.Writer) error {
	z := zip.NewWriter(out)
	write := func(name, text string) error {
		part, err := z.Create(name)
		if err == nil {
			_, err = io.WriteString(part, text)
		}
		return err
	}
	err := fs.WalkDir(workbook, "workbook", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			return nil
		}
		text, err := workbook.ReadFile(path)
		return errors.Join(err, write(strings.TrimPrefix(path, "workbook/"), string(text)))
	})
	return errors.Join(err, write("xl/worksheets/sheet1.xml", xml.Header+t.sheetXML()), z.Close())
}

func (t *Table) sheetXML() string {
	b := &strings.Builder{}
	b.WriteString(`<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>`)
	number := 0
	for row := range t.sheet(t.ownRows) {
		number++
		fmt.Fprintf(b, "\n"+`<row r="%d">`, number)
		for column, cell := range row.Cells {
			writeCell(b, fmt.Sprint(columnName(column), number), cell, row.Currency)
		}
		b.WriteString("</row>")
	}
	b.WriteString("</sheetData></worksheet>")
	return b.String()
}

// columnName returns Excel's name of a column: A to Z, AA, AB.
func columnName(column int) string {
	const letters = 26
	name := string(rune('A' + column%letters))
	if column >= letters {
		name = columnName(column/letters-1) + name
	}
	return name
}

// firstDay is the first day of 1970 as Excel counts days.
const firstDay = 25_569

func writeCell(b *strings.Builder, at string, cell any, currency string) {
	switch v := cell.(type) {
	case int64, Rate:
		fmt.Fprintf(b, `<c r="%s"><v>%v</v></c>`, at, v)
	case Day:
		fmt.Fprintf(b, `<c r="%s" s="2"><v>%d</v></c>`, at, v+firstDay)
	case Money:
		text, format := english.Amount(int64(v), currency), 0
		if _, decimals, _ := strings.Cut(text, "."); len(decimals) == 2 {
			format = 1
		}
		fmt.Fprintf(b, `<c r="%s" s="%d"><v>%s</v></c>`, at, format, text)
	default:
		fmt.Fprintf(b, `<c r="%s" t="inlineStr"><is><t xml:space="preserve">`, at)
		_ = xml.EscapeText(b, []byte(fmt.Sprint(v))) // a builder takes everything
		b.WriteString("</t></is></c>")
	}
}
