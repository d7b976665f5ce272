// Package bankimport books what banks' files list, and keeps the list of the transfers about which staff have to decide.
//
// It books by itself only what is certain: a credit that the bank has booked, on an account that is or was the shop's,
// in the invoice's currency, with a whole reference, and no more than is open. One with several references must pay
// exactly what is open of them. Each row of a file gets an outcome and a reason in its [Report].
//
// A row of the table transfers is one payment, whatever files it comes in. A file is read in three steps, under a lock:
//
//  1. Each row is compared with the sightings of earlier files. It is a known payment, a new one, or a new one that
//     may be a known one: that is listed until staff decide, or a later file tells the two apart. Two rows of one
//     statement are never the same payment.
//  2. New transfers and sightings are written. Those without an objection get the reason unchecked.
//  3. Each unchecked transfer is booked or listed, in a transaction that locks its purchases.
//
// So a file can be read again after a crash, and the next file finishes what an earlier one has left unchecked.
//
// What is booked does not depend on the order of files, unless payments compete for what is open: of two that each fit
// and together exceed it, the one that was read first is booked and the other is listed, since a booking is never
// undone. A credit is booked even if money has left with its reference, but package sale withholds the tickets until
// staff have decided about that debit. Nor does it cancel an invoice that a listed credit names, or whose days the
// statements of its account have not covered. The table bank_days has those days.
package bankimport
