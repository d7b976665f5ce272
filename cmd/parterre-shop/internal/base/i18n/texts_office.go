package i18n

// officeTexts are for buyers whom staff have helped.
var officeTexts = table{
	"mail_pay": {"Your reservation for %s", "Ihre Plätze für %s", "Vos places pour %s"},
	"mail_pay_text": {
		"Your reservation lasts until %s. Please pay on this page:",
		"Ihre Plätze sind bis %s reserviert. Bitte bezahlen Sie auf dieser Seite:",
		"Vos places sont réservées jusqu’au %s. Veuillez régler sur cette page :",
	},
	"refunded_till": {
		"The box office will refund you %s.",
		"Sie erhalten %s an der Kasse zurück.",
		"Nous vous remboursons %s au guichet.",
	},
}
