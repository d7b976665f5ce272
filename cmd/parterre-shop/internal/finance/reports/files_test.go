package reports_test

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
)

func TestCSVIsWrittenForTheSpreadsheetsOfACountry(t *testing.T) {
	table := &reports.Table{
		Columns: []any{"Name", "Sum"},
		Rows:    []reports.Row{{Cells: []any{"J. Groß", reports.Money(1250)}, Currency: "EUR"}},
	}
	for languages, want := range map[string]string{
		"":               "J. Groß,12.50,EUR",
		"en-GB,de;q=0.5": "J. Groß,12.50,EUR",
		"de-DE,en;q=0.5": "J. Groß;12,50;EUR",
		"fr":             "J. Groß;12,50;EUR",
		"de-CH":          "J. Groß;12.50;EUR",
	} {
		var out strings.Builder
		err := table.WriteCSV(&out, reports.DialectOf(languages))
		if got := out.String(); err != nil || !strings.HasPrefix(got, "\ufeffName") || !strings.HasSuffix(got, want+"\n") {
			t.Errorf("%s: %q, want %q: %v", languages, got, want, err)
		}
	}
}
