package ticket

import (
	"crypto/ed25519"
	"strconv"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// newCodes returns codes that were never drawn.
func newCodes(n int) (codes []string) {
	_, key, _ := ed25519.GenerateKey(nil) // the system has random numbers
	for i := range n {
		codes = append(codes, Code(key, strconv.Itoa(i), name))
	}
	return codes
}

// BenchmarkSVG draws new codes, as the page after a payment does.
func BenchmarkSVG(b *testing.B) {
	codes := newCodes(b.N)
	b.ReportAllocs()
	b.ResetTimer()
	for _, code := range codes {
		if _, err := SVG(code, "Code"); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkPNG draws a code that was drawn before, as the mail does.
func BenchmarkPNG(b *testing.B) {
	code := newCodes(1)[0]
	b.ReportAllocs()
	for b.Loop() {
		if _, err := PNG(code); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkPDF prints three tickets whose codes and texts were drawn before.
func BenchmarkPDF(b *testing.B) {
	codes, fonts := newCodes(3), &pdf.Fonts{}
	b.ReportAllocs()
	for b.Loop() {
		s := newSheets(fonts, pdf.About{})
		for k, code := range codes {
			err := s.drawStub(&stub{
				Facts: Facts{Title: "Così fan tutte", When: "Sun 14 March 2027, 19:30", Doors: "Doors open 18:45"},
				Seat: catalog.Place{Parts: []catalog.PlacePart{
					{Label: "Section", Value: "Stalls"},
					{Label: "Row", Value: "F"},
					{Label: "Seat", Value: strconv.Itoa(k)},
				}},
				Holder: "Anna Quixley-Jürgens", Details: "Category 1 · Adult · CHF 86.00", Code: code, Name: name,
				Hint:   "Show this code at the door, on paper or on your phone. It lets one person in.",
				Colour: "#14532d",
			})
			if err != nil {
				b.Fatal(err)
			}
		}
		s.Bytes()
	}
}
