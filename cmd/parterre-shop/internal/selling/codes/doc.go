// Package codes stores the rights that buyers show by typing a code.
//
// A code says what it opens (ticket types and allotments), what it takes off, how often, when and where. A gift card is
// a code with money, and a membership is a code for one person (package membership). The table has a keyed hash of each
// code, and its sealed text.
//
// Package sale takes uses and money in the transaction that writes a purchase's step, and gives them back in the
// transaction that ends the purchase. It locks the purchase's row first, and then the code's. So a code's column used
// is always the sum of its purchases' uses, and a gift card's balance is its first value less its payments.
//
// The transaction that gives a gift card away, or changes the balance of an ended card, also posts that in the books.
// A gift card ends for a reason: [Lost], [Fraud] or [Returned]. A lost card keeps its row under a new code, so that its
// money is booked once. Each of its old codes stays as an empty card that names the present code as its successor.
// The table card_actions says who has replaced or blocked a card.
//
// [LookUp] finds what was typed, and [Guard] makes guessing slow.
package codes
