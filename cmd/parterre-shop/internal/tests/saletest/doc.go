// Package saletest has what the tests of package sale and of its neighbours share. A [World] is a node, a database and
// a payment provider. In it, a [Counter] follows one purchase, a [Fair] has events for exchanges, and a [Storm] does
// all that buyers and staff can do, at random, and then judges the books.
package saletest
