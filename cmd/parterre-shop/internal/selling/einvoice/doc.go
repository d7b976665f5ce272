// Package einvoice writes an invoice or a credit note for programs: by the European standard EN 16931, in the syntax
// UN/CEFACT Cross Industry Invoice D16B.
//
// The shop's prices contain VAT, and the standard counts from net prices. The file takes its VAT and its total from
// the invoice as it is, and derives the net amounts from them (sums.go), so it agrees with the PDF file to the cent.
//
// The amount due is this paper's share of the order's balance. A program adds up the amounts due of an order's papers,
// so none of them may ask again for what an earlier one asked for. The terms of payment name the whole balance.
//
// Some invoices lack what the standard asks for. [Check] says why they get no file.
package einvoice
