//go:build paper

package backoffice

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// output runs a program in tools/mail, and returns what it prints.
func output(t *testing.T, input, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	var complaints strings.Builder
	cmd.Dir, cmd.Stdin, cmd.Stderr = e2e.InRepository("tools/mail"), strings.NewReader(input), &complaints
	out, err := cmd.Output()
	const pageWithoutCode = 4 // says zbarimg
	if err != nil && (program != "zbarimg" || cmd.ProcessState.ExitCode() != pageWithoutCode) {
		t.Fatalf("%s: %v: %s\nmake test-paper needs npm, poppler-utils, qpdf and zbar-tools", program, err, &complaints)
	}
	return string(out)
}

// isCalled checks that a PDF file is sound, and has a language and a title that readers show.
func isCalled(t *testing.T, file, lang, title string) {
	t.Helper()
	output(t, "", "qpdf", "--check", file)
	objects := output(t, "", "qpdf", "--json=2", "--json-key=qpdf", file)
	e2e.HasAll(t, file, objects, `"/Lang": "u:`+lang+`"`, `"/DisplayDocTitle": true`)
	e2e.HasAll(t, file, strings.Join(strings.Fields(output(t, "", "pdfinfo", file)), " "), "Title: "+title)
}

// lint prints, for each feature of a mail, the programs that do not have it at all. It first marks the gaps in the data
// as untested, since the linter stops at them.
const lint = `
import { readFileSync } from 'node:fs';
import { caniemail, rawData } from 'caniemail';
for (const other of rawData.data) {
  for (const [family, platforms] of Object.entries(other.stats)) {
    for (const { stats } of rawData.data) {
      for (const platform in platforms) (stats[family] ??= {})[platform] ??= { untested: 'u' };
    }
  }
}
const html = readFileSync(0, 'utf8');
const lacking = {};
for (const [client, issues] of caniemail({ clients: ['*'], html }).issues.errors) {
  for (const { title } of issues) lacking[title] = [...new Set([...lacking[title] ?? [], client])];
}
console.log(JSON.stringify(lacking));`

// dispensable are the features that a mail may use although some programs lack them, and what their readers see then.
var dispensable = map[string]string{
	"<style> element": "the light mail in its wide form", "@media": "the same", "color-scheme meta tag": "the same",
	"<body> element": "the table's own ground", "display:none": "the preview as a first line",
	"border-radius": "square corners", "text-decoration": "an underlined button",
	"table-layout": "a wider mail for a very long word", "word-break": "the same", "white-space": "a sum in two lines",
	"width attribute": "a code of 392 pixels", "height attribute": "the same",
	"height property": "the picture's own shape",
	"role attribute":  "screen readers name the tables", "lang attribute": "screen readers guess the language",
}

func TestOtherProgramsReadMailsAndPaper(t *testing.T) {
	in := e2e.OpenPlayhouse(t)
	dir, err := filepath.Abs(cmp.Or(os.Getenv("SHOTS"), t.TempDir()))
	e2e.Succeeds(t, err)
	save := func(t *testing.T, name string, content []byte) string {
		t.Helper()
		e2e.Succeeds(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
		return filepath.Join(dir, name)
	}
	for _, c := range []struct {
		lang, name string
		seats      []string
		pages      int
		says       []string
	}{
		{"en", "Anna Muster", []string{"SC-F-6", "SC-F-7", "SC-J-8"}, 2, []string{
			"Così fan tutte", "19:00–22:10", "Playhouse Quay 4", "Stalls centre · Row F · Seat 7", "Restricted view",
			"Paid online CHF 273.50", "VAT 2.6 % included", "Tram 4", "Late guests",
		}},
		{"de", "Jürg Müller", []string{"SC-F-20"}, 1, []string{"Einlass: 18:15", "Reihe F · Platz 20", "Online bezahlt"}},
		{"fr", "Zoé Dupont", []string{"SC-F-30", "SC-F-31"}, 2, []string{"Rang F · Place 30", "Payé en ligne"}},
	} {
		t.Run(c.lang, func(t *testing.T) {
			var codes []string
			buyer := in.BuysCosi(t, c.lang, c.name, c.lang, c.seats...)
			for _, name := range buyer.Tickets() {
				codes = append(codes, ticket.Code(in.Books.TicketSigner, e2e.Cosi, name))
			}
			scan := func(what string, files []string) {
				t.Helper()
				got := strings.Split(strings.TrimSuffix(output(t, "", "zbarimg", append(files, "--raw", "-q")...), "\n"), "\n")
				slices.Sort(got)
				if !slices.Equal(got, slices.Sorted(slices.Values(codes))) {
					t.Errorf("%s has the codes %q, want %q", what, got, codes)
				}
			}
			m := in.Mail(t, c.lang+"@buyer.test", "")
			save(t, "mail-"+c.lang+".html", []byte(m.Page()))
			save(t, "mail-"+c.lang+".txt", []byte(m.Text))
			var pictures []string
			for _, p := range m.Pictures[1:] { // the first is the show's
				pictures = append(pictures, save(t, c.lang+"-"+p.Name+".png", p.Content))
			}
			scan("the mail", pictures)

			var lacking map[string][]string
			e2e.Succeeds(t, json.Unmarshal([]byte(output(t, m.HTML, "node", "--input-type=module", "-e", lint)), &lacking))
			for feature, programs := range lacking {
				if dispensable[feature] == "" {
					t.Errorf("the mail needs %q, which these programs lack: %s", feature, programs)
				}
			}
			if len(lacking) == 0 {
				t.Error("the linter has found no round corners, so it has not read the mail")
			}

			pdf := save(t, "tickets-"+c.lang+".pdf", m.Files[0].Content)
			w := i18n.In(c.lang, time.UTC)
			isCalled(t, pdf, c.lang, w.T("tickets")+" · Così fan tutte")
			receipt := save(t, "receipt-"+c.lang+".pdf", []byte(buyer.File("receipt.pdf")))
			isCalled(t, receipt, c.lang, w.T("receipt")+" · Così fan tutte")
			text := strings.Join(strings.Fields(output(t, "", "pdftotext", "-raw", pdf, "-")), " ")
			e2e.HasAll(t, "the PDF", text, c.says...)
			for _, percent := range []int{100, 70} {
				const dotsPerInch = 100 // a phone that sees the whole page has about as many
				name := filepath.Join(t.TempDir(), "page")
				output(t, "", "pdftoppm", "-gray", "-r", fmt.Sprint(dotsPerInch*percent/100), pdf, name)
				pages, _ := filepath.Glob(name + "*")
				scan(fmt.Sprintf("the paper at %d %%", percent), pages)
				if len(pages) != c.pages {
					t.Errorf("%d pages, want %d", len(pages), c.pages)
				}
			}
		})
	}
	t.Run("the staff's sample", func(t *testing.T) {
		paula := in.SignIn(t, "/staff/paper?for="+e2e.Cosi, in.Key(t, "paula", "planner"))
		for scope, title := range map[string]string{e2e.Cosi: "Così fan tutte Fri 22 January", "tour": "Your event"} {
			paula.Open("/staff/paper/sample.pdf?for=" + scope)
			pdf := save(t, "sample-"+scope+".pdf", []byte(paula.Page))
			isCalled(t, pdf, "en", "Sample, not valid · ")
			text := output(t, "", "pdftotext", "-raw", pdf, "-")
			e2e.HasAll(t, "the sample", strings.Join(strings.Fields(text), " "), title, "Sample, not valid", "Late guests")
		}
	})
}
