package moving

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
)

// The old system may tell two barcodes apart that are one at the door. A refunded ticket would then use a guest's entry.

// voidCode is a barcode of a row that is left out.
type voidCode struct {
	text string
	line int
}

// noteVoidCodes remembers the barcodes of a row that is left out. Two spellings of each are enough, since any barcode
// differs from one of them.
func (g *grouping) noteVoidCodes(row *movefile.Row, events []*performance) {
	for _, code := range row.Barcodes {
		for _, e := range events {
			key := [2]string{e.Key(), barcodes.Key(code)}
			if known := g.voidCodes[key]; len(known) == 0 || len(known) == 1 && known[0].text != code {
				g.voidCodes[key] = append(known, voidCode{code, row.Line})
			}
		}
	}
}

// failForVoidCode fails an order if a row that is left out has another spelling of its barcode.
func (g *grouping) failForVoidCode(c claim, key [2]string, code string) {
	for _, void := range g.voidCodes[key] {
		if void.text != code {
			g.fail(c.item, c.row, i18n.NewText("Row %s is left out, but the door cannot tell its barcode from this one. "+
				"Empty this barcode, and give the customer a new ticket.", void.line))
		}
	}
}
