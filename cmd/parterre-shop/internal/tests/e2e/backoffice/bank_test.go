package backoffice

import (
	"bytes"
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestStaffNameTheColumnsOfABankOnce(t *testing.T) {
	o := e2e.OpenOffice(t)
	o.SetsAccount("Prefix", "R-")
	rain, moos := o.Invoices("Rain", "2"), o.Invoices("Moos", "2")
	const heading = "Dag;Omschrijving;Bedrag;Af Bij\n"
	first := heading + "01/02/2025;" + rain.Reference + ";25,00;Bij\n01/02/2025;<b>Huur</b>;900,00;Af\n"
	o.Uploads(first)
	o.Reads("Nothing of this file is booked yet", "<b>Huur</b>")
	o.Lacks("Save these columns").Lacks("<b>Huur")
	o.Fills("Column 1: Dag", "Day of the booking", "Column 2: Omschrijving", "Text",
		"Column 3: Bedrag", "Amount, with a sign or a direction", "Column 4: Af Bij", "Direction: credit or debit")
	o.Press("Show how the rows are read")
	o.Fills("“bij” in column 4 means", "Money that arrives", "“af” in column 4 means", "Money that leaves",
		"Days are written", "Month, day, year")
	o.Press("Show how the rows are read")
	o.Reads("2025-01-02", "-900.00")
	old := o.Tab(o.Street, o.At.RequestURI())
	o.Fill("Days are written", "Day, month, year")
	o.Press("Show how the rows are read")
	old.PressRefused("Save these columns and read the file", http.StatusConflict, "changed by others")
	if stored := e2e.NumberOf(t, o.DB,
		`select (select count(*) from transfers) + count(*) from bank_layouts`); stored != 0 {
		t.Errorf("the preview has stored %d rows", stored)
	}

	o.Press("Save these columns and read the file")
	o.Reads("Rows read: 3. Booked: 1. Listed for you: 0. Already known: 0. Ignored: 2.")
	o.Press("Each row, with its line and reason")
	o.Reads("A heading", "2 2025-02-01 25.00 "+rain.Reference+" Booked", "It is a debit that names no invoice.")
	rain.Page.Sees(e2e.TicketCode)

	o.Uploads(first + "03/02/2025;Schule Moos;25,00;Bij\n")
	o.Reads("Booked: 0. Listed for you: 1. Already known: 1.", "It names no RF reference", "Probably for invoice R-")
	o.Press("Book it")
	moos.Page.Sees(e2e.TicketCode)

	layouts, err := o.DB.Texts(t.Context(), `select layout from bank_layouts`)
	e2e.Succeeds(t, err)
	kind, body := e2e.BankForm(t, first)
	o.Take(o.HTTP.Post(o.Street.Shop+"/staff/bank?change="+layouts[0], kind, bytes.NewReader(body)))
	o.Fill("Column 2: Omschrijving", "Reference")
	o.Press("Show how the rows are read")
	o.Press("Save these columns and read the file")
	o.Reads("Booked: 0. Listed for you: 1.", "It may be the same payment")

	o.Press("Forget the columns")
	o.Uploads(first)
	o.Press("Delete the file")
	o.Reads("The file is deleted. Nothing was read.")
	if kept := e2e.NumberOf(t, o.DB, `select count(*) from bank_drafts`); kept != 0 {
		t.Errorf("%d files are kept", kept)
	}
}

func TestStaffSayOnceWhatTheWordsOfABankMean(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain, moos := o.Invoices("Rain", "2"), o.Invoices("Moos", "2")
	const heading = "Theater am See\nDatum;Typ;Text;Betrag\n"
	const show, save = "Show how the rows are read", "Save these columns and read the file"
	o.Uploads(heading + "26.12.2025;Reservation;" + rain.Reference + ";25.00\n")
	o.Fill("Amounts without a sign", "This bank always gives money that leaves a minus")
	o.Press(show)
	o.Reads("words that the shop does not know")
	o.Lacks(save)
	o.Fills("“Theater am See” in line 1 means", "No other currency, no debits, nothing pending",
		"“Reservation” in column 2 means", "Something else: list such payments")
	o.Press(show)
	o.Reads("you chose to list payments")
	o.Fill("“Reservation” in column 2 means", "Not booked yet")
	o.Press(show)
	o.Press(save)
	o.Reads("Booked: 0. Listed for you: 0.")

	o.Uploads(heading + "27.12.2025;Gutschrift;" + rain.Reference + ";25.00\n" +
		"27.12.2025;Reservation;" + moos.Reference + ";25.00\n")
	o.Reads("Booked: 1. Listed for you: 0.")

	o.Uploads(heading + "28.12.2025;Gutschrift;" + moos.Reference + ";25.00\n;;Beträge in Pfund;\n")
	o.Fill("“Beträge in Pfund” in line 4 means", "Something else: list all payments of the file")
	o.Press(show)
	o.Press(save)
	o.Reads("Booked: 0. Listed for you: 1.", "you chose to list payments")
}

// The second bank writes money that leaves where the first writes money that arrives.
func TestAFileWithoutAHeadingIsShownEachTime(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain, moos := o.Invoices("Rain", "2"), o.Invoices("Moos", "2")
	o.Uploads("26.12.2025;" + rain.Reference + ";25.00;\n26.12.2025;Miete;;900.00\n")
	o.Fills("Column 3", "Money that arrives", "Column 4", "Money that leaves")
	o.Press("Show how the rows are read")
	o.Press("Save these columns and read the file")
	o.Reads("Booked: 1.")

	o.Uploads("27.12.2025;Erstattung " + moos.Reference + ";25.00;\n27.12.2025;Spende;;7.00\n")
	o.Reads("Nothing of this file is booked yet", "without a heading", "-7.00", "Save these columns")
	o.Fills("Column 3", "Money that leaves", "Column 4", "Money that arrives")
	o.Press("Show how the rows are read")
	o.Press("Save these columns and read the file")
	o.Reads("Booked: 0. Listed for you: 2.", "This money has left the account.")
}

func TestAnOldListDoesNotBookWhatALaterFileHasBooked(t *testing.T) {
	o := e2e.OpenOffice(t)
	rain := o.Invoices("Rain", "2")
	o.Uploads("Datum;Text;Betrag\n" + time.Now().UTC().Format(time.DateOnly) + ";Schule Rain;+10.00\n")
	old := o.Tab(o.Street, "/staff/bank")
	old.Reads("Probably for invoice 1")
	o.Uploads(e2e.Statement("10.00", rain.Reference))
	old.PressRefused("Book it", http.StatusConflict, "A later file has cast doubt")
	o.Fill("For invoice", "1")
	o.Press("Book it")
	o.Reads("The payment is booked.")
}

func TestTheBankPageSaysWhenUnpaidInvoicesAreCancelled(t *testing.T) {
	o := e2e.OpenOffice(t)
	o.Open("/staff/bank")
	o.Reads("3 working days after its due date", "cover all its days", "a later import cancels nothing")
}
