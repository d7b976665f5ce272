package i18n

// letterTexts are for letters to many people, and for members: packages newsletter and membership.
var letterTexts = table{
	"letters_title": {"Newsletter", "Newsletter", "Lettre d’information"},
	"letters_ask": {
		"Email me about other events",
		"Ich möchte per E-Mail über weitere Veranstaltungen informiert werden",
		"Je souhaite recevoir des e-mails sur d’autres événements",
	},
	"letters_question": {
		"Would you like to hear about our other events? Please confirm on this page:",
		"Möchten Sie über unsere weiteren Veranstaltungen informiert werden? Bitte bestätigen Sie das auf dieser " +
			"Seite:",
		"Souhaitez-vous recevoir des informations sur nos autres événements ? Confirmez sur cette page :",
	},
	"letters_on": {
		"You are subscribed to emails about our events.",
		"Sie erhalten E-Mails zu unseren Veranstaltungen.",
		"Vous recevez nos e-mails sur nos événements.",
	},
	"letters_none": {
		"You are not subscribed to emails about our events.",
		"Sie erhalten keine E-Mails zu unseren Veranstaltungen.",
		"Vous ne recevez pas nos e-mails sur nos événements.",
	},
	"letters_may": {
		"May we email you about our events?",
		"Dürfen wir Sie per E-Mail über unsere Veranstaltungen informieren?",
		"Pouvons-nous vous informer de nos événements par e-mail ?",
	},
	"letters_no": {"No, thanks", "Nein, danke", "Non, merci"},

	"guest_mail": {"Your invitation: %s", "Ihre Einladung: %s", "Votre invitation : %s"},
	"guest_mail_text": {
		"You are invited to the ticket sale for %s. An invitation does not guarantee tickets.",
		"Sie sind zum Ticketverkauf für %s eingeladen. Die Einladung garantiert keine Tickets.",
		"Nous vous invitons à la vente des billets pour %s. L’invitation ne garantit pas de billets.",
	},
	"guest_mail_opens": {
		"Please be in the waiting room by %s.",
		"Bitte kommen Sie bis %s in den Warteraum.",
		"Veuillez rejoindre la salle d’attente avant le %s.",
	},
	"guest_mail_link": {
		"This link gives you one place in line. Keep it to yourself:",
		"Mit diesem Link erhalten Sie einen Platz in der Schlange. Geben Sie ihn nicht weiter:",
		"Ce lien vous donne une place dans la file. Ne le partagez pas :",
	},

	"type_member": {"Member", "Mitglied", "Membre"},
	"members_only": {
		"This event is for members only. Please open the link in your membership email.",
		"Tickets für diese Veranstaltung gibt es nur für Mitglieder. Bitte öffnen Sie den Link in der E-Mail zu " +
			"Ihrer Mitgliedschaft.",
		"Cet événement est réservé aux membres. Veuillez ouvrir le lien figurant dans votre e-mail d’adhésion.",
	},
	"note_member": {
		"You can now see the prices and seats for members.",
		"Sie sehen jetzt die Preise und Plätze für Mitglieder.",
		"Vous avez maintenant accès aux tarifs et aux places réservés aux membres.",
	},
	"note_no_member": {
		"This membership has ended, or the link is incomplete.",
		"Diese Mitgliedschaft ist abgelaufen, oder der Link ist unvollständig.",
		"Cette adhésion a expiré, ou le lien est incomplet.",
	},
	"member_mail": {"Your membership", "Ihre Mitgliedschaft", "Votre adhésion"},
	"member_mail_text": {
		"Your membership runs from %s until %s.",
		"Ihre Mitgliedschaft gilt von %s bis %s.",
		"Votre adhésion est valable du %s au %s.",
	},
	"member_mail_link": {
		"To see the prices and seats for members, open this link on each device you use to buy tickets:",
		"Öffnen Sie diesen Link auf jedem Gerät, mit dem Sie Tickets kaufen. So sehen Sie die Preise und Plätze " +
			"für Mitglieder:",
		"Pour accéder aux tarifs et aux places réservés aux membres, ouvrez ce lien sur chaque appareil que vous " +
			"utilisez pour acheter des billets :",
	},
}
