package backoffice

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// newHome is a house with the performances a, b and c, on the first three days of March 2090.
type newHome struct {
	*e2e.House
	*e2e.PlainBrowser
	t *testing.T
}

func openNewHome(t *testing.T) *newHome { return openHomeAt(t, shoptest.StartNode(t)) }

func openHomeAt(t *testing.T, node string) *newHome {
	h := e2e.OpenHouseAt(t, node, func(c *app.Config) {
		c.Zone = time.UTC
		c.Pauses.ListCache = 0 // else the house's first page caches the list of events, before the plays exist
	})
	for i, key := range []string{"a", "b", "c"} {
		h.PutEvent(t, key, func(s *client.Settings) {
			s.State = "draft" // as the guide advises
			s.Name, s.StartsAt = new("Play "+key), new(time.Date(2090, 3, 1+i, 19, 30, 0, 0, time.UTC))
		})
	}
	return &newHome{h, h.SignIn(t, e2e.MovePage, h.Key(t, "ada", "operator", "box_office", "planner")), t}
}

func (h *newHome) has(want int64, rows string) {
	h.t.Helper()
	if got := e2e.NumberOf(h.t, h.DB, `select count(*) from `+rows); got != want {
		h.t.Errorf("%d rows of %s, want %d", got, rows, want)
	}
}

const (
	validTickets  = `tickets where cancelled_at is null`
	ticketHeading = "Order;Date;Row;Seat;Price;Status;Barcode;Name\n"
	firstTickets  = ticketHeading + `1;1.3.2090 19:30;1;1;33.33;paid;old/0001;Anna Amsel
2;1.3.2090 19:30;1;2;40.00;paid;old/0002;Ben Buche
3;2.3.2090 19:30;1;3;40.00;paid;old/0003;Cleo Clausen
4;3.3.2090 19:30;1;4;40.00;paid;old/0004;Dora Distel
5;1.3.2090 19:30;1;5;40.00;paid;;
6;1.3.2020 19:30;1;6;40.00;paid;old/0006;Fritz Farn
`
)

func TestMoveInALaterFileAddsAndLists(t *testing.T) {
	h := openNewHome(t)
	h.PreviewsFile("tickets", firstTickets)
	h.Reads("New 5 Already here 0 Left out 1 With errors 0", "past performances: 1", "3 CHF 113.33", "Total 5 CHF 193.33")
	for _, table := range []string{"purchases", "customers", "brought_codes", "move_imports"} {
		h.has(0, table)
	}
	h.ImportsFile()
	h.MovesIn("tickets", ticketHeading+`1;1.3.2090 19:30;1;1;33.33;paid;old/0001;Anna Amsel
2;1.3.2090 19:30;2;2;40.00;paid;old/0002;Ben Buche
3;2.3.2090 19:30;1;3;40.00;refunded;old/0003;Cleo Clausen
5;1.3.2090 19:30;1;5;40.00;paid;old/0005;Emil Erle
7;1.3.2090 19:30;1;7;40.00;paid;old/0007;Gina Ginster
`)
	h.Reads("New 1 Already here 2 Left out 0 With errors 0 Different 2 Not in the file 1",
		"3 2 · Ben Buche This order was imported with other seats", "4 3 · Cleo Clausen The file says that this order is refunded")
	e2e.HasAll(t, "the list", h.File("list.csv"), "Ben Buche", "Cleo Clausen", "Not in the file")
	for _, rows := range []string{validTickets, "brought_codes", "people where customer is not null"} {
		h.has(6, rows)
	}
	h.has(0, "mails")
	h.BooksAgree()
}

func TestMoveInAnErrorStopsItsWholeOrder(t *testing.T) {
	h := openNewHome(t)
	sell := func(seat string) {
		_, err := h.Core.Sell(t.Context(), "a", client.SaleRequest{Selection: e2e.SeatsNamed(seat).Selection, Override: true})
		e2e.Succeeds(t, err)
	}
	sell("A-1-2")
	h.PreviewsFile("tickets", ticketHeading+`1;1.3.2090 19:30;1;1;40;paid;;Anna
1;1.3.2090 19:30;1;2;40;paid;;Anna
1;1.3.2090 19:30;1;3;40;paid;;Anna
2;1.3.2090 19:30;2;1;40;paid;5.00E+17;Ben
2;1.3.2090 19:30;2;2;40;paid;;Ben
3;1.3.2090 19:30;3;1;40;paid;;Cleo
4;1.3.2090 19:30;3;1;40;paid;;Dora
5;1.3.2090 19:30;;7;40;paid;;Emil
6;1.3.2090 20:00;4;1;40;paid;;Fritz
7;1.3.2090 19:30;5;1;;paid;;Gina
8;1.3.2090 19:30;6;1;40;paid;;Hans
8;1.3.2090 19:30;6;2;40;paid;;Ida
9;1.3.2090 19:30;7;1;40;paid;;Jon
9;1.3.2090 19:30;7;1;-40;refunded;;Jon
10;1.3.2090 19:30;8;1;40;paid;same;Kim
10;1.3.2090 19:30;8;2;40;paid;SAME;Kim
11;2.3.2090 19:30;9;1;40;paid;;Lea
11;1.3.2090 19:30;9;1;40;paid;;Lea
12;1.3.2090 19:30;10;1;40;paid;;Max
`)
	h.Reads("New 5", "With errors 7", "3 1 · Anna Seat A-1-2 is sold", "5 2 · Ben", "“5.00E+17”",
		"7 3 · Cleo Row 8 has the same seat", "8 4 · Dora Row 7 has the same seat", "9 5 · Emil “7” may be A-1-7 or",
		"No performance begins at 2090-03-01 20:00", "The price is missing", "Row 12 has the same order with another customer",
		"Row 15 says that the same ticket is not valid", "Row 17 has the same barcode")
	h.Reads("Total 9 CHF 360.00 9 0 8")
	sell("A-9-1")
	h.ImportsFile()
	h.Reads("New 4", "With errors 8", "19 11 · Lea A seat of this order is not free any more")
	if sold, held := h.SoldAt(t, "a")+h.SoldAt(t, "b"), h.House.HoldsAt(t, "b"); sold != 9 || len(held) > 0 {
		t.Errorf("%d seats are sold, and these are held: %v", sold, held)
	}
}

func TestMoveInAWrongImportIsTakenBack(t *testing.T) {
	h := openNewHome(t)
	tickets := strings.NewReplacer("33.33", "3333", "40.00", "4000").Replace(firstTickets)
	const cards = "Code,Balance\n1042,5000\n"
	h.MovesIn("tickets", tickets)
	h.has(4, validTickets+" and price = 400000")
	h.MovesIn("cards", cards)
	h.TakesImportBack()
	h.TakesImportBack()
	h.Reads("Taken back 5 Not taken back 0", "Customers who were deleted: 4")
	for _, rows := range []string{validTickets, "codes", "money_cases", "customers", "brought_codes", "move_imports", "mails"} {
		h.has(0, rows)
	}
	h.MovesIn("tickets", tickets, "Amounts are written", "In cents: 2550")
	h.Reads("New 5", "Total 5 CHF 193.33")
	h.has(4, "brought_codes")
	h.MovesIn("cards", cards, "Amounts are written", "In cents: 2550")
	h.Reads("1 gift card · CHF 50.00")
	h.BooksAgree()
	h.Open("/staff/security-log")
	h.Reads("An import was started: Tickets, 6 rows", "An import was taken back")
}

func TestMoveInSubscribersKeepTheirSeats(t *testing.T) {
	h := openNewHome(t)
	h.Subscription("", "Spring", "0", "a", "b", "c")
	const heading = "Name;Subscription;Date;Seat;Price;Barcode\n"
	const file = heading + `Anna;spring;;A-1-1;100.00;card/anna
Ben;Spring;2.3.2090;A-2-1;22.00;card/ben
Ben;Spring;1.3.2090;A-2-1;21.00;card/ben
Ben;Spring;3.3.2090;A-9-9;23.00;card/ben
Cleo;Spring;;A-3-1;;
Dora;Spring;1.3.2090;A-4-1;20.00;
Dora;Spring;2.3.2090;A-4-2;20.00;
`
	h.PreviewsFile("tickets", file)
	h.Reads("New 2", "This subscription has no price", "regular seat may be A-4-1 or A-4-2")
	h.Press("Change the columns")
	h.Fill("Reserve unpaid tickets until", "31 January 2090")
	h.WorksUntil("Show the preview", "Total 6 CHF 166.00 6 3 2")
	h.ImportsFile()
	const inSpring = validTickets + " and ticket_type = 'season-Spring' and "
	h.has(3, inSpring+"place = 'A-1-1' and price in (3333, 3334)")
	h.has(1, inSpring+"event = 'b' and price = 2200")
	h.has(1, validTickets+" and place = 'A-9-9' and ticket_type = 'adult'")
	h.has(6, "brought_codes")
	h.has(1, "purchases p where "+sale.IsReservedSQL)
	h.MovesIn("tickets", file, "Reserve unpaid tickets until", "31 January 2090")
	h.Reads("New 0 Already here 3", "Different 0 Not in the file 0")

	h.MoveTo(t, "a", time.Now().AddDate(0, 0, -3))
	h.MoveTo(t, "b", time.Now().AddDate(0, 0, -2))
	poll.For(t, "the list of events to have the new times", func() bool {
		list, err := h.Core.Events(t.Context(), client.Page{})
		return err == nil && list.Events[0].StartsAt.Before(time.Now()) && list.Events[1].StartsAt.Before(time.Now())
	})
	h.MovesIn("tickets", heading+"Emil;Spring;;A-5-1;35.00;\n")
	h.Reads("New 1", "Total 1 CHF 35.00")
	h.has(1, inSpring+"place = 'A-5-1' and event = 'c' and price = 3500")
}

func TestMoveInFindsAreasTypesAndEquals(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "park", func(s *client.Settings) {
		s.Chart, s.Prices, s.StartsAt = "garage", map[string]int64{"P": 500}, new(time.Date(2090, 3, 1, 19, 30, 0, 0, time.UTC))
	})
	_, err := h.Core.PutAllotment(t.Context(), "a", "press", client.AllotmentRequest{
		Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}},
	})
	e2e.Succeeds(t, err)
	h.MovesIn("customers", "Customer number,Name,Email\n17,Anna Amsel,anna@buyer.test\n")
	const file = `Date;Title;Seat;Quantity;Price;Ticket type;Customer number
1.3.2090 19:30;PLAY A;A-7-1, A-7-2;2;45.01;Kind;17
1.3.2090 19:30;;parking;3;15.00;Lorry;
1.3.2090 19:30;;parking;998;0;;
1.3.2090 19:30;Another play;A-1-1;1;10.00;;
2.3.2090 19:30;Another play;Reihe 1, Platz 2;1;10.00;;
2.3.2090 19:30;;A-2-1;2;10.00;;
2.3.2090 19:30;;A-3-1;1;10.00;;18
`
	h.Take(h.PostFile("tickets", file))
	h.PressRefused("Show the preview", http.StatusUnprocessableEntity, "Choose an answer")
	for _, result := range []string{"New 4 Already here 0", "New 0 Already here 4"} {
		h.MovesIn("tickets", file, "A price is for", "All tickets of its row",
			"The file has “Another play” when “Play b” begins here. Is it the same show?", "Yes: it is the same show")
		h.Reads(result, "Total 7 CHF 80.01", "at their old prices: Lorry", "In the file: Another play", "too few free places",
			"have other titles", "one seat for each ticket", "No customer has the number “18”")
	}
	h.has(2, validTickets+" and ticket_type = 'child' and price in (2250, 2251)")
	h.Find("anna@buyer.test").Reads("Anna Amsel")
}

func TestMoveInNamesTheTitlesOfSimultaneousPerformances(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "studio", func(s *client.Settings) {
		s.Name = new("Reading")
		s.StartsAt = new(time.Date(2090, 3, 1, 19, 30, 0, 0, time.UTC))
	})
	const file = "Date;Title;Seat;Price\n1.3.2090 19:30;Drama;A-1-1;10\n1.3.2090 19:30;Drama;A-1-2;10\n"

	h.PreviewsFile("tickets", file)
	h.Reads("New 0", "is for “Drama”, but the performances at 2090-03-01 19:30 have other titles: Play a · Reading.")
	h.Lacks("Check the columns")

	h.PreviewsFile("tickets", strings.ReplaceAll(file, "Drama", ""))
	h.Reads("New 0", "Several performances begin at")

	h.PreviewsFile("tickets", strings.ReplaceAll(file, "Drama", "Reading"))
	h.Reads("With errors 0", "Total 2 CHF 20.00")
}

func TestMoveInARepeatedFileKeepsASpentBalance(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "cheap", func(s *client.Settings) { s.Prices["1"], s.Fees = 2000, nil })
	const heading = "Code;Balance;Expiry\n"
	const file = heading + "9000 1042 7731;50,00;\n1042;50,00;31.12.2090\n7;10,00;1.1.2020\n8;0;\n9;5,00;\n9;6,00;\n"
	h.MovesIn("cards", file, randomCodes...)
	h.Reads("New 2 Already here 0 Left out 2 With errors 2", "2 gift cards · CHF 100.00")
	h.Cart(e2e.NewBuyer(t), "cheap", "adult", "1").Redeem("900010427731").Send("checkout", e2e.Who("anna")).Sees("Your tickets")
	h.MovesIn("cards", file)
	h.Reads("New 0 Already here 2")
	h.PreviewsFile("cards", heading+"1042;45,00;\n")
	h.Reads("Different 1 Not in the file 1")
	h.TakesImportBack() // the repeat has added nothing, and has no button
	h.Reads("Taken back 1 Not taken back 1", "…7731 This gift card was used")
	h.has(1, "codes where balance = 3000")
}

func TestMoveInAConsentNeedsProofAndLosesToANo(t *testing.T) {
	h := openNewHome(t)
	const heading = "Name,Email,Newsletter\n"
	h.MovesIn("customers", heading+"Anna,anna@buyer.test,no\n")
	const file = heading + "Anna,anna@buyer.test,yes\nBen,ben@buyer.test,2024-05-01\nBen,ben@buyer.test,\n" +
		"Cleo,home@buyer.test,yes\nDan,home@buyer.test,no\n"
	h.PreviewsFile("customers", file)
	h.Reads("New 3 Already here 1 Left out 1", "has unsubscribed here: 1")
	h.ImportsFile()
	h.Reads("Consents to newsletters were not imported")
	h.has(0, "consents where given > ended")
	h.MovesIn("customers", file)
	h.MovesIn("tickets", "Date,Seat,Price,Email,Newsletter\n1.3.2020,A-1-1,9,eva@buyer.test,no\n"+
		"1.3.2090,A-1-1,9,eva@buyer.test,yes\n")
	h.Open("/staff/letters")
	h.Fills("To", "newsletter subscribers", "Subject", "Spring", "Text", "It begins.")
	h.Press("Preview")
	h.WorksUntil("Send it to 1 reader", "Spring")
	h.Street.Mail(t, "ben@buyer.test", "Spring")
}

func TestMoveInADraftIsForOneAdminAndOneHour(t *testing.T) {
	h := openNewHome(t)
	h.Take(h.PostFile("tickets", strings.Replace(firstTickets, "Status", "Flag", 1)))
	h.Fill("Flag", "Status")
	h.WorksUntil("Show the preview", "Rows with the status “paid”")
	h.WorksUntil("Show the preview", "New 5")
	draft := h.At.String()
	h.Tab(h.Street, h.At.RequestURI()).WorksUntil("Check the file again", "New 5")
	h.PressRefused("Import the file", http.StatusUnprocessableEntity, "out of date")
	h.has(0, "purchases")

	adminOnly := h.SignIn(t, e2e.MovePage, h.Key(t, "otto", "operator"))
	got := []int{
		h.Status(h.PostFile("tickets", "")), h.Status(h.Olga.PostFile("tickets", firstTickets)),
		h.Status(adminOnly.PostFile("tickets", firstTickets)), h.Status(h.Olga.HTTP.Get(draft)),
	}
	e2e.Succeeds(t, h.DB.ExecTx(`update move_drafts set at = at - 3601000`))
	got = append(got, h.Status(h.HTTP.Get(draft)))
	if want := []int{422, 403, 403, 404, 404}; !slices.Equal(got, want) {
		t.Errorf("the statuses are %v, want %v", got, want)
	}
	e2e.Succeeds(t, personaldata.Expire(t.Context(), h.DB, time.Now()))
	h.has(0, "move_parts")
}
