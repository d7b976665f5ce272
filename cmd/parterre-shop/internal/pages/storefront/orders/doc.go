// Package orders has the page of an order, with its tickets, invoices and questions. There customers return, exchange
// and pass on tickets, correct their address, and renew a season.
package orders
