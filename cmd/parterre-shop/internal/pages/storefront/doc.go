// Package storefront has the pages for customers. They are forms, links and redirects, and work without any script;
// what script there is adds the seat map, keeps what is typed, and opens tickets without a connection.
//
// This package joins the areas below it, which do not import each other, and checks each request against its route. It
// has the static files, the legal texts and the pages for errors itself. Package site has what the areas share, and
// says how to add a page. A purchase goes through the areas programme, events, cart and orders.
//
// An order's page has a signed address, so that buying needs no account: the address gives access to the tickets. The
// browser reaches the shop only. The seat map's requests to the core go through the shop, unless another address is
// given.
package storefront
