// Package sale sells places for money, and gives money back, so that at the end both agree, whatever crashes
// meanwhile.
//
// A purchase is a row of the table purchases, which package jobs takes from step to step:
//
//	hold ──► cart ──► open ──► pay ──► confirm ──► settle ──► done ◄──► cancel
//	 │        │                 │         │          │ ▲
//	 ▼        └─────────────────┴─────────┴──► undo ─┼─┘
//	failed ◄───────────────────────────────────────────
//
// These are the usual steps. purchase_steps.go has all of them, with one table of their moves and traits. A condition
// on several steps asks for a [Trait].
//
// A purchase is a list of at most [MaxLines] lines. A [Line] is one hold of the core, or one for each event of a
// season. The lines share a deadline, a fee per order, a code and a payment, and are sold all or not at all. A line
// that cannot be held leaves the cart. Rows of release 0.3.0 are read as lines (purchase_old_rows.go).
//
// Two rules keep places and money in agreement. First, the core decides about places, and every change of them is made
// there before anywhere else. Second, settle reads the core and the provider, and captures, gives up or refunds the
// difference. So it can run at any time and any number of times: after a crash, after the box office has changed an
// order, or because a row was lost and found again. There is one shortcut: if all went well, the first settling of a
// purchase uses what the step pay has read, which saves a call.
//
// A browser can change a hold until it is sold. So one function, checkPlaces, compares every place with the buyer's
// rights and with the cart: when the cart is filled, and again on the orders before money is taken. Each use of a promo
// code belongs to one ticket. An exchange may take such a use over only from a ticket that it cancels.
//
// [Sale.Plan] says what a [ChangeRequest] for sold tickets would do, and [Sale.Accept] carries a plan out, whole or not
// at all. The plan of an exchange is accepted by its cart.
//
// A line may name an order that is not its purchase's. [Purchase.Owns] decides whose a ticket is.
//
// A ticket stays the same ticket with another seat, type or barcode (ticket_identity.go). A subscriber's regular
// seats are stored, and outlast the tickets (subscription_subscribers.go).
//
// An order from another system begins in the step move_in. Its payment is booked with the means of payment [Opening]
// (import.go).
//
// A reservation is a cart that is kept until a deadline, for longer than the core holds places (reservation.go).
//
// A limit for each person is counted in the transaction that moves the purchase to the step confirm
// (cart_person_limit.go).
//
// Money outside the provider is a list of [Payment] rows: cash, card terminal, bank and gift cards. The provider is
// asked for the total less that list, and what a purchase owes follows from it. Everything that the shop keeps in its
// own tables, such as the money on a gift card, is taken in the transaction that writes a step. It is given back in the
// transaction that writes the step failed.
//
// Money that the shop cannot move by itself is a [Case] for staff: a refund that waits, fails or is refused, a
// charge-back, a sum that is missing. settle works a purchase's cases out anew each time, so a case ends with its
// cause. The shop never moves money that staff have settled by hand. Where it cannot tell what they did, it asks them
// again. Some payment methods take refunds only for a time (payment_methods.go). The buyer then names an account
// (refund_account.go), as for money that was paid in another system.
//
// Each order has a signed record of its purchase (repair_record.go). Package recovery compares database and cluster
// after one of them was restored, and writes what it finds through a [Repair].
//
// A [Sale] needs four services from other packages, and none is optional (sale_services.go).
//
// # Files
//
// The name of each file begins with one of these prefixes. Begin with purchase_steps.go, purchase_worker.go and
// settle.go.
//
//   - books: a purchase's entries in the journal, and the opening and closing of the books
//   - cart: holding places, checking and pricing them, limits for each person, fraud rules, and the checkout
//   - change: changes of sold tickets, from the request and its plan to the refund, transfer, other seat or other type
//   - event: the kinds of events, and the cancellation of a whole event, with its refunds
//   - exchange: giving tickets back as credit for a new purchase
//   - giftcard: selling gift cards, paying with them, and blocking or replacing them
//   - import: orders from another system
//   - invoice: invoices and credit notes, with their numbers and due dates
//   - notifications: which mails a buyer gets, and their queue
//   - payment: payments through the provider and outside it, and the comparison with the provider's books
//   - promo: promo codes, and which tickets use them
//   - purchase: a purchase's row, lines, steps and links, and the worker that runs the steps
//   - refund: refunds that staff transfer to a bank account
//   - repair: the record in each order, and what a recovery writes
//   - reservation: carts that are kept until a deadline
//   - sale: the type [Sale], and the services that it needs
//   - settle: the step that makes tickets and money agree, with its bill, its ledger and the cases for staff
//   - subscription: the same places at each event of a season, their exchange, and the subscribers' regular seats
//   - ticket: the tickets that a purchase owns, their identity, their offers, and the answers to their questions
//   - till: carts and checkouts by staff, cash drawers, and the rounding of cash
package sale
