package recovery_test

import (
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/httpapi/client"
)

func returns(c *saletest.Counter, t sale.Ticket) {
	c.Grants(sale.ChangeRequest{Kind: sale.ToRefund, ByStaff: true, Tickets: []string{t.Name}})
}

func wantRefusedAtTheGate(d *disaster, t sale.Ticket) {
	d.T.Helper()
	if _, err := d.Sale.Core.CheckIn(d.T.Context(), t.Event, t.Name, client.Scan{}); !sale.IsRefusal(err) {
		d.T.Errorf("the gate says %v to the old code of %s", err, t.Place)
	}
}

func TestASeatStaysEndedAlthoughTheClusterHasLostIt(t *testing.T) {
	withEachLoss(t, func(d *disaster, afterSale, lose func(), keepsSale bool) {
		l := seatsIn(1, 2)
		l.Event = "a"
		c := d.buys("p", l)
		afterSale()
		c.Reseats("a", "A-1-1>A-2-1")
		between := c.TicketFor("a", "A-2-1")
		c.Reseats("a", "A-2-1>A-2-2")
		last := c.TicketFor("a", "A-2-2")
		returns(c, last)
		lose()

		for _, old := range []sale.Ticket{between, last} {
			from := c.TicketsOf(d.T, c.ID)[0].Place
			_, err := c.Accept(d.T.Context(), c.Now(),
				c.RequestTo(sale.ToOtherSeats, "a", from+">"+old.Place), sale.Consent{})
			if keepsSale && !errors.Is(err, sale.ErrEndedSeat) || !keepsSale && err != nil { // else the order is a new one
				d.T.Errorf("the move to %s gets %v", old.Place, err)
			}
			wantRefusedAtTheGate(d, old)
		}
	})
}

// The cluster lacks the order that has taken an ended ticket's seat, so the recovery begins in the older order.
func TestARecoveryMakesNoEndedCodeValid(t *testing.T) {
	for name, leave := range map[string]func(*disaster, *saletest.Counter) *saletest.Counter{
		"new codes": func(d *disaster, c *saletest.Counter) *saletest.Counter {
			d.Corrects(d.T, c.ID, "right@buyer.test")
			return c
		},
		"transfer": func(d *disaster, c *saletest.Counter) *saletest.Counter {
			names := []string{c.TicketFor("a", "A-2-1").Name}
			c.Must(saletest.Transfer(d.T.Context(), c.Sale, c.Now(), names, "friend", saletest.Ann))
			c.Finish(d.T, "friend")
			friend := *c
			friend.ID = "friend"
			return &friend
		},
	} {
		for _, seat := range []string{"A-2-1", "A-1-1"} {
			t.Run(name+" "+seat, func(t *testing.T) {
				withEachLoss(t, func(d *disaster, afterSale, lose func(), _ bool) {
					l := seatsIn(1, 3)
					l.Event = "a"
					c := d.buys("p", l)
					returned := c.TicketFor("a", "A-1-1")
					returns(c, returned)
					d.storm().Copy()
					afterSale()

					c.Reseats("a", "A-1-2>A-2-1")
					left := c.TicketFor("a", "A-2-1")
					owner := leave(d, c)
					if seat != left.Place {
						owner.Reseats("a", "A-2-1>"+seat)
					}
					lose()

					wantRefusedAtTheGate(d, returned)
					wantRefusedAtTheGate(d, left)
					c.Scans(c.TicketFor("a", "A-1-3"), "")
					c.Scans(owner.TicketFor("a", seat), "")
					wantMoney(d, c, 6000)
				})
			})
		}
	}
}
