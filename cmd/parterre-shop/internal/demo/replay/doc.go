// Package replay plays a trace of an on-sale (see bench/trace) through a shop, as buyers' browsers do. It says how long
// each step took the buyers, how many calls the payment provider got, and whether money and tickets agree.
//
//	trace ── Play ──(due)──> shopper ── browser ──> shop, payment page
//
// Each shopper acts at the trace's times, however slow the shop is, but does one thing after the other, so a slow
// page delays the next click. A step lasts until the buyer sees its result, with all waiting pages and errors on the
// way. At speed n everything is due n times sooner and places are held n times shorter. The shop's own timers, such as
// the look at forgotten payments, keep their speed.
//
// An event can be a copy of one in another cluster, with its waiting room. A shopper queues there once, with all
// devices, and does everything as much later. After the sale, the mails with the tickets are looked for, and phones at
// the gate let everybody in.
//
// In a shop that exists, the event itself is sold. [Try] makes one purchase first, and browsers reach no payment page
// but the simulated one.
//
// [Rush] uses the same shoppers and browsers without a trace: a fixed number of buyers act at once, and each makes one
// purchase. Only these browsers follow the live seat map, since a trace does not say when a page is closed.
//
// [Stand] fills a waiting room with such browsers. They keep the streams of their places open, and never go in.
//
// Each person counts once, with one outcome. Bots ask and hold places as the trace says, but they do not count as
// people, and their waits are not measured.
//
// Actions that the shop does not offer are left out: asking for more time, which the checkout does by itself, and
// changes of a hold.
package replay
