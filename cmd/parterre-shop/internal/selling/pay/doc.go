// Package pay takes money and gives it back. [Provider] is what the shop needs of a payment provider. Each provider has
// a package below this one with a [Setup]. No card number ever comes here: buyers pay on the provider's own page.
//
// A payment by card is reserved on the buyer's account (authorised), and only taken (captured) once the places are
// sold. Other methods, such as TWINT or iDEAL, take the money at once or after a while. No answer is final: refunds
// wait or fail weeks later, and banks take payments back.
//
// The shop believes only what it reads at the provider. Webhooks and the buyer's return just say when to look.
package pay
