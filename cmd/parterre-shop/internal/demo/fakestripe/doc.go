// Package fakestripe is a payment provider for tests and demonstrations. It answers like Stripe, as far as package stripe
// asks, and is as strict, but moves no money. Buyers pay on a page of its own.
//
// Each rule names the page of Stripe that it follows, or says that it is an assumption. Much happens days later:
// [Provider.Pass] and [Provider.Run] let the days go by. Where Stripe names no number of days, it is our own.
//
// With [Provider.Chaos] it misbehaves in every way that providers do: it answers late, twice, with errors before or
// after it has done what was asked, or not at all; webhooks are lost, doubled, late and out of order.
package fakestripe
