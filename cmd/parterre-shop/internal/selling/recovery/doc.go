// Package recovery makes database and cluster agree again after one of them, or both, went back in time. No shop may
// run meanwhile. A recovery moves no money, and can be interrupted at any point and planned again.
//
// [CheckHistory] tells a shop at its start whether it needs one. [Plan] compares both sides, and changes nothing.
//
// An older database gets its purchases back from their records (database.go, lines.go and invoices.go). An older
// cluster gets its orders back from the shop's copy (cluster.go and family.go). With both, the database comes first.
//
// Some words come up in all files. The copy is the database's copy of the cluster's events, orders and tickets. A
// record is the signed summary of a purchase in the metadata of its orders. A family is an order with all orders that
// were split off from it. An order's reference is the ID of the purchase that has paid for it. A ticket is lost if the
// copy has it as valid, and the cluster lacks its sale.
//
// The package owns no table. It changes purchases only through a [sale.Repair].
package recovery
