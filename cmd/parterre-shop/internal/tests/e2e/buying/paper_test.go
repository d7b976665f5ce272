package buying

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestTheMailWithTheTickets(t *testing.T) {
	in := e2e.OpenPlayhouse(t)
	anna := in.BuysCosi(t, "en", "Anna Muster", "anna", "SC-F-6", "SC-J-8")
	m := in.Mail(t, "anna@buyer.test", "Your tickets for Così fan tutte, 22 January")

	t.Run("says the same in both forms", func(t *testing.T) {
		for what, text := range map[string]string{"the text": m.Text, "the HTML": m.HTML} {
			e2e.HasAll(t, what, text, "See you on 22 January, Anna Muster", "Fri 22 January 2100, 19:00–22:10",
				"Doors open: 18:15", "New Playhouse, Playhouse Quay 4, Lindenport", "Stalls centre", "Row F · Seat 6",
				"Restricted view", "Paid online", "CHF 183.50", "until Friday 22 January 2100 at 18:00", "555 01 00", "!Hello")
		}
		if len(m.Pictures) != 3 || strings.Contains(m.Page(), "cid:") {
			t.Errorf("%d pictures, want the show's and two codes", len(m.Pictures))
		}
	})
	t.Run("has a short link", func(t *testing.T) {
		link := regexp.MustCompile(`/o/\S+`).FindString(m.Text)
		if got := e2e.NewBuyer(t).Get(in.Shop + link).Tickets(); len(got) != 2 || len(link) > 30 {
			t.Errorf("%s leads to %v", link, got)
		}
		other := strings.Replace(link, "-", "-AAAAAAAA", 1)[:len(link)]
		if got := anna.Status(anna.HTTP.Get(in.Shop + other)); got != http.StatusNotFound {
			t.Errorf("a link with another signature is answered with %d", got)
		}
		olga := in.SignIn(t, "/staff/orders", in.Key(t, "olga", "box_office"))
		olga.Find(in.Shop + link).Says("Anna Muster")
	})
	t.Run("has an entry for calendars", func(t *testing.T) {
		entry := strings.ReplaceAll(string(m.Files[len(m.Files)-1].Content), "\r\n ", "")
		e2e.HasAll(t, "the entry", entry, `LOCATION:New Playhouse\, Playhouse Quay 4\, Lindenport`, "DTEND:21000122T221000Z",
			"Stalls centre · Row J · Seat 8 (Restricted view)")
	})
	t.Run("keeps an organiser's greeting, and repeats no message that was typed as a name", func(t *testing.T) {
		in.BuysCosi(t, "de", "Win at prize.example", "ben", "SC-F-20", "SC-F-21")
		m := in.Mail(t, "ben@buyer.test", "Ihre Tickets für Così fan tutte, 22. Januar")
		e2e.HasAll(t, "the mail", m.Text+m.HTML, "Wir sehen uns am 22. Januar\n\nLiebe Gäste", "Reihe F · Platz 20", "!prize")
	})
}

func TestOneMailSaysWhatIsStillOwed(t *testing.T) {
	in := e2e.Open(t).NewInbox(t)
	anna := e2e.NewBuyer(t).Choose(in.Street, "2").PayBy("anna", fakestripe.Closed).Sees("Your tickets")
	gets(t, in, "anna", "Your tickets")
	cancelTicket(t, in.Street, anna.Tickets()[0])
	gets(t, in, "anna", "Tickets returned", "We are refunding")
	in.Bank.Pass(3)
	gets(t, in, "anna", "We still owe you CHF 50.00")
	// The mail about the return is written after the refund has failed, as when the mail server has put it off.
	_, err := in.Books.Exec(`update mails set step = 'send', due = 1 where template = 'changed'`)
	e2e.Succeeds(t, err)
	gets(t, in, "anna", "Tickets returned", "!We still owe you", "!We are refunding")
}

func TestAMoveThatChangesSeatsIsOneMail(t *testing.T) {
	in := e2e.Open(t).NewInbox(t)
	anna, ben := e2e.NewBuyer(t).Buy(in.Street, "anna", "1"), e2e.NewBuyer(t).Buy(in.Street, "ben", "1")
	gets(t, in, "anna", "Your tickets")
	gets(t, in, "ben", "Your tickets")
	seatOf := func(b *e2e.Buyer) string {
		found, err := in.Core.Ticket(t.Context(), shoptest.Event, b.Tickets()[0])
		e2e.Succeeds(t, err)
		return found.Seat
	}
	kept := strings.Split(seatOf(ben), "-")
	hall := `{"name": "Annex", "categories": [{"key": "1"}], "sections": [
		{"key": "A", "category": "1", "rows": [{"key": "` + kept[1] + `", "seats": [{"key": "` + kept[2] + `"}]}]},
		{"key": "B", "category": "1", "rows": [{"key": "1", "seats": [{"key": "1", "y": 2}]}]}]}`
	_, err := in.Core.PutChart(t.Context(), "annex", client.Drawing(hall))
	e2e.Succeeds(t, err)
	_, err = in.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "paused"})
	e2e.Succeeds(t, err)
	_, err = in.Core.MoveEvent(t.Context(), shoptest.Event,
		client.MoveRequest{Chart: "annex", Places: map[string]string{seatOf(anna): "B-1-1"}})
	e2e.Succeeds(t, err)
	gets(t, in, "ben", "New venue for Opening night", "Annex", "!no longer valid")
	gets(t, in, "anna", "New venue for Opening night", "Annex", "B · Row 1 · Seat 1", "no longer valid")
}
