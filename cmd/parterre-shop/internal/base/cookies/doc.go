// Package cookies lists every cookie of the shop: whose data it has, and how long it lasts. A test fails for a cookie
// that is made elsewhere. No script can read them.
package cookies
