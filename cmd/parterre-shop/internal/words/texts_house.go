package words

// houseTexts are for what an organiser has to say by law, and for receipts. The first three are the organiser's own.
var houseTexts = table{
	"terms":   {"", "", ""},
	"privacy": {"", "", ""},
	"imprint": {"", "", ""},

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
