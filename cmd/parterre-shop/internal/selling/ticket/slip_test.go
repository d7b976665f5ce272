//go:build paper

package ticket

import (
	"bytes"
	"encoding/xml"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// Poppler knows Helvetica's widths, and says where each word ends. Each letter that banks take gets a page.
func TestNamesStayInsideThePaymentPart(t *testing.T) {
	names := []string{"WERKMEISTER WOHNWAGEN UND WOHNMOBILE MÜNCHWILEN GMBH & CO WWW"}
	for letter := '!'; letter <= 'ž'; letter++ {
		names = append(names, strings.Repeat(string(letter), 70))
	}
	doc := pdf.New(nil, margin, pdf.About{})
	for _, name := range names {
		doc.AddPage()
		slip := &remittance.Slip{Amount: 100, Currency: "CHF", Reference: "RF741"}
		slip.From = remittance.Address{Name: name, Street: name, Town: name, Country: "CH"}
		slip.To = remittance.Account{Address: slip.From, IBAN: "CH9300762011623852957"}
		if err := drawQRBill(doc, i18n.In("en", time.UTC), slip); err != nil {
			t.Fatal(err)
		}
	}
	poppler := exec.CommandContext(t.Context(), "pdftotext", "-bbox", "-", "-")
	poppler.Stdin = bytes.NewReader(doc.Bytes())
	out, err := poppler.Output()
	var read struct {
		Pages []struct {
			Words []struct {
				Left  float64 `xml:"xMin,attr"`
				Right float64 `xml:"xMax,attr"`
				Top   float64 `xml:"yMin,attr"`
				Text  string  `xml:",chardata"`
			} `xml:"word"`
		} `xml:"body>doc>page"`
	}
	if err != nil || xml.Unmarshal(out, &read) != nil || len(read.Pages) != len(names) {
		t.Fatalf("%d pages, %v; make test-paper needs poppler-utils", len(read.Pages), err)
	}
	const blur = 0.3 // millimetres
	for i, page := range read.Pages {
		for _, w := range page.Words {
			end := pdf.PageWidth - billBorder
			if w.Left*point < receiptWidth {
				end = receiptWidth - billBorder
				if w.Top*point > amountTop && !strings.Contains("Currency Amount CHF 1.00 Acceptance point", w.Text) {
					t.Errorf("%q of %q lies on the receipt's amount", w.Text, names[i])
				}
			}
			if w.Right*point > end+blur {
				t.Errorf("%q of %q ends at %.1f mm, beyond %g", w.Text, names[i], w.Right*point, end)
			}
		}
	}
	if !bytes.Contains(out, []byte(">WWW<")) {
		t.Error("the name in capitals has lost its end")
	}
}
