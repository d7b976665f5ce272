// Package stripe is the [pay.Provider] for Stripe. Only this package knows Stripe's API, headers, secrets and limits.
//
// A payment is a Checkout session. Calls are spaced once Stripe has refused one as too many. A write is repeated only
// if Stripe has done nothing.
package stripe
