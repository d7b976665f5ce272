package recovery_test

import (
	"database/sql"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// In these tests an order gets a seat again after a recovery has ended its ticket.

const returningSeat = "A-2-1"

// comeback is a purchase that has one more seat at times.
type comeback struct {
	*disaster
	order, ticket string
}

// newComeback returns a purchase whose second seat the cluster has lost, and whose ticket has ended in the copy.
func newComeback(t *testing.T) *comeback {
	c := &comeback{disaster: newDisaster(t)}
	c.order = c.buys("p", seatsIn(1, 1)).Now().Hold
	c.backUpCluster()
	c.addSeat()
	c.followFeed()
	c.restoreCluster()
	c.endTicket(c.ticket)
	c.readLists()
	return c
}

func (c *comeback) addSeat() {
	o, err := c.Sale.Core.ChangeOrder(c.T.Context(), shoptest.Event, c.order,
		client.OrderChangeRequest{Add: &client.Selection{Seats: []string{returningSeat}}})
	must(c.T, err)
	c.ticket = o.Places[1].Ticket
}

func (c *comeback) cancelSeat() {
	_, err := c.Sale.Core.CancelTickets(c.T.Context(), shoptest.Event, c.order, []string{c.ticket})
	must(c.T, err)
}

func (c *comeback) endTicket(name string) {
	must(c.T, c.DB.Tx(func(tx *sql.Tx) error {
		return salesdb.EndTicket(c.T.Context(), tx, shoptest.Event, c.order, name, false)
	}))
}

func (c *comeback) followFeed() { c.storm().Copy() }

func (c *comeback) readLists() { c.logOfLists() }

func (c *comeback) logOfLists() string {
	var log strings.Builder
	copier := &salesdb.Copier{
		API: c.Sale.Core, DB: c.DB.DB, Write: c.DB.Background, Log: slog.New(slog.NewTextHandler(&log, nil)),
	}
	must(c.T, copier.Rejoin(c.T.Context()))
	return log.String()
}

// hasSeat checks that the ticket is valid, and that the totals are right, also after the lists are read once more.
func (c *comeback) hasSeat(soldLessReturned string) {
	c.T.Helper()
	for range 2 {
		c.reads(c.ticket, `select coalesce(max(ticket), '') from tickets where place = $1 and cancelled_at is null`,
			returningSeat)
		c.reads(soldLessReturned, `select sum(tickets_sold) || '-' || sum(tickets_returned) from sales_totals`)
		c.reads("confirmed", `select state from orders`)
		c.readLists()
	}
}

func fromFeedAndLists(t *testing.T, test func(c *comeback, learn func())) {
	t.Parallel()
	for name, learn := range map[string]func(*comeback){"feed": (*comeback).followFeed, "lists": (*comeback).readLists} {
		t.Run(name, func(t *testing.T) {
			c := newComeback(t)
			test(c, func() { learn(c) })
		})
	}
}

func TestComebackOfASeatThatTheClusterNeverKnew(t *testing.T) {
	fromFeedAndLists(t, func(c *comeback, learn func()) {
		c.addSeat()
		learn()
		c.hasSeat("3-1")
		c.cancelSeat()
		learn()
		c.addSeat()
		c.readLists()
		c.hasSeat("4-2")
	})
}

func TestComebackOfASeatThatTheClusterHasEndedToo(t *testing.T) {
	fromFeedAndLists(t, func(c *comeback, learn func()) {
		c.addSeat()
		c.followFeed()
		c.endTicket(c.ticket)
		c.cancelSeat()
		c.addSeat()
		learn()
		c.hasSeat("4-2")
	})
}

func TestComebackAfterARecoveryThatLeftNoMark(t *testing.T) {
	fromFeedAndLists(t, func(c *comeback, learn func()) {
		at := time.Now().UTC().Truncate(time.Second).Add(time.Hour + time.Microsecond)
		must(c.T, c.DB.ExecTx(`update tickets set counted = 2, cancelled_at = $2 where ticket = $1`, c.ticket, at))
		c.addSeat()
		learn()
		c.hasSeat("3-1")
	})
}

func TestComebackIntoAnOrderThatARecoveryHasEnded(t *testing.T) {
	c := newComeback(t)
	c.endTicket(c.storm().Texts(`select ticket from tickets where place = 'A-1-1'`)[0])
	c.addSeat()
	c.readLists()
	c.hasSeat("4-2")
}

func TestComebackStaysCancelledAfterASecondRestore(t *testing.T) {
	t.Parallel()
	for name, cancel := range map[string]func(*comeback){
		"only the copy knows": func(c *comeback) {
			c.backUpCluster()
			c.cancelSeat()
			c.followFeed()
		},
		"only the cluster knows": func(c *comeback) {
			c.cancelSeat()
			c.saveCluster()
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newComeback(t)
			c.addSeat()
			c.followFeed()
			cancel(c)
			c.restoreCluster()
			c.recover(recovery.ErrOlderCluster)
			c.reads("1", `select count(*) from tickets where cancelled_at is null`)
			o, err := c.Sale.Core.Order(t.Context(), shoptest.Event, c.order)
			must(t, err)
			if len(o.Places) != 1 {
				t.Errorf("the order has %+v", o.Places)
			}
		})
	}
}

func TestComebackOfACancelledTicketByARestoreIsOnlyLogged(t *testing.T) {
	c := newComeback(t)
	c.addSeat()
	c.backUpCluster()
	c.cancelSeat()
	c.followFeed()
	c.restoreCluster()
	if log := c.logOfLists(); !strings.Contains(log, c.ticket) {
		t.Errorf("the log does not name the ticket: %q", log)
	}
	c.reads("1", `select count(*) from tickets where cancelled_at is null`)
}
