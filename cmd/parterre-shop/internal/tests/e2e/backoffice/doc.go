// Package backoffice tests the till, the gates, orders, invoices, the bank and the books.
package backoffice
