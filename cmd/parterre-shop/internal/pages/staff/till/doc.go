// Package till is the area of the staff's pages that sells: one screen with the prices on the left, and the cart on the
// right. The cart is a purchase of package sale, as a buyer's is.
//
// The screen is one form, and works without its script. Each request names its cart and the version that it has seen. A
// button carries the count that it wants, not "one more". So a form that comes twice counts once, and a stale form
// changes nothing.
package till
