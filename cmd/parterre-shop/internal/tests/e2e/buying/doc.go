// Package buying tests what customers do: carts, codes, gift cards, exchanges, subscriptions and their mails.
package buying
