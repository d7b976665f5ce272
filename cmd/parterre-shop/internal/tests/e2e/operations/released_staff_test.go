package operations

import (
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
)

// The staff of 49a68660 made these fixtures on its pages. At the till they sold three seats to Anna Muster and refunded
// one, exchanged Bruno Keller's seat for two, and sold two places in the car park to Fritz Roth. They opened the car
// park for 25 % of the visitors, and made mia a member. One seat was sold online. A seat costs 50.00, a car 15.00.
func TestStaffFindTheirWorkAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	fixture := "staff-" + (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		var given givenOut
		released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
		stored := e2e.NewStoredShop(t, dir)
		migrate(t, stored, dir)
		s := open(t, stored, dir, &given)
		checkOpened(t, s.OpenBooks(t))
		if left := e2e.NumberOf(t, s.OpenBooks(t), `select sum(captured - refunded) from purchases`); left != 50_00 {
			t.Errorf("the purchases have %d from the provider", left)
		}
		o := s.SignIn(t, "/staff/reports/payments?from=2026-01-01", s.Key(t, "manager", "box_office", "planner"))
		o.Reads("At the till", "CHF 330.00 CHF 100.00 CHF 230.00")
		o.Open("/staff/money")
		o.Sees("Nothing needs you")
		o.Find("Fritz Roth").Reads("Paid at the till: CHF 30.00", "2 tickets")
		o.Find("Anna Muster").Reads("Paid at the till: CHF 150.00", "Refunded by hand: CHF 50.00")
		o.RefundsOne(filepath.Base(o.At.Path))
		o.Press("Refund CHF 50.00")
		o.Open("/staff/till")
		o.Reads("Refunded CHF 50.00")

		o.Open("/staff/events/" + shoptest.Parking + "/room")
		o.Has("Share of visitors, in percent", "25", false)
		findsTheMember(o, given.Membership)
	})
}

// findsTheMember checks that mia gets the members' letters and prices, and that her membership can be ended.
func findsTheMember(b *e2e.PlainBrowser, link string) {
	b.T.Helper()
	b.Open("/staff/letters")
	b.Fill("To", "members")
	b.Fill("Subject", "Dear members")
	b.Fill("Text", "The spring begins.")
	b.Press("Preview")
	b.Sees("Send it to 1 reader")

	e2e.NewBuyer(b.T).Get(b.Shop + link).Sees("prices and seats for members")
	b.Open("/staff/members")
	b.Sees("1 member now")
	b.Fill("Email addresses", "mia@buyer.test")
	b.Press("End their memberships now")
	b.Sees("0 members now")
	e2e.NewBuyer(b.T).Get(b.Shop + link).Lacks("prices and seats for members")
}
