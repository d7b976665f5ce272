package i18n

// newsTexts are for the notices of package notices.
var newsTexts = table{
	"news_date": {"New date for %s", "Neuer Termin für %s", "Nouvelle date pour %s"},
	"news_date_text": {
		"The date or time has changed. Your tickets remain valid.",
		"Der Termin hat sich geändert. Ihre Tickets bleiben gültig.",
		"La date ou l’heure a changé. Vos billets restent valables.",
	},
	"news_was": {"Previous date: %s", "Bisheriger Termin: %s", "Ancienne date : %s"},
	"news_is":  {"New date: %s", "Neuer Termin: %s", "Nouvelle date : %s"},
	"news_return": {
		"If you cannot come, you can return your tickets for a refund until %s:",
		"Falls Sie nicht kommen können, erstatten wir Ihnen Ihre Tickets. Die Rückgabe ist bis %s möglich:",
		"Si vous ne pouvez pas venir, vous pouvez vous faire rembourser vos billets jusqu’au %s :",
	},
	"news_return_till": {
		"If you cannot come, you can return your tickets at the box office until %s.",
		"Falls Sie nicht kommen können, nehmen wir Ihre Tickets bis %s an der Kasse zurück.",
		"Si vous ne pouvez pas venir, vous pouvez rendre vos billets au guichet jusqu’au %s.",
	},
	"news_postponed": {"%s has been postponed", "%s wird verschoben", "Événement reporté : %s"},
	"news_postponed_text": {
		"The new date has not been set yet. Your tickets remain valid, and we will be in touch.",
		"Der neue Termin steht noch nicht fest. Ihre Tickets bleiben gültig, und wir melden uns wieder bei Ihnen.",
		"La nouvelle date n’est pas encore connue. Vos billets restent valables et nous reviendrons vers vous.",
	},
	"news_hall": {"New venue for %s", "Neuer Veranstaltungsort für %s", "Changement de salle pour %s"},
	"news_hall_text": {
		"The event has moved to a different venue. Please check your tickets:",
		"Die Veranstaltung wurde an einen anderen Ort verlegt. Bitte prüfen Sie Ihre Plätze:",
		"L’événement aura lieu dans une autre salle. Veuillez vérifier vos places :",
	},
	"news_cancelled": {"%s has been cancelled", "%s wurde abgesagt", "Événement annulé : %s"},
	"news_cancelled_text": {
		"We are sorry to tell you that the event has been cancelled.",
		"Die Veranstaltung musste leider abgesagt werden.",
		"Nous avons le regret de vous informer que l’événement est annulé.",
	},
	"news_money": {
		"Once the organiser has cancelled your order, we will refund you to your original payment method and let " +
			"you know. You do not need to do anything.",
		"Sobald der Veranstalter Ihre Bestellung storniert hat, erstatten wir Ihnen den Betrag auf Ihr " +
			"ursprüngliches Zahlungsmittel und benachrichtigen Sie. Sie müssen nichts weiter tun.",
		"Dès que l’organisateur aura annulé votre commande, nous vous rembourserons sur votre moyen de paiement " +
			"d’origine et vous en informerons. Vous n’avez aucune démarche à faire.",
	},
	"news_refund": {
		"We will refund you to your original payment method. You do not need to do anything.",
		"Wir erstatten Ihnen den Betrag auf Ihr ursprüngliches Zahlungsmittel. Sie müssen nichts weiter tun.",
		"Nous vous remboursons sur votre moyen de paiement d’origine. Vous n’avez aucune démarche à faire.",
	},
	"news_resumed":      {"%s is going ahead after all", "%s findet doch statt", "Événement finalement maintenu : %s"},
	"news_resumed_text": {"Your tickets are valid.", "Ihre Tickets sind gültig.", "Vos billets sont valables."},
	"news_reminder":     {"Reminder: %s", "Erinnerung: %s", "Rappel : %s"},
	"news_reminder_text": {
		"We look forward to seeing you. Please have your tickets ready.",
		"Wir freuen uns auf Sie. Bitte halten Sie Ihre Tickets bereit.",
		"Nous avons hâte de vous accueillir. Pensez à préparer vos billets.",
	},
	"news_seats": {
		"Tickets available again: %s",
		"Es gibt wieder Plätze: %s",
		"Des places se sont libérées : %s",
	},
	"news_seats_text": {
		"Be quick: these tickets are not reserved for you, and we have told others too.",
		"Greifen Sie schnell zu: Die Plätze sind nicht für Sie reserviert, und wir haben auch andere benachrichtigt.",
		"Ne tardez pas : ces places ne vous sont pas réservées et d’autres personnes ont aussi été prévenues.",
	},
	"news_turn": {"Nearly your turn: %s", "Bald sind Sie an der Reihe: %s", "C’est bientôt votre tour : %s"},
	"news_turn_text": {
		"Please open the waiting room now so that you do not miss your turn.",
		"Bitte öffnen Sie jetzt den Warteraum, damit Sie Ihren Aufruf nicht verpassen.",
		"Ouvrez la salle d’attente dès maintenant pour ne pas manquer votre tour.",
	},
	"news_confirm": {
		"May we email you about %s?",
		"Dürfen wir Sie zu %s benachrichtigen?",
		"Pouvons-nous vous écrire au sujet de %s ?",
	},
	"news_confirm_text": {
		"Someone asked us to notify this address when tickets become available. If that was you, please confirm on " +
			"the page below. If not, just ignore this email and you will not hear from us again.",
		"Für diese Adresse wurde eine Benachrichtigung angefordert, sobald wieder Plätze frei sind. Wenn Sie das " +
			"waren, bestätigen Sie es bitte über den Link unten. Andernfalls können Sie diese E-Mail ignorieren.",
		"Une alerte a été demandée pour cette adresse au cas où des places se libéreraient. Si la demande vient de " +
			"vous, confirmez-la avec le lien ci-dessous. Sinon, ignorez simplement cet e-mail.",
	},
	"news_doors": {"Doors open: %s", "Einlass: %s", "Ouverture des portes : %s"},
	"news_stop": {
		"Unsubscribe from these emails:",
		"Diese E-Mails abbestellen:",
		"Se désabonner de ces e-mails :",
	},

	"seats_title": {"Sold out", "Ausverkauft", "Complet"},
	"seats_text": {
		"Tickets sometimes become available again. We can let you know if they do.",
		"Manchmal werden wieder Plätze frei. Auf Wunsch benachrichtigen wir Sie dann.",
		"Il arrive que des places se libèrent. Nous pouvons vous prévenir si c’est le cas.",
	},
	"seats_mail": {"Email me", "Per E-Mail benachrichtigen", "Me prévenir par e-mail"},
	"seats_push": {
		"Notify me on this device",
		"Auf diesem Gerät benachrichtigen",
		"Me prévenir sur cet appareil",
	},
	"order_push": {
		"Get updates on this device",
		"Mitteilungen auf diesem Gerät",
		"Notifications sur cet appareil",
	},
	"turn_push": {
		"Notify me when it is nearly my turn",
		"Benachrichtigen, wenn ich bald an der Reihe bin",
		"Me prévenir quand mon tour approche",
	},
	"push_done": {
		"We’ll notify you on this device.",
		"Wir benachrichtigen Sie auf diesem Gerät.",
		"Nous vous préviendrons sur cet appareil.",
	},
	"push_refused": {
		"That did not work. Please allow notifications for this site.",
		"Das hat nicht geklappt. Bitte erlauben Sie Mitteilungen für diese Website.",
		"Cela n’a pas fonctionné. Veuillez autoriser les notifications pour ce site.",
	},
	"note_seats_mail": {
		"We have sent you an email. Please confirm using the link in it.",
		"Wir haben Ihnen eine E-Mail geschickt. Bitte bestätigen Sie über den Link darin.",
		"Nous vous avons envoyé un e-mail. Veuillez confirmer avec le lien qu’il contient.",
	},
	"note_seats_many": {
		"We have had too many requests from your network. Please try again later.",
		"Aus Ihrem Netzwerk kamen zu viele Anfragen. Bitte versuchen Sie es später noch einmal.",
		"Nous avons reçu trop de demandes depuis votre réseau. Veuillez réessayer plus tard.",
	},

	"news_title": {"Ticket alerts", "Benachrichtigung bei freien Plätzen", "Alerte de disponibilité"},
	"news_yes":   {"Yes, email me", "Ja, gerne", "Oui, volontiers"},
	"news_on": {
		"We’ll email you when tickets become available.",
		"Wir benachrichtigen Sie, sobald wieder Plätze frei sind.",
		"Nous vous préviendrons dès que des places se libéreront.",
	},
	"news_off": {"Unsubscribe", "Abbestellen", "Se désabonner"},
	"news_gone": {
		"You are off the list, and will not get any more ticket alerts.",
		"Sie stehen nicht mehr auf der Liste und erhalten keine Benachrichtigungen über freie Plätze mehr.",
		"Vous n’êtes plus sur la liste et ne recevrez plus d’alertes de disponibilité.",
	},
}
