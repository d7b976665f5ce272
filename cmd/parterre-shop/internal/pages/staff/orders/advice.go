package orders

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// advice is what staff read about a kind of case.
type advice struct{ Title, Next, Button string }

const paidByHand = "The customer has the money"

var advices = map[string]advice{
	sale.CaseRestored: {
		"After a recovery",
		"The database or the cluster was restored, and these things need a person. Each reason says what to do.",
		"It is settled",
	},
	sale.CaseFailed: {
		"Refunds that failed",
		"The money is back with you, and the customer was told by email. The provider will not try again: ask the " +
			"customer for a bank account, transfer the amount, and note it here.",
		paidByHand,
	},
	sale.CaseRefused: {
		"Refunds that were refused",
		"The customer has not got the money. If your balance was too low, top it up and try again. Otherwise ask the " +
			"customer for a bank account, transfer the amount, and note it here.",
		paidByHand,
	},
	sale.CaseTooOld: {
		"Refunds of old payments",
		"PayPal, TWINT and other methods take refunds only for some months. The customer was asked by email for a bank " +
			"account. Check its holder, transfer the amount, and note it here.",
		paidByHand,
	},
	sale.CaseHeld: {
		"Refunds that wait for your decision",
		"This purchase was settled by hand, so the customer may have the money already: see the order’s history. If so, " +
			"transfer any rest, and note it here. Press Try again only if the customer has got none of it.",
		paidByHand,
	},
	sale.CaseBlocked: {
		"Refunds to blocked gift cards",
		"This was paid with a gift card that is blocked for fraud, so do not pay it out. Check the order, which was " +
			"restored or settled by hand. Once you settle this item, the amount is blocked with the card.",
		"It is settled",
	},
	sale.CaseUnfunded: {
		"Refunds that wait for your balance",
		"Top up your balance in the provider’s dashboard, and they go out by themselves. Otherwise they fail after 45 " +
			"days. Do not pay these customers in another way.",
		"Take it off the list",
	},
	sale.CaseDispute: {
		"Disputed payments",
		"The customer has complained to the bank, which as a rule takes the money back at once. Answer in the provider’s " +
			"dashboard before its deadline. The tickets stay valid until you cancel them with Refund, which does not pay " +
			"the disputed amount a second time.",
		"It is answered",
	},
	sale.CaseLost: {
		"Charge-backs that are final",
		"The customer’s bank keeps the money. Cancel the tickets with Refund if they are still valid, or ask the " +
			"customer to pay again.",
		"It is settled",
	},
	sale.CaseUnknown: {
		"Payments without a purchase",
		"Somebody paid in this shop’s name, but no purchase belongs to it, as after a restore from a backup. Look the " +
			"payment up in the provider’s dashboard, and refund it there or give the customer tickets.",
		"It is settled",
	},
	sale.CaseStuck: {
		"Purchases that cannot go on",
		"The shop tries again every six hours. Look the payment up in the provider’s dashboard, put right what " +
			"the reason says, and press Try again. After “It is settled”, the shop sells no tickets for this payment, " +
			"and asks before it refunds it.",
		"It is settled",
	},
	sale.CaseUnfinished: {
		"Unfinished changes",
		"These tickets did not follow the others, as when a ticket was scanned or a seat was sold in that moment. " +
			"Open the order and change them, or tell the customer.",
		"It is settled",
	},
	sale.CaseSharedSeat: {
		"Regular seats that two subscribers claim",
		"This order has got a seat that is another subscriber’s regular seat. Decide who may renew it, and set the " +
			"regular seats of both under Marketing, Subscribers.",
		"It is settled",
	},
	sale.CaseUnreserved: {
		"Reservations that have lost seats",
		"The customer does not know yet. Call them, and reserve other seats at the till if they like.",
		"It is settled",
	},
	sale.CaseMissing: {
		"Sums that are missing",
		"Less was paid than the order costs, as after a change to dearer seats or a refund in the provider’s dashboard. " +
			"An invoice may also be overdue, or the bank has taken its payment back. For an invoice, first import the " +
			"bank’s statements of all days since its date. Ask the customer for the rest, cancel tickets, or waive it.",
		"Waive it",
	},
	sale.CaseGiveBack: {
		"Refunds to make",
		"This was paid at a till, by bank transfer, in the old system or with a gift card that has ended, so it does " +
			"not go back by itself. Cash and cards are booked at your till.",
		"The house keeps it",
	},
	sale.CaseUnclear: {
		"Refunds without an answer",
		"The provider failed while it was asked, and may still make the refund. The shop waits a day and then asks " +
			"again. Try again sooner only if the provider’s dashboard does not show the refund.",
		paidByHand,
	},
	sale.CasePending: {
		"Refunds under way",
		"There is nothing to do: they leave this list within days. Ask the provider about one that is older than " +
			"two weeks.",
		"Take it off the list",
	},
}

// notDone has the words for the tickets that a change has left out.
var notDone = map[sale.ChangeKind]i18n.Label{
	sale.ToRefund:     i18n.Label("Not taken back: %s."),
	sale.ToTransfer:   i18n.Label("Not transferred: %s."),
	sale.ToOtherSeats: i18n.Label("Not changed: %s."),
	sale.ToTicketType: i18n.Label("Not changed: %s."),
}
