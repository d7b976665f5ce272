// Package frame has what the staff's areas share: the request, the frame, lines of routes, forms and translation.
// Methods of [Visit] are for all pages. Functions that take a Visit are for the pages of several areas.
//
// To add a page, give an area a [Handler], a template in its folder pages, and a line in its routes.go. The line
// declares a role, a [Scope] and the largest body, and the handler gets only requests that meet them. If the path names
// an event or an order, [With] gives it to the handler. A form that changes a setting, and its page, name that setting
// with [Route.Of]. Links to the page are in menu.go. events/prices.go is an example. Pages work without script.
//
// A handler reads events from [Visit.Catalog], which has only those of the user's key, and asks the cluster in the
// user's name. TestPagesDoNotReadWithTheShopsKey lists the exceptions.
//
// A handler refuses a form with [Invalid] or [InvalidAt]. The form's page is then made again, with all that was typed
// and the reason beside its field. Before it does harm, a handler asks with [Visit.Ask].
//
// Templates and messages are written in English, in whole sentences with %s for values. The files in
// base/i18n/languages translate them, and TestEveryTextIsTranslated prints what they lack.
package frame
