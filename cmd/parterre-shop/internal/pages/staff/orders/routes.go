package orders

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

//go:embed pages
var files embed.FS

const orderRoute = "/staff/orders/{purchase}"

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.BoxOffice, desk.Filtered, "/staff/orders", showSearch),
	desk.Submit(desk.BoxOffice, desk.Filtered, "/staff/orders", desk.ScanForm, search), // a form keeps names out of logs
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute, withOrder(showOrder)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute, desk.TicketsForm, withOrder(helpBuyer)),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/send", withOrder(showSend)),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/tickets.pdf", withOrder(printOrder)),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/answers", desk.With(readAnswers, showAnswers)).Of(answersVersion),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/answers", answersForm,
		desk.With(readAnswers, saveAnswers)).Of(answersVersion),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/invoice", withOrder(showNewInvoice)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/invoice", notedForm, withOrder(makeInvoice)),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/recipient", withOrder(showRecipient)).Of(recipientVersion),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/recipient", form.Small,
		withOrder(readdress)).Of(recipientVersion),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/seats/{event}", withOrder(showSeats)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/seats/{event}", desk.TicketsForm, withOrder(changeSeats)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/money", notedForm, withOrder(moveMoney)),
	desk.Get(desk.BoxOffice, desk.OfOrder, orderRoute+"/buyer", desk.With(readBuyer, showCustomer)),
	desk.Submit(desk.BoxOffice, desk.OfOrder, orderRoute+"/buyer", form.Small, desk.With(readBuyer, endLetters)),
	desk.Get(desk.BoxOffice, desk.OfShop, customersPath, showCustomers),
	desk.Submit(desk.BoxOffice, desk.OfShop, customersPath, form.Small, findCustomers),
	desk.Get(desk.BoxOffice, desk.OfShop, customersPath+"/new", showNewRecord),
	desk.Get(desk.BoxOffice, desk.OfShop, recordRoute, desk.With(readRecord, showCustomer)).Of(recordVersion),
	desk.Submit(desk.BoxOffice, desk.OfShop, recordRoute, recordForm, saveRecord).Of(recordVersion),
	desk.Submit(desk.BoxOffice, desk.OfShop, recordRoute+"/delete", form.Small, desk.With(readRecord, deleteRecord)),
	desk.Submit(desk.BoxOffice, desk.OfShop, recordRoute+"/unsubscribe", form.Small, desk.With(readRecord, endLetters)),
	desk.Get(desk.BoxOffice, desk.OfShop, tillPath, showTill),
	desk.Submit(desk.BoxOffice, desk.OfShop, tillPath+"/name", form.Small, nameTill),
	desk.Submit(desk.BoxOffice, desk.OfShop, tillPath+"/cash", notedForm, moveCash),
	desk.Submit(desk.BoxOffice, desk.OfShop, tillPath+"/swap", form.Small, swapMeans),
	desk.Submit(desk.BoxOffice, desk.OfShop, tillPath+"/close", notedForm, closeTill),
	desk.Get(desk.BoxOffice, desk.OfShop, tillPath+"/closings/{closing}", showClosing),
	desk.Get(desk.BoxOffice, desk.OfShop, moneyPath, showMoney),
	desk.Submit(desk.BoxOffice, desk.OfShop, moneyPath+"/transfers.csv", form.Small, sendTransfers),
	desk.Submit(desk.BoxOffice, desk.OfShop, moneyPath, notedForm, decideCase),
	desk.Get(desk.BoxOffice, desk.OfShop, invoicesPath, showInvoices),
	desk.Get(desk.BoxOffice, desk.OfInvoice, invoicesPath+"/{number}", withInvoice(sendInvoice)),
	desk.Get(desk.BoxOffice, desk.OfInvoice, invoicesPath+"/{number}/xml", withInvoice(sendEInvoice)),
	desk.Get(desk.BoxOffice, desk.OfInvoice, invoicesPath+"/{number}/page", withInvoice(showInvoice)),
	desk.Get(desk.BoxOffice, desk.OfShop, bankPath, showBank),
	desk.Submit(desk.BoxOffice, desk.OfShop, bankPath, bankForm, readBankFile),
	desk.Get(desk.BoxOffice, desk.OfShop, bankPath+"/rows", showBankRows),
	desk.Get(desk.BoxOffice, desk.OfShop, columnsPath, desk.With(readColumns, showColumns)).Of(columnsVersion),
	desk.Submit(desk.BoxOffice, desk.OfShop, columnsPath, form.Small,
		desk.With(readColumns, nameColumns)).Of(columnsVersion),
	desk.Submit(desk.BoxOffice, desk.OfShop, bankPath+"/forget", form.Small, forgetColumns),
	desk.Submit(desk.BoxOffice, desk.OfShop, bankPath+"/book", form.Small, bookTransfer),
	desk.Submit(desk.BoxOffice, desk.OfShop, bankPath+"/aside", form.Small, setAside),
	desk.Get(desk.Manager, desk.OfShop, accountPath, showAccount).Of(accountVersion).Guarded(securitylog.Account),
	desk.Submit(desk.Manager, desk.OfShop, accountPath, accountForm, saveAccount).Of(accountVersion).Guarded(securitylog.Account),
)

// The bodies that the routes take.
var (
	notedForm   = form.Small.With(desk.Paragraph, "why", "note")
	recordForm  = form.Small.With(desk.Paragraph, "address", "note")
	answersForm = form.Fields(desk.ListFormBytes).With(desk.LongText, "*") // named after events and tickets
	bankForm    = form.Upload(bankfile.MaxFile + 4096)                     // the rest is for its fields
)

func withOrder(do func(*desk.Visit, *ticket.Order) error) desk.Handler {
	return desk.With(readOrder, do)
}
