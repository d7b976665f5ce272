package ticket

import (
	"fmt"
	"image/color"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// drawPaymentCode draws a code for a banking app, of at least a version.
func drawPaymentCode(doc *pdf.Document, text string, smallest int, left, top, side float64) error {
	code, err := qrcode.EncodeForBanks(text, smallest)
	if err != nil {
		return err
	}
	doc.Grid(left, top, side/float64(code.Size), code.Dark)
	return nil
}

// drawEPC draws the code for a SEPA transfer below the text.
func drawEPC(doc *pdf.Document, w *i18n.Words, slip *remittance.Slip) error {
	const side, gap = 32.0, 5.0
	doc.MakeRoom(gap + side)
	style := styleOf("", small)
	style.Left, style.Width = margin+side+gap, width-side-gap
	doc.WriteAt(doc.Y+gap, w.T("invoice_scan"), style)
	return drawPaymentCode(doc, slip.EPCCode(), 1, margin, doc.Y+gap, side)
}

// The measures of a Swiss QR-bill in millimetres, as the guidelines of SIX prescribe them. It lies at the foot of a
// page: a receipt at the left, and the payment part.
const (
	billTop      = pdf.PageHeight - 105
	billBorder   = 5.0
	receiptWidth = 62.0
	paymentLeft  = receiptWidth + billBorder
	detailsLeft  = paymentLeft + swissSide + billBorder
	swissSide    = 46.0
	swissTop     = billTop + 17
	amountTop    = billTop + 68
	acceptTop    = billTop + 82
	point        = 25.4 / 72
)

// swissVersion is the smallest version of a Swiss QR Code here. The versions 7 to 13 have a mark for scanners in their
// middle, and some scanners fail if the cross covers it.
const swissVersion = 14

// billColumn writes a part of a QR-bill from top to bottom. Headings are two points smaller than values.
type billColumn struct {
	*pdf.Document
	left, width, y float64
	size           float64 // of values
}

func (c *billColumn) line(text string, size float64, isBold bool) {
	height := (c.size + 1) * point
	c.WriteHelvetica(c.y, text, pdf.Style{Size: size, Bold: isBold, Left: c.left, Width: c.width, LineHeight: height})
	c.y += height
}

// field writes a heading with its values. A long value takes a second line, and is cut after that, or where the
// receipt's amount begins.
func (c *billColumn) field(heading string, values ...string) {
	const maxLines = 2
	isAboveAmount := c.left < receiptWidth && c.y < amountTop
	c.line(heading, c.size-2, true)
	for _, value := range values {
		lines := c.BreakForHelvetica(remittance.Latin(value), pdf.Style{Size: c.size, Width: c.width})
		for _, text := range lines[:min(len(lines), maxLines)] {
			if !isAboveAmount || c.y < amountTop {
				c.line(text, c.size, false)
			}
		}
	}
	c.y += c.size * point
}

func drawQRBill(doc *pdf.Document, w *i18n.Words, slip *remittance.Slip) error {
	const titleSize, receiptSize, paymentSize, hintSize = 11, 8, 10, 7
	if doc.Y > billTop-billBorder {
		doc.AddPage()
	}
	doc.Box(0, billTop, pdf.PageWidth, ruleWidth, black)
	doc.Box(receiptWidth, billTop, ruleWidth, pdf.PageHeight-billTop, black)
	column := func(left, width, top, size float64) *billColumn { return &billColumn{doc, left, width, top, size} }
	column(paymentLeft+18, width, billTop-4, hintSize).line(w.T("bill_separate"), hintSize, false)
	column(billBorder, width, billTop+billBorder, titleSize).line(w.T("bill_receipt"), titleSize, true)
	column(paymentLeft, width, billTop+billBorder, titleSize).line(w.T("bill_payment"), titleSize, true)
	column(receiptWidth-billBorder-17.5, width, acceptTop, receiptSize).field(w.T("bill_acceptance"))

	receipt := column(billBorder, receiptWidth-2*billBorder, billTop+12, receiptSize)
	details := column(detailsLeft, pdf.PageWidth-billBorder-detailsLeft, billTop+billBorder, paymentSize)
	home := slip.To.IBAN[:2]
	var payer []string // a payer whom the code does not name writes it by hand
	if slip.From.Postcode != "" {
		payer = slip.From.Lines(home)
	}
	for _, c := range []*billColumn{receipt, details} {
		c.field(w.T("bill_account"), append([]string{remittance.InFours(slip.To.IBAN)}, slip.To.Lines(home)...)...)
		c.field(w.T("bill_reference"), remittance.InFours(slip.Reference))
		c.field(w.T("bill_payer"), payer...)
	}
	amount := func(left, size float64) {
		column(left, width, amountTop, size).field(w.T("bill_currency"), slip.Currency)
		column(left+1.6*size, width, amountTop, size).field(w.T("bill_amount"), spaced(slip.Amount))
	}
	amount(billBorder, receiptSize)
	amount(paymentLeft, paymentSize)
	err := drawPaymentCode(doc, slip.SwissCode(), swissVersion, paymentLeft, swissTop, swissSide)
	drawSwissCross(doc, paymentLeft+swissSide/2, swissTop+swissSide/2)
	return err
}

// spaced writes hundredths as a QR-bill has them: 1 949.75.
func spaced(amount int64) string {
	text := fmt.Sprintf("%d.%02d", amount/100, amount%100)
	for at := len(text) - len("000.00"); at > 0; at -= 3 {
		text = text[:at] + " " + text[at:]
	}
	return text
}

// drawSwissCross draws the sign of 7 by 7 millimetres around a point.
func drawSwissCross(doc *pdf.Document, x, y float64) {
	const sign, square, arm, thickness = 7, 6, 3.9, 1.2
	blank := color.RGBA{R: 0xff, G: 0xff, B: 0xff}
	box := func(width, height float64, fill color.RGBA) { doc.Box(x-width/2, y-height/2, width, height, fill) }
	box(sign, sign, blank)
	box(square, square, black)
	box(arm, thickness, blank)
	box(thickness, arm, blank)
}
