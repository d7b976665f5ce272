package staff

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// searchPage looks for orders.
type searchPage struct {
	Text, Event string
	Events      []*catalog.Event
	HasPast     bool // Events has the past events, too
	Asked       bool
	Found       []foundOrder
	Others      int64 // that were found, and cannot be shown
	IsCut       bool  // the search has stopped at its limit
}

type foundOrder struct {
	*ticket.Order
	Buyer sale.Person
}

func (v *Visit) showSearch() error { return v.showFound(&searchPage{}) }

func (v *Visit) showFound(p *searchPage) (err error) {
	p.HasPast = v.R.FormValue("list") == "past"
	if p.Events, err = v.comingEvents(p.HasPast); err != nil {
		return err
	}
	return v.Show("orders", "Help a buyer", p)
}

func (v *Visit) search() error {
	p := &searchPage{Text: v.text("text"), Event: v.R.FormValue("event"), Asked: true}
	if p.Text == "" {
		return invalidAt("text", "Type what the buyer tells you, such as the name.")
	}
	ids, err := v.find(p.Text, p.Event)
	if err != nil {
		return err
	}
	found, others, err := v.orders(ids)
	if err != nil {
		return err
	}
	// The limit counts the orders of other events, too, and a key for some events must not learn of them.
	p.Others, p.IsCut = others, len(ids) == sale.MostFound || !v.covers(setting.All)
	for _, o := range found {
		who, err := v.Sale.Buyer(v.R.Context(), o.ID)
		if err != nil {
			return err
		}
		p.Found = append(p.Found, foundOrder{o, who})
	}
	if len(p.Found) == 1 && p.Others == 0 {
		http.Redirect(v.W, v.R, "/staff/orders/"+p.Found[0].ID, http.StatusSeeOther)
		return nil
	}
	return v.showFound(p)
}

// find finds purchases at an event, where one is chosen and has matches, and else in all events.
func (v *Visit) find(text, event string) (ids []string, err error) {
	if event != "" && v.isFor(event) {
		e, err := v.Catalog.Event(v.R.Context(), event)
		if err != nil {
			return nil, err
		}
		hits, err := v.Sale.LookUp(v.R.Context(), &sale.Query{Text: text, Event: e, People: true})
		if ids = sale.OwnersOf(hits); err != nil || len(ids) > 0 {
			return ids[:min(len(ids), sale.MostFound)], err
		}
	}
	return v.Sale.Search(v.R.Context(), text)
}

// orders reads the orders that the user may see. It counts the others only for a user with all events of the shop.
func (v *Visit) orders(ids []string) (found []*ticket.Order, others int64, err error) {
	for _, id := range ids {
		o, err := v.order(id)
		if _, isHidden := errors.AsType[*refusal](err); isHidden {
			others++
			continue
		}
		if err != nil {
			return nil, 0, err
		}
		found = append(found, o)
	}
	if !v.covers(setting.All) {
		others = 0
	}
	return found, others, nil
}

var errNoOrder = &refusal{http.StatusNotFound, "There is no such order in this shop."}

// readOrder reads the order that the path names.
func (v *Visit) readOrder() (*ticket.Order, error) { return v.order(v.R.PathValue("purchase")) }

// order reads an order, if the user may see all events that it is about.
func (v *Visit) order(id string) (*ticket.Order, error) {
	o, err := v.Tickets.Order(v.R.Context(), id, v.Lang)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		return nil, errNoOrder
	case client.CodeOf(err) == client.CodeUnknownEvent:
		return nil, &refusal{http.StatusNotFound, "The event of this order was deleted."}
	case err != nil:
		return nil, err
	case !v.Catalog.Events.Covers(o.Purchase.Events()):
		return nil, errNoOrder
	}
	o.Tickets = append(o.Tickets, o.Donations...) // staff can refund them
	return o, nil
}

// Progress returns an order's state in words.
func (v *Visit) Progress(o *ticket.Order) string {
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
	Buyer   sale.Person
	NewID   string           // of the new owner's purchase, if tickets are passed on
	Halls   []*catalog.Event // in which the buyer has seats
	History []sale.Action
}

func (v *Visit) showOrder(o *ticket.Order) (err error) {
	p := &orderPage{Order: o, NewID: rand.Text()}
	if p.Buyer, err = v.Sale.Buyer(v.R.Context(), o.ID); err != nil {
		return err
	}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Kind == "seat" && !slices.ContainsFunc(p.Halls, func(e *catalog.Event) bool { return e.Key() == t.Event }) {
			p.Halls = append(p.Halls, t.Of)
		}
	}
	if p.History, err = v.history(o); err != nil {
		return err
	}
	v.warnOfOrder(o, p.Buyer.Name)
	return v.showAs("order", o.Title(), p)
}

// action returns the record of what the user does for a buyer, with the form's reason.
func (v *Visit) action(what phrase, values ...any) (*sale.Action, error) {
	why := v.text("why")
	if why == "" {
		return nil, invalidAt("why", "“Why” is empty. The reason is kept with the order.")
	}
	return &sale.Action{Who: v.Me.Key, What: what, Values: values, Why: why}, nil
}

// person reads the person that a form names. The mail address is optional.
func (v *Visit) person(name, mail string) (who sale.Person, err error) {
	who = sale.Person{Name: v.text(name), Mail: v.text(mail)}
	switch {
	case who.Name == "":
		err = invalidAt(name, "The buyer’s name is missing.")
	case who.Mail != "":
		who.Mail, err = v.address(mail)
	}
	return who, err
}

func (v *Visit) helpBuyer(o *ticket.Order) error {
	switch v.R.FormValue("do") {
	case "refund":
		return v.refund(o)
	case "out":
		return v.checkOut(o)
	case "pass":
		return v.passOn(o)
	case "send":
		return v.sendAgain(o)
	}
	return errIncomplete
}

// chosen returns the tickets that a form names, and the action on them. what has a %s for their places.
func (v *Visit) chosen(o *ticket.Order, what phrase) (tickets []string, a *sale.Action, err error) {
	for i := range o.Tickets {
		if t := &o.Tickets[i]; slices.Contains(v.R.PostForm["ticket"], t.Name) {
			tickets = append(tickets, t.Name)
		}
	}
	if len(tickets) == 0 {
		return nil, nil, invalidAt("ticket", "Choose at least one ticket.")
	}
	a, err = v.action(what, titlesOf(o, tickets))
	return tickets, a, err
}

// checkOut checks tickets out, so that they can be refunded.
func (v *Visit) checkOut(o *ticket.Order) error {
	tickets, action, err := v.chosen(o, "Checked out: %s")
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

func (v *Visit) passOn(o *ticket.Order) error {
	tickets, action, err := v.chosen(o, "Passed on: %s")
	if err != nil {
		return err
	}
	who, err := v.person("new_name", "new_mail")
	if err != nil {
		return err
	}
	id := v.R.FormValue("id")
	if id == "" {
		return errIncomplete
	}
	if !v.isSure() {
		return v.ask(v.T("Pass %s on to %s?", v.Count(len(tickets), "ticket"), who.Name), v.T("Yes, pass them on"),
			titlesOf(o, tickets), v.T("The buyer’s codes end, and the new owner gets others. No money moves."))
	}
	if err := v.Sale.PassOn(v.R.Context(), o.Purchase, tickets, id, who, action); err != nil {
		return err
	}
	return v.Done("/staff/orders/"+id, "This is the new owner’s order. The old codes end.")
}

func (v *Visit) sendAgain(o *ticket.Order) error {
	who, err := v.Sale.Buyer(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	address, err := v.address("mail")
	if err != nil {
		return err
	}
	what := phrase("Tickets sent again")
	if address != who.Mail {
		what = "Tickets sent to another address"
	}
	action, err := v.action(what)
	if err != nil {
		return err
	}
	if err := v.Sale.SendAgain(v.R.Context(), o.ID, address, action); err != nil {
		return err
	}
	return v.Done("/staff/orders/"+o.ID, "The tickets are on their way.")
}
