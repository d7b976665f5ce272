package orders

import (
	"errors"
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// accept carries out the plan that an order's page has shown.
func accept(v *frame.Visit, o *ticket.Order, chosen *way) error {
	ticked := readTicks(v.R.PostForm, o)
	if err := checkTicks(o, ticked); err != nil {
		return err
	}
	request, err := readChangeRequest(v, o, chosen.Kind, ticked)
	if err != nil {
		return err
	}
	if request.Kind == sale.ToOtherSeats {
		return moveSeats(v, o, request)
	}
	request.AllTheSame = v.Field("force") != ""
	if err := v.NeedRole(frame.Gate); err != nil && request.AllTheSame {
		return err
	}
	// The forms of releases have no digest. They change the ticked tickets alone, after a question.
	digest := v.Field("digest")
	request.OnlyTicked = digest == ""
	if digest == "" && !v.IsSure() && request.Kind != sale.ToExchange {
		return showOrder(v, o)
	}
	pl, err := v.Sale.Plan(v.R.Context(), o.Purchase, request)
	switch {
	case err != nil:
		return err
	case errors.Is(pl.Err(), sale.ErrNothingNew): // the same form again would propose the way back
		return v.Done(orderPath(o.ID), "The tickets have these types already. Nothing more was changed.")
	case pl.Err() != nil:
		return frame.RefusePlan(v, o, pl)
	case digest != "" && digest != pl.Digest():
		return frame.ErrPlanChanged
	case request.Kind == sale.ToExchange:
		query := url.Values{"date": {pl.Tickets[0].Event}, "instead": {o.ID}, "exchanged": {pl.Key()}}
		return v.GoTo("/staff/sell?" + query.Encode())
	case request.Kind == sale.ToTransfer:
		return passOn(v, o, pl)
	}
	return changeWithMoney(v, o, pl)
}

// carryOut accepts a change request in the user's name, and explains a refusal.
func carryOut(v *frame.Visit, o *ticket.Order, request sale.ChangeRequest, c sale.Consent) (*sale.Result, error) {
	c.Core = v.Core
	r, err := v.Sale.Accept(v.R.Context(), o.Purchase, request, c)
	switch {
	case errors.Is(err, sale.ErrPlanChanged):
		return nil, frame.ErrPlanChanged
	case errors.Is(err, sale.ErrNameTaken):
		return nil, frame.ErrIncomplete
	case err != nil && r != nil && r.Plan.Err() != nil:
		return nil, frame.RefusePlan(v, o, r.Plan)
	}
	return r, err
}

// actionFor returns the line of the history for a refund or a change of types.
func actionFor(v *frame.Visit, o *ticket.Order, pl *sale.Plan) (*orderhistory.Action, error) {
	tickets, sum := o.Planned(pl.Tickets), ""
	if back := pl.Back.Total(); back > 0 {
		sum = " (" + v.Money(back, pl.Currency) + ")"
	}
	if pl.Request.Kind == sale.ToRefund {
		return frame.ReadAction(v, "Refund: %s", frame.NameTickets(o, tickets)+sum)
	}
	priced := func(t sale.Ticket) string { return ticket.Join(" ", v.Type(t.Type), v.Amount(t.Price, pl.Currency)) }
	var changes []string
	for i := range tickets {
		t := &tickets[i]
		changes = append(changes, frame.NameTicket(o, t)+", "+priced(t.Ticket)+" → "+priced(pl.Becomes[t.Name]))
	}
	return frame.ReadAction(v, "Ticket type: %s", strings.Join(changes, "; "))
}

// changeWithMoney refunds tickets or changes their types, and says what has happened.
func changeWithMoney(v *frame.Visit, o *ticket.Order, pl *sale.Plan) error {
	if err := v.Tickets.ReadEarlier(v.R.Context(), o, pl); err != nil {
		return err
	}
	action, err := actionFor(v, o, pl)
	if err != nil {
		return err
	}
	r, err := carryOut(v, o, pl.Request, sale.Consent{Digest: pl.Digest(), Action: action})
	if err != nil {
		return err
	}
	note, err := tellResult(v, o, r)
	if err != nil {
		return err
	}
	return v.Done(orderPath(o.ID), "%s", note)
}

// passOn gives tickets to another person, and leads to that person's order.
func passOn(v *frame.Visit, o *ticket.Order, pl *sale.Plan) (err error) {
	c := sale.Consent{Digest: pl.Digest(), NewID: v.Field("id")}
	if c.Action, err = frame.ReadAction(v, "Passed on: %s", frame.NameTickets(o, o.Planned(pl.Tickets))); err != nil {
		return err
	}
	if c.NewOwner, err = readPerson(v, "new_name", "new_mail"); err != nil {
		return err
	}
	if c.NewID == "" {
		return frame.ErrIncomplete
	}
	r, err := carryOut(v, o, pl.Request, c)
	if err != nil {
		return err
	}
	if note := tellUnfinished(v, o, r); note != "" {
		return v.Done(orderPath(c.NewID), "%s", note)
	}
	return v.Done(orderPath(c.NewID), "This is the new owner’s order. The old codes end.")
}
