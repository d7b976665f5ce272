package i18n

// orderTexts say what has happened to an order, and when its event takes place.
var orderTexts = table{
	"local_time":      {"(%s time)", "(Ortszeit %s)", "(heure locale, %s)"},
	"town_Athens":     {"Athens", "Athen", "Athènes"},
	"town_Brussels":   {"Brussels", "Brüssel", "Bruxelles"},
	"town_Copenhagen": {"Copenhagen", "Kopenhagen", "Copenhague"},
	"town_Lisbon":     {"Lisbon", "Lissabon", "Lisbonne"},
	"town_London":     {"London", "London", "Londres"},
	"town_Luxembourg": {"Luxembourg", "Luxemburg", "Luxembourg"},
	"town_Prague":     {"Prague", "Prag", "Prague"},
	"town_Rome":       {"Rome", "Rom", "Rome"},
	"town_Tokyo":      {"Tokyo", "Tokio", "Tokyo"},
	"town_Vienna":     {"Vienna", "Wien", "Vienne"},
	"town_Warsaw":     {"Warsaw", "Warschau", "Varsovie"},
	"town_Zurich":     {"Zurich", "Zürich", "Zurich"},

	"embed_open": {
		"Please open this address in a new tab:", "Bitte öffnen Sie diese Adresse in einem neuen Tab:",
		"Veuillez ouvrir cette adresse dans un nouvel onglet :",
	},
	"later_dates":   {"Later dates", "Spätere Termine", "Dates suivantes"},
	"earlier_dates": {"Earlier dates", "Frühere Termine", "Dates précédentes"},

	"pass_copy":   {"Copy the link", "Link kopieren", "Copier le lien"},
	"pass_copied": {"Link copied", "Link kopiert", "Lien copié"},
	"pass_share":  {"Share", "Teilen", "Partager"},
	"take_from": {
		"%s is passing these tickets on to you. Once you accept them, you get new codes and the old ones stop working.",
		"%s gibt diese Tickets an Sie weiter. Sobald Sie sie annehmen, erhalten Sie neue Codes, und die alten werden " +
			"ungültig.",
		"%s vous transmet ces billets. Dès que vous les acceptez, vous recevez de nouveaux codes et les anciens ne " +
			"sont plus valables.",
	},

	"mail_order_link": {"Your order:", "Ihre Bestellung:", "Votre commande :"},
	"mail_received_text": {
		"These tickets have been passed on to you. They are yours now, with new codes:",
		"Diese Tickets wurden an Sie weitergegeben. Sie gehören jetzt Ihnen und haben neue Codes:",
		"Ces billets vous ont été transmis. Ils sont désormais à vous, avec de nouveaux codes :",
	},
	"mail_exchanged": {"Your new tickets for %s", "Ihre neuen Tickets für %s", "Vos nouveaux billets pour %s"},
	"mail_exchanged_text": {
		"These tickets have been exchanged, and their codes are no longer valid:",
		"Diese Tickets wurden umgetauscht, ihre Codes sind nicht mehr gültig:",
		"Ces billets ont été échangés, leurs codes ne sont plus valables :",
	},
	"mail_not_exchanged_text": {
		"We could not take your earlier tickets back, so they remain valid. Please contact the box office.",
		"Ihre bisherigen Tickets konnten wir nicht zurücknehmen, sie bleiben gültig. Bitte wenden Sie sich an die Kasse.",
		"Nous n’avons pas pu reprendre vos anciens billets : ils restent valables. Veuillez contacter la billetterie.",
	},
	"mail_passed": {"Tickets passed on: %s", "Tickets weitergegeben: %s", "Billets transmis : %s"},
	"mail_passed_text": {
		"These tickets now have a new owner. Your codes for them are no longer valid:",
		"Diese Tickets gehören jetzt jemand anderem. Ihre Codes dafür sind nicht mehr gültig:",
		"Ces billets appartiennent désormais à une autre personne. Vos codes ne sont plus valables pour :",
	},
	"mail_returned": {"Tickets returned: %s", "Tickets zurückgenommen: %s", "Billets repris : %s"},
	"mail_returned_text": {
		"We have taken these tickets back, and their codes are no longer valid:",
		"Wir haben diese Tickets zurückgenommen, ihre Codes sind nicht mehr gültig:",
		"Nous avons repris ces billets, leurs codes ne sont plus valables :",
	},
	"mail_gift_returned_text": {
		"These tickets, which you had passed on, have been cancelled:",
		"Diese Tickets, die Sie weitergegeben hatten, wurden storniert:",
		"Ces billets, que vous aviez transmis, ont été annulés :",
	},
	"mail_refund": {"Your refund for %s", "Ihre Rückerstattung für %s", "Votre remboursement pour %s"},
	"refunded_payer": {
		"Any refund goes to the person who paid for the tickets.",
		"Eine Rückerstattung geht an die Person, die die Tickets bezahlt hat.",
		"Tout remboursement est versé à la personne qui a payé les billets.",
	},
	"news_money_till": {
		"You paid at the box office, and you will get your money back there.",
		"Sie haben an der Kasse bezahlt und erhalten Ihr Geld dort zurück.",
		"Vous avez payé au guichet : c’est là que nous vous rembourserons.",
	},
}
