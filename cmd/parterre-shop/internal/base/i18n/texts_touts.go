package i18n

// toutTexts are for the limit for each person, and for tickets that stay with their buyer.
var toutTexts = table{
	"limit_rule": {
		"%s – Tickets for each person, over all orders: at most %d.",
		"%s – Tickets pro Person, über alle Bestellungen: höchstens %d.",
		"%s – Billets par personne, toutes commandes confondues : %d au maximum.",
	},
	"note_over_limit": {
		"That is more than the limit per person. Any earlier orders count, too. The box office can help.",
		"Damit wäre die Höchstzahl pro Person überschritten. Auch frühere Bestellungen zählen. Die Kasse hilft.",
		"Cela dépasse la limite par personne. Toute commande antérieure compte. La billetterie peut vous aider.",
	},
	"limit_counts": {
		"All orders with the same email address or the same card count together.",
		"Alle Bestellungen mit derselben E-Mail-Adresse oder derselben Zahlungskarte zählen zusammen.",
		"Les commandes passées avec la même adresse e-mail ou la même carte s’additionnent.",
	},
	"note_ask_office": {
		"Only the box office can make this change.",
		"Diese Änderung kann nur die Kasse vornehmen.",
		"Seule la billetterie peut effectuer cette modification.",
	},
	"bound_rule": {
		"These tickets bear the buyer’s name, and cannot be passed on or exchanged. Their codes come by email 24 hours " +
			"before the event. Bring an ID, and enter together.",
		"Diese Tickets lauten auf die bestellende Person und lassen sich weder weitergeben noch umtauschen. Die Codes " +
			"kommen 24 Stunden vor Beginn per E-Mail. Bringen Sie einen Ausweis mit und kommen Sie gemeinsam zum Einlass.",
		"Ces billets sont au nom de la personne qui les achète et ne peuvent être ni transmis ni échangés. Leurs codes " +
			"arrivent par e-mail 24 heures avant le début. Munissez-vous d’une pièce d’identité et entrez ensemble.",
	},
	"bound_early": {
		"The code appears here 24 hours before the event.",
		"Der Code erscheint hier 24 Stunden vor Beginn.",
		"Le code apparaîtra ici 24 heures avant le début.",
	},
	"bound_paper": {
		"Tickets in the buyer’s name need an ID, and cannot be passed on. Your order: %s",
		"Personalisierte Tickets gelten nur mit Ausweis und sind nicht übertragbar. Ihre Bestellung: %s",
		"Les billets nominatifs exigent une pièce d’identité et sont incessibles. Votre commande : %s",
	},
	"bound_return": {
		"While enough people are on the waiting list, you can return tickets here and get your money back.",
		"Solange genug Personen auf der Warteliste stehen, können Sie Tickets hier gegen Erstattung zurückgeben.",
		"Tant que la liste d’attente est assez longue, vous pouvez annuler vos billets ici et obtenir un remboursement.",
	},
	"note_short_line": {
		"The waiting list cannot take these tickets now. Return fewer, or try again later.",
		"Die Warteliste kann diese Tickets zurzeit nicht übernehmen. Geben Sie weniger zurück oder versuchen Sie es später.",
		"La liste d’attente ne peut pas reprendre ces billets pour le moment. Annulez-en moins ou réessayez plus tard.",
	},
}
