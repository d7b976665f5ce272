package backoffice

import (
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

// revivedOrders is the query of the manual's page on orders.
const revivedOrders = `select distinct o.buyer from tickets ended
	join tickets t on t.event = ended.event and t.order_id = ended.order_id and t.place = ended.place
	join orders o on o.event = t.event and o.order_id = t.order_id
	where ended.ticket like t.ticket || '/%' and t.cancelled_at is null and exists (select 1 from tickets gone
		where gone.event = t.event and gone.order_id = t.order_id and gone.cancelled_why in ('cancelled', 'split'))`

func TestTheSeatOfAReturnedTicketOnTheOrdersPage(t *testing.T) {
	h, ctx := openNewHome(t), t.Context()
	h.MovesIn("tickets", "Order;Date;Seat;Price\n1;1.3.2090;A-1-1;40\n1;1.3.2090;A-1-2;40\n")
	orders, err := h.Core.Orders(ctx, "a", client.ListQuery{}, client.Strong())
	e2e.Succeeds(t, err)
	o := orders.Orders[0]
	returned, stays, page := o.Places[0].Ticket, o.Places[1].Ticket, "/staff/orders/"+o.Reference
	_, err = h.Core.CancelTickets(ctx, "a", o.Order, []string{returned})
	e2e.Succeeds(t, err)
	h.AwaitCopy(t, "a")

	h.Olga.Open(page + "/seats/a")
	h.Olga.Fills("New seat 1", "A-1-1", "Why", "a gap")
	h.Olga.PressRefused("Change the seats", http.StatusConflict, "Use Exchange instead")

	// Release 1.0.0 made that move.
	replace := []client.Replacement{{Ticket: stays, Seat: "A-1-1", Price: &o.Places[1].Price}}
	_, err = h.Core.ChangeOrder(ctx, "a", o.Order, client.OrderChangeRequest{Replace: replace, Override: true})
	e2e.Succeeds(t, err)
	h.AwaitCopy(t, "a")
	h.has(1, "("+revivedOrders+") as revived")
	h.Olga.Open(page)
	h.Olga.Sees("has the same code").Sees(`name="ticket" value="` + returned)

	h.Olga.Open(page + "/seats/a")
	h.Olga.Fills("New seat 1", "A-1-2", "Why", "a new code")
	h.Olga.Press("Change the seats")
	h.Olga.Sees("The seats are changed").Lacks("has the same code")
	if _, err := h.Core.CheckIn(ctx, "a", returned, client.Scan{}); client.CodeOf(err) != client.CodeTicketVoid {
		t.Errorf("the returned ticket's code gets %v", err)
	}
}

// Release 1.0.0 let a ticket take the first seat of a ticket that was moved and then returned.
func TestAnEarlierSeatOfAReturnedTicketOnTheOrdersPage(t *testing.T) {
	h, ctx := openNewHome(t), t.Context()
	h.MovesIn("tickets", "Order;Date;Seat;Price\n1;1.3.2090;A-1-1;40\n1;1.3.2090;A-1-2;40\n")
	orders, err := h.Core.Orders(ctx, "a", client.ListQuery{}, client.Strong())
	e2e.Succeeds(t, err)
	o := &orders.Orders[0]
	printed, page := o.Places[0].Ticket, "/staff/orders/"+o.Reference
	at := func(seat string) client.Place {
		return o.Places[slices.IndexFunc(o.Places, func(p client.Place) bool { return p.Seat == seat })]
	}
	move := func(from, to string) {
		replace := []client.Replacement{{Ticket: at(from).Ticket, Seat: to, Price: new(at(from).Price)}}
		o, err = h.Core.ChangeOrder(ctx, "a", o.Order, client.OrderChangeRequest{Replace: replace, Override: true})
		e2e.Succeeds(t, err)
	}

	move("A-1-1", "A-2-1")
	o, err = h.Core.CancelTickets(ctx, "a", o.Order, []string{at("A-2-1").Ticket})
	e2e.Succeeds(t, err)
	move("A-1-2", "A-1-3")
	move("A-1-3", "A-1-2")
	h.AwaitCopy(t, "a")
	h.Olga.Open(page)
	h.Olga.Lacks("has the same code")

	move("A-1-2", "A-1-1")
	h.AwaitCopy(t, "a")
	h.has(1, "("+revivedOrders+") as revived")
	h.Olga.Open(page)
	h.Olga.Sees("has the same code").Sees(`name="ticket" value="` + printed)

	h.Olga.Open(page + "/seats/a")
	h.Olga.Fills("New seat 1", "A-1-4", "Why", "a new code")
	h.Olga.Press("Change the seats")
	h.Olga.Sees("The seats are changed").Lacks("has the same code")
	if _, err := h.Core.CheckIn(ctx, "a", printed, client.Scan{}); client.CodeOf(err) != client.CodeTicketVoid {
		t.Errorf("the returned ticket's first code gets %v", err)
	}
}

// A change of the hall does not record which ticket has got which seat. Nor did the moves of release 0.4.0.
func TestAnUntracedSeatOfAReturnedTicketOnTheOrdersPage(t *testing.T) {
	for name, move := range map[string]func(core *client.Client, o *client.Order, from, to string) error{
		"change of the hall": func(core *client.Client, _ *client.Order, from, to string) error {
			e, err := core.Event(t.Context(), "a", client.Strong())
			if err != nil {
				return err
			}
			if _, err := core.PatchEvent(t.Context(), "a", client.Settings{State: "paused"}); err != nil {
				return err
			}
			_, err = core.MoveEvent(t.Context(), "a", client.MoveRequest{Chart: e.Chart, Places: map[string]string{from: to}})
			return err
		},
		"release 0.4.0": func(core *client.Client, o *client.Order, from, to string) error {
			_, err := core.ChangeOrder(t.Context(), "a", o.Order, client.OrderChangeRequest{
				Remove: &client.Selection{Seats: []string{from}}, Add: &client.Selection{Seats: []string{to}}, Override: true,
			})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, ctx := openNewHome(t), t.Context()
			h.MovesIn("tickets", "Order;Date;Seat;Price\n1;1.3.2090;A-1-1;40\n1;1.3.2090;A-1-2;40\n")
			orders, err := h.Core.Orders(ctx, "a", client.ListQuery{}, client.Strong())
			e2e.Succeeds(t, err)
			o := &orders.Orders[0]
			printed, page := o.Places[0].Ticket, "/staff/orders/"+o.Reference

			e2e.Succeeds(t, move(h.Core, o, "A-1-1", "A-2-1"))
			o, err = h.Core.Order(ctx, "a", o.Order, client.Strong())
			e2e.Succeeds(t, err)
			moved := o.Places[slices.IndexFunc(o.Places, func(p client.Place) bool { return p.Seat == "A-2-1" })]
			_, err = h.Core.CancelTickets(ctx, "a", o.Order, []string{moved.Ticket})
			e2e.Succeeds(t, err)
			h.AwaitCopy(t, "a")
			h.Olga.Open(page)
			h.Olga.Lacks("the same code")

			e2e.Succeeds(t, move(h.Core, o, "A-1-2", "A-1-1"))
			h.AwaitCopy(t, "a")
			h.has(1, "("+revivedOrders+") as revived")
			h.Olga.Open(page)
			h.Olga.Sees("may have the same code").Sees(`name="ticket" value="` + printed)

			h.Olga.Open(page + "/seats/a")
			h.Olga.Fills("New seat 1", "A-1-4", "Why", "a new code")
			h.Olga.Press("Change the seats")
			h.Olga.Sees("The seats are changed").Lacks("the same code")
			if _, err := h.Core.CheckIn(ctx, "a", printed, client.Scan{}); client.CodeOf(err) != client.CodeTicketVoid {
				t.Errorf("the returned ticket's first code gets %v", err)
			}
		})
	}
}
