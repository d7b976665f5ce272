package mailer

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

const aPNG = "\x89PNG\r\n\x1a\n"

func TestAMailSaysTheSameInHTMLAndInText(t *testing.T) {
	box := &fakesmtp.Mailbox{}
	o := newOffice(t, box, "smtp://")
	o.Tickets = &ticket.Maker{Shop: "Tom & Jerry", Colour: "#7a1f3d", URL: "https://shop.test"}
	m := NewMail(i18n.In("de", time.UTC), "Così <b>")
	m.Picture = []byte(aPNG)
	m.Say("first\nsecond", "", "<script>")
	m.Button("", "Pay", "https://shop.test/o/1?a=1&b=2")
	m.Card(Card{Above: "Stalls", Title: "Row F", Warning: "Pillar", Picture: []byte(aPNG), Alt: "Code"})
	m.Sum(Row{"Total", "CHF 1.00", true})
	m.Attach(File{"a.pdf", PDFType, []byte("%PDF")})
	m.OfferStop("https://shop.test/stop")
	msg, err := o.Write("ann@buyer.test", m)
	if err == nil {
		err = o.Send(t.Context(), "m1", msg)
	}
	if err != nil {
		t.Fatal(err)
	}
	got := box.Mails()[0]
	for _, want := range []string{
		"first\nsecond\n\n<script>\n\nPay\nhttps://shop.test/o/1?a=1&b=2\n", "Stalls · Row F\nPillar", "Total  CHF 1.00",
	} {
		if !strings.Contains(got.Text, want) {
			t.Errorf("the text lacks %q:\n%s", want, got.Text)
		}
	}
	for _, want := range []string{
		"first<br>second", "&lt;script&gt;", "Così &lt;b&gt;", `href="https://shop.test/o/1?a=1&amp;b=2"`, "Pillar",
		"CHF 1.00", `lang="de"`, `bgcolor="#7a1f3d"`, "Tom &amp; Jerry", "[if mso]",
	} {
		if !strings.Contains(got.HTML, want) {
			t.Errorf("the HTML lacks %q", want)
		}
	}
	if page := got.Page(); strings.Contains(page, "cid:") || strings.Contains(page, "ZgotmplZ") {
		t.Errorf("a picture or a value is missing:\n%s", page)
	}
	for path, want := range map[string]string{
		"/": `href="/m1@shop.test"`, "/m1@shop.test": `src="/m1@shop.test/html"`, "/m1@shop.test/0": "%PDF",
		"/m1@shop.test/html": `src="data:image/png;base64,`,
	} {
		page := httptest.NewRecorder()
		box.ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
		if !strings.Contains(page.Body.String(), want) {
			t.Errorf("the mailbox's page %s lacks %s: %s", path, want, page.Body)
		}
	}
	if len(got.Pictures) != 2 || len(got.Files) != 1 || got.Stop != "https://shop.test/stop" {
		t.Errorf("%d pictures, %d files, stop at %q", len(got.Pictures), len(got.Files), got.Stop)
	}
}
