//go:build browser

package main

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/browsertest"
)

// inAllLanguages checks a page on a phone and on a desk, and ends on the phone in English with all parts open.
func (l *lottery) inAllLanguages(p *phone, name, path string) {
	for _, lang := range []string{"de", "fr", "en"} {
		p.visit(l.shop + "/language/" + lang + "?to=" + url.QueryEscape(path))
		p.loadPictures()
		p.screen(1280, 800)
		p.fits("ballot-" + name + "-" + lang + "-1280")
		p.screen(390, 844)
		p.fits("ballot-" + name + "-" + lang)
		p.eval(`for (const part of document.querySelectorAll("main details")) part.open = true; ""`)
		p.checkIn(map[string]string{"de": "dark", "fr": "light", "en": "light"}[lang], "ballot-"+name+"-"+lang)
		if text := p.eval(`document.body.innerText.match(/lot_\w+|%[!sd]/)?.[0] ?? ""`); text != "" {
			l.t.Errorf("%s in %s shows %s", name, lang, text)
		}
	}
}

func TestBrowserABallotOnAPhone(t *testing.T) {
	const page = "/staff/events/tempest/ballot"
	t.Parallel()
	l := openLottery(t, shoptest.StartEmptyNode(t), "tempest")
	season := &demodata.Season{Today: time.Now(), Seats: demoSeats, Unsold: true}
	succeeds(t, season.Describe(l.openBooks(t)))
	succeeds(t, season.Open(t.Context(), l.core))
	places, err := l.core.Availability(t.Context(), "tempest", client.Strong())
	succeeds(t, err)
	best := &client.BestAvailable{Quantity: int(places.Categories[0].Free), Categories: []string{"1"}, Together: "any"}
	sale := client.SaleRequest{Override: true} // so that the farm has to wait
	sale.BestAvailable = best
	_, err = l.core.Sell(t.Context(), "tempest", sale)
	succeeds(t, err)
	l.olga.open(page)
	l.fillTimes(l.draws)
	l.olga.press("Save the ballot")
	newBuyer(t).get(l.shop).sees("Ballot until").get("/s/tempest").sees("Enter the ballot")

	p := newPhone(t)
	l.inAllLanguages(p, "enter", "/s/tempest")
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
	zoe, farm := l.entryOf(t, "zoe@buyer.test"), l.enterFarm("tempest")
	l.inAllLanguages(p, "confirm", zoe.at.Path)
	p.click(`button.full`)
	l.inAllLanguages(p, "entered", zoe.sees("You are in the draw").at.Path)

	l.passTo(l.closes)
	l.olga.sees("Count as one")
	p.visit(l.shop + page)
	p.eval(fmt.Sprintf(`(key => { key.value = %q; key.form.submit() })(document.querySelector("[name=key]")), ""`,
		l.key(t, "pia", "planner", "box_office")))
	p.until(`document.querySelector(".groups")`)
	l.inAllLanguages(p, "staff", page)
	l.passTo(l.draws.Add(time.Hour))
	p.visit(l.shop + page)
	p.check("ballot-sealed")
	l.olga.sees("Verify and draw").send("Verify and draw", url.Values{"signature": {l.signature()}})

	l.inAllLanguages(p, "offer", zoe.sees("These seats are kept").at.Path)
	l.inAllLanguages(p, "waiting", farm[0].sees("People before you").at.Path)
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
