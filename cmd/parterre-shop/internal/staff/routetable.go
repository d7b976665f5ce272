package staff

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
)

// AllRoutes returns the lines of all routes below /staff/.
func AllRoutes() []Route {
	return slices.Concat(publicPages, eventPages, reportPages(), paperPages, questionPages, helpPages, moneyPages,
		tillPages, invoicePages, letterPages, memberPages, codePages, waitingPages, renewalPages, gatePages, stewardPages,
		hallPages, showPages)
}

// publicPages need no session.
var publicPages = []Route{
	public("GET /staff/sign-in", (*Server).showSignIn),
	public("POST /staff/sign-in", (*Server).signInWithKey),
	public("GET /staff/sign-in/provider", (*Server).goToProvider),
	public("GET /staff/sign-in/back", (*Server).comeFromProvider),
	public("GET "+joinPath+"{code}", (*Server).join),
	public("POST "+joinPath+"{code}", (*Server).join),
	public("POST /staff/sign-out", (*Server).signOut),
	public("GET /staff/static/", (*Server).sendStatic),
	unread(Everybody, noPage, smallForm, (*Server).showNoPage),
	unread(helpDesk, "POST /staff/help-desk", form.Raw(maxWebhook), (*Server).answerHelpDesk),
}

var eventPages = []Route{
	get(anyRole, Filtered, "/staff/{$}", (*Visit).showHome),
	get(planner, Filtered, "/staff/new-event", (*Visit).showNewEvent),
	submit(planner, Filtered, "/staff/new-event", drawingForm, (*Visit).makeEvent),
	get(reader, OfEvent, "/staff/events/{event}", with((*Visit).readEvent, (*Visit).showSale)).of(eventVersion),
	get(reader, OfEvent, "/staff/events/{event}/map.svg", (*Visit).drawMap),
	get(reader, OfEvent, "/staff/events/{event}/map/{allotment}/v1/{path...}", (*Visit).answerMap),
	submit(planner, OfEvent, "/staff/events/{event}/state", smallForm,
		with((*Visit).readEvent, (*Visit).setState)).of(eventVersion),
	get(planner, OfEvent, "/staff/events/{event}/prices",
		with((*Visit).readEvent, (*Visit).showPrices)).of(eventVersion),
	submit(planner, OfEvent, "/staff/events/{event}/prices", pricesForm,
		with((*Visit).readEvent, (*Visit).setPrices)).of(eventVersion),
	get(planner, OfEvent, "/staff/events/{event}/allotments",
		with((*Visit).readEvent, (*Visit).showAllotments)).of(placesVersion),
	submit(planner, OfEvent, "/staff/events/{event}/allotments", placesForm,
		with((*Visit).readEvent, (*Visit).setAllotment)).of(placesVersion),
	submit(planner, OfEvent, "/staff/events/{event}/allotments/{allotment}/open", smallForm,
		with((*Visit).readEvent, (*Visit).openAllotment)).of(placesVersion),
	get(planner, OfEvent, "/staff/events/{event}/times", with((*Visit).readEvent, (*Visit).showTimes)).of(timesVersion),
	submit(planner, OfEvent, "/staff/events/{event}/times", smallForm,
		with((*Visit).readEvent, (*Visit).setTimes)).of(timesVersion),
	get(planner, OfEvent, "/staff/events/{event}/room", with((*Visit).readEvent, (*Visit).showRoom)).of(roomVersion),
	submit(planner, OfEvent, "/staff/events/{event}/room", smallForm,
		with((*Visit).readEvent, (*Visit).setRoom)).of(roomVersion),
	submit(planner, OfEvent, "/staff/events/{event}/room/pause", smallForm, (*Visit).pauseRoom),
	submit(planner, OfEvent, "/staff/events/{event}/room/resume", smallForm, (*Visit).resumeRoom),
	submit(planner, OfEvent, "/staff/events/{event}/share", smallForm,
		with((*Visit).readEvent, (*Visit).setShare)).of(roomVersion),
	get(planner, OfEvent, "/staff/events/{event}/cancel",
		with((*Visit).readEvent, (*Visit).showCancel)).of(eventVersion),
	submit(planner, OfEvent, "/staff/events/{event}/cancel", smallForm, (*Visit).cancelEvent).of(eventVersion),
}

// codePages are for discounts, hidden tickets and presales, and for gift cards.
var codePages = []Route{
	get(planner, Filtered, "/staff/codes", func(v *Visit) error { return v.showCodes(nil) }),
	submit(planner, Filtered, "/staff/codes", smallForm, func(v *Visit) error { return v.makeCodes(nil) }),
	get(planner, OfEvent, "/staff/events/{event}/codes", with((*Visit).readEvent, (*Visit).showCodes)),
	submit(planner, OfEvent, "/staff/events/{event}/codes", smallForm, with((*Visit).readEvent, (*Visit).makeCodes)),
	get(planner, OfCodes, "/staff/codes/{batch}/codes.csv", with((*Visit).readBatch, (*Visit).sendCodes)),
	submit(planner, OfCodes, "/staff/codes/{batch}", smallForm,
		with((*Visit).readBatch, (*Visit).changeCodes)).of(usesVersion),

	get(boxOffice, OfShop, giftPath, (*Visit).showGiftCards),
	submit(boxOffice, OfShop, giftPath, smallForm, (*Visit).findGiftCard),
	submit(boxOffice, OfShop, giftPath+"/new", smallForm, (*Visit).giveGiftCard),
	get(boxOffice, OfShop, giftPath+"/{card}", with((*Visit).readGiftCard, (*Visit).showGiftCard)),
	submit(boxOffice, OfShop, giftPath+"/{card}", smallForm, with((*Visit).readGiftCard, (*Visit).blockGiftCard)),
}

var showPages = []Route{
	get(planner, OfEvent, "/staff/events/{event}/page", with((*Visit).readEvent, (*Visit).showTexts)).of(pageVersion),
	submit(planner, OfShow, "/staff/events/{event}/page", showForm,
		with((*Visit).readEvent, (*Visit).setTexts)).of(pageVersion),
	get(planner, OfEvent, "/staff/events/{event}/dates",
		with((*Visit).readEvent, (*Visit).showDates)).of(draftsVersion),
	submit(planner, OfShow, "/staff/events/{event}/dates", datesForm, with((*Visit).readEvent, (*Visit).makeDates)),
	submit(planner, OfShow, "/staff/events/{event}/dates/sell", smallForm,
		with((*Visit).readEvent, (*Visit).sellDrafts)).of(draftsVersion),
	submit(planner, OfEvent, "/staff/events/{event}/copy", smallForm, with((*Visit).readEvent, (*Visit).copyShow)),
}

// gatePages let people in. Keys for gates may read tickets and nothing else, so the shop reads the rest for them.
var gatePages = []Route{
	get(gate, Filtered, "/staff/gate/{$}", (*Visit).listGateEvents),
	get(gate, Filtered, "/staff/gate/worker.js", (*Visit).sendGateWorker),
	get(gate, OfEvent, "/staff/gate/{event}", with((*Visit).gateEvent, (*Visit).openGate)),
	submit(gate, OfEvent, "/staff/gate/{event}", scanForm, with((*Visit).gateEvent, (*Visit).letIn)),
	submit(gate, OfEvent, "/staff/gate/{event}/scans", scansJSON, with((*Visit).gateEvent, (*Visit).takeScans)),
	get(gate, OfEvent, "/staff/gate/{event}/tickets", with((*Visit).gateEvent, (*Visit).listTickets)),
	submit(gate, OfEvent, "/staff/gate/{event}/tickets", scanForm, // keeps names out of logs
		with((*Visit).gateEvent, (*Visit).listTickets)),
	get(gate, OfEvent, "/staff/gate/{event}/tickets.csv", with((*Visit).gateEvent, (*Visit).sendTicketsFile)),
	get(gate, OfEvent, "/staff/gate/{event}/tickets.xlsx", with((*Visit).gateEvent, (*Visit).sendTicketsFile)),
	get(gate, OfEvent, "/staff/gate/{event}/tickets.json", with((*Visit).gateEvent, (*Visit).sendTicketsJSON)),
}

// hallPages change an event's hall during the sale, and draw halls.
var hallPages = []Route{
	get(planner, OfEvent, "/staff/events/{event}/hall", with((*Visit).readEvent, (*Visit).showHall)),
	submit(planner, OfEvent, "/staff/events/{event}/hall", placesForm,
		with((*Visit).readEvent, (*Visit).beginHallChange)).of(eventVersion),
	submit(planner, OfEvent, "/staff/events/{event}/hall/step", ticketsForm,
		with((*Visit).readEvent, (*Visit).stepHallChange)),
	editorAt(planner, OfEvent, "/staff/events/{event}/hall/editor/{file...}", (*Visit).editEventsHall),
	get(planner, Filtered, "/staff/halls", (*Visit).listHalls),
	editorAt(planner, OfChart, "/staff/halls/{chart}/editor/{file...}", (*Visit).editHall),
	editorAt(planner, Filtered, "/staff/new-hall/{file...}", (*Visit).editHall),
}

// invoicePages are for buyers who pay by bank transfer.
var invoicePages = []Route{
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/invoice", with((*Visit).readOrder, (*Visit).showNewInvoice)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/invoice", notedForm,
		with((*Visit).readOrder, (*Visit).makeInvoice)),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/recipient", with((*Visit).readOrder, (*Visit).showRecipient)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/recipient", smallForm,
		with((*Visit).readOrder, (*Visit).readdress)),
	get(boxOffice, OfShop, invoicesPath, (*Visit).showInvoices),
	get(boxOffice, OfInvoice, invoicesPath+"/{number}", (*Visit).sendInvoice),
	get(boxOffice, OfShop, bankPath, (*Visit).showBank),
	submit(boxOffice, OfShop, bankPath, bankForm, (*Visit).readBankFile),
	submit(boxOffice, OfShop, bankPath+"/book", smallForm, (*Visit).bookTransfer),
	submit(boxOffice, OfShop, bankPath+"/aside", smallForm, (*Visit).setAside),
	get(planner, OfShop, accountPath, (*Visit).showAccount).of(accountVersion),
	submit(planner, OfShop, accountPath, smallForm, (*Visit).saveAccount).of(accountVersion),
}

// letterPages are for writing to many people, and for all that the shop knows of one person.
var letterPages = []Route{
	get(planner, Filtered, "/staff/letters", (*Visit).showLetters),
	submit(planner, Filtered, "/staff/letters", letterForm, (*Visit).writeLetter),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/buyer", with((*Visit).buyer, (*Visit).showCustomer)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/buyer", smallForm, with((*Visit).buyer, (*Visit).endLetters)),
}

// memberPages are for the organiser's members.
var memberPages = []Route{
	get(boxOffice, OfShop, "/staff/members", (*Visit).showMembers),
	submit(boxOffice, OfShop, "/staff/members", membersForm, (*Visit).setMembers),
}

// moneyPages are for money that needs a person.
var moneyPages = []Route{
	get(boxOffice, OfShop, moneyPath, (*Visit).showMoney),
	submit(boxOffice, OfShop, moneyPath, notedForm, (*Visit).decideCase),
}

// helpPages are for staff who help buyers.
var helpPages = []Route{
	get(boxOffice, Filtered, "/staff/orders", (*Visit).showSearch),
	submit(boxOffice, Filtered, "/staff/orders", scanForm, (*Visit).search), // so that no log has the names of buyers
	get(boxOffice, OfOrder, "/staff/orders/{purchase}", with((*Visit).readOrder, (*Visit).showOrder)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}", ticketsForm, with((*Visit).readOrder, (*Visit).helpBuyer)),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/seats/{event}", with((*Visit).readOrder, (*Visit).showSeats)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/seats/{event}", ticketsForm,
		with((*Visit).readOrder, (*Visit).changeSeats)),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/exchange/{event}", with((*Visit).readEvent, (*Visit).showSell)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/exchange/{event}", ticketsForm,
		with((*Visit).readEvent, (*Visit).sell)),
	get(boxOffice, OfEvent, "/staff/events/{event}/sell", with((*Visit).readEvent, (*Visit).showSell)),
	submit(boxOffice, OfEvent, "/staff/events/{event}/sell", ticketsForm, with((*Visit).readEvent, (*Visit).sell)),
}

// paperPages are for how tickets look on paper, and the VAT that stands on receipts.
var paperPages = []Route{
	get(planner, OfChoice, "/staff/paper", (*Visit).showPaper).of(paperVersion),
	submit(planner, OfChoice, "/staff/paper", paperForm, (*Visit).savePaper).of(paperVersion),
	get(planner, OfChoice, "/staff/paper/sample.pdf", (*Visit).sendSample),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/tickets.pdf", with((*Visit).readOrder, (*Visit).printOrder)),
}

// questionPages are for what buyers are asked after paying, and for their answers.
var questionPages = []Route{
	get(planner, OfEvent, "/staff/events/{event}/questions",
		with((*Visit).readQuestions, (*Visit).showQuestions)).of(questionsVersion),
	submit(planner, OfEvent, "/staff/events/{event}/questions", questionsForm,
		with((*Visit).readQuestions, (*Visit).changeQuestions)).of(questionsVersion),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/answers", with((*Visit).readAnswers, (*Visit).showAnswers)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/answers", answersForm,
		with((*Visit).readAnswers, (*Visit).saveAnswers)),
}

// renewalPages keep the seats of a season's ticket holders for them in the next season.
var renewalPages = []Route{
	get(planner, Filtered, "/staff/renewal", (*Visit).showRenewal),
	submit(planner, Filtered, "/staff/renewal", smallForm, (*Visit).keepSeats),
}

// stewardPages let a manager sign phones in for the gate of one event. A phone scans in the manager's name, and never
// learns the manager's key.
var stewardPages = []Route{
	get(planner, OfEvent, "/staff/gate/{event}/stewards", with((*Visit).gateEvent, (*Visit).showStewards)),
	submit(planner, OfEvent, "/staff/gate/{event}/stewards", smallForm,
		with((*Visit).gateEvent, (*Visit).changeStewards)),
}

// tillPages are for selling over the counter, and for the drawer.
var tillPages = []Route{
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/pay", with((*Visit).readOrder, (*Visit).showTotal)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/pay", notedForm,
		with((*Visit).readOrder, (*Visit).takePayment)),
	get(boxOffice, OfOrder, "/staff/orders/{purchase}/sold", with((*Visit).readOrder, (*Visit).showSold)),
	submit(boxOffice, OfOrder, "/staff/orders/{purchase}/money", notedForm,
		with((*Visit).readOrder, (*Visit).moveMoney)),
	get(boxOffice, OfShop, tillPath, (*Visit).showTill),
	submit(boxOffice, OfShop, tillPath+"/name", smallForm, (*Visit).nameTill),
	submit(boxOffice, OfShop, tillPath+"/cash", notedForm, (*Visit).moveCash),
	submit(boxOffice, OfShop, tillPath+"/swap", smallForm, (*Visit).swapMeans),
	submit(boxOffice, OfShop, tillPath+"/close", notedForm, (*Visit).closeTill),
	get(boxOffice, OfShop, tillPath+"/closings/{closing}", (*Visit).showClosing),
}

// waitingPages are for the waiting list that keeps places.
var waitingPages = []Route{
	get(planner, OfEvent, "/staff/events/{event}/waiting",
		with((*Visit).readEvent, (*Visit).showWaiting)).of(waitingVersion),
	submit(planner, OfEvent, "/staff/events/{event}/waiting", smallForm,
		with((*Visit).readEvent, (*Visit).setWaiting)).of(waitingVersion),
}
