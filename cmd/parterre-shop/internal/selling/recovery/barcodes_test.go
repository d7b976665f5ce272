package recovery_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// bringsBarcodes imports an order of seats at the event a. Each seat's barcode is "old/" and its label.
func (d *disaster) bringsBarcodes(o *sale.OldOrder, want barcodes.Match) {
	d.T.Helper()
	imported, err := d.Sale.Import(d.T.Context(), o)
	must(d.T, err)
	for i, names := range imported.Tickets {
		ticket := barcodes.Ticket{Event: "a", Name: names[0], Codes: []string{"old/" + o.Places[i].Seat}}
		got, err := barcodes.Table{Store: d.DB}.Bring(d.T.Context(), ticket)
		if err != nil || got[0] != want {
			d.T.Errorf("%v is %v, %v, want %v", ticket, got, err, want)
		}
	}
}

// hasBarcodesFor checks which seats the barcodes open, and that each barcode opens its own seat.
func (d *disaster) hasBarcodesFor(want ...string) {
	d.T.Helper()
	table := barcodes.Table{Store: d.DB}
	byTicket, err := table.At(d.T.Context(), "a")
	must(d.T, err)
	var seats []string
	for name, codes := range byTicket {
		found, err := table.Find(d.T.Context(), codes...)
		must(d.T, err)
		order, err := d.Sale.Core.Order(d.T.Context(), "a", found[0].Order)
		if sale.IsRefusal(err) {
			continue
		}
		must(d.T, err)
		for _, place := range order.Places {
			if place.Ticket != name {
				continue
			}
			seats = append(seats, place.Seat)
			if strings.Join(codes, " ") != "old/"+place.Seat {
				d.T.Errorf("%q opens %s", codes, place.Seat)
			}
		}
	}
	slices.Sort(seats)
	if !slices.Equal(seats, want) {
		d.T.Errorf("barcodes open %q, want %q", seats, want)
	}
}

func TestBarcodesFollowTicketsThatAreSoldAgain(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	first := saletest.OldOrder("1", saletest.OldSeat("a", "A-1-1", 1000), saletest.OldSeat("a", "A-1-2", 2000))
	second := saletest.OldOrder("2", saletest.OldSeat("a", "A-2-2", 3000), saletest.OldSeat("a", "A-2-1", 3000))
	c := d.Imports(t, first)
	d.bringsBarcodes(first, barcodes.New)
	d.bringsBarcodes(second, barcodes.New)
	c.ReturnsAt(1000) // its barcode must not open the seat for the next buyer
	d.Imports(t, saletest.OldOrder("3", saletest.OldSeat("a", "A-1-1", 1000)))
	d.storm().Copy()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.hasBarcodesFor("A-1-2", "A-2-1", "A-2-2")
	d.bringsBarcodes(first, barcodes.Here)
	d.bringsBarcodes(second, barcodes.Here)
	d.hasBarcodesFor("A-1-2", "A-2-1", "A-2-2")
}

func TestStaffAreToldToImportLostBarcodesAgain(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	first := saletest.OldOrder("1", saletest.OldSeat("a", "A-1-2", 1000), saletest.OldSeat("a", "A-1-1", 1000))
	d.bringsBarcodes(first, barcodes.New)
	d.Imports(t, saletest.OldOrder("2", saletest.OldSeat("a", "A-2-1", 1000)))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads("1", `select count(*) from money_cases where detail like '%same files again%'`)
	d.bringsBarcodes(first, barcodes.New)
	d.hasBarcodesFor("A-1-1", "A-1-2")
}
