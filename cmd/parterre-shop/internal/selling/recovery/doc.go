// Package recovery makes database and cluster agree again after one of them, or both, went back in time. No shop may
// run meanwhile. A recovery moves no money, and can be interrupted at any point and planned again.
//
// [CheckHistory] tells a shop at its start whether it needs one. [Plan] compares both sides, and changes nothing.
//
// An older database gets its purchases back from their records (database.go, lines.go and invoices.go). An older
// cluster gets its orders back from the shop's copy (cluster.go and family.go). With both, the database comes first.
//
// The package owns no table. It changes purchases only through a [sale.Repair].
package recovery
