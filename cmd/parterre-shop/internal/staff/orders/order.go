package orders

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// readOrder reads the order that the path names.
func readOrder(v *desk.Visit) (*ticket.Order, error) {
	return readOrderByID(v, v.R.PathValue("purchase"))
}

// readOrderByID reads an order, if the user may see all events that it is about.
func readOrderByID(v *desk.Visit, id string) (*ticket.Order, error) {
	o, err := v.Tickets.Order(v.R.Context(), id, v.Lang)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		return nil, desk.ErrNoOrder
	case client.CodeOf(err) == client.CodeUnknownEvent:
		return nil, desk.Refuse(http.StatusNotFound, "The event of this order was deleted.")
	case err != nil:
		return nil, err
	case !v.Catalog.Events.Covers(o.Purchase.Events()):
		return nil, desk.ErrNoOrder
	}
	o.Tickets = append(o.Tickets, o.Donations...) // staff can refund them
	return o, nil
}

// progressOf returns an order's state in words.
func progressOf(v *desk.Visit, o *ticket.Order) string {
	switch {
	case len(o.Tickets) > 0:
		return v.Count(int64(len(o.Tickets)), "ticket")
	case o.SoldAt > 0:
		return v.T("No ticket is valid any more")
	case o.Step == work.Failed:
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
	History               []sale.Action
	Progress, MailTrouble string
	Account               *orderMoney
}

func showOrder(v *desk.Visit, o *ticket.Order) (err error) {
	p := &orderPage{Order: o, NewID: rand.Text(), Progress: progressOf(v, o)}
	if p.Buyer, err = v.Sale.Buyer(v.R.Context(), o.ID); err != nil {
		return err
	}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Kind == "seat" && !slices.ContainsFunc(p.Halls, func(e *catalog.Event) bool { return e.Key() == t.Event }) {
			p.Halls = append(p.Halls, t.Of)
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

// readAction returns the record of what the user does for a buyer, with the form's reason.
func readAction(v *desk.Visit, what words.Label, values ...any) (*sale.Action, error) {
	why := v.Field("why")
	if why == "" {
		return nil, desk.InvalidAt("why", "“Why” is empty. The reason is kept with the order.")
	}
	return &sale.Action{Who: v.Me.Key, What: what, Values: values, Why: why}, nil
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
	case "out":
		return checkOut(v, o)
	case "pass":
		return passOn(v, o)
	case "send":
		return sendAgain(v, o)
	}
	return desk.ErrIncomplete
}

// chosenTickets returns the tickets that a form names, and the action on them. what has a %s for their places.
func chosenTickets(v *desk.Visit, o *ticket.Order, what words.Label) (tickets []string, a *sale.Action, err error) {
	for i := range o.Tickets {
		if t := &o.Tickets[i]; slices.Contains(v.R.PostForm["ticket"], t.Name) {
			tickets = append(tickets, t.Name)
		}
	}
	if len(tickets) == 0 {
		return nil, nil, desk.InvalidAt("ticket", "Choose at least one ticket.")
	}
	a, err = readAction(v, what, titlesOf(o, tickets))
	return tickets, a, err
}

// checkOut checks tickets out, so that they can be refunded.
func checkOut(v *desk.Visit, o *ticket.Order) error {
	tickets, action, err := chosenTickets(v, o, "Checked out: %s")
	if err != nil {
		return err
	}
	err = v.Sale.Change(v.R.Context(), o.Purchase, action, func() error {
		for i := range o.Tickets {
			t := &o.Tickets[i]
			if !slices.Contains(tickets, t.Name) {
				continue
			}
			if _, err := v.Core.CheckOut(v.R.Context(), t.Event, t.Name, client.Scan{}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return v.Done("/staff/orders/"+o.ID, "They are checked out, and can come in again.")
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
	if err := v.Sale.PassOn(v.R.Context(), o.Purchase, tickets, id, who, action); err != nil {
		return err
	}
	return v.Done("/staff/orders/"+id, "This is the new owner’s order. The old codes end.")
}

func sendAgain(v *desk.Visit, o *ticket.Order) error {
	who, err := v.Sale.Buyer(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	address, err := v.MailField("mail")
	if err != nil {
		return err
	}
	what := words.Label("Tickets sent again")
	if address != who.Mail {
		what = "Tickets sent to another address"
	}
	action, err := readAction(v, what)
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
	return v.Done("/staff/orders/"+o.ID, "The tickets are on their way.")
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
	o, err := v.Tickets.OrderOf(v.R.Context(), o.Purchase, o.Language)
	if err != nil {
		return err
	}
	o.ForStaff()
	pdf, err := v.Tickets.PDF(v.R.Context(), o)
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
	problem, err := v.Tickets.Answer(v.R.Context(), o, v.R.PostForm, &sale.Action{Who: v.Me.Key, What: "Answers changed"})
	if err != nil {
		return err
	}
	if problem != nil {
		return desk.InvalidAt(problem.Field, "%s", problem.Text)
	}
	return v.Done("/staff/orders/"+o.ID, "Saved.")
}
