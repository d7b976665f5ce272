// Package barcodes keeps the barcodes that imported tickets had in another system. It owns the table brought_codes.
//
// A barcode is a second name for one ticket at one event. It has no state: the cluster decides about the ticket, so the
// barcode ends with the ticket's own code, and both count as one entry. A subscriber's card has a row for each evening,
// and a ticket that has moved house twice has two rows. Any text can be a barcode, also the code of another shop.
//
// Barcodes are found by a keyed hash of their [Key]. Their texts are sealed, for exports and for the phones' lists.
// They are deleted with their event's answers.
package barcodes
