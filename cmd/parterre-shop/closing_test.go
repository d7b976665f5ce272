package main

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const typedDay = "2 January 2006"

// reportsOfJournal are the reports whose closed days never change.
var reportsOfJournal = []string{"journal", "journal-by-day", "balances", "orders", "invoices", "payments"}

// month is an office whose sales were made in a past month.
type month struct {
	*office
	then      time.Time // of all its sales
	day       string
	anna, ben *buyer // ben disputes his payment later
	rain      *class
}

func (o *office) awaitSettled() {
	o.t.Helper()
	(&house{db: o.db}).becomes(o.t, 0, `select count(*) from purchases where step not in ('done', 'failed', 'owed')`)
}

func sellInPastMonth(t *testing.T) *month {
	o := openOffice(t)
	m := &month{office: o, anna: newBuyer(t).buy(o.street, "anna", "2"), rain: o.invoices("Rain", "4")}
	m.ben = newBuyer(t).choose(o.street, "1").payBy("ben", fakestripe.Disputed).sees("Your tickets")
	o.isTill("Foyer")
	makeCode(t, o.db, &codes.Code{Kind: codes.GiftCard, Name: "PRESENT", Amount: 500, Currency: "CHF"})
	o.holds("2")
	o.enters("present")
	o.press("Cash")
	o.awaitSettled()
	o.awaitCopy(t, shoptest.Event)
	o.bank.Add(fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Currency: "chf", Amount: -320})
	then := time.Now().AddDate(0, 0, -40).UTC()
	for _, move := range []string{`postings set at = $1`, `payments set at = $1, booked = $1`, `invoices set at = $1`} {
		succeeds(t, o.db.ExecTx(`update `+move, then.UnixMilli()))
	}
	m.then, m.day = then, then.Format(time.DateOnly)
	return m
}

// goOn changes all that can be changed about the month's sales.
func (m *month) goOn(t *testing.T) {
	h := &house{db: m.db}
	m.anna.send("/invoice", url.Values{
		"to_name": {"Muster AG"}, "to_postcode": {"8000"}, "to_town": {"Zürich"}, "to_country": {"CH"},
	})
	h.becomes(t, 2, `select count(*) from invoices`)
	const later = `select count(*) from journal where kind in ('refund', 'charge_back', 'bank')`
	if early := numberOf(t, m.db, later); early != 0 {
		t.Fatalf("%d refunds, charge-backs or transfers have come already", early)
	}
	m.refundsOne(m.anna.cartID())
	h.becomes(t, 3, `select count(*) from invoices`) // with the credit note
	h.becomes(t, 1, `select count(*) from journal where kind = 'refund'`)
	m.bank.Pass(5)
	h.becomes(t, 1, `select count(*) from journal where kind = 'charge_back'`)
	reference := m.rain.reference
	m.uploads(strings.ReplaceAll(statement("30.00", reference), time.Now().UTC().Format(time.DateOnly), m.day))
	h.becomes(t, 1, `select count(*) from journal where kind = 'bank'`)
	m.awaitSettled()
	m.ben.take(m.ben.http.PostForm(m.street.shop+m.ben.at.Path+"/address", url.Values{"mail": {"benno@buyer.test"}}))
	h.becomes(t, 1, `select count(*) from purchases where edition != ''`)
	m.awaitSettled()
	_, err := m.core.PatchEvent(t.Context(), shoptest.Event,
		client.Settings{Name: new("Renamed"), StartsAt: new(time.Now().AddDate(2, 0, 0))})
	succeeds(t, err)
	h.becomes(t, 1, `select count(*) from events where name = 'Renamed'`)
	erased, err := personaldata.Erase(t.Context(), m.db, "anna@buyer.test", nameindex.HasName)
	if erased.Purchases != 1 || err != nil {
		t.Fatalf("%+v: %v", erased, err)
	}
}

// pageData matches a report's notes and table. The form above them offers the events by their present names.
var pageData = regexp.MustCompile(`(?s)value="csv">.*</table>`)

// readReports returns the pages and files of the month's reports.
func (m *month) readReports(reader *plainBrowser) map[string]string {
	all := map[string]string{}
	for _, report := range reportsOfJournal {
		for _, as := range []string{"", "csv", "xlsx", "ledger"} {
			if as == "ledger" && report != "journal" {
				continue
			}
			path := "/staff/reports/" + report + "?from=2020-01-01&until=" + m.day + "&as=" + as
			if reader.open(path); as == "" {
				reader.page = pageData.FindString(reader.page)
			}
			if all[report+" "+as] = reader.page; as != "xlsx" && !strings.Contains(reader.page, "CHF") {
				m.t.Errorf("%s has no money: %s", path, reader.page)
			}
		}
	}
	return all
}

func TestAClosedMonthStaysTheSameBytes(t *testing.T) {
	m := sellInPastMonth(t)
	m.open("/staff/reports/")
	m.press("Books")
	m.fill("Your numbers", "tickets 8.1 = 3200\nseats = 1")
	m.pressRefused("Save the numbers", http.StatusUnprocessableEntity, "Line 2 must begin with an account")
	m.fill("Your numbers", "tickets 8.1 = 3200")
	m.press("Save the numbers")
	m.fill("Close the books up to", time.Now().UTC().Format(typedDay))
	m.pressRefused("Close the books", http.StatusUnprocessableEntity, "one hour after its end")
	m.fill("Close the books up to", m.then.Format(typedDay))
	m.press("Close the books")
	if m.says("cannot be undone"); numberOf(t, m.db, `select closed_until from shop`) != 0 {
		t.Error("the books were closed without a question")
	}
	m.press("Yes, close them")
	m.says("The books are closed up to " + m.day)
	m.fill("Close the books up to", m.then.AddDate(0, 0, -1).Format(typedDay))
	m.pressRefused("Close the books", http.StatusUnprocessableEntity, "up to a later day")
	if fees := numberOf(t, m.db, `select count(*) from journal where kind = 'fee'`); fees != 1 {
		t.Errorf("the closing has read %d fees of the provider", fees)
	}

	rita := m.signIn(t, "/staff/reports/", m.key(t, "rita", "reader"))
	before := m.readReports(rita)
	if !regexp.MustCompile(`,sale,buyers,3200,50.00,8.1,3.75,CHF,[^,]+,20[-\d]+,,1\n`).MatchString(before["journal csv"]) {
		t.Errorf("the journal lacks the class, its event's date or its invoice: %s", before["journal csv"])
	}
	m.goOn(t)
	const late = `select count(*) from payments, shop
		where means = 'bank' and at < closed_until and booked = closed_until`
	if numberOf(t, m.db, late) != 1 {
		t.Error("the bank's file had no transfer for the closed month")
	}
	if diff := cmp.Diff(before, m.readReports(rita)); diff != "" {
		t.Error(diff)
	}
	rita.open("/staff/reports/orders?from=2020-01-01")
	rita.reads("CHF -12.50 CHF 0.00 CHF -11.57 CHF -0.93 CHF -12.50")
}

func TestOnlyStaffForAllEventsSeeTheBooks(t *testing.T) {
	s := open(t)
	newBuyer(t).buy(s, "anna", "2")
	const ok, no = http.StatusOK, http.StatusForbidden
	others := []string{"other:*"}
	for key, want := range map[string]struct{ journal, vat, books int }{
		s.key(t, "olga", "box_office"):           {ok, ok, ok},
		s.key(t, "rita", "reader"):               {ok, ok, no},
		s.keyFor(t, "tom", others, "box_office"): {no, ok, no},
		s.keyFor(t, "tina", others, "reader"):    {no, no, no},
	} {
		b := s.signIn(t, "/staff/reports/", key)
		list := b.page
		for path, want := range map[string]int{
			"journal": want.journal, "journal?as=csv": want.journal, "journal?as=ledger": want.journal,
			"journal-by-day": want.journal, "balances": want.journal, "orders": want.vat, "invoices": want.vat,
			"orders?as=csv": want.vat, "books": want.books,
		} {
			report, _, _ := strings.Cut(path, "?")
			isListed := strings.Contains(list, `"/staff/reports/`+report+`"`)
			if got := b.status(b.http.Get(s.shop + "/staff/reports/" + path)); got != want || isListed != (want == ok) {
				t.Errorf("%s is answered with %d, want %d; listed: %t", path, got, want, isListed)
			}
		}
		if want.journal == no && want.vat == ok {
			for _, report := range []string{"orders", "payments"} {
				b.open("/staff/reports/" + report)
				b.says("nothing to show")
			}
		}
	}
}

func TestCancellingNamesOnlyWhatWasPaidOfAnInvoice(t *testing.T) {
	o := openOffice(t)
	rain := o.invoices("Rain", "8")
	const page = "/staff/events/" + shoptest.Event + "/cancel"
	o.open(page)
	o.says("1 order with 8 tickets").lacks("CHF")
	o.uploads(statement("30.00", rain.reference))
	o.open(page)
	o.reads("CHF 30.00 were paid by bank transfer")
	o.lacks("70.00").lacks("100.00")
}

func TestAGiftCardOnAnUnpaidInvoiceIsNotOwedYet(t *testing.T) {
	o := openOffice(t)
	h := &house{o.street, o.db, o.plainBrowser}
	o.putClub(t)
	h.sellGiftCards(t)
	h.buyGiftCard(t, "anna")
	rain := o.invoicesFor("gifts", "Rain", "2")
	o.open("/staff/gift-cards")
	o.reads("Valid gift cards 1", "Outstanding balance CHF 50.00 On unpaid invoices CHF 100.00")
	o.uploads(statement("100.00", rain.reference))
	o.awaitSettled()
	o.open("/staff/gift-cards")
	o.reads("Valid gift cards 3", "Outstanding balance CHF 150.00")
	o.lacks("On unpaid invoices")
	o.open("/staff/reports/orders")
	o.reads("CHF 0.00 1 CHF 100.00 CHF 0.00") // not paid, invoice, gift cards sold, donations
}

func TestASaleNamesItsInvoiceAndAReturnItsCreditNote(t *testing.T) {
	o := openOffice(t)
	rain := o.invoices("Rain", "3")
	o.refundsOne(rain.purchase)
	o.refundsOne(rain.purchase)
	o.uploads(statement("12.50", rain.reference))
	o.awaitSettled()
	o.open("/staff/reports/journal?as=csv")
	for _, row := range []string{`/1,sale,.*,1`, `/2,sale,.*,2`, `/3,sale,.*,3`, `/0,bank,.*,1`} {
		if !regexp.MustCompile(row + `\n`).MatchString(o.page) {
			t.Errorf("no row is %s: %s", row, o.page)
		}
	}
	for _, report := range []string{"journal", "journal-by-day", "balances"} {
		o.open("/staff/reports/" + report)
		o.says("sold outside the shop").says(`data-name="Debit"`)
	}
}
