package main

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// cosi is an event with all that mails and paper can say.
const cosi = "tour:cosi"

// openPlayhouse opens a shop with an organiser's own texts, and puts cosi on sale.
func openPlayhouse(t *testing.T) *inbox {
	t.Helper()
	texts := t.TempDir()
	for name, text := range map[string]string{
		"en/imprint.txt":    "New Playhouse Ltd, Playhouse Quay 4, Lindenport\nVAT no. 000.000.000",
		"en/contact.txt":    "Box office 000 00 555 01 00\nTuesday to Saturday, 12:00 to 18:00",
		"en/directions.txt": "# By tram\n\nTram 4 to Playhouse Quay, two minutes on foot.",
		"de/mail_hello.txt": "Liebe Gäste",
	} {
		file := filepath.Join(texts, name)
		succeeds(t, os.MkdirAll(filepath.Dir(file), 0o700))
		succeeds(t, os.WriteFile(file, []byte(text), 0o600))
	}
	in := openAt(t, shoptest.StartNode(t), func(c *config) { c.texts, c.name = texts, "New Playhouse" }).newInbox(t)
	const hall = `{"name": "Large stage", "categories": [{"key": "1", "name": "Premium"}],
		"sections": [{"key": "SC", "name": "Stalls centre", "category": "1", "rows": [
			{"key": "F", "seats": {"count": 40, "dx": 1}},
			{"key": "J", "seats": [{"key": "8", "y": 1, "restricted_view": true}]}]}]}`
	begins := time.Date(2100, 1, 22, 19, 0, 0, 0, time.UTC)
	_, err := in.core.PutChart(t.Context(), "large", client.Drawing(hall))
	succeeds(t, err)
	_, err = in.core.PutEvent(t.Context(), cosi, client.Settings{
		Chart: "large", Name: new("Così fan tutte"), StartsAt: &begins, DoorsOpenAt: new(begins.Add(-45 * time.Minute)),
		Currency: "CHF", Prices: map[string]int64{"1": 9000}, State: "on_sale", MaxPlacesPerHold: new(25),
		TicketTypes: []client.TicketType{{Key: "adult"}}, Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}},
	})
	succeeds(t, err)
	show := shows.Show{Place: shows.Place{Name: "New Playhouse", Street: "Playhouse Quay 4", Town: "Lindenport"}}
	show.Age, show.Lasts = 10, 190*time.Minute
	succeeds(t, show.Save(in.books, cosi, shows.PlaceColumn, shows.AgeColumn, shows.LastsColumn))
	layout := &shows.Layout{Terms: "Late guests are let in at the interval."}
	succeeds(t, shows.Tables{Store: in.books}.SaveLayout(layout, shows.All, shows.Rates{"": 260}))
	succeeds(t, shows.Tables{Store: in.books}.ChangePictures(cosi, nil, "", moons(t)))
	return in
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// moons returns a picture of four half moons.
func moons(t *testing.T) *shows.Upload {
	t.Helper()
	picture := image.NewPaletted(image.Rect(0, 0, 780, 520), color.Palette{
		color.RGBA{0xe5, 0x43, 0x2d, 0xff},
		color.RGBA{0xfd, 0xee, 0xdc, 0xff},
		color.RGBA{0xff, 0x9f, 0xb2, 0xff},
		color.RGBA{0xff, 0xc0, 0x4d, 0xff},
		color.RGBA{0x3b, 0x10, 0x2f, 0xff},
	})
	for i, centre := range []image.Point{{230, 230}, {236, 290}, {520, 290}, {526, 230}} {
		for y := -140; y < 140; y++ {
			for x := 0; x*x+y*y < 140*140; x++ {
				picture.SetColorIndex(centre.X+x*(i%2*2-1), centre.Y+y, uint8(i+1))
			}
		}
	}
	var file bytes.Buffer
	succeeds(t, png.Encode(&file, picture))
	upload, err := shows.ReadUpload(file.Bytes())
	succeeds(t, err)
	return upload
}

// buysCosi buys seats in a language, and returns the buyer on the order's page.
func (in *inbox) buysCosi(t *testing.T, lang, name, mail string, seats ...string) *buyer {
	t.Helper()
	b := newBuyer(t).get(in.shop + "/language/" + lang).get("/e/" + cosi)
	b.send(`name="hold"`, url.Values{"hold": {in.holdsCosi(t, b, seats...)}}).sees("checkout")
	b.send("checkout", url.Values{"name": {name}, "mail": {mail + "@buyer.test"}})
	return b.send("card", url.Values{"card": {fakestripe.Good}}).sees(`class="ticket"`)
}

// holdsCosi holds seats as the map on a buyer's page does.
func (in *inbox) holdsCosi(t *testing.T, b *buyer, seats ...string) string {
	t.Helper()
	id := regexp.MustCompile(`name="id" value="(\w+)`).FindStringSubmatch(b.page)[1]
	hold, err := in.core.Hold(t.Context(), cosi, client.HoldRequest{Selection: client.Selection{Seats: seats}, Buyer: id})
	succeeds(t, err)
	return hold.Hold
}

func hasAll(t *testing.T, what, text string, wanted ...string) {
	t.Helper()
	text = strings.ReplaceAll(text, "\u00a0", " ")
	for _, want := range wanted {
		if want, isWrong := strings.CutPrefix(want, "!"); strings.Contains(text, want) == isWrong {
			t.Errorf("%q is in %s: %v\n%s", want, what, isWrong, text)
		}
	}
}

func TestTheMailWithTheTickets(t *testing.T) {
	in := openPlayhouse(t)
	anna := in.buysCosi(t, "en", "Anna Muster", "anna", "SC-F-6", "SC-J-8")
	m := in.mail(t, "anna@buyer.test", "Your tickets for Così fan tutte, 22 January")

	t.Run("says the same in both forms", func(t *testing.T) {
		for what, text := range map[string]string{"the text": m.Text, "the HTML": m.HTML} {
			hasAll(t, what, text, "See you on 22 January, Anna Muster", "Fri 22 January 2100, 19:00–22:10",
				"Doors open: 18:15", "New Playhouse, Playhouse Quay 4, Lindenport", "Stalls centre", "Row F · Seat 6",
				"Restricted view", "Paid online", "CHF 183.50", "until Friday 22 January 2100 at 18:00", "555 01 00", "!Hello")
		}
		if len(m.Pictures) != 3 || strings.Contains(m.Page(), "cid:") {
			t.Errorf("%d pictures, want the show's and two codes", len(m.Pictures))
		}
	})
	t.Run("has a short link", func(t *testing.T) {
		link := regexp.MustCompile(`/o/\S+`).FindString(m.Text)
		if got := newBuyer(t).get(in.shop + link).tickets(); len(got) != 2 || len(link) > 30 {
			t.Errorf("%s leads to %v", link, got)
		}
		other := strings.Replace(link, "-", "-AAAAAAAA", 1)[:len(link)]
		if got := anna.status(anna.http.Get(in.shop + other)); got != http.StatusNotFound {
			t.Errorf("a link with another signature is answered with %d", got)
		}
		olga := in.signIn(t, "/staff/orders", in.key(t, "olga", "box_office"))
		olga.find(in.shop + link).says("Anna Muster")
	})
	t.Run("has an entry for calendars", func(t *testing.T) {
		entry := strings.ReplaceAll(string(m.Files[len(m.Files)-1].Content), "\r\n ", "")
		hasAll(t, "the entry", entry, `LOCATION:New Playhouse\, Playhouse Quay 4\, Lindenport`, "DTEND:21000122T221000Z",
			"Stalls centre · Row J · Seat 8 (Restricted view)")
	})
	t.Run("keeps an organiser's greeting, and repeats no message that was typed as a name", func(t *testing.T) {
		in.buysCosi(t, "de", "Win at prize.example", "ben", "SC-F-20", "SC-F-21")
		m := in.mail(t, "ben@buyer.test", "Ihre Tickets für Così fan tutte, 22. Januar")
		hasAll(t, "the mail", m.Text+m.HTML, "Wir sehen uns am 22. Januar\n\nLiebe Gäste", "Reihe F · Platz 20", "!prize")
	})
}

func TestOneMailSaysWhatIsStillOwed(t *testing.T) {
	in := open(t).newInbox(t)
	anna := newBuyer(t).choose(in.street, "2").payBy("anna", fakestripe.Closed).sees("Your tickets")
	in.gets(t, "anna", "Your tickets")
	in.cancelTicket(t, anna.tickets()[0])
	in.gets(t, "anna", "Tickets returned", "We are refunding")
	in.bank.Pass(3)
	in.gets(t, "anna", "We still owe you CHF 50.00")
	// The mail about the return is written after the refund has failed, as when the mail server has put it off.
	_, err := in.books.Exec(`update mails set step = 'send', due = 1 where template = 'changed'`)
	succeeds(t, err)
	in.gets(t, "anna", "Tickets returned", "!We still owe you", "!We are refunding")
}

func TestAMoveThatChangesSeatsIsOneMail(t *testing.T) {
	in := open(t).newInbox(t)
	anna, ben := newBuyer(t).buy(in.street, "anna", "1"), newBuyer(t).buy(in.street, "ben", "1")
	in.gets(t, "anna", "Your tickets")
	in.gets(t, "ben", "Your tickets")
	seatOf := func(b *buyer) string {
		found, err := in.core.Ticket(t.Context(), shoptest.Event, b.tickets()[0])
		succeeds(t, err)
		return found.Seat
	}
	kept := strings.Split(seatOf(ben), "-")
	hall := `{"name": "Annex", "categories": [{"key": "1"}], "sections": [
		{"key": "A", "category": "1", "rows": [{"key": "` + kept[1] + `", "seats": [{"key": "` + kept[2] + `"}]}]},
		{"key": "B", "category": "1", "rows": [{"key": "1", "seats": [{"key": "1", "y": 2}]}]}]}`
	_, err := in.core.PutChart(t.Context(), "annex", client.Drawing(hall))
	succeeds(t, err)
	_, err = in.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "paused"})
	succeeds(t, err)
	_, err = in.core.MoveEvent(t.Context(), shoptest.Event,
		client.MoveRequest{Chart: "annex", Places: map[string]string{seatOf(anna): "B-1-1"}})
	succeeds(t, err)
	in.gets(t, "ben", "New venue for Opening night", "Annex", "!no longer valid")
	in.gets(t, "anna", "New venue for Opening night", "Annex", "B · Row 1 · Seat 1", "no longer valid")
}
