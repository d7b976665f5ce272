// Package cart has the cart and the checkout. A choice begins a cart or joins one. Customers change its places, add
// extras, a donation or a code, and pay. Package sale has the rules.
package cart
