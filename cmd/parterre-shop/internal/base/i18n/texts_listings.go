package i18n

// listingTexts are for the other events that an event's page names.
var listingTexts = table{
	"also_title": {"Others also booked", "Andere buchten auch", "D’autres ont aussi réservé"},
	"also_text": {
		"At least %d people booked both events. This is based on orders only.",
		"Mindestens %d Personen haben beide Veranstaltungen gebucht. Dafür werten wir nur Bestellungen aus.",
		"Au moins %d personnes ont réservé les deux événements. Seules les commandes sont prises en compte.",
	},
}
