package i18n

// houseTexts are for what an organiser has to say by law, and for receipts. The first three are the organiser's own.
var houseTexts = table{
	"terms":   {"", "", ""},
	"privacy": {"", "", ""},
	"imprint": {"", "", ""},

	"soon_title": {"Tickets soon", "Tickets in Kürze", "Billets bientôt en vente"},
	"soon_text": {
		"The online sale has not begun yet. Please come back later.",
		"Der Onlineverkauf hat noch nicht begonnen. Schauen Sie bald wieder vorbei.",
		"La vente en ligne n’a pas encore commencé. Revenez bientôt.",
	},
	"at_box_office": {"Tickets at the box office", "Tickets an der Kasse", "Billets au guichet"},
	"note_offline": {
		"We take no payments online. Please ask the box office for anything that has to be paid.",
		"Wir nehmen online keine Zahlungen an. Alles Kostenpflichtige erhalten Sie an der Kasse.",
		"Nous n’acceptons pas de paiement en ligne. Pour tout ce qui est payant, adressez-vous au guichet.",
	},

	"terms_title":   {"Terms", "AGB", "Conditions générales"},
	"privacy_title": {"Privacy", "Datenschutz", "Protection des données"},
	"imprint_title": {"Legal notice", "Impressum", "Mentions légales"},
	"accept": {
		"By ordering, you accept our",
		"Mit Ihrer Bestellung akzeptieren Sie unsere",
		"En commandant, vous acceptez nos",
	},
	"vat": {"VAT %s included", "inkl. %s MwSt.", "dont TVA %s"},

	"receipt":          {"Receipt", "Quittung", "Reçu"},
	"receipt_order":    {"Order %s, placed on %s", "Bestellung %s vom %s", "Commande %s du %s"},
	"receipt_for":      {"Issued to %s", "Ausgestellt für %s", "Au nom de %s"},
	"receipt_discount": {"Discount already deducted", "Bereits abgezogener Rabatt", "Remise déjà déduite"},
	"receipt_back": {
		"We have refunded %s of your payment.",
		"Von Ihrer Zahlung haben wir %s erstattet.",
		"Nous vous avons remboursé %s sur votre paiement.",
	},
}
