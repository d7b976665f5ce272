package i18n

// moneyTexts say where a buyer's money is when it does not take the usual way.
var moneyTexts = table{
	"arriving_title": {"Your payment is on its way", "Ihre Zahlung ist unterwegs", "Votre paiement est en cours"},
	"arriving": {
		"Your bank has not confirmed the payment yet. Please do not pay again. You can close this page: we will " +
			"email you as soon as we hear from the bank.",
		"Ihre Bank hat die Zahlung noch nicht bestätigt. Bitte bezahlen Sie nicht noch einmal. Sie müssen hier nicht " +
			"warten: Wir schreiben Ihnen eine E-Mail, sobald wir von der Bank hören.",
		"Votre banque n’a pas encore confirmé le paiement. Merci de ne pas payer une seconde fois. Vous pouvez fermer " +
			"cette page : nous vous écrirons dès que la banque aura répondu.",
	},
	"arriving_held": {
		"Your reservation lasts until %s. If your payment arrives later and the tickets have been sold, we will refund " +
			"you in full.",
		"Ihre Plätze bleiben bis %s Uhr reserviert. Trifft das Geld später ein und sind die Plätze dann verkauft, " +
			"erstatten wir Ihnen den ganzen Betrag.",
		"Vos places vous sont réservées jusqu’à %s. Si le paiement arrive plus tard et qu’elles ont été vendues, " +
			"nous vous remboursons intégralement.",
	},
	"arriving_late": {
		"Your reservation has ended. If the tickets are still available when your payment arrives, they are " +
			"yours. Otherwise we will refund you in full.",
		"Ihre Plätze sind nicht mehr reserviert. Sind sie noch zu haben, wenn das Geld eintrifft, gehören sie " +
			"Ihnen. Andernfalls erstatten wir Ihnen den ganzen Betrag.",
		"Vos places ne sont plus réservées. Si elles sont encore disponibles à l’arrivée du paiement, elles sont à " +
			"vous. Sinon, nous vous remboursons intégralement.",
	},
	"arriving_gone": {
		"We can no longer sell you these tickets. As soon as your payment arrives, we will refund you in full.",
		"Diese Plätze können wir Ihnen nicht mehr verkaufen. Sobald das Geld eintrifft, erstatten wir Ihnen den " +
			"ganzen Betrag.",
		"Nous ne pouvons plus vous vendre ces places. Dès l’arrivée du paiement, nous vous remboursons intégralement.",
	},
	"why_payment_failed": {
		"Your bank did not complete the payment.",
		"Ihre Bank hat die Zahlung nicht ausgeführt.",
		"Votre banque n’a pas effectué le paiement.",
	},
	"money_unsold": {
		"Unfortunately, we could not complete your order.",
		"Leider konnten wir Ihre Bestellung nicht ausführen.",
		"Nous n’avons malheureusement pas pu finaliser votre commande.",
	},
	"money_delayed": {
		"Your refund of %s has been requested, but is taking longer than usual.",
		"Ihre Rückerstattung von %s ist veranlasst, dauert aber länger als üblich.",
		"Votre remboursement de %s a été demandé, mais il prend plus de temps que d’habitude.",
	},
	"money_owed": {
		"We still owe you %s: the refund did not go through. Please contact the box office so that we can get the " +
			"money to you.",
		"Wir schulden Ihnen noch %s: Die Rückerstattung hat nicht geklappt. Bitte melden Sie sich bei der Kasse, " +
			"damit Sie Ihr Geld erhalten.",
		"Nous vous devons encore %s : le remboursement n’a pas abouti. Merci de contacter la billetterie afin que " +
			"nous puissions vous verser ce montant.",
	},
	"money_by_hand": {
		"The box office has refunded %s to you directly.",
		"Die Kasse hat Ihnen %s direkt erstattet.",
		"La billetterie vous a remboursé %s directement.",
	},
	"money_through_bank": {
		"%s has gone back to your bank account.",
		"%s sind auf Ihr Bankkonto zurückgegangen.",
		"Un montant de %s est retourné sur votre compte bancaire.",
	},
	"money_gift_card": {
		"%s is back on your gift card.",
		"%s sind wieder auf Ihrem Gutschein.",
		"%s ont été recrédités sur votre carte cadeau.",
	},
	"money_charged_back": {
		"Your bank has reversed %s of this payment.",
		"Ihre Bank hat %s dieser Zahlung zurückgebucht.",
		"Votre banque vous a restitué %s sur ce paiement.",
	},
	"money_order": {"Order: %s", "Bestellung: %s", "Commande : %s"},
	"mail_owed": {
		"Your refund did not go through",
		"Ihre Rückerstattung hat nicht geklappt",
		"Votre remboursement n’a pas abouti",
	},
	"money_doubted": {
		"After a technical failure we owe you %s. The box office will refund it.",
		"Nach einer technischen Störung schulden wir Ihnen %s. Die Kasse wird den Betrag erstatten.",
		"À la suite d’une panne, nous vous devons %s. La billetterie vous remboursera.",
	},
	"mail_replaced": {"Your new tickets for %s", "Ihre neuen Tickets für %s", "Vos nouveaux billets pour %s"},
	"mail_replaced_text": {
		"After a technical failure we had to issue tickets again. You have nothing to pay. Please use only these:",
		"Nach einer technischen Störung mussten wir Tickets neu ausstellen. Das kostet Sie nichts. Bitte verwenden Sie " +
			"nur noch diese:",
		"À la suite d’une panne, nous avons dû réémettre des billets. Vous n’avez rien à payer. Merci de n’utiliser " +
			"que ceux-ci :",
	},
	"mail_lost": {
		"There is a problem with your tickets", "Es gibt ein Problem mit Ihren Tickets", "Un problème avec vos billets",
	},
	"mail_lost_text": {
		"We are sorry: a technical failure has lost seats of your order. Only the tickets that your order shows now " +
			"are valid. We will offer you other seats, or refund you.",
		"Es tut uns leid: Durch eine technische Störung gingen Plätze Ihrer Bestellung verloren. Gültig sind nur die " +
			"Tickets, die Ihre Bestellung jetzt zeigt. Wir bieten Ihnen andere Plätze an oder erstatten den Betrag.",
		"Nous sommes désolés : une panne a fait perdre des places de votre commande. Seuls les billets qui y figurent " +
			"encore sont valables. Nous vous proposerons d’autres places ou vous rembourserons.",
	},
	"mail_unpaid": {
		"Your payment did not go through",
		"Ihre Zahlung hat nicht geklappt",
		"Votre paiement n’a pas abouti",
	},
	"mail_unpaid_text": {
		"Your bank did not complete the payment, so no tickets were issued. Nothing was charged. You are welcome to " +
			"order again.",
		"Ihre Bank hat die Zahlung nicht ausgeführt, deshalb wurden keine Tickets ausgestellt. Es wurde nichts " +
			"belastet. Sie können gerne noch einmal bestellen.",
		"Votre banque n’a pas effectué le paiement, aucun billet n’a donc été émis. Rien n’a été débité. N’hésitez " +
			"pas à commander de nouveau.",
	},
}
