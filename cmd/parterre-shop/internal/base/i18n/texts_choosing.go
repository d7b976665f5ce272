package i18n

// choosingTexts are for prices and for what is left, in the list of events and on an event's page.
var choosingTexts = table{
	"per_order": {"+ %s per order", "+ %s pro Bestellung", "+ %s par commande"},
	"in_carts": {
		"All remaining tickets are reserved",
		"Alle übrigen Plätze sind reserviert",
		"Toutes les places restantes sont réservées",
	},
	"in_carts_text": {
		"Tickets that are not paid for go back on sale in a few minutes. Please check again shortly.",
		"Plätze, die nicht bezahlt werden, sind in wenigen Minuten wieder frei. Schauen Sie gleich noch einmal vorbei.",
		"Les places non payées seront remises en vente dans quelques minutes. N’hésitez pas à revenir.",
	},
	"none_on_sale": {
		"No tickets are on sale at the moment",
		"Zurzeit sind keine Plätze im Verkauf",
		"Aucune place n’est en vente pour le moment",
	},
	"rest_opens": {
		"More tickets go on sale on %s.",
		"Weitere Plätze gibt es ab %s.",
		"D’autres places seront mises en vente le %s.",
	},
	"wheelchair": {
		"One wheelchair space, the others next to it",
		"Ein Rollstuhlplatz, die übrigen Plätze daneben",
		"Une place fauteuil roulant, les autres à côté",
	},
	"why_no_wheelchair": {
		"No wheelchair space is free for a party of this size. Please try fewer seats, or ask the box office.",
		"Für diese Personenzahl ist kein Rollstuhlplatz frei. Bitte wählen Sie weniger Plätze oder fragen Sie an der " +
			"Kasse.",
		"Aucune place fauteuil roulant n’est libre pour ce nombre de personnes. Demandez moins de places ou " +
			"contactez la billetterie.",
	},
}
