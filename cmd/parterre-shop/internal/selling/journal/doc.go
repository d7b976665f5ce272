// Package journal keeps the journal: the append-only, double-entry record from which figures of money come.
//
// A row moves one amount from a credit to a debit account, and names the VAT in it. The view journal has the rows of
// postings, which this package writes, and those of payments, which package sale writes.
//
// No step writes an entry of its own. A caller says how its subject stands now, and [Post] appends the difference to
// the subject's earlier rows. So posting twice changes nothing, and the next posting makes up for one that was missed.
//
// The journal records, and decides nothing: a fault in the books moves no money.
package journal
