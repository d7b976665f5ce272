package main

import (
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
)

// The staff of 49a68660 made these fixtures on its pages. At the till they sold three seats to Anna Muster and refunded
// one, exchanged Bruno Keller's seat for two, and sold two places in the car park to Fritz Roth. They opened the car
// park for 25 % of the visitors, and made mia a member. One seat was sold online. A seat costs 50.00, a car 15.00.
func TestStaffFindTheirWorkAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	fixture := "staff-" + (&storedShop{onPostgres: storetest.OnPostgres()}).fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		var given givenOut
		released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
		stored := newStoredShop(t, dir)
		stored.migrate(t, dir)
		s := stored.open(t, dir, &given)
		checkOpened(t, s.openBooks(t))
		if left := numberOf(t, s.openBooks(t), `select sum(captured - refunded) from purchases`); left != 50_00 {
			t.Errorf("the purchases have %d from the provider", left)
		}
		o := s.signIn(t, "/staff/reports/payments?from=2026-01-01", s.key(t, "manager", "box_office", "planner"))
		o.reads("At the till", "CHF 330.00 CHF 100.00 CHF 230.00")
		o.open("/staff/money")
		o.sees("Nothing needs you")
		o.find("Fritz Roth").reads("Paid at the till: CHF 30.00", "2 tickets")
		o.find("Anna Muster").reads("Paid at the till: CHF 150.00", "Refunded by hand: CHF 50.00")
		o.refundsOne(filepath.Base(o.at.Path))
		o.press("Refund CHF 50.00")
		o.open("/staff/till")
		o.reads("Refunded CHF 50.00")

		o.open("/staff/events/" + shoptest.Parking + "/room")
		o.has("Share of visitors, in percent", "25", false)
		o.findsTheMember(given.Membership)
	})
}

// findsTheMember checks that mia gets the members' letters and prices, and that her membership can be ended.
func (b *plainBrowser) findsTheMember(link string) {
	b.t.Helper()
	b.open("/staff/letters")
	b.fill("To", "members")
	b.fill("Subject", "Dear members")
	b.fill("Text", "The spring begins.")
	b.press("Preview")
	b.sees("Send it to 1 reader")

	newBuyer(b.t).get(b.shop + link).sees("prices and seats for members")
	b.open("/staff/members")
	b.sees("1 member now")
	b.fill("Email addresses", "mia@buyer.test")
	b.press("End their memberships now")
	b.sees("0 members now")
	newBuyer(b.t).get(b.shop + link).lacks("prices and seats for members")
}
