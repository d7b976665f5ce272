package i18n

// answerTexts are for the questions that buyers are asked after paying.
var answerTexts = table{
	"answers_title": {"A few more details", "Noch ein paar Angaben", "Encore quelques précisions"},
	"answers_why": {
		"Your booking is confirmed. Each ticket’s code appears as soon as its details are complete. You can save some now " +
			"and the rest later.",
		"Ihre Plätze sind Ihnen sicher. Der Code eines Tickets erscheint, sobald seine Angaben vollständig sind. Sie " +
			"können einen Teil jetzt speichern und den Rest später.",
		"Vos places vous sont acquises. Le code d’un billet apparaît dès que ses informations sont complètes. Vous " +
			"pouvez en enregistrer une partie maintenant et le reste plus tard.",
	},
	"answers_please": {
		"Your answers help us to prepare your visit.",
		"Mit Ihren Antworten können wir Ihren Besuch besser vorbereiten.",
		"Vos réponses nous aident à préparer votre venue.",
	},
	"answers_order":    {"For the whole order: %s", "Für die ganze Bestellung: %s", "Pour toute la commande : %s"},
	"answers_name":     {"Name on the ticket", "Name auf dem Ticket", "Nom sur le billet"},
	"answers_yes":      {"Yes", "Ja", "Oui"},
	"answers_no":       {"No", "Nein", "Non"},
	"answers_choose":   {"Please choose", "Bitte wählen", "Veuillez choisir"},
	"answers_optional": {"(optional)", "(freiwillig)", "(facultatif)"},
	"answers_save":     {"Save the details", "Angaben speichern", "Enregistrer"},
	"answers_change":   {"Names and answers", "Namen und Antworten", "Noms et réponses"},
	"note_answered": {
		"Your details are saved.", "Ihre Angaben sind gespeichert.", "Vos informations sont enregistrées.",
	},
	"answers_first": {
		"Complete the details to see the code",
		"Angaben ergänzen, um den Code zu sehen",
		"Complétez les informations pour voir le code",
	},
	"answers_refused": {
		"We can give you the code only with a yes. If you cannot agree, please contact the box office.",
		"Den Code erhalten Sie nur mit einem Ja. Wenn Sie nicht zustimmen können, wenden Sie sich bitte an die Kasse.",
		"Le code n’est délivré qu’avec votre accord. Si vous ne pouvez pas le donner, veuillez contacter la billetterie.",
	},
	"answers_paste": {"Paste a list of names", "Namensliste einfügen", "Coller une liste de noms"},
	"answers_paste_how": {
		"Up to %d names, one on each line, in the order of the seats",
		"Bis zu %d Namen, einer pro Zeile, in der Reihenfolge der Plätze",
		"Jusqu’à %d noms, un par ligne, dans l’ordre des places",
	},
	"answers_understood": {
		"Names read from the list: %d. They are not saved yet. Please check them below, and then save.",
		"Aus der Liste gelesene Namen: %d. Sie sind noch nicht gespeichert. Bitte unten prüfen und dann speichern.",
		"Noms lus dans la liste : %d. Ils ne sont pas encore enregistrés. Veuillez les vérifier, puis enregistrer.",
	},
	"answers_left_out": {"Left out: %s", "Nicht übernommen: %s", "Non repris : %s"},
	"answers_title_or_name": {
		"Is “%s” a name? If not, please delete that line. If it is, write “Name” in a line above it.",
		"Ist „%s“ ein Name? Wenn nicht, löschen Sie bitte die Zeile. Wenn ja, schreiben Sie „Name“ in eine Zeile darüber.",
		"« %s » est-il un nom ? Si non, supprimez cette ligne. Si oui, écrivez « Nom » sur une ligne au-dessus.",
	},
	"answers_one_or_many": {
		"“%s” could be one name or several. Please write each name on its own line, without commas.",
		"„%s“ kann ein Name sein oder mehrere. Bitte schreiben Sie jeden Namen ohne Komma in eine eigene Zeile.",
		"« %s » peut être un nom ou plusieurs. Veuillez écrire chaque nom sur sa propre ligne, sans virgule.",
	},
	"answers_columns": {
		"We cannot tell which parts of “%s” belong to the name. Please paste only first names and surnames.",
		"Es ist unklar, welche Teile von „%s“ zum Namen gehören. Bitte fügen Sie nur Vor- und Nachnamen ein.",
		"Impossible de savoir quelles parties de « %s » forment le nom. Veuillez ne coller que les prénoms et les noms.",
	},
	"answers_gap": {
		"Entry %d of the list is no name. Please write a name there, or use the fields below.",
		"Eintrag %d der Liste ist kein Name. Bitte schreiben Sie dort einen Namen, oder nutzen Sie die Felder unten.",
		"L’entrée %d de la liste n’est pas un nom. Veuillez y écrire un nom, ou utiliser les champs ci-dessous.",
	},
	"answers_long_list": {
		"This list is too long for %d tickets. Please paste only the names.",
		"Diese Liste ist zu lang für %d Tickets. Bitte fügen Sie nur die Namen ein.",
		"Cette liste est trop longue pour %d billets. Veuillez ne coller que les noms.",
	},
	"answers_count": {
		"Names in this list: %d. Tickets without a name: %d. Please check the list.",
		"Namen in dieser Liste: %d. Tickets ohne Namen: %d. Bitte prüfen Sie die Liste.",
		"Noms dans cette liste : %d. Billets sans nom : %d. Veuillez vérifier la liste.",
	},
	"answers_line": {"Name %d: %s", "Name %d: %s", "Nom %d : %s"},
	"answers_too_long": {
		"Please use at most %d characters.",
		"Bitte verwenden Sie höchstens %d Zeichen.",
		"Veuillez ne pas dépasser %d caractères.",
	},
	"answers_needed": {
		"This is required. You can change it, but not leave it empty.",
		"Diese Angabe ist nötig. Sie können sie ändern, aber nicht leer lassen.",
		"Cette information est obligatoire. Vous pouvez la modifier, mais pas l’effacer.",
	},
	"answers_not_offered": {
		"This is no longer on the list. Please choose again.",
		"Das steht nicht mehr zur Wahl. Bitte wählen Sie neu.",
		"Ce choix n’est plus proposé. Veuillez choisir à nouveau.",
	},

	"mail_answers": {
		"One more step to your tickets: %s",
		"Noch ein Schritt bis zu Ihren Tickets: %s",
		"Encore une étape avant vos billets : %s",
	},
	"mail_answers_text": {
		"Your booking is confirmed. We will send the tickets as soon as we have these details:",
		"Ihre Plätze sind Ihnen sicher. Wir schicken die Tickets, sobald wir diese Angaben haben:",
		"Vos places vous sont acquises. Nous enverrons les billets dès que nous aurons ces informations :",
	},
	"mail_answers_button": {"Complete the details", "Angaben ergänzen", "Compléter les informations"},
}
