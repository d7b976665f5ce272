//go:build paper

package main

import (
	"cmp"
	"image/png"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// printout is a page of a PDF file.
type printout struct{ text, picture string }

// printOut returns the pages of a file, and keeps their pictures in the directory SHOTS.
func printOut(t *testing.T, name string, file []byte) (pages []printout) {
	t.Helper()
	name, err := filepath.Abs(filepath.Join(cmp.Or(os.Getenv("SHOTS"), t.TempDir()), name))
	succeeds(t, err)
	succeeds(t, os.WriteFile(name+".pdf", file, 0o600))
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
	succeeds(t, err)
	defer file.Close()
	page, err := png.Decode(file)
	succeeds(t, err)
	for i := range page.Bounds().Dx() * page.Bounds().Dy() / 8 {
		r, g, b, _ := page.At(i%page.Bounds().Dx(), i/page.Bounds().Dx()).RGBA()
		if r>>8 == 0x7c && g>>8 == 0x2d && b>>8 == 0x12 {
			return true
		}
	}
	return false
}

func (b *buyer) download(name string) []byte {
	b.t.Helper()
	return []byte(newBuyer(b.t).get(b.at.String() + name).page)
}

func TestOtherProgramsReadWhoseHouseThePaperIsFrom(t *testing.T) {
	look, err := site.ReadLook("", "testdata/logo.svg", "")
	succeeds(t, cmp.Or(err, look.NotPrinted))
	h := openHouse(t, func(c *config) { c.name, c.look = "Lake Theatre", look })
	h.putEvent(t, "show", func(s *client.Settings) { s.Name = new("Hamlet") })
	h.sellGiftCards(t)
	_, err = h.core.PatchEvent(t.Context(), "gifts", client.Settings{Name: new("Gift card")})
	succeeds(t, err)
	prints := func(name string, file []byte, count int, texts ...string) []printout {
		t.Helper()
		pages := printOut(t, name, file)
		if len(pages) != count || !pages[0].hasLogo(t) {
			t.Fatalf("%s has %d pages, or no logo", name, len(pages))
		}
		hasAll(t, name, pages[0].text, texts...)
		return pages
	}

	h.makeCode("show", "SUMMER", "Percent off", "20")
	anna := h.cart(newBuyer(t), "show", "adult", "2").redeem("SUMMER").pay("anna")
	prints("house-tickets", anna.download("/tickets.pdf"), 2, "Lake Theatre Hamlet")
	prints("house-receipt", anna.download("/receipt.pdf"), 1, "Lake Theatre", "Discount already deducted", "CHF 18.00")
	anna.giveBack(anna.tickets()...).sees("no longer has any valid tickets")
	h.becomes(t, 7550, `select refunded from purchases where purchase = $1`, anna.cartID())
	prints("house-refunded", anna.download("/receipt.pdf"), 1, "Paid online CHF 75.50", "We have refunded CHF 75.50",
		"no longer has any valid tickets", "!Discount")

	const greeting = "Dear Zoë,\n\nhappy birthday! Choose an evening, and we will come with you.\n\nLove,\nPeggy"
	gina := h.wraps(t, present("75", greeting)).pay("gina")
	code := cardCode.FindString(gina.page)
	sheet := prints("house-gift", gina.download("/tickets.pdf"), 1, "Lake Theatre", "CHF 75.00", code, "Dear Zoë,",
		strings.TrimPrefix(h.shop, "http://"), "!Receipt", "!Paid", "!gina", "!"+gina.cartID())[0]
	const ruleTop = 200 * 72 / 25.4 // in points
	boxes := output(t, string(gina.download("/tickets.pdf")), "pdftotext", "-bbox", "-", "-")
	boxes, _, _ = strings.Cut(boxes, `">Peggy<`) // the last attribute is the word's lower edge
	if bottom, err := strconv.ParseFloat(boxes[strings.LastIndexByte(boxes, '"')+1:], 64); err != nil || bottom > ruleTop {
		t.Errorf("a greeting of six lines ends at %.1f, on the rule at %.1f: %v", bottom, ruleTop, err)
	}
	if got := strings.TrimSpace(output(t, "", "zbarimg", "--raw", "-q", sheet.picture)); got != code {
		t.Errorf("the sheet's QR code is %q", got)
	}

	succeeds(t, shows.Tables{Store: h.db}.ChangePictures("gifts", nil, "", moons(t)))
	ben := h.cart(newBuyer(t), "show", "adult", "1").sees("event=gifts")
	ben.send("event=gifts", url.Values{}).sees(chf("98.50")).pay("ben")
	both := prints("house-both", ben.download("/tickets.pdf"), 2, "Hamlet", "Receipt", "!Choose your tickets")
	hasAll(t, "the gift's page", both[1].text, "CHF 50.00", "Choose your tickets", "!Receipt", "!Hamlet")

	o := &office{h.street, h.olga, h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	succeeds(t, shows.Tables{Store: h.db}.SaveLayout(&shows.Layout{}, shows.All, shows.Rates{"": 810}))
	h.makeCode("show", "SCHOOL", "Percent off", "10", "Its customers may pay by bank transfer", "")
	form := bankBuyer("rain")
	form.Set("to_order_number", "PO-4711")
	school := h.cart(newBuyer(t), "show", "adult", "2", "child", "4").redeem("SCHOOL")
	school.send("by=bank", form).sees("Please transfer")
	prints("house-invoice", school.download("/invoices/1"), 1, "PO-4711", "Payment part")
}
