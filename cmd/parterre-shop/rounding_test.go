package main

import (
	"net/http"
	"net/url"
	"slices"
	"testing"
)

func TestCashIsRoundedToCoins(t *testing.T) {
	o := openOffice(t)
	o.setPrice(t, 1233)
	step := func(name string, do func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) { o.t = t; do(t) }) {
			t.FailNow()
		}
	}
	roundsTo := func(coin string) {
		o.open("/staff/rounding")
		o.fill("Smallest coin in CHF", coin)
		o.press("Save")
	}
	// drawerHas checks the drawer, the books' accounts cash and cash_rounding, and that nobody owes anything.
	drawerHas := func(t *testing.T, text string, cash, difference int64) {
		t.Helper()
		o.open("/staff/till")
		o.reads("In the drawer: CHF " + text)
		const sum = `select cast(coalesce(sum(amount), 0) as bigint) from journal where `
		got := []int64{numberOf(t, o.db, sum+`debit = 'cash'`), numberOf(t, o.db, sum+`credit = 'cash_rounding'`)}
		if !slices.Equal(got, []int64{cash, difference}) {
			t.Errorf("the books have %d in cash, of which %d are from rounding", got[0], got[1])
		}
		(&house{db: o.db}).becomes(t, 0, `select count(*) from purchases where outstanding != 0`)
	}
	var exact, three string
	step("it is off at first", func(t *testing.T) {
		exact = o.holds("1")
		o.press("Cash")
		drawerHas(t, "12.33", 1233, 0)
		o.isRefused(o.street.shop+"/staff/rounding", url.Values{"coin:CHF": {"7"}}, http.StatusUnprocessableEntity,
			"from the list")
	})
	step("a sum that staff did not see is not taken", func(*testing.T) {
		o.holds("3")
		till := o.tab(o.street, o.at.Path)
		roundsTo("CHF 0.05")
		till.pressRefused("Cash", http.StatusConflict, "The sum has changed")
	})
	step("the till and the receipt have the rounded sum", func(t *testing.T) {
		three = o.holds("3")
		o.reads("3 tickets CHF 36.99", "In cash, rounded CHF 37.00")
		o.fill("Email", "ann@buyer.test")
		o.press("Cash")
		o.entersRefused("=36.99", "CHF 0.01 are missing")
		o.press("50")
		o.reads("Change: CHF 13.00")
		o.press("The order")
		o.reads("Cash: CHF 37.00 · Rounded from CHF 36.99")
		o.mailSays(&class{mail: "ann@buyer.test"}, "Your tickets", "Cash rounding", "CHF 0.01", "CHF 37.00")
		drawerHas(t, "49.33", 4933, 1)
		o.open("/staff/reports/payments")
		o.reads("Cash rounding")
		o.open("/staff/orders/" + three)
		newBuyer(t).get(o.street.shop + o.link("/o/")).sees("CHF\u00a037.00")
	})
	step("a card is exact, also after a correction", func(t *testing.T) {
		o.holds("1")
		o.press("Card")
		o.reads("Card CHF 12.33")
		o.open("/staff/till")
		o.press("It was Cash")
		drawerHas(t, "61.68", 6168, 3)
		o.take(o.http.PostForm(o.street.shop+"/staff/till/swap", url.Values{"payment": {o.correctingCash(t)}}))
		drawerHas(t, "49.33", 4933, 1)
		o.reads("Card terminal, not in the drawer CHF 12.33")
	})
	step("single returns add up to what was handed over", func(t *testing.T) {
		for _, cash := range []string{"12.35", "12.30", "12.35"} {
			o.asksToRefundOne(three)
			o.reads("In cash, rounded: CHF " + cash)
			o.press("Yes, refund")
			o.reads("Refund CHF "+cash+" at the till", "Refund CHF 12.33 by card")
			o.press("Refund CHF " + cash + " in cash")
			o.reads("Refunded: CHF " + cash)
		}
		o.reads("Paid at the till: CHF 37.00 · Refunded by hand: CHF 37.00")
		o.open("/staff/orders/" + three + "/buyer")
		o.reads("CHF 37.00 paid, CHF 37.00 refunded")
		o.refundsOne(exact)
		o.press("Refund CHF 12.33")
		drawerHas(t, "0.00", 0, 0)
	})
	step("the rounded sum pays an invoice in full", func(t *testing.T) {
		o.invoices("Feld", "4")
		o.reads("In cash, rounded: CHF 49.30")
		o.fill("Amount", "20.02")
		o.fill("Payment method", "Cash")
		o.pressRefused("Book the payment", http.StatusUnprocessableEntity, "Take CHF 20.00")
		o.fill("Amount", "49.30")
		o.fill("Payment method", "Cash")
		o.press("Book the payment")
		drawerHas(t, "49.30", 4930, -2)
	})
	step("the closing agrees with the coins", func(t *testing.T) {
		o.fill("Cash counted", "49.30")
		o.press("Close the till")
		o.press("Yes, close it")
		o.reads("The cash is right", "Paid by customers CHF 98.63", "Refunded CHF 49.33")
		drawerHas(t, "49.30", 4930, -2)
		o.reads("Opening float CHF 49.30")
	})
}

// correctingCash returns the name of the payment of cash that has corrected a payment by card.
func (o *office) correctingCash(t *testing.T) (id string) {
	t.Helper()
	succeeds(t, o.db.QueryRow(`select payment from payments where means = 'cash' and corrects != ''`).Scan(&id))
	return id
}

func TestCashThatStaffDidNotSeeIsNotBooked(t *testing.T) {
	o := openOffice(t)
	o.setPrice(t, 1233)
	two := o.holds("2")
	o.press("Cash")
	o.refundsOne(two)
	order, items := o.tab(o.street, "/staff/orders/"+two), o.tab(o.street, "/staff/money")
	invoice := o.tab(o.street, "/staff/orders/"+o.invoices("Feld", "4").purchase)
	invoice.fill("Payment method", "Cash")
	o.open("/staff/rounding")
	o.fill("Smallest coin in CHF", "CHF 1.00")
	o.press("Save")
	order.pressRefused("Refund CHF 12.33", http.StatusConflict, "The sum has changed")
	items.pressRefused("The customer has the money", http.StatusConflict, "The sum has changed")
	invoice.pressRefused("Book the payment", http.StatusConflict, "The sum has changed")

	o.open("/staff/money")
	o.reads("In cash, rounded: CHF 12.00")
	o.press("The customer has the money")
	o.open("/staff/till")
	o.reads("In the drawer: CHF 12.66")
}

func TestCreditFromRoundedCashKeepsItsExactAmount(t *testing.T) {
	o := openOffice(t)
	o.setPrice(t, 1233)
	old := o.holds("1")
	o.reloadsUntil("/staff/rounding", "Smallest coin in CHF")
	o.fill("Smallest coin in CHF", "CHF 0.05")
	o.press("Save")
	o.open("/staff/orders/" + old + "/pay")
	o.press("Cash")
	o.refundsOne(old)
	o.press("Sell again")
	o.enters("1*1")
	o.fill("Why", "Other seat")
	o.press("Use the CHF 12.33 that the customer has paid already")
	o.refundsOne(o.tillState("last"))
	o.press("Refund CHF 12.35 in cash")
	o.reads("Refunded: CHF 12.35")
	o.open("/staff/till")
	o.reads("In the drawer: CHF 0.00")
	h := &house{db: o.db}
	h.becomes(t, 0, `select count(*) from purchases where outstanding != 0`)
	h.becomes(t, 0, `select cast(sum(amount) as bigint) from journal where kind = 'rounding'`)
}
