package i18n

// lineTexts are for a cart with several dates.
var lineTexts = table{
	"cart_more":     {"Add another show", "Weitere Vorstellung hinzufügen", "Ajouter un autre spectacle"},
	"cart_add":      {"Add tickets", "Tickets hinzufügen", "Ajouter des billets"},
	"cart_add_more": {"Add more", "Weitere hinzufügen", "En ajouter"},
	"cart_remove":   {"Remove this date", "Diesen Termin entfernen", "Retirer cette date"},
	"cart_code":     {"Promo code or gift card", "Code oder Gutschein", "Code promo ou carte cadeau"},
	"cart_others":   {"Choose other tickets", "Andere Tickets wählen", "Choisir d’autres billets"},
	"cart_room":     {"Go to the waiting room", "Zum Warteraum", "Aller à la salle d’attente"},
	"cart_stays": {
		"This choice is not in your cart. The rest is reserved for you.",
		"Diese Auswahl ist nicht in Ihrem Warenkorb. Alles andere ist für Sie reserviert.",
		"Ce choix n’est pas dans votre panier. Le reste vous est réservé.",
	},
	"cart_again": {
		"An order is sold in full or not at all. If you try again, we reserve everything that is still available.",
		"Wir verkaufen eine Bestellung ganz oder gar nicht. Bei einem neuen Versuch reservieren wir alles, was noch " +
			"frei ist.",
		"Nous vendons une commande en entier ou pas du tout. Si vous réessayez, nous réservons tout ce qui est encore " +
			"disponible.",
	},
	"in_cart":     {"For this date: %s.", "Für diesen Termin: %s.", "Pour cette date : %s."},
	"more_titles": {"%s and %d more", "%s und %d weitere", "%s et %d autres"},
	"held_up": {
		"A change to this order is not finished yet. Returned or exchanged tickets may still be listed.",
		"Eine Änderung dieser Bestellung ist noch nicht abgeschlossen. Zurückgegebene oder umgetauschte Tickets " +
			"können hier noch erscheinen.",
		"Une modification de cette commande n’est pas encore terminée. Les billets rendus ou échangés peuvent encore " +
			"apparaître.",
	},
	"other_deadlines": {
		"This deadline is not for all your tickets: your order’s page shows each one.",
		"Diese Frist gilt nicht für alle Ihre Tickets: Die Seite Ihrer Bestellung nennt jede Frist.",
		"Ce délai ne vaut pas pour tous vos billets : la page de votre commande indique chaque délai.",
	},
	"why_other_currency": {
		"These tickets are sold in another currency. Pay for your cart first.",
		"Diese Tickets werden in einer anderen Währung verkauft. Bitte bezahlen Sie zuerst Ihren Warenkorb.",
		"Ces billets sont vendus dans une autre monnaie. Veuillez d’abord payer votre panier.",
	},
	"why_too_many_places": {
		"That is more tickets than one order can have for this date.",
		"Das sind mehr Tickets, als eine Bestellung für diesen Termin haben darf.",
		"Cela dépasse le nombre de billets autorisé par commande pour cette date.",
	},
	"why_cart_full": cartFull, "note_cart_full": cartFull,
	"note_other_code": {
		"These tickets need a different code from the one in your cart. An order can have only one code. Pay for your " +
			"cart first.",
		"Diese Tickets brauchen einen anderen Code als den in Ihrem Warenkorb. Eine Bestellung kann nur einen Code " +
			"haben. Bitte bezahlen Sie zuerst Ihren Warenkorb.",
		"Ces billets demandent un autre code que celui de votre panier. Une commande ne peut avoir qu’un code. " +
			"Veuillez d’abord payer votre panier.",
	},
	"note_one_code": {
		"An order can have only one code. Your cart keeps the code it already had.",
		"Eine Bestellung kann nur einen Code haben. Ihr Warenkorb behält seinen bisherigen Code.",
		"Une commande ne peut avoir qu’un code. Votre panier garde celui qu’il avait.",
	},
	"note_stale_page": {
		"That page was out of date, and nothing was added. Please choose again.",
		"Die vorherige Seite war nicht mehr aktuell, und es wurde nichts hinzugefügt. Bitte wählen Sie noch einmal.",
		"La page précédente n’était plus à jour, et rien n’a été ajouté. Veuillez choisir à nouveau.",
	},
}

var cartFull = text{
	"Your cart is full. Pay for it first, and then choose more.",
	"Ihr Warenkorb ist voll. Bitte bezahlen Sie ihn zuerst und wählen Sie dann weiter.",
	"Votre panier est plein. Veuillez d’abord le payer, puis choisir la suite.",
}
