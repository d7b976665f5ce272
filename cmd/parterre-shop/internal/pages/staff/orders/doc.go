// Package orders has the box office's pages: finding and changing orders, selling, the till, invoices, the bank, and
// money that needs a person. Package sale has the rules.
package orders
