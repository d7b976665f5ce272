// Package staff has the pages for an organiser's staff: they watch the sale and steer it, help buyers, and let them in.
//
// Staff sign in with an API key of the cluster, or with the provider that the nodes know, too. The cluster decides what
// they may do (docs/how-to/cluster/keys.md), and whatever they change there is changed in their name.
//
// To add a page: write its handler as a method of [Visit], its template in pages, and a line in routetable.go, which
// declares a role, a [Scope] and the largest body, and a handler gets only requests that meet them. prices.go is an
// example. Pages work without script; what script there is adds to them.
//
// A handler reads events from [Visit.Catalog], which has only those of the user's key, and asks the cluster in the
// user's name. TestPagesDoNotReadWithTheShopsKey lists the exceptions.
//
// A form that changes a setting, and its page, name that setting on their lines: see versions.go.
//
// A handler refuses a form with invalid or invalidAt. The form's page is then made again, with all that was typed and
// the reason beside its field. Before it does harm, a handler asks with [Visit.ask].
//
// Templates and messages are written in English, in whole sentences with %s for values. The files in texts have German
// and French, and TestEveryTextIsTranslated prints what they lack.
//
// If a path names an event or an order, its line says so by with, and the handler is given it. Pages about one event
// lead to each other; their lines are in tabs, too, and those of other pages in menu.
// Sales figures come from the books, which the change feed fills, and
// free places from the cluster.
package staff
