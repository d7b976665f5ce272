package orders

import (
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

func orderPath(id string) string { return "/staff/orders/" + id }

// readOrder reads the order that the path names.
func readOrder(v *desk.Visit) (*ticket.Order, error) {
	return desk.ReadOrder(v, v.R.PathValue("purchase"))
}

// progressOf returns an order's state in words.
func progressOf(v *desk.Visit, o *ticket.Order) string {
	switch {
	case len(o.WithPast()) > 0:
		return v.Count(len(o.WithPast()), "ticket")
	case o.SoldAt > 0:
		return v.T("No ticket is valid any more")
	case o.Step == jobs.Failed:
		return v.T("No tickets. %s", v.Why(o.Reason))
	case o.Step == sale.Cart:
		return v.T("In the cart")
	case o.Step == sale.Pay:
		return v.T("Not paid yet")
	case o.Step == sale.Arriving:
		return v.T("The payment is on its way")
	}
	return v.T("Under way")
}

// orderPage is what can be done for a buyer.
type orderPage struct {
	*ticket.Order
	Buyer                 sale.Person
	NewID                 string           // of the new owner's purchase, if tickets are passed on
	Halls                 []*catalog.Event // in which the buyer has seats
	MayExchange           map[string]bool  // by the keys of Halls
	History               []orderhistory.Action
	Progress, MailTrouble string
	Account               *orderMoney
}

func showOrder(v *desk.Visit, o *ticket.Order) (err error) {
	p := &orderPage{Order: o, NewID: rand.Text(), Progress: progressOf(v, o), MayExchange: map[string]bool{}}
	if p.Buyer, err = v.Sale.Buyer(v.R.Context(), o.ID); err != nil {
		return err
	}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Kind == "seat" && !slices.ContainsFunc(p.Halls, func(e *catalog.Event) bool { return e.Key() == t.Event }) {
			p.Halls = append(p.Halls, t.Of)
			p.MayExchange[t.Event] = mayExchangeDate(o, t.Of)
		}
	}
	if p.History, err = historyOf(v, o); err != nil {
		return err
	}
	if p.MailTrouble, err = mailTrouble(v, p.Buyer.Mail); err != nil {
		return err
	}
	if p.Account, err = readMoney(v, o); err != nil {
		return err
	}
	v.FormVersion = desk.Digest(p.Buyer.Mail) // for sendAgain
	warnOfOrder(v, o, p.Buyer.Name)
	return v.ShowTitled("order", o.Title(), p)
}

// mayExchangeDate reports whether to offer the exchange of an order's tickets for an event without ticks. It is refused
// for a performance that is over, and for a part of a subscription.
func mayExchangeDate(o *ticket.Order, e *catalog.Event) bool {
	if e.StartsAt != nil && !time.Now().Before(e.LastAdmission()) {
		return false
	}
	line := o.FirstLineFor(e.Key())
	return line != nil && !line.IsSeason()
}

// readPerson reads the person that a form names. The mail address is optional.
func readPerson(v *desk.Visit, name, mail string) (who sale.Person, err error) {
	who = sale.Person{Name: v.Field(name), Mail: v.Field(mail)}
	switch {
	case who.Name == "":
		err = desk.InvalidAt(name, "The customer’s name is missing.")
	case who.Mail != "":
		who.Mail, err = v.MailField(mail)
	}
	return who, err
}

func helpBuyer(v *desk.Visit, o *ticket.Order) error {
	switch v.R.FormValue("do") {
	case "refund":
		return refund(v, o)
	case "exchange":
		return exchange(v, o)
	case "out":
		return checkOut(v, o)
	case "pass":
		return passOn(v, o)
	case "send":
		return sendAgain(v, o)
	}
	return desk.ErrIncomplete
}

// tickedTickets returns the tickets that a form names. It refuses a form that names none, or any that is not valid.
func tickedTickets(v *desk.Visit, o *ticket.Order) ([]ticket.Ticket, error) {
	names := v.R.PostForm["ticket"]
	ticked := ticket.Only(o.Tickets, names)
	if len(ticked) == 0 {
		return nil, desk.InvalidAt("ticket", "Choose at least one ticket.")
	}
	if !ticket.HasAll(ticked, names) {
		return nil, desk.InvalidAt("ticket", "This order does not have all these tickets. Open it, and tick them again.")
	}
	return ticked, nil
}

// chosenTickets returns the tickets that a form names, and the action on them. what has a %s for their places.
func chosenTickets(
	v *desk.Visit, o *ticket.Order, what i18n.Label,
) (tickets []string, a *orderhistory.Action, err error) {
	ticked, err := tickedTickets(v, o)
	if err != nil {
		return nil, nil, err
	}
	tickets = ticket.Names(ticked)
	a, err = desk.ReadAction(v, what, titlesOf(o, tickets))
	return tickets, a, err
}

// exchange leads to the till, which takes the ticked tickets for new ones.
func exchange(v *desk.Visit, o *ticket.Order) error {
	chosen, err := tickedTickets(v, o)
	if err != nil {
		return err
	}
	x, err := v.Sale.PlanExchange(v.R.Context(), o.Purchase, ticket.Names(chosen))
	if err != nil {
		return desk.ExchangeError(o, err)
	}
	query := url.Values{"date": {chosen[0].Event}, "instead": {o.ID}, "exchanged": {x.Key()}}
	return v.GoTo("/staff/sell?" + query.Encode())
}

// checkOut checks tickets out, so that they can be refunded.
func checkOut(v *desk.Visit, o *ticket.Order) error {
	if err := v.NeedRole(desk.Gate); err != nil {
		return err
	}
	tickets, action, err := chosenTickets(v, o, "Checked out: %s")
	if err != nil {
		return err
	}
	err = v.Sale.Change(v.R.Context(), o.Purchase, action, func() error {
		for _, t := range ticket.Only(o.Tickets, tickets) {
			if _, err := v.Core.CheckOut(v.R.Context(), t.Event, t.Name, client.Scan{}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), "They are checked out, and can come in again.")
}

func passOn(v *desk.Visit, o *ticket.Order) error {
	tickets, action, err := chosenTickets(v, o, "Passed on: %s")
	if err != nil {
		return err
	}
	who, err := readPerson(v, "new_name", "new_mail")
	if err != nil {
		return err
	}
	id := v.R.FormValue("id")
	if id == "" {
		return desk.ErrIncomplete
	}
	if !v.IsSure() {
		return v.Ask(v.T("Transfer %s to %s?", v.Count(len(tickets), "ticket"), who.Name), v.T("Yes, transfer them"),
			titlesOf(o, tickets), v.T("The customer’s codes end, and the new owner gets others. No money moves."))
	}
	err = v.Sale.PassOn(v.R.Context(), o.Purchase, tickets, id, who, action)
	if errors.Is(err, sale.ErrNameTaken) {
		return desk.ErrIncomplete
	}
	if err != nil {
		return err
	}
	return v.Done(orderPath(id), "This is the new owner’s order. The old codes end.")
}

var errNotSold = desk.Refuse(http.StatusNotFound, "This order was not completed, so it has no tickets.")

func sendAgain(v *desk.Visit, o *ticket.Order) error {
	if o.SoldAt == 0 {
		return errNotSold
	}
	who, err := v.Sale.Buyer(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	address, err := v.MailField("mail")
	if err != nil {
		return err
	}
	what := i18n.Label("Tickets sent again")
	if address != who.Mail {
		what = "Tickets sent to another address"
	}
	action, err := desk.ReadAction(v, what)
	if err != nil {
		return err
	}
	seen := v.Field(desk.VersionField)
	if seen != "" && seen != desk.Digest(who.Mail) && address != who.Mail && !v.IsSure() {
		return v.Ask(v.T("Send the tickets to %s?", address), v.T("Yes, send them"),
			v.T("The order’s email was changed to %s meanwhile. The link and the codes that went there will end.", who.Mail))
	}
	if err := v.Sale.SendAgain(v.R.Context(), o.ID, address, action); err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), "The tickets are on their way.")
}

// warnOfOrder warns of the characters that paper lacks in what an order's tickets say, and in its buyer's name.
func warnOfOrder(v *desk.Visit, o *ticket.Order, buyer string) {
	texts := []string{buyer}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		texts = append(texts, t.Of.Title(), t.PlaceName, o.Details(t))
	}
	desk.WarnOfCharacters(v, texts...)
}

// printOrder sends an order's tickets in its buyer's language, also while answers to questions are missing.
func printOrder(v *desk.Visit, o *ticket.Order) error {
	if o.SoldAt == 0 {
		return errNotSold
	}
	o, err := v.Tickets.OrderOf(v.R.Context(), o.Purchase, o.Language)
	if err != nil {
		return err
	}
	o.ForStaff()
	pdf, err := v.Tickets.PDF(v.R.Context(), o)
	v.AllowOwnFrames() // the till prints from a frame
	return desk.SendPDF(v, pdf, err)
}

// readAnswers reads the order that the path names, with answers that can all be changed.
func readAnswers(v *desk.Visit) (*ticket.Order, error) {
	o, err := readOrder(v)
	if err == nil {
		o.ForStaff()
	}
	return o, err
}

func showAnswers(v *desk.Visit, o *ticket.Order) error {
	return v.Show("answers", "Names and answers", o)
}

var answersVersion = desk.VersionWith(readAnswers, func(_ *desk.Visit, o *ticket.Order) (string, error) {
	answers := map[string]string{}
	for _, f := range o.Forms {
		for _, field := range f.Fields {
			answers[field.Name] = field.Answer
		}
	}
	return desk.Digest(answers), nil
})

func saveAnswers(v *desk.Visit, o *ticket.Order) error {
	problem, err := v.Tickets.Answer(v.R.Context(), o, v.R.PostForm,
		&orderhistory.Action{Who: v.Me.Key, What: "Answers changed"})
	if err != nil {
		return err
	}
	if problem != nil {
		return desk.InvalidAt(problem.Field, "%s", problem.Text)
	}
	if len(o.Understood) > 0 {
		return showAnswers(v, o)
	}
	return v.Done(orderPath(o.ID), "Saved.")
}

// refund cancels tickets and gives their money back, after a question that names the amount.
func refund(v *desk.Visit, o *ticket.Order) error {
	tickets, action, err := chosenTickets(v, o, "Refund: %s")
	if err != nil {
		return err
	}
	if !v.IsSure() {
		return askForRefund(v, o, tickets)
	}
	if err := v.Sale.Refund(v.R.Context(), o.ID, tickets, action); err != nil {
		return err
	}
	after, err := v.Sale.Find(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	cases, err := v.Sale.CasesOf(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	isHeld := slices.ContainsFunc(cases, func(c sale.Case) bool { return c.Kind == sale.CaseHeld })
	byHand, err := desk.HandedBy(v, desk.UsualMeans(after), after.ID, after.Currency, -after.ToGiveBack())
	if err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), refundOutcome(v, o.Purchase, after, v.Money(byHand, after.Currency), isHeld))
}

func askForRefund(v *desk.Visit, o *ticket.Order, tickets []string) error {
	amount, err := v.Sale.Worth(v.R.Context(), o.Purchase, tickets)
	if err != nil {
		return err
	}
	money := v.Money(amount, o.Currency)
	var effect string
	switch {
	case amount == 0:
		effect = v.T("No money goes back.")
	case o.Payer != "":
		effect = v.T("%s are refunded to the person who paid.", money)
	case o.Captured == 0 || o.Request.Exchanged != "":
		effect = v.T("%s are to be refunded in the way in which they were paid.", money)
	default:
		effect = v.T("%s are refunded to the customer’s payment method.", money)
	}
	if o.Payer == "" && amount > 0 && desk.UsualMeans(o.Purchase) == sale.Cash {
		cash, err := readInCash(v, o.ID, o.Currency, -o.ToGiveBackAfter(amount))
		if err != nil {
			return err
		}
		if cash.Cash != 0 && cash.Rounded != "" {
			effect += " " + v.T("In cash, rounded: %s", cash.Rounded)
		}
	}
	return v.Ask(v.T("Refund %s?", v.Count(len(tickets), "ticket")), v.T("Yes, refund"),
		titlesOf(o, tickets), effect, v.T("The codes end, and others can buy the seats. This cannot be undone."))
}

// titlesOf returns what some tickets of an order are called.
func titlesOf(o *ticket.Order, tickets []string) string {
	var titles []string
	for _, t := range ticket.Only(o.Tickets, tickets) {
		titles = append(titles, t.Title)
	}
	return strings.Join(titles, ", ")
}

// refundOutcome returns the outcome of a refund in words. byHand is the sum that staff have to give back, and isHeld
// means that the refund waits for their decision.
func refundOutcome(v *desk.Visit, before, after *sale.Purchase, byHand string, isHeld bool) string {
	money := v.Money(after.GivenBack()-before.GivenBack(), after.Currency)
	toEarlier, further := after.ToEarlier()-before.ToEarlier(), ""
	if toEarlier > 0 {
		further = " " + v.T("A further %s go back to the earlier order, which refunds them.", v.Money(toEarlier, after.Currency))
	}
	switch {
	case after.Reason == client.CodeAlreadyInside && !v.Has(desk.Gate):
		return v.T("Not refunded: a ticket holder is inside. Somebody with the role %s has to check them out first.",
			v.RoleName(desk.Gate))
	case after.Reason == client.CodeAlreadyInside:
		return "Not refunded: a ticket holder is inside. Check them out first."
	case after.Payer != "":
		return "The tickets are returned. The money goes back to the person who paid."
	case after.Taken() == 0:
		return "The tickets are returned. Nothing was paid for them."
	case isHeld || after.Owed > before.Owed || after.Unfunded > before.Unfunded:
		return "The tickets are returned, but the money has not gone back. The page Open items says what to do."
	case after.ChargedBack > 0 && after.Refunded == before.Refunded:
		return "The tickets are returned. The customer’s bank has taken the money back already."
	case after.ToGiveBack() > 0 && desk.UsualMeans(after) == sale.Bank:
		return v.T("Transfer %s back to the customer, and then book it here.", byHand) + further
	case after.ToGiveBack() > 0:
		return v.T("Refund %s at the till.", byHand) + further
	case toEarlier > 0:
		return v.T("The tickets are returned. %s go back to the earlier order, which refunds them.",
			v.Money(toEarlier, after.Currency))
	case after.GivenBack() == before.GivenBack() && after.Outstanding < before.Outstanding:
		return "The tickets are returned. No money goes back: the customer owes less now."
	case after.GivenBack() == before.GivenBack():
		return "The refund is under way."
	}
	return v.T("%s are refunded to the customer’s payment method.", money)
}
