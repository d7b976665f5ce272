package backoffice

import (
	"errors"
	"path"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func (h *newHome) opensRecordWith(address string) (id string) {
	h.t.Helper()
	e2e.Succeeds(h.t, h.DB.QueryRow(`select customer from customers where mail_hash = $1`, h.DB.HashMail(address)).Scan(&id))
	h.Open(path.Join("/staff/customers", id))
	return id
}

func (h *newHome) hasOrdersTo(address string, want int) {
	h.t.Helper()
	orders, err := h.DB.Texts(h.t.Context(), `select purchase from people where mail_hash = $1`, h.DB.HashMail(address))
	if err != nil || len(orders) != want {
		h.t.Errorf("%s has %d orders, want %d; %v", address, len(orders), want, err)
	}
}

func TestErasingACustomerSparesTheHousehold(t *testing.T) {
	const shared = "roth@buyer.test"
	h := openNewHome(t)
	h.MovesIn("tickets", "Date,Seat,Price,Name,Email\n1.3.2090,A-1-1,9,Ben Roth,"+shared+"\n1.3.2090,A-1-2,9,Cleo Roth,"+shared)
	id := h.opensRecordWith(shared)
	h.Press("Delete this record")
	h.Reads("parterre-shop erase " + id)

	_, err := personaldata.Erase(t.Context(), h.DB, shared, nameindex.HasName)
	if !errors.Is(err, personaldata.ErrShared) {
		t.Fatal(err)
	}
	e2e.HasAll(t, "the refusal", err.Error(), id, "Ben Roth", "Cleo Roth")
	erased, err := personaldata.Erase(t.Context(), h.DB, id, nameindex.HasName)
	if err != nil || erased.OtherAddresses != nil || !slices.Equal(erased.SharedAddresses, []string{shared}) {
		t.Errorf("%+v, %v", erased, err)
	}
	h.hasOrdersTo(shared, 1)
	h.opensRecordWith(shared)
	h.Press("Delete this record")
	h.Reads("parterre-shop erase " + shared)
}

func TestMoveOutKeepsAnOrdersOwnEmail(t *testing.T) {
	old, next := openNewHome(t), openHomeAt(t, shoptest.StartSecondNode(t))
	old.MovesIn("tickets", `Customer number,Name,Email,Date,Seat,Price
7,Anna Amsel,anna@buyer.test,1.3.2090,A-1-1,9
,Ben Buche,ben@buyer.test,1.3.2090,A-1-2,9
`)
	addresses := []string{"anna@buyer.test", "ben@buyer.test"}
	for _, address := range addresses {
		old.opensRecordWith(address)
		old.Fill("Email", "not-"+address)
		old.Press("Save")
		old.Reads("Saved.")
	}
	old.AwaitCopy(t, "a")
	for _, kind := range []string{"customers", "tickets"} {
		next.MovesIn(kind, old.export(kind, "en"))
		next.Reads("New 2 Already here 0 Left out 0 With errors 0 Different 0")
	}
	next.has(2, "customers")
	for _, address := range addresses {
		next.hasOrdersTo(address, 1)
	}
}

func TestAReservationUnderAnotherNameLeavesItsRecord(t *testing.T) {
	h := e2e.OpenTill(t)
	b := h.Olga
	keepsFor := func(button, name, phone string, linked int64) {
		t.Helper()
		b.Press(button)
		b.Fills("Name", name, "Telephone", phone)
		b.Press("Keep the seats")
		if got := e2e.NumberOf(t, h.DB, `select count(customer) from people`); got != linked {
			t.Errorf("as %s, it names %d records, want %d", name, got, linked)
		}
		opensReservation(b, name)
	}
	b.HoldsAt(e2e.Tempest, "1")
	keepsFor("Reserve", "Heidi Muster", "044 000 01 23", 1)
	keepsFor("Deadline", "Muster, Heidi", "", 1)
	keepsFor("Deadline", "Ben Buche", "", 0)
	keepsFor("Deadline", "Ben Buche", "044 000 04 56", 1)
	b.Press("Customer")
	b.Fill("Name", "Cleo Clausen")
	b.Press("Card")
	b.AwaitsSale("Paid")
	h.Becomes(t, 0, `select count(customer) from people`)
}
