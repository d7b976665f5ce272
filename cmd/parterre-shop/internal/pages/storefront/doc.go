// Package storefront has the shop's pages. They are forms, links and redirects, and work without any script; what script there
// is adds the seat map, keeps what is typed, and opens tickets without a connection.
//
// Each line of routes.go says who may use a route, which events it may show, and what it reads. It leads to a method of
// a visit, which is one request, and has only the buyers' catalogue.
//
// A purchase goes through home.go, show.go, events.go, begin.go, cart.go and order.go. Each file in pages is a page,
// and the files in pages/parts define the templates that pages call.
//
// An order's page has a signed address, so that buying needs no account: the address gives access to the tickets. The
// browser reaches the shop only. The seat map's requests to the core go through the shop, unless another address is
// given.
package storefront
