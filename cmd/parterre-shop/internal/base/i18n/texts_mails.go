package i18n

// mailTexts are for the frame and the buttons of mails, and for tickets and receipts on paper.
var mailTexts = table{
	"mail_stop":           {"Unsubscribe", "Abmelden", "Se désinscrire"},
	"mail_open":           {"Open in the shop", "Im Shop öffnen", "Ouvrir dans la billetterie"},
	"mail_order_button":   {"View your order", "Bestellung ansehen", "Voir la commande"},
	"mail_orders_button":  {"View your orders", "Bestellungen ansehen", "Voir mes commandes"},
	"mail_pay_button":     {"Pay now", "Jetzt bezahlen", "Payer maintenant"},
	"mail_confirm_button": {"Confirm", "Bestätigen", "Confirmer"},
	"mail_tickets_button": {
		"Tickets and calendar", "Tickets und Kalender", "Billets et calendrier",
	},
	"mail_map":      {"Open in maps", "Auf der Karte", "Voir le plan"},
	"day_and_month": {"%s %s", "%s. %s", "%s %s"},
	"mail_see_you":  {"See you on %s", "Wir sehen uns am %s", "Rendez-vous le %s"},
	"mail_code":     {"Code of the ticket %s", "Code des Tickets %s", "Code du billet %s"},
	"mail_preview": {
		"Your tickets are in this email, so you need no connection at the entrance.",
		"Ihre Tickets sind in dieser E-Mail. Am Einlass brauchen Sie kein Internet.",
		"Vos billets sont dans cet e-mail : aucune connexion n’est nécessaire à l’entrée.",
	},
	"mail_plans": {
		"Plans change? You can return or exchange your tickets until %s, or pass them on.",
		"Kommt etwas dazwischen? Sie können Ihre Tickets bis %s zurückgeben oder umtauschen. Auch weitergeben " +
			"ist möglich.",
		"Un imprévu ? Vous pouvez annuler ou échanger vos billets jusqu’au %s, ou les transmettre.",
	},

	"paper_visit":   {"Your visit", "Ihr Besuch", "Votre venue"},
	"paper_plans":   {"If plans change", "Sie sind verhindert?", "En cas d’imprévu"},
	"paper_payment": {"Payment", "Zahlung", "Paiement"},
	"paper_return": {
		"Return or exchange tickets until %s, or pass them on, at %s",
		"Rückgabe und Umtausch sind bis %s möglich, die Weitergabe auch später: %s",
		"Annulez ou échangez vos billets jusqu’au %s, ou transmettez-les, sur %s",
	},
	"paper_pass": {
		"Pass your tickets on at %s",
		"Geben Sie Ihre Tickets auf %s weiter.",
		"Transmettez vos billets sur %s",
	},
	"paper_sample":    {"Your event", "Ihre Veranstaltung", "Votre événement"},
	"paper_not_valid": {"Sample, not valid", "Muster, nicht gültig", "Spécimen, sans valeur"},

	"paid_online":   {"Paid online", "Online bezahlt", "Payé en ligne"},
	"paid_cash":     {"Paid in cash", "Bar bezahlt", "Payé en espèces"},
	"paid_rounding": {"Cash rounding", "Bargeldrundung", "Arrondi des espèces"},
	"paid_terminal": {"Paid by card", "Mit Karte bezahlt", "Payé par carte"},
	"paid_till":     {"Paid at the box office", "An der Kasse bezahlt", "Payé au guichet"},
	"paid_bank":     {"Paid by bank transfer", "Per Überweisung bezahlt", "Payé par virement"},
	"paid_gift":     {"Paid by gift card", "Mit Gutschein bezahlt", "Payé par carte cadeau"},
	"paid_not_yet":  {"Still to pay", "Noch zu bezahlen", "Reste à payer"},
}
