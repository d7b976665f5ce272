package audience

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/httpapi/client"
)

func TestALimitForEachPerson(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "gig", nil)
	h.Olga.Open("/staff/events/gig/touts")
	for _, wrong := range []string{"-1", "1000001", "four"} {
		h.Olga.Fill(e2e.PersonField, wrong)
		h.Olga.PressRefused("Save", http.StatusUnprocessableEntity, e2e.PersonField)
	}
	h.SetsAgainstTouts("gig", e2e.PersonField, "4")
	e2e.NewBuyer(t).Get(h.Shop + "/e/gig").Sees(`max="4"`).Says("at most 4.")
	checksOut := func(address, quantity string) *e2e.Buyer {
		return h.Cart(e2e.NewBuyer(t), "gig", "adult", quantity).
			Send("checkout", url.Values{"name": {"One"}, "mail": {address}})
	}
	card := url.Values{"card": {fakestripe.Good}, "number": {"4242"}}
	checksOut("one@buyer.example", "4").GoToPayment() // a stranger, who never pays
	one := checksOut("one@buyer.example", "4").Send("card", card).Sees("Your tickets")
	for _, address := range []string{"one@buyer.example", "One+2@buyer.example"} {
		checksOut(address, "1").Says("Your cart", "more than the limit per person", "at most 4.").Lacks("/pay/")
	}
	checksOut("two@buyer.example", "1").Send("card", card).Sees("Order not completed").
		Says("more than the limit per person", "at most 4.", "You have not been charged", "same card").Lacks("Try again")

	one.GiveBack(one.Tickets()[:2]...).Sees("Your tickets")
	checksOut("one@buyer.example", "3").Says("more than the limit per person", `class="alert bad"`)
	checksOut("one@buyer.example", "2").Send("card", card).Sees("Your tickets")

	h.SetsAgainstTouts("gig", e2e.PersonField, "")
	if e, err := h.Core.Event(t.Context(), "gig", client.Strong()); err != nil || e.MaxPlacesPerBuyer != 0 {
		t.Error(e, err)
	}
}

func TestBoundTicketsGetTheirCodesLate(t *testing.T) {
	google, err := wallet.ReadGoogle(e2e.NewAccount(t), "3388")
	e2e.Succeeds(t, err)
	h := e2e.OpenHouse(t, func(c *app.Config) { c.Wallets.Google, c.Wallets.Apple = google, &wallet.Apple{} })
	h.PutEvent(t, "gig", func(s *client.Settings) { s.StartsAt = new(time.Now().Add(25 * time.Hour)) })
	h.PutEvent(t, "play", nil)
	h.SetsAgainstTouts("gig", e2e.BoundField, "yes")
	anna := e2e.NewBuyer(t).Get(h.Shop + "/e/gig").Sees("Bring an ID")
	token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(anna.Page)[1]
	held := h.HoldByHand(anna, "gig", e2e.BestOf(2))
	anna.Send(`name="where"`, held).Sees("cannot be passed on or exchanged").Pay("anna")
	order, id, name := anna.At.String(), anna.CartID(), anna.Tickets()[0]
	anna.Says("<strong>anna</strong>", "The code appears here", "/return").Shows(0, 0)
	anna.Lacks(`/pass"`).Lacks(`/exchange"`).Lacks(`/address"`).Lacks("tickets.pdf").Lacks("/google/")
	for _, path := range []string{"/tickets.pdf", "/apple/" + name, "/google/" + name} {
		if got := anna.Status(stayHere.Get(order + path)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
	for _, path := range []string{"/event.ics", "/receipt.pdf", "/return?ticket=", "/pass?ticket=", "/exchange?ticket="} {
		anna.Get(order + strings.Replace(path, "=", "="+name, 1)).
			Lacks(name + "/").Lacks(`class="code"`).Lacks("/take/").Lacks(`name="instead"`)
	}
	if m := h.Mail(t, "anna@buyer.test", "Your tickets"); len(m.Pictures)+len(m.Files) > 0 ||
		!strings.Contains(m.Text, "Bring an ID") ||
		strings.Contains(m.Text, "pass them on") || strings.Contains(m.Text, "on your phone") {
		t.Errorf("the first mail: %s", m.Text)
	}
	hold, _, _ := strings.Cut(name, "-")
	if read, err := h.Core.As(token).GetHold(t.Context(), "gig", hold); err != nil ||
		strings.Contains(fmt.Sprint(read), name+"/") {
		t.Error("the seat map reads", read, err)
	}
	split := client.OrderSplitRequest{Tickets: []string{name}, Buyer: "ben"}
	if _, err := h.Core.As(token).SplitOrder(t.Context(), "gig", hold,
		split); client.CodeOf(err) != client.CodeNotAllowed {
		t.Error("the seat map passes a ticket on:", err)
	}

	anna.Take(anna.HTTP.PostForm(order+"/address", e2e.Who("ben")))
	anna.Says("Only the box office", "anna@buyer.test")
	ben := e2e.NewBuyer(t)
	form := e2e.Who("ben")
	form.Set("id", ben.Get(h.Shop+"/e/play").FieldOf("id"))
	ben.Take(ben.HTTP.PostForm(h.Shop+"/take/"+h.DB.Link("take", id+"~"+name), form))
	ben.Says("Only the box office")
	form = url.Values{"id": form["id"], "type:adult": {"2"}, "instead": {anna.At.Path}}
	if got := ben.Status(ben.HTTP.PostForm(h.Shop+"/e/play", form)); got != http.StatusNotFound {
		t.Errorf("an exchange: %d", got)
	}

	h.Cart(h.Cart(ben, "gig", "adult", "1"), "play", "adult", "1").Pay("ben").Says(`/pass"`).Shows(1, 0)
	h.Olga.Open("/staff/events/play/touts")
	h.Olga.Fill(e2e.BoundField, "yes")
	h.Olga.PressRefused("Save", http.StatusUnprocessableEntity, "until the first sale")
	h.Olga.Open("/staff/orders/" + id + "/tickets.pdf")
	if !strings.HasPrefix(h.Olga.Page, "%PDF") {
		t.Error("staff cannot print")
	}

	office := salestub.Complete(&sale.Sale{Store: h.DB, Core: h.Config.Core, Log: h.Log})
	bens, err := office.Find(t.Context(), ben.CartID())
	e2e.Succeeds(t, err)
	byOlga, cleo := &orderhistory.Action{Who: "olga", What: "Passed on"},
		sale.Person{Name: "Cleo", Mail: "cleo@buyer.test"}
	request := sale.ChangeRequest{Kind: sale.ToTransfer, Tickets: ben.Tickets()[:1], ByStaff: true}
	_, err = office.Accept(t.Context(), bens, request, sale.Consent{NewID: rand.Text(), NewOwner: cleo, Action: byOlga})
	e2e.Succeeds(t, err)
	e2e.NewBuyer(t).Get(e2e.LinkIn(h.Mail(t, cleo.Mail, "Your tickets"), "o")).Sees("<strong>Cleo</strong>").Shows(0, 0)

	// An hour passes: the event comes nearer, and that is no news.
	begins := time.Now().Add(24*time.Hour + 2*time.Second).Truncate(time.Second)
	_, err = h.Core.PatchEvent(t.Context(), "gig", client.Settings{StartsAt: &begins})
	e2e.Succeeds(t, err)
	h.Becomes(t, 1, `update watched_events set starts_at = $1, reminded = 0, due = 1
		where event = 'gig' and busy = 0 returning 1`, begins.UnixMilli())
	if m := h.Mail(t, "anna@buyer.test", "Reminder"); len(m.Pictures) != 2 {
		t.Errorf("the reminder lacks the codes: %s", m.Text)
	}
	anna.Get(order).Says("tickets.pdf").Lacks(`/pass"`).Shows(2, 0)
	if got := anna.Status(stayHere.Get(order + "/google/" + name)); got != http.StatusSeeOther {
		t.Errorf("the wallet: %d", got)
	}
	anna.Get(order + "/tickets.pdf")

	h.Olga.Open("/staff/events/gig/questions")
	h.Olga.Press("Ask for a name on each ticket")
	anna.Get(order).Sees(`id="answers"`).Answers("gig/"+name+"/name", "Stranger").Lacks("<strong>Stranger")

	steward := h.SignIn(t, "/staff/gate/gig", h.Key(t, "stella", "gate"))
	steward.Fills("Gate", "S1", "Code", name)
	steward.Press("Check the ticket")
	steward.Says("Only a number", `class="holder">anna<`)
	steward.Press("Let in")
	steward.Says("Come in", `class="holder">anna<`)
	steward.Get("/staff/gate/gig/tickets.json").Says(`"holder":"anna"`)
	steward.Get("/staff/gate/gig/tickets").Says("<td>anna</td>").Lacks("Stranger")
	h.SignIn(t, "/staff/gate/gig/tickets", h.Key(t, "bea", "gate", "box_office")).Says("<td>Stranger</td>")
	steward.Get("/staff/gate/play/tickets").Lacks("<td>ben</td>")
}

func TestBoundTicketsAreSetForAllDates(t *testing.T) {
	const first, later = "gig", "gig-2099-03-05"
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, first, nil)
	h.Olga.Open("/staff/events/gig/dates")
	h.Olga.Fill("Days and times", "2099-03-05 19:30")
	h.Olga.Press("Show the performances")
	h.Olga.Press("Make 1 performance")
	stale := h.Olga.Tab(h.Street, "/staff/events/"+later+"/touts")
	h.SetsAgainstTouts(first, e2e.BoundField, "yes")
	stale.Press("Save")
	h.SetsAgainstTouts(first, e2e.PersonField, "4", "For all later performances, too", "yes")
	h.Olga.Open("/staff/events/" + later + "/touts")
	h.Olga.Says(`name="bound" checked`, `name="per_person" inputmode="numeric" value="4"`)
	h.Olga.Field(e2e.BoundField).Attr = nil // the form is sent without the box
	h.Olga.Press("Save")

	e2e.Succeeds(t,
		h.DB.ExecTx(`insert into ballots (ballot, step, created, opens, closes, draws, offer_hours, members_only,
		count, beacon_round) values ('gig', 'open', 1, 1, $1, $1, 1, 0, 1, 1)`, time.Now().Add(time.Hour).UnixMilli()))
	e2e.Succeeds(t, h.DB.ExecTx(`insert into ballot_dates (event, ballot, begins) values ($1, 'gig', 1)`, later))
	h.Olga.Open("/staff/events/gig/touts")
	h.Olga.Lacks(`name="bound" checked`)
	h.Olga.Fill(e2e.BoundField, "yes")
	h.Olga.PressRefused("Save", http.StatusUnprocessableEntity, "first sale or entry")
}

// stayHere follows no redirect.
var stayHere = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error {
	return http.ErrUseLastResponse
}}

func TestBoundTicketsGoBackToTheLine(t *testing.T) {
	h := e2e.OpenHouse(t, func(c *app.Config) { c.Returns = 0 })
	s := h.OpenList(t, "gig", 4, false)
	h.SetsAgainstTouts("gig", e2e.BoundField, "yes")
	var buyers []*e2e.Buyer
	for _, name := range []string{"anna", "ben"} {
		buyers = append(buyers, h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").Sees("Bring an ID").Pay(name))
	}
	anna := buyers[0].Says("While enough people").Lacks(`/return"`)
	anna.GiveBack(anna.Tickets()[0]).Says("cannot take these tickets")
	s.Begin()
	s.Join("first", "2")
	s.Join("second", "3")
	anna.Get(anna.At.Path).Sees(`/return"`)
	anna.GiveBack(anna.Tickets()...).Says("cannot take these tickets") // five places are wanted
	s.Join("third", "1")

	var returning sync.WaitGroup // six are wanted: enough for one of the two orders
	for _, b := range buyers {
		returning.Go(func() { b.GiveBack(b.Tickets()...) })
	}
	returning.Wait()
	if got := len(anna.Sees("Your tickets").Tickets()) + len(buyers[1].Sees("Your tickets").Tickets()); got != 2 {
		t.Errorf("%d tickets are left", got)
	}
	h.Becomes(t, 9350, `select sum(refunded) from purchases`)
	s.Offer("first").Says(e2e.Francs("93.50")).Pay("first").Says("<strong>first</strong>")
}
