package i18n

// cartTexts are for the cart, and for the page with the tickets.
var cartTexts = table{
	"cart_extras": {"Add to your visit", "Für Ihren Besuch", "Pour votre visite"},
	"cart_buyer": {
		"Where shall we send your tickets?", "Wohin dürfen wir Ihre Tickets schicken?", "Où envoyer vos billets ?",
	},
	"cart_sum":    {"What you pay", "Das bezahlen Sie", "Montant à payer"},
	"cart_place":  {"1 ticket", "1 Platz", "1 place"},
	"cart_places": {"%d tickets", "%d Plätze", "%d places"},
	"one_less":    {"One less: %s", "Eins weniger: %s", "Un de moins : %s"},
	"remove_one":  {"Remove one", "Einen entfernen", "En retirer une"},
	"one_more":    {"One more: %s", "Eins mehr: %s", "Un de plus : %s"},
	"cart_title":  {"Cart", "Warenkorb", "Panier"},
	"cart_type":   {"Ticket", "Ticket", "Tarif"},
	"cart_update": {"Update prices", "Preise aktualisieren", "Actualiser les prix"},
	"cart_unpaid": {
		"We have not received your payment yet. You can still change everything.",
		"Ihre Zahlung ist noch nicht eingegangen. Sie können noch alles ändern.",
		"Nous n’avons pas encore reçu votre paiement. Vous pouvez encore tout modifier.",
	},
	"cart_change": {"Change the order", "Bestellung ändern", "Modifier la commande"},
	"note_new_total": {
		"The total has changed. Please check it before you pay.",
		"Der Gesamtbetrag hat sich geändert. Bitte prüfen Sie ihn, bevor Sie bezahlen.",
		"Le total a changé. Veuillez le vérifier avant de payer.",
	},
	"note_not_changed": {
		"We could not make this change. It may leave a single seat empty, or this ticket may no longer be available.",
		"Diese Änderung ist nicht möglich. Vielleicht bliebe ein einzelner Platz frei, oder das Ticket ist nicht mehr " +
			"erhältlich.",
		"Cette modification est impossible. Elle laisserait peut-être une place isolée, ou ce tarif n’est plus disponible.",
	},
	"had_places": {"You had chosen:", "Sie hatten gewählt:", "Vous aviez choisi :"},
	"take_again": {"Reserve these tickets again", "Diese Plätze erneut reservieren", "Réserver à nouveau ces places"},
	"why_left":   {"You gave these tickets back.", "Sie haben diese Plätze freigegeben.", "Vous avez libéré ces places."},
	"why_hold_expired": {
		"Your reservation has expired.", "Ihre Reservierung ist abgelaufen.", "Votre réservation a expiré.",
	},

	"instead_of": {"Instead of %s.", "Anstelle von %s.", "En échange de : %s."},
	"instead_back": {
		"Your old tickets are worth %s. You pay only the difference, or get it back.",
		"Ihre bisherigen Tickets sind %s wert. Sie zahlen nur die Differenz oder erhalten sie zurück.",
		"Vos anciens billets valent %s. Vous ne payez que la différence, ou nous vous la remboursons.",
	},
	"instead_sum": {
		"You pay %s now, and get %s back for your old tickets.",
		"Sie bezahlen jetzt %s und erhalten für Ihre bisherigen Plätze %s zurück.",
		"Vous payez %s maintenant, et nous vous remboursons %s pour vos anciennes places.",
	},
	"exchange_date": {"Choose another date", "Anderen Termin wählen", "Choisir une autre date"},

	"note_already_inside": {
		"A ticket that has been scanned at the entrance cannot be returned.",
		"Ein Ticket, das am Einlass bereits gescannt wurde, kann nicht zurückgegeben werden.",
		"Un billet déjà contrôlé à l’entrée ne peut pas être annulé.",
	},
	"return_ask":      {"Return this ticket?", "Dieses Ticket zurückgeben?", "Annuler ce billet ?"},
	"return_ask_many": {"Return these %d tickets?", "Diese %d Tickets zurückgeben?", "Annuler ces %d billets ?"},
	"return_money_gift": {
		"You get %s back: first what you paid in money, and then the rest on your gift card.",
		"Sie erhalten %s zurück: zuerst, was Sie mit Geld bezahlt haben, dann den Rest auf Ihren Gutschein.",
		"Nous vous remboursons %s : d’abord ce que vous avez payé en argent, puis le reste sur votre carte cadeau.",
	},
	"return_money": {
		"You get %s back, the same way you paid.",
		"Sie erhalten %s auf demselben Weg zurück, auf dem Sie bezahlt haben.",
		"Nous vous remboursons %s par le même moyen de paiement.",
	},
	"return_no_money": {"No money goes back.", "Es wird kein Geld erstattet.", "Aucun montant ne sera remboursé."},
	"return_final": {
		"The codes stop working and the tickets go on sale at once, so this cannot be undone.",
		"Die Codes werden ungültig und die Plätze sofort wieder verkauft. Das lässt sich nicht rückgängig machen.",
		"Les codes ne seront plus valables et les places seront aussitôt remises en vente. Cette action est définitive.",
	},
	"return_sure": {"Return and get %s back", "Zurückgeben und %s erhalten", "Annuler et recevoir %s"},
	"return_keep": {"Keep my tickets", "Tickets behalten", "Garder mes billets"},
	"pass_money": {
		"No money moves: please settle the price between you.",
		"Es fliesst kein Geld: Den Preis regeln Sie bitte unter sich.",
		"Aucun paiement n’a lieu : vous vous arrangez entre vous pour le prix.",
	},
	"pass_message": {"Tickets for %s", "Tickets für %s", "Des billets pour %s"},
	"to_order":     {"Back to the order", "Zurück zur Bestellung", "Retour à la commande"},

	"see_you":        {"See you on %s", "Bis %s", "Rendez-vous le %s"},
	"sent_to":        {"We send our emails to %s.", "Wir schreiben Ihnen an %s.", "Nous vous écrivons à %s."},
	"address_change": {"Correct the address", "Adresse korrigieren", "Corriger l’adresse"},
	"address_send": {
		"Send the tickets to this address", "Tickets an diese Adresse schicken", "Envoyer les billets à cette adresse",
	},
	"address_ends": {
		"You get a new link and new codes. The old ones stop working, also on paper, in a wallet or on a gift card.",
		"Sie erhalten einen neuen Link und neue Codes. Die alten gelten nicht mehr, auch nicht auf Papier, im Wallet " +
			"oder auf einem Gutschein.",
		"Vous recevrez un nouveau lien et de nouveaux codes. Les anciens ne seront plus valables, même sur papier, " +
			"dans un wallet ou sur une carte cadeau.",
	},
	"note_corrected": {
		"We have sent the tickets to your new address.",
		"Wir haben die Tickets an Ihre neue Adresse geschickt.",
		"Nous avons envoyé les billets à votre nouvelle adresse.",
	},
	"exchange_from_order": {
		"To exchange your tickets, open their order and begin again there.",
		"Um Ihre Tickets umzutauschen, öffnen Sie deren Bestellung und beginnen Sie dort noch einmal.",
		"Pour échanger vos billets, ouvrez leur commande et recommencez à partir de celle-ci.",
	},
	"note_link_mailed": {
		"We have sent a new link to your new address. Please continue from that email.",
		"Wir haben einen neuen Link an Ihre neue Adresse geschickt. Bitte fahren Sie mit dieser E-Mail fort.",
		"Nous avons envoyé un nouveau lien à votre nouvelle adresse. Veuillez continuer à partir de cet e-mail.",
	},
	"note_corrected_often": {
		"This address has been changed too many times. Please contact the box office.",
		"Diese Adresse wurde schon zu oft geändert. Bitte wenden Sie sich an die Kasse.",
		"Cette adresse a été modifiée trop souvent. Veuillez vous adresser à la billetterie.",
	},
	"about_paid": {"Payment", "Zahlung", "Paiement"},

	"orders_here":   {"Bought on this device", "Auf diesem Gerät gekauft", "Achetés sur cet appareil"},
	"orders_others": {"Other orders", "Weitere Bestellungen", "Autres commandes"},
	"orders_forget": {"Forget them on this device", "Auf diesem Gerät vergessen", "Les oublier sur cet appareil"},
	"one_ticket":    {"1 ticket", "1 Ticket", "1 billet"},
	"many_tickets":  {"%d tickets", "%d Tickets", "%d billets"},

	"plans_title": {"If your plans change", "Wenn etwas dazwischenkommt", "En cas d’imprévu"},
	"order_title": {"Your order", "Ihre Bestellung", "Votre commande"},
}
