package i18n

import "strings"

// text is one text in each language.
type text struct{ en, de, fr string }

// table has texts by their keys.
type table map[string]text

var all = program()

// frenchSpaces keep a line from breaking between a word and its punctuation.
var frenchSpaces = strings.NewReplacer(" :", "\u00a0:", " ?", "\u00a0?", " !", "\u00a0!")

// tables have the built-in texts. Related texts may have a file of their own.
var tables = []table{
	pageTexts, newsTexts, houseTexts, seasonTexts, officeTexts, letterTexts, listingTexts, moneyTexts, choosingTexts,
	peopleTexts, lotTexts, entryTexts,
	showTexts, addressTexts, orderTexts, mailTexts, answerTexts, codeTexts, giftTexts, waitingTexts, invoiceTexts,
	frameTexts, cartTexts, lineTexts, exchangeTexts, programmeTexts, toutTexts,
}

// program returns the built-in texts.
func program() Texts {
	texts := Texts{"en": {}, "de": {}, "fr": {}}
	for _, part := range tables {
		for key, t := range part {
			texts["en"][key], texts["de"][key], texts["fr"][key] = t.en, t.de, frenchSpaces.Replace(t.fr)
		}
	}
	return texts
}

// pageTexts are for the path from the events to the tickets, and for the mails with them.
var pageTexts = table{
	"days":        {"Sun Mon Tue Wed Thu Fri Sat", "So Mo Di Mi Do Fr Sa", "dim. lun. mar. mer. jeu. ven. sam."},
	"date":        {"%s %d %s %d", "%s, %d. %s %d", "%s %d %s %d"},
	"point":       {".", ".", ","},
	"first":       {"1", "1", "1er"}, // of a month
	"at":          {"%s at %s", "%s, %s Uhr", "%s à %s"},
	"time_on_day": {"%[1]s on %[2]s", "%[2]s, %[1]s", "%[1]s le %[2]s"},
	"weekdays": {
		"Sunday Monday Tuesday Wednesday Thursday Friday Saturday",
		"Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag",
		"dimanche lundi mardi mercredi jeudi vendredi samedi",
	},
	"months": {
		"January February March April May June July August September October November December",
		"Januar Februar März April Mai Juni Juli August September Oktober November Dezember",
		"janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
	},

	"events": {"Events", "Veranstaltungen", "Événements"},
	"no_events": {
		"Nothing is on sale at the moment.",
		"Zurzeit sind keine Veranstaltungen im Verkauf.",
		"Aucun événement n’est en vente pour le moment.",
	},
	"my_tickets": {"My tickets", "Meine Tickets", "Mes billets"},
	"language":   {"Language", "Sprache", "Langue"},
	"best_title": {"Best available seats", "Beste verfügbare Plätze", "Meilleures places disponibles"},
	"how_many":   {"How many?", "Wie viele?", "Combien ?"},
	"where":      {"Where?", "Wo?", "Où ?"},
	"anywhere":   {"Best available", "Beste verfügbare Plätze", "Meilleur emplacement disponible"},
	"standing":   {"%s, standing", "%s, Stehplatz", "%s, debout"},
	"best":       {"Find seats", "Plätze finden", "Trouver des places"},
	"not_on_sale": {
		"Tickets are not on sale at the moment.",
		"Zurzeit sind keine Tickets im Verkauf.",
		"La vente n’est pas ouverte pour le moment.",
	},
	"sale_opens": {"Tickets go on sale on %s.", "Der Verkauf beginnt am %s.", "La vente ouvre le %s."},
	"over": {
		"Sales have closed because the event has started.",
		"Der Verkauf ist beendet, da die Veranstaltung bereits begonnen hat.",
		"La vente est terminée : l’événement a commencé.",
	},
	"from": {"from %s", "ab %s", "dès %s"},
	"your_cart": {
		"You have tickets in your cart.", "Sie haben Tickets im Warenkorb.", "Vous avez des billets dans votre panier.",
	},
	"to_cart": {"View cart", "Zum Warenkorb", "Voir le panier"},

	"cart":  {"Your cart", "Ihr Warenkorb", "Votre panier"},
	"fees":  {"Fees", "Gebühren", "Frais"},
	"total": {"Total", "Gesamtbetrag", "Total"},
	"until": {"Reserved for you until %s", "Für Sie reserviert bis %s Uhr", "Places réservées jusqu’à %s"},
	"name":  {"Name", "Name", "Nom"},
	"mail":  {"Email", "E-Mail", "E-mail"},
	"mail_why": {
		"We’ll send your tickets to this address.",
		"An diese Adresse schicken wir Ihre Tickets.",
		"Nous enverrons vos billets à cette adresse.",
	},
	"pay":          {"Pay %s", "%s bezahlen", "Payer %s"},
	"confirm_free": {"Get tickets", "Kostenlos bestellen", "Obtenir les billets"},
	"leave":        {"Choose other seats", "Andere Plätze wählen", "Choisir d’autres places"},
	"add":          {"Add", "Hinzufügen", "Ajouter"},
	"remove":       {"Remove", "Entfernen", "Retirer"},
	"wait_title":   {"One moment", "Einen Moment bitte", "Un instant"},
	"wait": {
		"This page will update automatically.",
		"Sie werden gleich automatisch weitergeleitet.",
		"Cette page va s’actualiser automatiquement.",
	},
	"line_title": {
		"You are in line for the payment page", "Sie sind in der Warteschlange für die Zahlung",
		"Vous êtes dans la file d’attente pour le paiement",
	},
	"pay_title": {"Waiting for your payment", "Wir warten auf Ihre Zahlung", "En attente de votre paiement"},
	"pay_text": {
		"Your reservation lasts until %s.",
		"Ihre Plätze sind bis %s Uhr reserviert.",
		"Vos places sont réservées jusqu’à %s.",
	},
	"pay_again": {"Continue to payment", "Weiter zur Zahlung", "Passer au paiement"},

	"tickets": {"Your tickets", "Ihre Tickets", "Vos billets"},
	"seat":    {"Seat", "Platz", "Place"},
	"show": {
		"Show this code at the entrance.",
		"Zeigen Sie diesen Code am Eingang.",
		"Présentez ce code à l’entrée.",
	},
	"pdf":        {"Print (PDF)", "Drucken (PDF)", "Imprimer (PDF)"},
	"calendar":   {"Add to calendar", "Zum Kalender hinzufügen", "Ajouter au calendrier"},
	"past_title": {"Past events", "Vergangene Veranstaltungen", "Spectacles passés"},
	"all_returned": {
		"This order no longer has any valid tickets.",
		"Diese Bestellung enthält keine gültigen Tickets mehr.",
		"Cette commande ne contient plus de billet valable.",
	},
	"refunded": {
		"We are refunding %s to your original payment method.",
		"Wir erstatten Ihnen %s auf Ihr ursprüngliches Zahlungsmittel.",
		"Nous vous remboursons %s sur votre moyen de paiement d’origine.",
	},
	"offline": {
		"This page also works offline.",
		"Diese Seite funktioniert auch ohne Internetverbindung.",
		"Cette page est aussi accessible hors connexion.",
	},
	"return_title": {"Return tickets", "Tickets zurückgeben", "Annuler des billets"},
	"return":       {"Return for a refund", "Zurückgeben und Geld erhalten", "Annuler et obtenir le remboursement"},
	"return_until": {
		"You can return tickets until %s.",
		"Die Rückgabe ist bis %s möglich.",
		"L’annulation est possible jusqu’au %s.",
	},
	"return_by":      {"until %s", "bis %s", "jusqu’au %s"},
	"exchange_title": {"Exchange tickets", "Tickets umtauschen", "Échanger des billets"},
	"exchange":       {"Choose other seats", "Andere Plätze wählen", "Choisir d’autres places"},
	"exchange_text": {
		"Choose new seats, and pay only the difference. If they cost less, you get the rest back. You keep any " +
			"extras, such as parking, and their date does not change.",
		"Wählen Sie neue Plätze und zahlen Sie nur die Differenz. Kosten sie weniger, erhalten Sie den Rest zurück. " +
			"Extras wie einen Parkplatz behalten Sie; deren Datum ändert sich nicht.",
		"Choisissez de nouvelles places et ne payez que la différence. Si elles coûtent moins, nous vous remboursons " +
			"le reste. Vous gardez vos suppléments, comme le parking, dont la date ne change pas.",
	},
	"pass_title": {"Pass tickets on", "Tickets weitergeben", "Transmettre des billets"},
	"pass":       {"Create a link", "Link erstellen", "Créer un lien"},
	"pass_text": {
		"The first person to accept the tickets through the link gets them. Your own codes then stop working.",
		"Wer die Tickets über den Link zuerst annimmt, erhält sie. Ihre eigenen Codes werden dann ungültig.",
		"La première personne qui accepte les billets avec ce lien les reçoit. Vos codes ne sont alors plus valables.",
	},
	"pass_used": {
		"Tickets that have been used cannot be passed on.",
		"Bereits eingelöste Tickets können nicht weitergegeben werden.",
		"Les billets déjà utilisés ne peuvent pas être transmis.",
	},
	"pass_link": {
		"Send this link to the new owner:",
		"Schicken Sie diesen Link an die Person, die die Tickets erhalten soll:",
		"Envoyez ce lien à la personne qui doit recevoir les billets :",
	},
	"take_title": {"Tickets for you", "Tickets für Sie", "Des billets pour vous"},
	"take_text": {
		"Someone is passing these tickets on to you. Once you accept them, you get new codes and the old ones stop " +
			"working.",
		"Jemand gibt diese Tickets an Sie weiter. Sobald Sie sie annehmen, erhalten Sie neue Codes, und die alten " +
			"werden ungültig.",
		"Quelqu’un vous transmet ces billets. Dès que vous les acceptez, vous recevez de nouveaux codes et les " +
			"anciens ne sont plus valables.",
	},
	"take": {"Accept the tickets", "Tickets annehmen", "Accepter les billets"},
	"gone": {
		"These tickets are no longer available.",
		"Diese Tickets sind nicht mehr verfügbar.",
		"Ces billets ne sont plus disponibles.",
	},

	"failed_title": {"Order not completed", "Bestellung nicht abgeschlossen", "Commande non aboutie"},
	"failed_money": {"You have not been charged.", "Es wurde nichts abgebucht.", "Aucun montant n’a été débité."},
	"failed_refunded": {
		"We are refunding your payment of %s.",
		"Wir erstatten Ihnen Ihre Zahlung von %s.",
		"Nous vous remboursons votre paiement de %s.",
	},
	"again": {"Try again", "Noch einmal versuchen", "Réessayer"},
	"why_seat_unavailable": {
		"Sorry, someone else has just taken these tickets.",
		"Diese Plätze wurden leider gerade vergeben.",
		"Ces places viennent malheureusement d’être prises.",
	},
	"why_not_enough_seats": {
		"Sorry, there are not that many left.",
		"So viele Plätze sind leider nicht mehr frei.",
		"Il ne reste malheureusement plus assez de places.",
	},
	"why_event_over": {
		"It is too late to pay for this performance.",
		"Für diese Vorstellung ist keine Zahlung mehr möglich.",
		"Il est trop tard pour payer cette représentation.",
	},
	"why_not_on_sale": {
		"Tickets are not on sale at the moment.",
		"Zurzeit sind keine Tickets im Verkauf.",
		"La vente n’est pas ouverte pour le moment.",
	},
	"why_gone": {
		"Somebody else was faster and has accepted these tickets, or their owner has returned them.",
		"Jemand anderes war schneller und hat diese Tickets angenommen, oder sie wurden zurückgegeben.",
		"Quelqu’un d’autre a été plus rapide et a accepté ces billets, ou ils ont été rendus.",
	},
	"why_not_paid": {
		"Your reservation expired before we received your payment.",
		"Ihre Reservierung ist abgelaufen, bevor die Zahlung eingegangen ist.",
		"Votre réservation a expiré avant la réception du paiement.",
	},
	"why_payment_lost": {
		"The payment was cancelled.",
		"Die Zahlung wurde abgebrochen.",
		"Le paiement a été annulé.",
	},
	"why_price_changed": {"The price has changed.", "Der Preis hat sich geändert.", "Le prix a changé."},
	"why_not_payable": {
		"This order cannot be paid for online. Please contact the box office.",
		"Diese Bestellung kann nicht online bezahlt werden. Bitte wenden Sie sich an die Kasse.",
		"Cette commande ne peut pas être payée en ligne. Veuillez contacter la billetterie.",
	},
	"why_refused_by_rule": {
		"We cannot accept this order online. Please contact the box office.",
		"Diese Bestellung können wir online nicht annehmen. Bitte wenden Sie sich an die Kasse.",
		"Nous ne pouvons pas accepter cette commande en ligne. Veuillez contacter la billetterie.",
	},
	"why_pass_required": {
		"Please join the waiting room first.",
		"Bitte stellen Sie sich zuerst im Warteraum an.",
		"Veuillez d’abord passer par la salle d’attente.",
	},
	"why_event_cancelled": {
		"This event has been cancelled.",
		"Die Veranstaltung wurde abgesagt.",
		"Cet événement est annulé.",
	},
	"why_would_leave_orphan": {
		"This would leave a single seat empty. Please choose different seats.",
		"Bei dieser Auswahl bliebe ein einzelner Platz frei. Bitte wählen Sie andere Plätze.",
		"Ce choix laisserait une place isolée. Veuillez choisir d’autres places.",
	},
	"why_other":        {"Something went wrong.", "Das hat leider nicht geklappt.", "Une erreur s’est produite."},
	"why_unknown_seat": {"These seats do not exist.", "Diese Plätze gibt es nicht.", "Ces places n’existent pas."},
	"why_invalid": {
		"This selection is not possible. Please check the number of tickets.",
		"Diese Auswahl ist nicht möglich. Bitte prüfen Sie die Anzahl der Plätze.",
		"Ce choix n’est pas possible. Veuillez vérifier le nombre de places.",
	},
	"why_buyer_limit": {
		"That is more than the limit per person.",
		"Damit wäre die Höchstzahl an Plätzen pro Person überschritten.",
		"Cela dépasse le nombre de places autorisé par personne.",
	},
	"why_too_many_holds": {
		"You already have several reservations. Please pay for them first, or try again later.",
		"Sie haben bereits mehrere Reservierungen. Bitte bezahlen Sie diese zuerst oder versuchen Sie es später " +
			"noch einmal.",
		"Vous avez déjà plusieurs réservations. Veuillez d’abord les régler ou réessayer plus tard.",
	},
	"why_already_inside": {
		"A ticket that has been scanned at the entrance cannot be returned.",
		"Ein Ticket, das am Einlass bereits gescannt wurde, kann nicht zurückgegeben werden.",
		"Un billet déjà contrôlé à l’entrée ne peut pas être annulé.",
	},

	"note_name": {"Please enter your name.", "Bitte geben Sie Ihren Namen an.", "Veuillez indiquer votre nom."},
	"note_mail": {
		"Please enter a valid email address, such as name@example.com.",
		"Bitte geben Sie eine gültige E-Mail-Adresse an, zum Beispiel name@example.com.",
		"Veuillez indiquer une adresse e-mail valide, par exemple nom@example.com.",
	},
	"note_passed_on": {
		"These tickets have been passed on too many times. Please contact the box office.",
		"Diese Tickets wurden schon zu oft weitergegeben. Bitte wenden Sie sich an die Kasse.",
		"Ces billets ont été transmis trop souvent. Veuillez vous adresser à la billetterie.",
	},
	"note_none_ticked": {
		"Please select at least one ticket.",
		"Bitte wählen Sie mindestens ein Ticket aus.",
		"Veuillez sélectionner au moins un billet.",
	},
	"note_sign_in": {
		"We could not sign you in, or your account has no confirmed email address. Please try again.",
		"Die Anmeldung ist fehlgeschlagen, oder Ihr Konto hat keine bestätigte E-Mail-Adresse. Bitte versuchen Sie " +
			"es noch einmal.",
		"La connexion a échoué, ou votre compte n’a pas d’adresse e-mail confirmée. Veuillez réessayer.",
	},
	"note_other_tab": {
		"You had already chosen these tickets, perhaps in another tab. Your second selection was not added.",
		"Diese Plätze hatten Sie bereits gewählt, vielleicht in einem anderen Tab. Ihre zweite Auswahl wurde nicht " +
			"übernommen.",
		"Vous aviez déjà choisi ces places, peut-être dans un autre onglet. Votre seconde sélection n’a pas été " +
			"prise en compte.",
	},

	"orders_title": {"My tickets", "Meine Tickets", "Mes billets"},
	"members":      {"Sign in as a member", "Als Mitglied anmelden", "Se connecter en tant que membre"},
	"orders_text": {
		"We’ll email you a link to all your orders.",
		"Wir schicken Ihnen einen Link zu allen Ihren Bestellungen.",
		"Nous vous enverrons un lien vers toutes vos commandes.",
	},
	"orders_send": {"Send the link", "Link schicken", "Envoyer le lien"},
	"orders_sent": {
		"If we have any orders for this address, an email with the link is on its way.",
		"Falls es Bestellungen zu dieser Adresse gibt, erhalten Sie gleich eine E-Mail mit dem Link.",
		"Si des commandes correspondent à cette adresse, vous allez recevoir un e-mail avec le lien.",
	},
	"orders_none": {
		"We found no orders.",
		"Wir haben keine Bestellungen gefunden.",
		"Nous n’avons trouvé aucune commande.",
	},

	"mail_hello":   {"Hello,", "Guten Tag", "Bonjour,"},
	"mail_tickets": {"Your tickets for %s", "Ihre Tickets für %s", "Vos billets pour %s"},
	"mail_changed": {
		"Your order for %s has changed",
		"Ihre Bestellung für %s wurde geändert",
		"Votre commande pour %s a été modifiée",
	},
	"mail_refunded": {
		"We are refunding your payment for %s",
		"Wir erstatten Ihre Zahlung für %s",
		"Nous vous remboursons votre paiement pour %s",
	},
	"mail_orders": {"Your orders", "Ihre Bestellungen", "Vos commandes"},
	"mail_orders_text": {
		"Here is the link to your orders. It is valid for one hour:",
		"Über diesen Link gelangen Sie zu Ihren Bestellungen. Er ist eine Stunde lang gültig:",
		"Voici le lien vers vos commandes. Il est valable une heure :",
	},
	"mail_link": {
		"Show your tickets on your phone, or manage your order:",
		"Hier können Sie Ihre Tickets auf dem Handy anzeigen und Ihre Bestellung verwalten:",
		"Pour afficher vos billets sur votre téléphone ou gérer votre commande :",
	},
	"mail_attached": {
		"Your tickets are also attached, ready to print.",
		"Im Anhang finden Sie die Tickets zum Ausdrucken.",
		"Vos billets sont en pièce jointe, prêts à imprimer.",
	},
	"mail_changed_text": {
		"These are your current tickets:",
		"Das sind Ihre aktuellen Tickets:",
		"Voici vos billets à jour :",
	},
	"mail_none": {
		"You no longer have any tickets in this order.",
		"In dieser Bestellung haben Sie keine Tickets mehr.",
		"Vous n’avez plus de billets dans cette commande.",
	},
	"mail_refunded_text": {
		"Unfortunately, we could not complete your order. We are refunding %s.",
		"Leider konnten wir Ihre Bestellung nicht ausführen. Wir erstatten Ihnen %s.",
		"Nous n’avons malheureusement pas pu finaliser votre commande. Nous vous remboursons %s.",
	},

	"type_adult":   {"Adult", "Erwachsene", "Adulte"},
	"type_child":   {"Child", "Kind", "Enfant"},
	"type_student": {"Student", "Studierende", "Étudiant"},
	"type_senior":  {"Senior", "Senioren", "Senior"},
	"type_guest":   {"Guest", "Gast", "Invité"},
	"error_400": {
		"The form did not arrive in full, and nothing was done. Please go back and send it again.",
		"Das Formular ist nicht vollständig angekommen, und es wurde nichts ausgeführt. Bitte gehen Sie zurück und " +
			"senden Sie es noch einmal.",
		"Le formulaire est arrivé incomplet et rien n’a été fait. Veuillez revenir en arrière et le renvoyer.",
	},
	"error_404": {
		"We could not find this page.",
		"Diese Seite wurde nicht gefunden.",
		"Cette page est introuvable.",
	},
	"link_ended": {
		"If an order’s email address is corrected, a new link comes by email. You can also ask for it here:",
		"Wird die E-Mail-Adresse einer Bestellung korrigiert, kommt ein neuer Link per E-Mail. Hier fordern Sie ihn an:",
		"Si l’adresse e-mail d’une commande est corrigée, un nouveau lien arrive par e-mail. Vous pouvez le demander ici :",
	},
	"error_409": {
		"This order is being updated. Please try again in a moment.",
		"Diese Bestellung wird gerade bearbeitet. Bitte versuchen Sie es gleich noch einmal.",
		"Cette commande est en cours de modification. Veuillez réessayer dans un instant.",
	},
	"error_413": {
		"The form is too large, and nothing was done. Please go back and shorten your entries.",
		"Das Formular ist zu lang, und es wurde nichts ausgeführt. Bitte gehen Sie zurück und kürzen Sie Ihre Angaben.",
		"Le formulaire est trop long et rien n’a été fait. Veuillez revenir en arrière et raccourcir vos réponses.",
	},
	"error_422": {
		"The field “%s” is too long or has characters that are not allowed, and nothing was done. Please go back and " +
			"correct it.",
		"Das Feld „%s“ ist zu lang oder enthält unzulässige Zeichen, und es wurde nichts ausgeführt. Bitte gehen Sie " +
			"zurück und korrigieren Sie es.",
		"Le champ « %s » est trop long ou contient des caractères non admis, et rien n’a été fait. Veuillez revenir en " +
			"arrière et le corriger.",
	},
	"error_503": {
		"Something went wrong. Please try again: nothing will be booked or charged twice.",
		"Das hat leider nicht geklappt. Bitte versuchen Sie es noch einmal: Es wird nichts doppelt gebucht oder " +
			"bezahlt.",
		"Une erreur s’est produite. Veuillez réessayer : rien ne sera réservé ni débité deux fois.",
	},
	"home": {"Back to events", "Zu den Veranstaltungen", "Retour aux événements"},
}
