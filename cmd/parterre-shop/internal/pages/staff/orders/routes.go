package orders

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

//go:embed pages
var files embed.FS

const orderRoute = "/staff/orders/{purchase}"

// Routes are the lines of this area's routes.
var Routes = frame.Area(files,
	frame.Get(frame.BoxOffice, frame.Filtered, "/staff/orders", showSearch),
	frame.Submit(frame.BoxOffice, frame.Filtered, "/staff/orders", frame.ScanForm, search), // a form keeps names out of logs
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute, withOrder(showOrder)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute, frame.TicketsForm, withOrder(helpBuyer)),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/send", withOrder(showSend)),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/tickets.pdf", withOrder(printOrder)),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/answers", frame.With(readAnswers, showAnswers)).Of(answersVersion),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/answers", answersForm,
		frame.With(readAnswers, saveAnswers)).Of(answersVersion),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/invoice", withOrder(showNewInvoice)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/invoice", notedForm, withOrder(makeInvoice)),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/recipient", withOrder(showRecipient)).Of(recipientVersion),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/recipient", form.Small,
		withOrder(readdress)).Of(recipientVersion),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/seats/{event}", withOrder(showSeats)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/seats/{event}", frame.TicketsForm, withOrder(changeSeats)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/money", notedForm, withOrder(moveMoney)),
	frame.Get(frame.BoxOffice, frame.OfOrder, orderRoute+"/buyer", frame.With(readBuyer, showCustomer)),
	frame.Submit(frame.BoxOffice, frame.OfOrder, orderRoute+"/buyer", form.Small, frame.With(readBuyer, endLetters)),
	frame.Get(frame.BoxOffice, frame.OfShop, customersPath, showCustomers),
	frame.Submit(frame.BoxOffice, frame.OfShop, customersPath, form.Small, findCustomers),
	frame.Get(frame.BoxOffice, frame.OfShop, customersPath+"/new", showNewRecord),
	frame.Get(frame.BoxOffice, frame.OfShop, recordRoute, frame.With(readRecord, showCustomer)).Of(recordVersion),
	frame.Submit(frame.BoxOffice, frame.OfShop, recordRoute, recordForm, saveRecord).Of(recordVersion),
	frame.Submit(frame.BoxOffice, frame.OfShop, recordRoute+"/delete", form.Small, frame.With(readRecord, deleteRecord)),
	frame.Submit(frame.BoxOffice, frame.OfShop, recordRoute+"/unsubscribe", form.Small, frame.With(readRecord, endLetters)),
	frame.Get(frame.BoxOffice, frame.OfShop, tillPath, showTill),
	frame.Submit(frame.BoxOffice, frame.OfShop, tillPath+"/name", form.Small, nameTill),
	frame.Submit(frame.BoxOffice, frame.OfShop, tillPath+"/cash", notedForm, moveCash),
	frame.Submit(frame.BoxOffice, frame.OfShop, tillPath+"/swap", form.Small, swapMeans),
	frame.Submit(frame.BoxOffice, frame.OfShop, tillPath+"/close", notedForm, closeTill),
	frame.Get(frame.BoxOffice, frame.OfShop, tillPath+"/closings/{closing}", showClosing),
	frame.Get(frame.BoxOffice, frame.OfShop, moneyPath, showMoney),
	frame.Submit(frame.BoxOffice, frame.OfShop, moneyPath+"/transfers.csv", form.Small, sendTransfers),
	frame.Submit(frame.BoxOffice, frame.OfShop, moneyPath, notedForm, decideCase),
	frame.Get(frame.BoxOffice, frame.OfShop, invoicesPath, showInvoices),
	frame.Get(frame.BoxOffice, frame.OfInvoice, invoicesPath+"/{number}", withInvoice(sendInvoice)),
	frame.Get(frame.BoxOffice, frame.OfInvoice, invoicesPath+"/{number}/xml", withInvoice(sendEInvoice)),
	frame.Get(frame.BoxOffice, frame.OfInvoice, invoicesPath+"/{number}/page", withInvoice(showInvoice)),
	frame.Get(frame.BoxOffice, frame.OfShop, bankPath, showBank),
	frame.Submit(frame.BoxOffice, frame.OfShop, bankPath, bankForm, readBankFile),
	frame.Get(frame.BoxOffice, frame.OfShop, bankPath+"/rows", showBankRows),
	frame.Get(frame.BoxOffice, frame.OfShop, columnsPath, frame.With(readColumns, showColumns)).Of(columnsVersion),
	frame.Submit(frame.BoxOffice, frame.OfShop, columnsPath, form.Small,
		frame.With(readColumns, nameColumns)).Of(columnsVersion),
	frame.Submit(frame.BoxOffice, frame.OfShop, bankPath+"/forget", form.Small, forgetColumns),
	frame.Submit(frame.BoxOffice, frame.OfShop, bankPath+"/book", form.Small, bookTransfer),
	frame.Submit(frame.BoxOffice, frame.OfShop, bankPath+"/aside", form.Small, setAside),
	frame.Get(frame.Manager, frame.OfShop, accountPath, showAccount).Of(accountVersion).Guarded(securitylog.Account),
	frame.Submit(frame.Manager, frame.OfShop, accountPath, accountForm, saveAccount).Of(accountVersion).Guarded(securitylog.Account),
)

// The bodies that the routes take.
var (
	notedForm   = form.Small.With(frame.Paragraph, "why", "note")
	recordForm  = form.Small.With(frame.Paragraph, "address", "note")
	answersForm = form.Fields(frame.ListFormBytes).With(frame.LongText, "*") // named after events and tickets
	bankForm    = form.Upload(bankfile.MaxFile + 4096)                       // the rest is for its fields
)

func withOrder(do func(*frame.Visit, *ticket.Order) error) frame.Handler {
	return frame.With(readOrder, do)
}
