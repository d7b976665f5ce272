package backoffice

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// goOn changes all that can be changed about the month's sales.
func goOn(t *testing.T, m *e2e.Month) {
	h := &e2e.House{DB: m.DB}
	m.Anna.Send("/invoice", url.Values{
		"to_name": {"Muster AG"}, "to_postcode": {"8000"}, "to_town": {"Zürich"}, "to_country": {"CH"},
	})
	h.Becomes(t, 2, `select count(*) from invoices`)

	const later = `select count(*) from journal where kind in ('refund', 'charge_back', 'bank')`
	if early := e2e.NumberOf(t, m.DB, later); early != 0 {
		t.Fatalf("%d refunds, charge-backs or transfers have come already", early)
	}
	m.RefundsOne(m.Anna.CartID())
	h.Becomes(t, 3, `select count(*) from invoices`) // with the credit note
	h.Becomes(t, 1, `select count(*) from journal where kind = 'refund'`)
	m.Bank.Pass(5)
	h.Becomes(t, 1, `select count(*) from journal where kind = 'charge_back'`)

	reference := m.Rain.Reference
	m.Uploads(strings.ReplaceAll(e2e.Statement("30.00", reference), time.Now().UTC().Format(time.DateOnly), m.Day))
	h.Becomes(t, 1, `select count(*) from journal where kind = 'bank'`)
	m.AwaitSettled()

	m.Ben.Take(m.Ben.HTTP.PostForm(m.Street.Shop+m.Ben.At.Path+"/address", url.Values{"mail": {"benno@buyer.test"}}))
	h.Becomes(t, 1, `select count(*) from purchases where edition != ''`)
	m.AwaitSettled()

	_, err := m.Core.PatchEvent(t.Context(), shoptest.Event,
		client.Settings{Name: new("Renamed"), StartsAt: new(time.Now().AddDate(2, 0, 0))})
	e2e.Succeeds(t, err)
	h.Becomes(t, 1, `select count(*) from events where name = 'Renamed'`)

	erased, err := personaldata.Erase(t.Context(), m.DB, "anna@buyer.test", nameindex.HasName)
	e2e.Succeeds(t, err)
	if erased.Purchases != 1 {
		t.Fatalf("%+v", erased)
	}
}

// pageData matches a report's notes and table. The form above them offers the events by their present names.
var pageData = regexp.MustCompile(`(?s)value="csv">.*</table>`)

// readReports returns the pages and files of the month's reports.
func readReports(m *e2e.Month, reader *e2e.PlainBrowser) map[string]string {
	all := map[string]string{}
	for _, report := range e2e.ReportsOfJournal {
		for _, as := range []string{"", "csv", "xlsx", "ledger"} {
			if as == "ledger" && report != "journal" {
				continue
			}
			path := "/staff/reports/" + report + "?from=2020-01-01&until=" + m.Day + "&as=" + as
			reader.Open(path)
			if as == "" {
				reader.Page = pageData.FindString(reader.Page)
			}
			all[report+" "+as] = reader.Page
			if as != "xlsx" && !strings.Contains(reader.Page, "CHF") {
				m.T.Errorf("%s has no money: %s", path, reader.Page)
			}
		}
	}
	return all
}

func TestAClosedMonthStaysTheSameBytes(t *testing.T) {
	m := e2e.SellInPastMonth(t)
	m.Open("/staff/money")
	m.Press("Books")
	m.Fills("Account", "Tickets", "Rate or till", "8.1", "Your number", "3200")
	m.Press("Save the numbers")
	m.Fill("Close the books up to", time.Now().UTC().Format(e2e.TypedDay))
	m.PressRefused("Close the books", http.StatusUnprocessableEntity, "one hour after its end")
	m.Fill("Close the books up to", m.Then.Format(e2e.TypedDay))
	m.Press("Close the books")
	m.Says("cannot be undone")
	if e2e.NumberOf(t, m.DB, `select closed_until from shop`) != 0 {
		t.Error("the books were closed without a question")
	}
	m.Press("Yes, close them")
	m.Says("The books are closed up to " + m.Day)
	m.Fill("Close the books up to", m.Then.AddDate(0, 0, -1).Format(e2e.TypedDay))
	m.PressRefused("Close the books", http.StatusUnprocessableEntity, "up to a later day")
	if fees := e2e.NumberOf(t, m.DB, `select count(*) from journal where kind = 'fee'`); fees != 1 {
		t.Errorf("the closing has read %d fees of the provider", fees)
	}

	rita := m.SignIn(t, "/staff/reports/", m.Key(t, "rita", "reader"))
	before := readReports(m, rita)
	if !regexp.MustCompile(`,sale,buyers,3200,50.00,8.1,3.75,CHF,[^,]+,20[-\d]+,,1\n`).MatchString(before["journal csv"]) {
		t.Errorf("the journal lacks the class, its event's date or its invoice: %s", before["journal csv"])
	}
	goOn(t, m)
	const late = `select count(*) from payments, shop
		where means = 'bank' and at < closed_until and booked = closed_until`
	if e2e.NumberOf(t, m.DB, late) != 1 {
		t.Error("the bank's file had no transfer for the closed month")
	}
	if diff := cmp.Diff(before, readReports(m, rita)); diff != "" {
		t.Error(diff)
	}
	rita.Open("/staff/reports/orders?from=2020-01-01")
	rita.Reads("CHF -12.50 CHF 0.00 CHF -11.57 CHF -0.93 CHF -12.50")
}

func TestOnlyStaffForAllEventsSeeTheBooks(t *testing.T) {
	s := e2e.Open(t)
	e2e.NewBuyer(t).Buy(s, "anna", "2")
	const ok, no = http.StatusOK, http.StatusForbidden
	others := []string{"other:*"}
	for key, want := range map[string]struct{ journal, vat, books int }{
		s.Key(t, "olga", "box_office"):           {ok, ok, ok},
		s.Key(t, "rita", "reader"):               {ok, ok, no},
		s.KeyFor(t, "tom", others, "box_office"): {no, ok, no},
		s.KeyFor(t, "tina", others, "reader"):    {no, no, no},
	} {
		b := s.SignIn(t, "/staff/reports/", key)
		list := b.Page
		if strings.Contains(list, ">Finance<") { // Books is in that menu
			b.Open("/staff/invoices")
			list += b.Page
		}
		for path, want := range map[string]int{
			"journal": want.journal, "journal?as=csv": want.journal, "journal?as=ledger": want.journal,
			"journal-by-day": want.journal, "balances": want.journal, "orders": want.vat, "invoices": want.vat,
			"orders?as=csv": want.vat, "books": want.books,
		} {
			report, _, _ := strings.Cut(path, "?")
			isListed := strings.Contains(list, `"/staff/reports/`+report+`"`)
			if got := b.Status(b.HTTP.Get(s.Shop + "/staff/reports/" + path)); got != want || isListed != (want == ok) {
				t.Errorf("%s is answered with %d, want %d; listed: %t", path, got, want, isListed)
			}
		}
		if want.journal == no && want.vat == ok {
			for _, report := range []string{"orders", "payments"} {
				b.Open("/staff/reports/" + report)
				b.Says("nothing to show")
			}
		}
	}
}

func TestCancellingNamesOnlyWhatWasPaidOfAnInvoice(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain := o.Invoices("Rain", "8")
	const page = "/staff/events/" + shoptest.Event + "/cancel"
	o.Open(page)
	o.Says("1 order with 8 tickets").Lacks("CHF")
	o.Uploads(e2e.Statement("30.00", rain.Reference))
	o.Open(page)
	o.Reads("CHF 30.00 were paid by bank transfer")
	o.Lacks("70.00").Lacks("100.00")
}

func TestAGiftCardOnAnUnpaidInvoiceIsNotOwedYet(t *testing.T) {
	o := e2e.OpenOffice(t)
	h := &e2e.House{Street: o.Street, DB: o.DB, Olga: o.PlainBrowser}
	o.PutClub(t)
	h.SellGiftCards(t)
	h.BuyGiftCard(t, "anna")
	rain := o.InvoicesFor("gifts", "Rain", "2")
	o.Open("/staff/gift-cards")
	o.Reads("Valid gift cards 1", "Outstanding balance CHF 50.00 On unpaid invoices CHF 100.00")
	o.Uploads(e2e.Statement("100.00", rain.Reference))
	o.AwaitSettled()
	o.Open("/staff/gift-cards")
	o.Reads("Valid gift cards 3", "Outstanding balance CHF 150.00")
	o.Lacks("On unpaid invoices")
	o.Open("/staff/reports/orders")
	o.Reads("CHF 0.00 1 CHF 100.00 CHF 0.00") // not paid, invoice, gift cards sold, donations
}

func TestASaleNamesItsInvoiceAndAReturnItsCreditNote(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain := o.Invoices("Rain", "3")
	o.RefundsOne(rain.Purchase)
	o.RefundsOne(rain.Purchase)
	o.Uploads(e2e.Statement("12.50", rain.Reference))
	o.AwaitSettled()
	o.Open("/staff/reports/journal?as=csv")
	for _, row := range []string{`/1,sale,.*,1`, `/2,sale,.*,2`, `/3,sale,.*,3`, `/0,bank,.*,1`} {
		if !regexp.MustCompile(row + `\n`).MatchString(o.Page) {
			t.Errorf("no row is %s: %s", row, o.Page)
		}
	}
	for _, report := range []string{"journal", "journal-by-day", "balances"} {
		o.Open("/staff/reports/" + report)
		o.Says("sold outside the shop").Says(`data-name="Debit"`)
	}
}
