// Package store keeps the shop's rows in SQLite or PostgreSQL, by the same statements. Events, orders and tickets are
// in the tables of package salesdb, in the same database.
//
// Every write goes through [Store.Tx]. SQLite has one writer, and each commit waits for the disk: Tx commits whatever
// waits in one go. So a function given to it must neither call out nor use the pool, and expected conflicts are
// statements with "on conflict", since a failed one ends a transaction on PostgreSQL.
// Work for which nobody waits, such as copying what others sold, goes through [Store.Background] in small portions.
//
// Names and addresses are sealed with keys from a file ([Keys]), and bound to their row and column. The database
// has a fingerprint of each key in use, and refuses a file that lacks one. [SealedColumns] lists the columns.
package store
