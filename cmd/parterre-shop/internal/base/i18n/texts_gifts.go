package i18n

// giftTexts are for the page on which a gift card is bought.
var giftTexts = table{
	"gift_amount":       {"Amount in %s", "Betrag in %s", "Montant en %s"},
	"gift_amount_range": {"Any amount from %s to %s", "Frei wählbar von %s bis %s", "Au choix, de %s à %s"},
	"gift_amount_wrong": {
		"Please enter an amount from %s to %s.",
		"Bitte geben Sie einen Betrag von %s bis %s ein.",
		"Veuillez saisir un montant compris entre %s et %s.",
	},
	"gift_amount_fixed": {
		"At the moment this gift card is sold only for the amount shown here.",
		"Diesen Gutschein gibt es zurzeit nur mit dem hier genannten Betrag.",
		"Pour le moment, cette carte cadeau n’est vendue qu’au montant indiqué ici.",
	},
	"gift_buyer": {
		"Where shall we send the gift card?", "Wohin dürfen wir den Gutschein schicken?", "Où envoyer la carte cadeau ?",
	},
	"gift_mail_why": {
		"We’ll send the gift card and the receipt to this address.",
		"An diese Adresse schicken wir den Gutschein und die Quittung.",
		"Nous enverrons la carte cadeau et le reçu à cette adresse.",
	},
	"gift_greeting": {"Your message (optional)", "Ihr Gruss (optional)", "Votre message (facultatif)"},
	"gift_greeting_text": {
		"We print it on the gift card, which you get by email as a PDF.",
		"Wir drucken ihn auf den Gutschein, den Sie per E-Mail als PDF erhalten.",
		"Nous l’imprimons sur la carte cadeau, que vous recevez par e-mail en PDF.",
	},
	"gift_greeting_long": {
		"The gift card has room for %d characters in %d lines.",
		"Auf dem Gutschein ist Platz für %d Zeichen in %d Zeilen.",
		"La carte cadeau peut contenir %d caractères sur %d lignes.",
	},
	"gift_greeting_letters": {
		"We cannot print these characters: %s. Please leave them out.",
		"Diese Zeichen können wir nicht drucken: %s. Bitte lassen Sie sie weg.",
		"Nous ne pouvons pas imprimer ces caractères : %s. Merci de les retirer.",
	},
}
