package i18n

// exchangeTexts are for exchanges, and say where money goes back to.
var exchangeTexts = table{
	"exchange_show":    {"Choose another show", "Andere Veranstaltung wählen", "Choisir un autre spectacle"},
	"exchange_gives":   {"You give back", "Sie geben zurück", "Vous rendez"},
	"exchange_line":    {"Tickets given back", "Zurückgegebene Tickets", "Billets rendus"},
	"exchange_surplus": {"You get back", "Sie erhalten zurück", "Nous vous remboursons"},
	"exchange_now":     {"Exchange now", "Jetzt umtauschen", "Échanger maintenant"},
	"exchange_get":     {"Exchange and get %s back", "Umtauschen und %s zurückerhalten", "Échanger et récupérer %s"},
	"exchange_valid": {
		"Your old tickets stay valid until the exchange is complete.",
		"Ihre bisherigen Tickets gelten, bis der Umtausch abgeschlossen ist.",
		"Vos anciens billets restent valables jusqu’à la fin de l’échange.",
	},
	"exchange_unpaid": {
		"What you have not paid yet is taken off your earlier order.",
		"Was Sie noch nicht bezahlt haben, ziehen wir von Ihrer früheren Bestellung ab.",
		"Ce que vous n’avez pas encore payé est déduit de votre commande précédente.",
	},
	"note_exchange_whole": {
		"A season ticket can only be exchanged whole, with all its seats and dates.",
		"Ein Abo lässt sich nur ganz umtauschen, mit allen Plätzen und Terminen.",
		"Un abonnement ne s’échange qu’en entier, avec toutes ses places et toutes ses dates.",
	},
	"note_not_exchanged": {
		"These tickets can no longer be exchanged.",
		"Diese Tickets können nicht mehr umgetauscht werden.",
		"Ces billets ne peuvent plus être échangés.",
	},
	"why_not_exchanged": {
		"Your old tickets were returned, passed on or changed meanwhile, so they could not be exchanged.",
		"Ihre bisherigen Tickets wurden inzwischen zurückgegeben, weitergegeben oder geändert. Der Umtausch war " +
			"deshalb nicht möglich.",
		"Vos anciens billets ont été rendus, transmis ou modifiés entre-temps et n’ont pas pu être échangés.",
	},
	"why_exchange_too_late": {
		"The time for exchanging your old tickets has passed. They stay valid.",
		"Die Frist für den Umtausch Ihrer bisherigen Tickets ist abgelaufen. Sie bleiben gültig.",
		"Le délai pour échanger vos anciens billets est passé. Ils restent valables.",
	},
	"money_exchanged": {
		"%s has gone towards your new tickets.",
		"%s wurden auf Ihre neuen Tickets angerechnet.",
		"%s ont servi à payer vos nouveaux billets.",
	},
	"money_earlier": {
		"%s goes back the way you paid for your earlier order.",
		"%s erhalten Sie auf dem Weg zurück, auf dem Sie Ihre frühere Bestellung bezahlt haben.",
		"%s vous sont remboursés par le moyen de paiement de votre commande précédente.",
	},
	"ways_provider": {
		"%s goes back to your original payment method.",
		"%s gehen auf Ihr ursprüngliches Zahlungsmittel zurück.",
		"%s seront remboursés sur votre moyen de paiement d’origine.",
	},
	"ways_gift_card": {
		"%s goes back to your gift card.", "%s gehen auf Ihren Gutschein zurück.",
		"%s seront recrédités sur votre carte cadeau.",
	},
	"ways_till": {
		"You get %s back at the box office.", "%s erhalten Sie an der Kasse zurück.",
		"%s vous seront remboursés au guichet.",
	},
	"ways_bank": {
		"You get %s back by bank transfer.", "%s überweisen wir Ihnen zurück.", "%s vous seront remboursés par virement.",
	},
}
