package checkin

import (
	"crypto/ed25519"
	"database/sql"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// brings gives a ticket barcodes. The preview and the import must both have the wanted result.
func (h *house) brings(want barcodes.Match, name string, codes ...string) {
	h.t.Helper()
	brought := barcodes.Ticket{Event: shoptest.Event, Name: name, Codes: codes}
	previewed, err := h.barcodes().Compare(h.t.Context(), brought)
	h.must(err)
	stored, err := h.barcodes().Bring(h.t.Context(), brought)
	h.must(err)
	if previewed[0] != want || stored[0] != want {
		h.t.Errorf("%q: the preview says %v and the import %v, want %v", codes, previewed, stored, want)
	}
}

// answers scans a code, and checks the result.
func (h *house) answers(code, want string) {
	h.t.Helper()
	if got := h.scan(shoptest.Event, Scan{Code: code}).Result; got != want {
		h.t.Errorf("%q is %q, want %q", code, got, want)
	}
}

func TestEveryKindOfBarcodeNamesItsTicket(t *testing.T) {
	h := newHouse(t)
	name := h.sell("anna", "", "A-1-1")[0]
	earlierName := strings.Repeat("1", 26) + "-1"
	otherKey := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	codes := []string{
		"abo/zy-17", "0123456789012", "https://old.test/t?id=aB_9", "q+Ab==", strings.Repeat("7", 30),
		ticket.Code(otherKey, shoptest.Event, earlierName), ticket.Code(otherKey, "renamed", earlierName),
		ticket.Code(h.Store.TicketSigner, shoptest.Event, earlierName),
	}
	h.brings(barcodes.New, name, codes...)

	h.answers(codes[0], Good)
	h.answers(ticket.Code(h.Store.TicketSigner, shoptest.Event, name), client.CodeAlreadyInside)
	for _, code := range append(codes, "ABO/ZY-17", "abo-yzß17", "qbo!wy)&è", "]C0abo/zy-17", "123456 789012", "qÀb´´") {
		h.answers(code, client.CodeAlreadyInside)
		found, err := ordersearch.Search(t.Context(), h.Sale, code)
		if err != nil || !slices.Equal(found, []string{"anna"}) {
			t.Errorf("%q finds %q, %v", code, found, err)
		}
	}

	h.answers("0123456789013", client.CodeUnknownTicket)
	if got := h.scan(shoptest.Parking, Scan{Code: codes[0]}).Result; got != OtherEvent {
		t.Errorf("at another event it is %q", got)
	}
	if found, err := ordersearch.Search(t.Context(), h.Sale, codes[0], shoptest.Parking); err != nil || found != nil {
		t.Errorf("a key for another event finds %q, %v", found, err)
	}

	exported, err := h.barcodes().At(t.Context(), shoptest.Event)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(exported[name], slices.Sorted(slices.Values(codes))) {
		t.Errorf("the export has %q", exported)
	}
}

func TestABarcodeWithTwoReadingsLetsNobodyIn(t *testing.T) {
	h := newHouse(t)
	names := h.sell("anna", "", "A-1-1", "A-1-2")
	h.brings(barcodes.New, names[0], "Y-100")
	h.brings(barcodes.New, names[1], "Z-100")
	h.answers("Z'100", Garbled) // on a Swiss keyboard, or on an Italian one
	h.answers("Z-100", Good)
	h.answers("Y-100", Good)
}

// The old system may have given the other code to a refunded ticket, which was not imported.
func TestAShortBarcodeIsNotTakenForItsNeighbour(t *testing.T) {
	h := newHouse(t)
	names := h.sell("anna", "", "A-1-1", "A-1-2")
	h.brings(barcodes.New, names[0], "K7-10Y")
	h.brings(barcodes.New, names[1], "k7f3p9d2x8hy")
	h.answers("K7-10Z", Garbled)
	h.answers("]C0K7-10Y", Good)
	h.answers("k7f3p9d2x8hz", Good)
}

func TestABarcodeEndsWithItsTicket(t *testing.T) {
	h := newHouse(t)
	names := h.sell("anna", "", "A-1-1", "A-1-2", "A-1-3")
	for i, code := range []string{"passed", "moved", "returned"} {
		h.brings(barcodes.New, names[i], code)
	}
	order, _, _ := strings.Cut(names[0], "-")
	_, err := h.core.SplitOrder(t.Context(), shoptest.Event, order, client.OrderSplitRequest{Tickets: names[:1]})
	h.must(err)
	move := client.OrderChangeRequest{Replace: []client.Replacement{{Ticket: names[1], Seat: "A-2-1"}}}
	_, err = h.core.ChangeOrder(t.Context(), shoptest.Event, order, move)
	h.must(err)
	left, err := h.core.CancelTickets(t.Context(), shoptest.Event, order, names[2:])
	h.must(err)
	h.must(h.Store.Tx(func(tx *sql.Tx) error { return salesdb.WriteOrder(t.Context(), tx, left) }))
	resold := h.sell("ben", "", "A-1-3")[0]
	h.answers("passed", "split")
	h.answers("moved", "changed")
	h.answers("returned", "cancelled")

	h.scan(shoptest.Event, Scan{Code: "moved", Offline: true})
	h.answers(left.Places[0].Ticket, client.CodeAlreadyInside)

	h.brings(barcodes.Taken, resold, "passed")
	h.brings(barcodes.Taken, resold, "moved")
	h.brings(barcodes.Ended, resold, "returned")
	h.answers("returned", "cancelled")
}

// Release 1.0.0 let staff move a ticket to the seat of a returned ticket of its order.
func TestABarcodeStaysEndedWhenItsOrderGetsTheSeatAgain(t *testing.T) {
	h := newHouse(t)
	names := h.sell("anna", "", "A-1-1", "A-1-2", "A-1-3")
	h.brings(barcodes.New, names[0], "returned")
	h.brings(barcodes.New, names[2], "came back")
	order, _, _ := strings.Cut(names[0], "-")
	left, err := h.core.CancelTickets(t.Context(), shoptest.Event, order, names[:1])
	h.must(err)

	for _, move := range [][2]string{{"A-1-2", "A-1-1"}, {"A-1-3", "A-2-1"}, {"A-2-1", "A-1-3"}} {
		at := slices.IndexFunc(left.Places, func(p client.Place) bool { return p.Seat == move[0] })
		replace := []client.Replacement{{Ticket: left.Places[at].Ticket, Seat: move[1]}}
		left, err = h.core.ChangeOrder(t.Context(), shoptest.Event, order, client.OrderChangeRequest{Replace: replace})
		h.must(err)
	}
	h.must(h.Store.Tx(func(tx *sql.Tx) error { return salesdb.WriteOrder(t.Context(), tx, left) }))

	h.answers("returned", "cancelled")
	h.answers(ticket.Code(h.Store.TicketSigner, shoptest.Event, names[0]), Good)
	h.answers("came back", Good)

	forPhones, err := h.BarcodeDigests(t.Context(), shoptest.Event)
	if err != nil || len(forPhones) != 1 || forPhones[barcodes.Digest(shoptest.Event, "came back")] != names[2] {
		t.Errorf("phones without a connection get %v: %v", forPhones, err)
	}
}

func TestBarcodesCanBeRepeatedAndForgotten(t *testing.T) {
	h := newHouse(t)
	anna, ben := h.sell("anna", "", "A-1-1", "A-1-2"), h.sell("ben", "", "A-2-1")[0]
	h.brings(barcodes.New, anna[0], "first")
	h.brings(barcodes.Here, anna[0], "FIRST")
	h.brings(barcodes.Here, anna[1], "first")
	h.brings(barcodes.Differs, anna[0], "second")
	h.brings(barcodes.Taken, ben, "third", "first")
	h.brings(barcodes.Taken, ben, ticket.Code(h.Store.TicketSigner, shoptest.Event, anna[1]))
	h.answers("second", client.CodeUnknownTicket)
	h.brings(barcodes.New, ben, "third")
	unnamed := barcodes.Ticket{Event: shoptest.Event, Codes: []string{"first"}}
	for purchase, want := range map[string]barcodes.Match{"anna": barcodes.Here, "": barcodes.Taken} {
		if got, err := h.barcodes().CompareOrder(t.Context(), purchase, unnamed); err != nil || got[0] != want {
			t.Errorf("the preview for %q says %v, %v", purchase, got, err)
		}
	}

	h.must(h.barcodes().Forget("anna"))
	h.answers("first", client.CodeUnknownTicket)
	h.answers("third", Good)
	h.must(personaldata.ExpireAnswers(t.Context(), h.Store, func(string) (bool, error) { return true, nil }))
	h.answers("third", client.CodeUnknownTicket)
}

func TestABarcodeIsNotRefusedWhileTheDatabaseFails(t *testing.T) {
	h := newHouse(t)
	name := h.sell("anna", "", "A-1-1")[0]
	h.must(h.Store.ExecTx(`drop table brought_codes`))
	h.answers("abo/17", Undecided)
	h.answers(ticket.Code(h.Store.TicketSigner, shoptest.Event, name), Good)
}
