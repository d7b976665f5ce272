//go:build browser

package browser

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// inAllLanguages checks a page on a phone and on a desktop, and ends on the phone in English with all parts open.
func inAllLanguages(l *e2e.Lottery, p *phone, name, path string) {
	for _, lang := range []string{"de", "fr", "en"} {
		p.visit(l.Shop + "/language/" + lang + "?to=" + url.QueryEscape(path))
		p.loadPictures()
		p.screen(1280, 800)
		p.fits("ballot-" + name + "-" + lang + "-1280")
		p.screen(390, 844)
		p.fits("ballot-" + name + "-" + lang)
		p.eval(`for (const part of document.querySelectorAll("main details")) part.open = true; ""`)
		p.checkIn(map[string]string{"de": "dark", "fr": "light", "en": "light"}[lang], "ballot-"+name+"-"+lang)
		if text := p.eval(`document.body.innerText.match(/lot_\w+|%[!sd]/)?.[0] ?? ""`); text != "" {
			l.T.Errorf("%s in %s shows %s", name, lang, text)
		}
	}
}

func TestBrowserABallotOnAPhone(t *testing.T) {
	const page = "/staff/events/tempest/ballot"
	t.Parallel()
	l := e2e.OpenLottery(t, shoptest.StartEmptyNode(t), "tempest")
	season := &demodata.Season{Today: time.Now(), Seats: demodata.UsualSeats, Unsold: true}
	e2e.Succeeds(t, season.Describe(l.OpenBooks(t)))
	e2e.Succeeds(t, season.Open(t.Context(), l.Core))
	places, err := l.Core.Availability(t.Context(), "tempest", client.Strong())
	e2e.Succeeds(t, err)
	best := &client.BestAvailable{Quantity: int(places.Categories[0].Free), Categories: []string{"1"}, Together: "any"}
	sale := client.SaleRequest{Override: true} // so that the farm has to wait
	sale.BestAvailable = best
	_, err = l.Core.Sell(t.Context(), "tempest", sale)
	e2e.Succeeds(t, err)
	l.Olga.Open(page)
	l.FillTimes(l.Draws)
	l.Olga.Press("Save the ballot")
	e2e.NewBuyer(t).Get(l.Shop).Sees("Ballot until").Get("/s/tempest").Sees("Enter the ballot")

	p := newPhone(t)
	inAllLanguages(l, p, "enter", "/s/tempest")
	p.until(`/153.50/.test(total.value)`)
	p.do(browsertest.Type(`[name=places]`, "3"), browsertest.Type(`[name=name]`, "Zoë Muster"),
		browsertest.Type(`[name=mail]`, "zoe..@buyer.test"))
	p.until(`/228.50/.test(total.value)`)
	p.click(`button.full`)
	p.until(`document.activeElement.matches("[name=mail][aria-invalid]") && /228.50/.test(total.value)`)
	p.check("ballot-refused")
	p.eval(`document.activeElement.value = "zoe@buyer.test"`)
	p.click(`button.full`)
	p.until(`document.body.innerText.includes("Check your email")`)
	p.until(`document.activeElement.matches("[role=status]")`)
	p.check("ballot-sent")
	p.click(`[role=status] a`)
	p.until(`document.querySelector("[name=mail]")`)
	zoe, farm := l.EntryOf(t, "zoe@buyer.test"), l.EnterFarm("tempest")
	inAllLanguages(l, p, "confirm", zoe.At.Path)
	p.click(`button.full`)
	inAllLanguages(l, p, "entered", zoe.Sees("You are in the draw").At.Path)

	l.PassTo(l.Closes)
	l.Olga.Sees("Count as one")
	p.visit(l.Shop + page)
	p.eval(fmt.Sprintf(`(key => { key.value = %q; key.form.submit() })(document.querySelector("[name=key]")), ""`,
		l.Key(t, "pia", "planner", "box_office")))
	p.until(`document.querySelector(".groups")`)
	inAllLanguages(l, p, "staff", page)
	l.PassTo(l.Draws.Add(time.Hour))
	p.visit(l.Shop + page)
	p.check("ballot-sealed")
	l.Olga.Sees("Verify and draw").Send("Verify and draw", url.Values{"signature": {l.Signature()}})

	inAllLanguages(l, p, "offer", zoe.Sees("These seats are kept").At.Path)
	inAllLanguages(l, p, "waiting", farm[0].Sees("People before you").At.Path)
	p.click(`#proof button`)
	p.until(`proof.innerText.includes("also finds rank " + proof.dataset.rank + ".")`)
	p.fits("ballot-proof")
	// This is drand's round 1000, with the ranks that package beacon finds.
	p.eval(`import("/ballot.js").then(async ({rankOf}) => {
		const signature = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125" +
			"e342b73a8dd2bacbe47e4b6b63ed5e39";
		const rank = (count, entry) => rankOf({ballot: "blue-hour", count, signature}, entry);
		const ofTen = [...Array(10).keys()].map(i => rank(10, i + 1));
		window.ranks = await Promise.all([...ofTen, rank(9408, 3284), rank(1, 1)]);
	}), ""`)
	p.until(`ranks.join() === "9,7,2,6,5,3,1,10,4,8,212,1"`)
}
