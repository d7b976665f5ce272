//go:build browser

package httpapi

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

func (d *drawing) keys(keys string, modifiers ...chromedp.Modifier) {
	d.t.Helper()
	d.do(chromedp.KeyEvent(keys, chromedp.KeyModifiers(modifiers...)))
	d.rests()
}

// draws checks that the drawing is valid, and the first row of each section: its seats as key@x, and | for an aisle.
func (d *drawing) draws(want ...string) *chart.Document {
	d.t.Helper()
	doc, err := chart.Parse([]byte(d.eval(`editor.drawing.text`)))
	d.ok(err)
	var got []string
	for _, section := range doc.Sections {
		line, seats := section.Key+" "+section.Rows[0].Key+":", section.Rows[0].Seats
		for i := range seats.Len() {
			line += fmt.Sprintf(" %s@%g", seats.At(i).Key, seats.At(i).X)
			if seats.At(i).AisleAfter {
				line += " |"
			}
		}
		got = append(got, line)
	}
	if got, want := strings.Join(got, "\n"), strings.Join(want, "\n"); got != want {
		d.t.Errorf("the drawing has\n%s\nwant\n%s", got, want)
	}
	return doc
}

func TestBrowserRowsAreTypedAndCopiedByKeyboard(t *testing.T) {
	d := newBrowser(newHarness(t, 1)).edit(filepath.Join(t.TempDir(), "hall.json"))
	d.eval(`document.querySelector("[name=rows]").select(), ""`)
	d.keys("14\t3\r")
	const middle, left = "Stalls A: 1@-50 2@0 3@50", "Stalls A: 1@-150 2@-100 3@-50"
	if doc := d.draws(middle); doc.Seats() != 14*3 {
		t.Errorf("it has %d seats", doc.Seats())
	}
	d.keys("\r")
	if rows := d.draws(middle).Sections[0].Rows; len(rows) != 28 || rows[14].Key != "O" {
		t.Errorf("more rows do not follow the first rows: %v", rows)
	}

	d.eval(`editor.near.focus(), ""`)
	d.keys("z", chromedp.ModifierCtrl)
	d.keys("a", chromedp.ModifierCtrl)
	d.keys("D", chromedp.ModifierCtrl, chromedp.ModifierShift) // its mirror image would lie on it
	d.draws(middle, "Stalls 2 A: 3@200 2@250 1@300")
	d.keys("z", chromedp.ModifierCtrl)
	d.keys("a", chromedp.ModifierCtrl)
	d.keys(strings.Repeat(kb.ArrowLeft, 4), chromedp.ModifierShift)
	d.keys("D", chromedp.ModifierCtrl, chromedp.ModifierShift)
	d.keys("d", chromedp.ModifierCtrl)
	d.draws(left, "Stalls 2 A: 3@50 2@100 1@150", "Stalls 3 A: 3@300 2@350 1@400")
	d.keys("zz", chromedp.ModifierCtrl)
	d.draws(left)
}

func TestBrowserMirroredCopiesGetTheNamesOfTheOtherSide(t *testing.T) {
	const odd = `"rows":[{"key":"A","seats":[{"key":"5","x":-250,"y":200,"aisle_after":true},` +
		`{"key":"3","x":-100,"y":200,"accessible":true},{"key":"1","x":-50,"y":200}]}]`
	const others = `"tables":[{"key":"T1","category":"1","seats":4,"book":"seat","x":-300,"y":600}],` +
		`"areas":[{"key":"Pit left","category":"1","capacity":9,"x":-900,"y":300,"width":200,"height":100}]`
	b := newBrowser(newHarness(t, 1))
	for section, want := range map[string][]string{
		"Stalls":        {"Stalls A: 5@-250 | 3@-100 1@-50 2@50 4@100 | 6@250"},
		"Parkett Links": {"Parkett Links A: 5@-250 | 3@-100 1@-50", "Parkett Rechts A: 2@50 4@100 | 6@250"},
	} {
		file := filepath.Join(t.TempDir(), "hall.json")
		b.ok(os.WriteFile(file, []byte(`{"focal_point":{"x":0,"y":0},"categories":[{"key":"1"}],`+
			`"sections":[{"key":"`+section+`","category":"1",`+odd+`}],`+others+`}`), 0o600))
		d := b.edit(file)
		d.keys("a", chromedp.ModifierCtrl)
		d.press(`#mirror`)
		doc := d.draws(want...)
		if table, area := doc.Tables[1], doc.Areas[1]; table.Key != "T2" || table.X != 300 || area.Key != "Pit right" ||
			area.X != 700 || strings.Count(string(doc.Canonical()), "accessible") != 2 {
			t.Errorf("the copies are %s", doc.Canonical())
		}
		for range 2 { // copies of everything, where all names and places are taken
			d.keys("a", chromedp.ModifierCtrl)
			d.press(`#mirror`)
		}
		const distinct = `new Set(editor.order.map(p => p.x + " " + p.y)).size + " " + editor.drawing.areas.length`
		if got := d.eval(distinct + ` + " " + document.querySelector("#check summary").textContent`); got != "32 8 No problems" {
			t.Errorf("places, areas and check: %s", got)
		}
	}
}

func TestBrowserAPictureLiesBelowTheDrawingAndIsNotSaved(t *testing.T) {
	dir := t.TempDir()
	d := newBrowser(newHarness(t, 1)).edit(filepath.Join(dir, "hall.json"))
	choose := func(name, content, until string) {
		d.ok(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
		d.do(browsertest.Upload(`#picture-file`, filepath.Join(dir, name)))
		d.until(name, func() bool { return d.eval(`String(`+until+`)`) == "true" })
		d.rests()
	}
	isRed := func(want bool, x, y float64) {
		t.Helper()
		d.until(fmt.Sprintf("red at %g, %g to be %v", x, y, want), func() bool {
			return d.eval(fmt.Sprintf(`(() => {
				const at = editor.tools.screen([%g, %g]).map(v => v * editor.painter.density);
				const [red, green] = editor.painter.context.getImageData(...at, 1, 1).data;
				return String(red - green > 100);
			})()`, x, y)) == fmt.Sprint(want)
		})
	}
	d.enter(`[name=rows]`, "14")
	d.enter(`[name=seats]`, "28")
	d.press(`#new-rows .go`)
	d.keep("editor-typed")
	drawn := d.eval(`editor.drawing.text`)
	d.press(`[data-tool=picture]`)
	const problem = `document.getElementById("picture-problem").textContent`
	choose("plan.pdf", "%PDF-1.7", problem+`.startsWith("plan.pdf is a PDF file")`)
	d.passesAxe("a refused picture")
	d.keep("editor-pdf")
	choose("plan.heic", "\x00\x00\x00\x18ftypheic", problem+`.includes("cannot show plan.heic")`)
	choose("plan.svg", `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 40 40">`+
		`<path d="M2 2H38V38H2ZM5 8H35M5 31H35" fill="none" stroke="#000" stroke-width=".2"/>`+
		`<path d="M0 0H4V4H0Z" fill="red"/></svg>`, `!!editor.backdrop.picture && !`+problem)
	isRed(true, -900, -150)
	d.passesAxe("a picture")
	d.keep("editor-picture")

	d.enter(`#picture-width`, "80")
	isRed(true, -1700, 50)
	d.drag("picture", [2]float64{0, 0}, [2]float64{400, 400})
	isRed(false, -1700, 50)
	isRed(true, -1300, 450)
	d.keys(strings.Repeat(kb.ArrowUp, 16), chromedp.ModifierShift)
	isRed(true, -1300, 50)
	isRed(false, -1300, 300)
	d.enter(`#picture-height`, "150")
	isRed(true, -1300, 300)
	d.enter(`#picture-opacity`, "10")
	isRed(false, -1300, 50)
	d.enter(`#picture-opacity`, "100")
	isRed(true, -1300, 50)
	d.do(dark())
	d.passesAxe("a picture in the dark")
	d.keep("editor-picture-dark")
	if got := d.eval(`editor.drawing.text`); got != drawn {
		t.Errorf("the picture has changed the drawing: %s", got)
	}
	d.press(`#picture-remove`)
	isRed(false, -1300, 50)
}
