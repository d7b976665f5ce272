// Package salestub has the services that a [sale.Sale] needs, for tests. [Complete] gives a Sale all four. A test that
// is about one rule then replaces that service.
//
// It is no part of package saletest, since the tests of packages that saletest imports need it, too.
package salestub
