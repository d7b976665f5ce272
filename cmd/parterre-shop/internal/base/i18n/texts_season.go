package i18n

// seasonTexts are for seasons, things to take home, and passes in a phone's wallet.
var seasonTexts = table{
	"type_season":   {"Season ticket", "Saisonkarte", "Abonnement"},
	"season_events": {"%d events", "%d Veranstaltungen", "%d événements"},
	"season_text": {
		"The same seat at each of these events:",
		"Derselbe Platz bei jeder dieser Veranstaltungen:",
		"La même place pour chacun de ces événements :",
	},
	"season_map": {
		"The map shows the seats that are available for all of these events.",
		"Der Saalplan zeigt die Plätze, die bei allen Veranstaltungen frei sind.",
		"Le plan indique les places disponibles pour tous ces événements.",
	},
	"season_reserve": {"Reserve for the season", "Für die Saison reservieren", "Réserver pour la saison"},
	"season_return": {
		"A season ticket can only be returned as a whole, and only if you have not passed on any of its tickets.",
		"Eine Saisonkarte kann nur als Ganzes zurückgegeben werden, und nur, wenn Sie keines der Tickets " +
			"weitergegeben haben.",
		"Un abonnement ne peut être annulé qu’en entier, et seulement si vous n’avez transmis aucun de ses billets.",
	},
	"season_alone": {
		"can be returned on its own",
		"kann einzeln zurückgegeben werden",
		"peut être annulé séparément",
	},
	"season_whole": {"with all other dates", "mit allen anderen Terminen", "avec toutes les autres dates"},
	"season_pass": {
		"You will then no longer be able to return this season ticket.",
		"Danach können Sie diese Saisonkarte nicht mehr zurückgeben.",
		"Vous ne pourrez alors plus annuler cet abonnement.",
	},
	"why_season_room": {
		"Season tickets are unavailable while one of the events has a waiting room. You can still buy tickets for " +
			"individual events.",
		"Solange eine der Veranstaltungen einen Warteraum hat, sind keine Saisonkarten erhältlich. Einzeltickets " +
			"können Sie weiterhin kaufen.",
		"Les abonnements ne sont pas disponibles tant qu’un des événements a une salle d’attente. Vous pouvez " +
			"toujours acheter des billets à l’unité.",
	},
	"renew_title": {
		"Keep your seats for next season",
		"Ihre Plätze für die nächste Saison",
		"Gardez vos places la saison prochaine",
	},
	"renew_until": {
		"Your seats are reserved until %s.",
		"Ihre Plätze sind bis %s reserviert.",
		"Vos places sont réservées jusqu’au %s.",
	},
	"renew": {"Renew", "Saisonkarte verlängern", "Renouveler l’abonnement"},
	"season_only": {
		"This event is only available with a season ticket.",
		"Diese Veranstaltung gibt es nur mit einer Saisonkarte.",
		"Cet événement n’est accessible qu’avec un abonnement.",
	},

	"what": {"Item", "Artikel", "Article"},
	"pick_up": {
		"Show this code at the collection point.",
		"Zeigen Sie diesen Code bei der Abholung.",
		"Présentez ce code au point de retrait.",
	},
	"note_too_few": {
		"Sorry, there are not that many left.",
		"So viele sind leider nicht mehr verfügbar.",
		"Cette quantité n’est malheureusement plus disponible.",
	},

	"wallet_apple":  {"Add to Apple Wallet", "Zu Apple Wallet hinzufügen", "Ajouter à Apple Wallet"},
	"wallet_google": {"Add to Google Wallet", "Zu Google Wallet hinzufügen", "Ajouter à Google Wallet"},
}
