//go:build peers

package operations

import (
	"fmt"
	"net/url"
	"path"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// keepOldSeats takes the seats that the old system has sold out of the open sale.
func (d *drill) keepOldSeats() {
	const seatsInRow = 50
	kept := client.AllotmentRequest{Add: &client.AllottedPlaces{}}
	d.oldSeats = make(chan string, seatsInRow**drillRounds)
	for i := range cap(d.oldSeats) {
		seat := fmt.Sprint("A-", 1+i/seatsInRow, "-", 1+i%seatsInRow)
		kept.Add.Seats = append(kept.Add.Seats, seat)
		d.oldSeats <- seat
	}
	_, err := d.core.PutAllotment(d.t.Context(), shoptest.Event, "old", kept)
	e2e.Succeeds(d.t, err)
}

func (g *guest) moveInPaid() {
	g.barcode = "old/" + g.name
	g.moveIn("Barcode", g.barcode)
}

func (g *guest) moveInReserved() {
	g.moveIn("Status;Reserved until", "reserved;"+time.Now().AddDate(0, 0, 7).Format(time.DateOnly)+" 12:00")
}

// moveIn imports an order of one seat. Its file has the given columns besides the usual ones.
func (g *guest) moveIn(headings, cells string) {
	g.outside = seatPrice
	g.oldFile = fmt.Sprintf("Order;Name;Email;Event key;Seat;Price;%s\n%s;Old Guest;%[2]s@buyer.test;%s;%s;%d.00;%s\n",
		headings, g.name, shoptest.Event, <-g.d.oldSeats, seatPrice/100, cells)
	g.sendOldFile()
	g.Reads("New 1")
	g.order = path.Base(g.Find(g.name + "@buyer.test").At.Path)
	g.links[g.order] = ""
}

func (g *guest) sendOldFile() {
	g.d.moving.Lock()
	defer g.d.moving.Unlock()
	g.Take(g.HTTP.PostForm(g.Shop+"/staff/sign-in", url.Values{"key": {g.d.clerk}}))
	g.MovesIn("tickets", g.oldFile)
}

func (g *guest) reserveAtTill() {
	g.signIn()
	g.order = g.Holds("2")
	g.links[g.order] = ""
	g.Press("Reserve")
	g.Fills("Name", "Rita Caller", "Telephone", "555 01 23")
	g.Press("Keep the seats")
}

// leaveReserved leaves the payment until after the disaster. Only the database knows a reservation.
func (g *guest) leaveReserved() {
	g.reserveAtTill()
	g.staysReserved = !g.d.isBackedUp.Load()
}

func (g *guest) openOrder() { g.Open("/staff/orders/" + g.order) }

func (g *guest) payReserved() {
	g.openOrder()
	g.Send("/take", url.Values{})
	g.payCash()
}

func (g *guest) lookAtImported() {
	g.openOrder()
	g.Press("As the customer sees it")
	g.Sees(`class="ticket"`)
}

// importsAgain follows the open item that asks staff to import their files again, for an imported guest whose story
// both backups lack in part. An import mails nothing, so the guest's old barcode must then open the door. It reports
// whether there is such a guest and such an item.
func (h *hearing) importsAgain() bool {
	if h.barcode == "" || !h.isForgotten {
		return false
	}
	var isAsked bool
	e2e.Succeeds(h.T, h.d.db.QueryRow(`select exists (select 1 from money_cases
		where settled_at = 0 and detail like 'Imported orders %')`).Scan(&isAsked))
	if isAsked {
		h.sendOldFile()
		h.signIn()
		h.gateReads(h.barcode, "Come in")
	}
	return isAsked
}

// checkOffice sends the old system's file again, as the manual says, and pays for a reservation that has waited.
func (h *hearing) checkOffice() {
	if h.oldFile != "" && h.isCertain() {
		h.sendOldFile()
		h.Reads("New 0 Already here 1")
	}
	if h.staysReserved {
		h.signIn()
		h.payReserved()
		if got := h.Tickets(); len(got) != 2 {
			h.fault("its reservation of two seats has become %v", got)
		}
	}
}
