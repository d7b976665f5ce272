package storefront

import (
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
)

const (
	tokenChars = 2048 // of a waiting room's pass, or of its visitor's token
	printable  = "!-~"
	// listBytes have room for a field for each place of the largest order, with labels in any script.
	listBytes = 1 << 20
)

// The bodies and fields of the routes. All other fields are short lines.
var (
	// linked is for a page to which other sites link, and for its forms: they keep the page's query.
	linked = form.Body{Bytes: form.Small.Bytes, IsLinked: true}.
		With(form.Line(form.LineChars), "q", "month", "page", "from", "instead", "left")
	// mailForm leaves it to package mailaddr to say what is wrong with an address.
	mailForm = linked.With(form.Text(1000), "mail")
	wishForm = mailForm.With(form.Text(1000), "name") // a ballot has a lower limit, and gives the form back
	// choiceForm begins a purchase. Its fields are stored, and the pass is sent on in a header.
	choiceForm = linked.With(form.Word(26, "0-9A-Za-z"), "hold").With(form.Word(tokenChars, printable), "pass").
			With(form.Line(300), "where").With(form.Text(2000), "greeting")
	// seasonForm has the places that were chosen on the map. Its handler bounds them by the season's own limit.
	seasonForm = form.Body{Bytes: listBytes, IsLinked: true}.
			With(form.Line(300), "where").With(form.Line(listBytes), "choice")
	// cartForm has a ticket type for each seat.
	cartForm  = form.Fields(listBytes).With(form.Text(1000), "mail")
	embedForm = form.Small.With(form.Line(2000), "names")
	// answersForm has the answers for a large order, and pasted lists of names. The questions have lower limits, and
	// their refusal comes back with the form.
	answersForm = form.Fields(10<<20).With(form.Text(listBytes), "*")
	newsForm    = mailForm.With(form.Line(4096), "device").With(form.Word(tokenChars, printable), "visitor")
	// ticketList is for an address that names tickets, or leads back to such an address.
	ticketList = form.Body{Bytes: listBytes, IsLinked: true, HasLongURL: true}.
			With(form.Line(form.LongURLBytes), "{link}", "to").With(form.Line(64), "ticket").With(form.Text(1000), "mail")
	// oneClick unsubscribes. Browsers send valid forms, so any other whole body comes from a mail program's button. Even
	// the multipart example in RFC 8058 is malformed.
	oneClick = form.Body{
		Bytes: form.Small.Bytes, IsLinked: true, Otherwise: url.Values{"List-Unsubscribe": {"One-Click"}},
	}
	signedIn = linked.With(form.Text(form.URLBytes), "code", "error_description")
	// forNodes leaves the query to the nodes. It may have a token.
	forNodes = form.Body{Bytes: maxNodeBytes, IsRaw: true, IsLinked: true}.With(form.Line(form.URLBytes), "*")
)

const seasonAsEvent = "/season/{group}/{type}/v1/events/{season}"

// AllRoutes returns the lines of all routes but the staff's.
func (s *Server) AllRoutes() []Route {
	all := slices.Concat(routes, s.staticRoutes())
	for i, route := range all {
		all[i].Body = formFields.Restrict(route.Pattern, route.Body)
	}
	return all
}

// routes are the pages, and what their forms ask for. First comes the path of a purchase.
var routes = []Route{
	{Anybody, Announced, "GET /{$}", linked, with((*visit).programme, (*visit).showHome)},
	{Anybody, Announced, "GET /s/{show}", linked, with((*visit).production, (*visit).showShow)},
	{Anybody, Announced, "GET /e/{event}", linked, with((*visit).event, (*visit).showEvent)},
	{Anybody, Announced, "POST /e/{event}", choiceForm, with((*visit).event, (*visit).start)},
	{ByLink, Own, "GET /o/{link}", linked, with((*visit).order, (*visit).showOrder)},
	{ByLink, Own, "POST /o/{link}/add", cartForm, with((*visit).cart, (*visit).setExtra)},
	{ByLink, Own, "POST /o/{link}/drop", cartForm, with((*visit).cart, (*visit).drop)},
	{ByLink, Own, "POST /o/{link}/update", cartForm, with((*visit).cart, (*visit).updateCart)},
	{ByLink, Own, "POST /o/{link}/donate", cartForm, with((*visit).cart, (*visit).donate)},
	{ByLink, Own, "POST /o/{link}/leave", cartForm, with((*visit).cart, (*visit).leave)},
	{ByLink, Own, "POST /o/{link}/checkout", cartForm, (*visit).checkOutOnce},
	{ByLink, Own, "GET /o/{link}/paid", linked, with((*visit).purchase, (*visit).returnFromPayment)},
	{ByLink, Own, "POST /o/{link}/again", form.Small, with((*visit).order, (*visit).again)},

	{Anybody, Announced, "GET /e/{event}/sale.ics", linked, with((*visit).event, (*visit).sendReminder)},
	{ByLink, Own, "GET /o/{link}/return", ticketList, with((*visit).order, (*visit).askAboutReturn)},
	{ByLink, Own, "GET /o/{link}/exchange", ticketList, with((*visit).order, (*visit).chooseInstead)},
	{ByLink, Own, "GET /o/{link}/pass", ticketList, with((*visit).order, (*visit).passOn)},
	{ByLink, Own, "POST /o/{link}/address", mailForm, (*visit).correctAddress},
	{Anybody, NoEvents, "POST /orders/forget", form.Small, (*visit).forgetOrders},

	{Anybody, Announced, "GET /embed/s/{show}", linked, (*visit).sendEmbeddedShow},
	{Anybody, Announced, "POST /embed/e/{event}/map", embedForm, with((*visit).event, (*visit).sendEmbeddedMap)},
	{Anybody, Announced, "POST /embed/e/{event}/cart", choiceForm, with((*visit).event, (*visit).startEmbedded)},
	{Anybody, Announced, "GET /e/{event}/cart", choiceForm, with((*visit).event, (*visit).comeFromEmbedded)},

	{Anybody, Announced, "GET /c/{code}", linked, (*visit).followCode},
	{Anybody, Announced, "POST /e/{event}/code", form.Small, with((*visit).event, (*visit).typeCode)},
	{ByLink, Own, "POST /o/{link}/code", cartForm, with((*visit).cart, (*visit).useCode)},

	{Anybody, Announced, "GET /v1/events/{event}", linked, with((*visit).namedEvent, (*visit).sendEvent)},

	{ByLink, Own, "GET /o/{link}/tickets.pdf", linked, with((*visit).order, (*visit).sendPDF)},
	{ByLink, Own, "GET /o/{link}/receipt.pdf", linked, with((*visit).order, (*visit).sendReceipt)},
	{ByLink, Own, "GET /o/{link}/event.ics", linked, with((*visit).order, (*visit).sendCalendar)},
	{ByLink, Own, "GET /o/{link}/apple/{ticket}", linked, with((*visit).pass, (*visit).sendApplePass)},
	{ByLink, Own, "GET /o/{link}/google/{ticket}", linked, with((*visit).pass, (*visit).openGoogleWallet)},

	{ByLink, Own, "GET /o/{link}/invoices/{number}", linked, with((*visit).invoice, (*visit).sendInvoice)},
	{ByLink, Own, "GET /o/{link}/invoices/{number}/xml", linked, with((*visit).invoice, (*visit).sendEInvoice)},
	{ByLink, Own, "GET /o/{link}/invoices/{number}/page", linked, with((*visit).invoice, (*visit).showInvoice)},
	{ByLink, Own, "POST /o/{link}/invoice", form.Small, with((*visit).purchase, (*visit).askForInvoice)},

	{ByLink, Own, "POST /o/{link}/return", ticketList, with((*visit).order, (*visit).giveBack)},
	{ByLink, Own, "POST /o/{link}/answers", answersForm, with((*visit).order, (*visit).answer)},
	{ByLink, Own, "POST /o/{link}/pass", ticketList, with((*visit).order, (*visit).passOn)},
	{ByLink, Own, "POST /o/{link}/renew", form.Small, with((*visit).order, (*visit).renew)},
	{ByLink, Own, "GET /o/{link}/{form}", linked, with((*visit).purchase, (*visit).showOrderAgain)},
	{ByLink, Own, "GET /take/{link}", ticketList, (*visit).showTake},
	{ByLink, Own, "POST /take/{link}", ticketList, (*visit).take},

	// The seat map takes a season for an event.
	{Anybody, Announced, "GET /season/{group}/{type}", linked, with((*visit).season, (*visit).showSeason)},
	{Anybody, Announced, "POST /season/{group}/{type}", seasonForm, with((*visit).season, (*visit).startSeason)},
	{Anybody, Announced, "GET " + seasonAsEvent, linked, with((*visit).season, (*visit).sendSeason)},
	{Anybody, Announced, "GET " + seasonAsEvent + "/seats", linked, with((*visit).season, (*visit).sendSeasonMap)},
	{Anybody, Announced, "GET " + seasonAsEvent + "/live", linked, with((*visit).season, (*visit).followSeason)},
	{Anybody, NoEvents, "GET /season/{group}/{type}/v1/charts/{chart}/layout", linked, (*visit).findLayout},

	{Anybody, Own, "GET /orders", linked, with((*visit).ownPurchases, (*visit).askForOrders)},
	{Anybody, NoEvents, "POST /orders", mailForm, (*visit).sendOrders},
	{ByLink, Own, "GET /orders/{link}", linked, (*visit).listOrders},
	{Anybody, NoEvents, "GET /members", linked, (*visit).signInMember},
	{Anybody, NoEvents, "GET /members/back", signedIn, (*visit).showMember},
	{ByLink, NoEvents, "GET /members/{link}", linked, (*visit).showMembership},

	{Anybody, NoEvents, "GET /e/{event}/news", linked, (*visit).showEventAgain},
	{Anybody, Announced, "POST /e/{event}/news", newsForm, with((*visit).namedEvent, (*visit).tellOfSeats)},
	{ByLink, Own, "POST /o/{link}/news", newsForm, with((*visit).order, (*visit).tellOfOrder)},
	{Anybody, Rooms, "POST /room/{event}/news", newsForm, (*visit).tellOfTurn},
	{ByLink, Rooms, "GET /room/{event}/guests/{link}", linked, (*visit).openInvitation},
	{ByLink, Own, "GET /news/{link}", linked, (*visit).showNews},
	{ByLink, Own, "POST /news/{link}", oneClick, (*visit).decideNews},
	{ByLink, NoEvents, "GET /letters/{link}", linked, (*visit).showLetters},
	{ByLink, NoEvents, "POST /letters/{link}", oneClick, (*visit).decideLetters},

	{Anybody, Announced, "GET /b/{ballot}", linked, with((*visit).namedBallot, (*visit).showBallot)},
	{Anybody, Announced, "POST /b/{ballot}", wishForm, with((*visit).namedBallot, (*visit).enter)},
	{Anybody, Announced, "GET /b/{ballot}/record.json", linked, with((*visit).namedBallot, (*visit).sendRecord)},
	{ByLink, Own, "GET /entry/{link}", linked, with((*visit).entry, (*visit).showEntry)},
	{ByLink, Own, "POST /entry/{link}", wishForm, with((*visit).entry, (*visit).decideEntry)},

	{Anybody, NoEvents, "GET /terms", linked, (*visit).showLegal},
	{Anybody, NoEvents, "GET /privacy", linked, (*visit).showLegal},
	{Anybody, NoEvents, "GET /imprint", linked, (*visit).showLegal},
	{Anybody, NoEvents, "GET /access", linked, (*visit).showLegal},
	{Anybody, NoEvents, "GET /directions", linked, (*visit).showLegal},
	{Anybody, NoEvents, "GET /language/{lang}", ticketList, (*visit).setLanguage},
	{Anybody, Announced, "GET /events.json", linked, (*visit).sendFeed},
	{Anybody, Announced, "GET /sitemap.xml", linked, with((*visit).programme, (*visit).sendSitemap)},
	{Anybody, NoEvents, "GET /robots.txt", linked, (*visit).sendRobots},

	{Anybody, NoEvents, "GET /pictures/{picture}/{file}", linked, (*visit).sendPicture},
	{Provider, NoEvents, "POST /webhooks/payment", form.Raw(maxWebhookBytes), (*visit).takeWebhook},

	// The seat map and the waiting room's page ask these of the core. A buyer token opens only its own event's chart.
	{ByNodes, NoEvents, "GET /seatmap.js", forNodes, (*visit).passToNodes},
	{ByNodes, NoEvents, "GET /v1/charts/{chart}/layout", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "GET /v1/events/{event}/seats", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "GET /v1/events/{event}/live", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "POST /v1/events/{event}/holds", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "GET /v1/events/{event}/holds/{hold}", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "PATCH /v1/events/{event}/holds/{hold}", forNodes, (*visit).passToNodes},
	{ByNodes, Announced, "DELETE /v1/events/{event}/holds/{hold}", forNodes, (*visit).passToNodes},
	{ByNodes, Rooms, "GET /room/{event}", forNodes, (*visit).passToNodes},
	{ByNodes, Rooms, "GET /v1/events/{event}/room", forNodes, (*visit).passToNodes},
	{ByNodes, Rooms, "/v1/events/{event}/room/visitors", forNodes, (*visit).passToNodes},
	{ByNodes, Rooms, "/v1/events/{event}/room/visitors/", forNodes, (*visit).passToNodes},
}
