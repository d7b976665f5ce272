//go:build paper

package backoffice

import (
	"cmp"
	"image/png"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

// printout is a page of a PDF file.
type printout struct{ text, picture string }

// printOut returns the pages of a file, and keeps their pictures in the directory SHOTS.
func printOut(t *testing.T, name string, file []byte) (pages []printout) {
	t.Helper()
	name, err := filepath.Abs(filepath.Join(cmp.Or(os.Getenv("SHOTS"), t.TempDir()), name))
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, os.WriteFile(name+".pdf", file, 0o600))
	output(t, "", "qpdf", "--check", name+".pdf")
	output(t, "", "pdftoppm", "-r", "100", "-png", name+".pdf", name)
	pictures, _ := filepath.Glob(name + "-?.png")
	texts := strings.Split(output(t, "", "pdftotext", "-raw", name+".pdf", "-"), "\f")
	for i := range texts[1:] {
		pages = append(pages, printout{strings.Join(strings.Fields(texts[i]), " "), pictures[i]})
	}
	return pages
}

// hasLogo reports whether the top of a page has the brown of testdata/logo.svg.
func (p printout) hasLogo(t *testing.T) bool {
	t.Helper()
	file, err := os.Open(p.picture)
	e2e.Succeeds(t, err)
	defer file.Close()
	page, err := png.Decode(file)
	e2e.Succeeds(t, err)
	for i := range page.Bounds().Dx() * page.Bounds().Dy() / 8 {
		r, g, b, _ := page.At(i%page.Bounds().Dx(), i/page.Bounds().Dx()).RGBA()
		if r>>8 == 0x7c && g>>8 == 0x2d && b>>8 == 0x12 {
			return true
		}
	}
	return false
}

func download(b *e2e.Buyer, name string) []byte {
	b.T.Helper()
	return []byte(e2e.NewBuyer(b.T).Get(b.At.String() + name).Page)
}

func TestOtherProgramsReadWhoseHouseThePaperIsFrom(t *testing.T) {
	look, err := site.ReadLook("", e2e.InRepository("cmd/parterre-shop/testdata/logo.svg"), "")
	e2e.Succeeds(t, cmp.Or(err, look.NotPrinted))
	h := e2e.OpenHouse(t, func(c *app.Config) { c.Name, c.Look = "Lake Theatre", look })
	h.PutEvent(t, "show", func(s *client.Settings) { s.Name = new("Hamlet") })
	h.SellGiftCards(t)
	_, err = h.Core.PatchEvent(t.Context(), "gifts", client.Settings{Name: new("Gift card")})
	e2e.Succeeds(t, err)
	prints := func(name string, file []byte, count int, texts ...string) []printout {
		t.Helper()
		pages := printOut(t, name, file)
		if len(pages) != count || !pages[0].hasLogo(t) {
			t.Fatalf("%s has %d pages, or no logo", name, len(pages))
		}
		e2e.HasAll(t, name, pages[0].text, texts...)
		return pages
	}

	h.MakeCode("show", "SUMMER", "Percent off", "20")
	anna := h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Redeem("SUMMER").Pay("anna")
	prints("house-tickets", download(anna, "/tickets.pdf"), 2, "Lake Theatre Hamlet")
	prints("house-receipt", download(anna, "/receipt.pdf"), 1, "Lake Theatre", "Discount already deducted", "CHF 18.00")
	anna.GiveBack(anna.Tickets()...).Sees("no longer has any valid tickets")
	h.Becomes(t, 7550, `select refunded from purchases where purchase = $1`, anna.CartID())
	prints("house-refunded", download(anna, "/receipt.pdf"), 1, "Paid online CHF 75.50", "We have refunded CHF 75.50",
		"no longer has any valid tickets", "!Discount")

	const greeting = "Dear Zoë,\n\nhappy birthday! Choose an evening, and we will come with you.\n\nLove,\nPeggy"
	gina := h.Wraps(t, e2e.Present("75", greeting)).Pay("gina")
	code := e2e.CardCode.FindString(gina.Page)
	sheet := prints("house-gift", download(gina, "/tickets.pdf"), 1, "Lake Theatre", "CHF 75.00", code, "Dear Zoë,",
		strings.TrimPrefix(h.Shop, "http://"), "!Receipt", "!Paid", "!gina", "!"+gina.CartID())[0]
	const ruleTop = 200 * 72 / 25.4 // in points
	boxes := output(t, string(download(gina, "/tickets.pdf")), "pdftotext", "-bbox", "-", "-")
	boxes, _, _ = strings.Cut(boxes, `">Peggy<`) // the last attribute is the word's lower edge
	if bottom, err := strconv.ParseFloat(boxes[strings.LastIndexByte(boxes, '"')+1:], 64); err != nil || bottom > ruleTop {
		t.Errorf("a greeting of six lines ends at %.1f, on the rule at %.1f: %v", bottom, ruleTop, err)
	}
	if got := strings.TrimSpace(output(t, "", "zbarimg", "--raw", "-q", sheet.picture)); got != code {
		t.Errorf("the sheet's QR code is %q", got)
	}

	e2e.Succeeds(t, shows.Tables{Store: h.DB}.ChangePictures("gifts", nil, "", e2e.Moons(t)))
	ben := h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Sees("event=gifts")
	ben.Send("event=gifts", url.Values{}).Sees(e2e.Francs("98.50")).Pay("ben")
	both := prints("house-both", download(ben, "/tickets.pdf"), 2, "Hamlet", "Receipt", "!Choose your tickets")
	e2e.HasAll(t, "the gift's page", both[1].text, "CHF 50.00", "Choose your tickets", "!Receipt", "!Hamlet")

	o := &e2e.Office{Street: h.Street, PlainBrowser: h.Olga, DB: h.DB}
	o.BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	e2e.Succeeds(t, shows.Tables{Store: h.DB}.SaveLayout(&shows.Layout{}, shows.All, shows.Rates{"": 810}))
	h.MakeCode("show", "SCHOOL", "Percent off", "10", "Its customers may pay by bank transfer", "")
	form := e2e.BankBuyer("rain")
	form.Set("to_order_number", "PO-4711")
	school := h.Cart(e2e.NewBuyer(t), "show", "adult", "2", "child", "4").Redeem("SCHOOL")
	school.Send("by=bank", form).Sees("Please transfer")
	prints("house-invoice", download(school, "/invoices/1"), 1, "PO-4711", "Payment part")
}
