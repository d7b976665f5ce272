package i18n

// entryTexts are the refusals and mails of a ballot's entries.
var entryTexts = table{
	"entry_bad_date": {
		"Please select at least one of these dates.", "Bitte wählen Sie mindestens einen dieser Termine.",
		"Veuillez choisir au moins une de ces dates.",
	},
	"entry_bad_category": {
		"Please choose a price that is offered on your dates.", "Bitte wählen Sie einen Preis, den es an Ihren Terminen gibt.",
		"Veuillez choisir un prix proposé à vos dates.",
	},
	"entry_bad_places": {
		"Please choose a number from the list.", "Bitte wählen Sie eine Anzahl aus der Liste.",
		"Veuillez choisir un nombre dans la liste.",
	},
	"entry_bad_name": {
		"Please enter your name, in at most 200 characters.", "Bitte geben Sie Ihren Namen an, mit höchstens 200 Zeichen.",
		"Veuillez indiquer votre nom, en 200 caractères au plus.",
	},
	"entry_not_open": {
		"The ballot is not open, so entries cannot be made or changed.",
		"Die Verlosung ist nicht geöffnet. Anmeldungen und Änderungen sind nicht möglich.",
		"Les inscriptions au tirage au sort ne sont pas ouvertes et ne peuvent pas être modifiées.",
	},
	"entry_full": {
		"The ballot is full and takes no more entries.", "Die Verlosung ist voll und nimmt keine Anmeldungen mehr an.",
		"Le tirage au sort est complet et n’accepte plus d’inscriptions.",
	},
	"entry_too_many": {
		"Too many entries have come from your connection. Please try again in ten minutes.",
		"Von Ihrem Anschluss kamen zu viele Anmeldungen. Bitte versuchen Sie es in zehn Minuten noch einmal.",
		"Trop d’inscriptions proviennent de votre connexion. Veuillez réessayer dans dix minutes.",
	},
	"entry_for_members": {
		"This ballot is for members. Please enter with the email address of your membership.",
		"Diese Verlosung ist für Mitglieder. Bitte melden Sie sich mit der E-Mail-Adresse Ihrer Mitgliedschaft an.",
		"Ce tirage au sort est réservé aux membres. Veuillez vous inscrire avec l’adresse e-mail de votre adhésion.",
	},
	"entry_no_member": {
		"This ballot is for members. Withdraw this entry, and enter with the email address of your membership.",
		"Diese Verlosung ist für Mitglieder. Ziehen Sie diese Anmeldung zurück, und melden Sie sich mit der " +
			"E-Mail-Adresse Ihrer Mitgliedschaft an.",
		"Ce tirage au sort est réservé aux membres. Retirez cette inscription, puis inscrivez-vous avec l’adresse " +
			"e-mail de votre adhésion.",
	},
	"entry_mail_open": {"View your entry", "Anmeldung ansehen", "Voir votre inscription"},
	"entry_mail_confirm": {
		"Confirm your entry for %s", "Bestätigen Sie Ihre Anmeldung für %s", "Confirmez votre inscription pour %s",
	},
	"entry_mail_confirm_text": {
		"Your entry in the ballot counts once you confirm it. You can do that until %s. If you did not enter, just " +
			"ignore this email.",
		"Ihre Anmeldung zur Verlosung zählt, sobald Sie sie bestätigen. Das ist bis %s möglich. Wenn Sie sich nicht " +
			"angemeldet haben, können Sie diese E-Mail ignorieren.",
		"Votre inscription au tirage au sort compte dès que vous la confirmez. Vous pouvez le faire jusqu’au %s. Si " +
			"elle ne vient pas de vous, ignorez simplement cet e-mail.",
	},
	"entry_mail_link": {"Your entry for %s", "Ihre Anmeldung für %s", "Votre inscription pour %s"},
	"entry_mail_link_text": {
		"You already have entry number %s. You can change it until the ballot closes.",
		"Sie sind bereits mit der Nummer %s angemeldet. Bis zum Anmeldeschluss können Sie Ihre Angaben ändern.",
		"Vous avez déjà l’inscription numéro %s. Vous pouvez la modifier jusqu’à la clôture.",
	},
	"entry_mail_aside": {
		"Your entry for %s was set aside", "Ihre Anmeldung für %s wurde zurückgestellt",
		"Votre inscription pour %s a été écartée",
	},
	"entry_mail_aside_text": {
		"Each person may enter once. Your entry, number %s, looks like many others, so it will get no offer. If this " +
			"is a mistake, the box office can restore it until %s. Please get in touch and quote the number.",
		"Jede Person darf einmal teilnehmen. Ihre Anmeldung Nummer %s gleicht vielen anderen und erhält deshalb kein " +
			"Angebot. Ist das ein Irrtum, kann die Kasse sie bis %s wieder zulassen. Bitte nennen Sie ihr die Nummer.",
		"Chaque personne peut participer une fois. Votre inscription numéro %s ressemble à beaucoup d’autres et ne " +
			"recevra pas d’offre. En cas d’erreur, la billetterie peut la rétablir jusqu’au %s. Indiquez-lui ce numéro.",
	},
	"entry_mail_restored": {
		"Your entry for %s counts again", "Ihre Anmeldung für %s zählt wieder", "Votre inscription pour %s est rétablie",
	},
	"entry_mail_restored_text": {
		"Your entry, number %s, has the same chance in the draw as all others.",
		"Ihre Anmeldung Nummer %s hat bei der Ziehung die gleiche Chance wie alle anderen.",
		"Votre inscription numéro %s a les mêmes chances que les autres lors du tirage.",
	},
	"entry_mail_cancelled": {
		"A date of %s is cancelled", "Ein Termin von %s ist abgesagt", "Une date de %s est annulée",
	},
	"entry_mail_cancelled_text": {
		"You entered the ballot for the date below, which will not take place.",
		"Sie haben sich zur Verlosung für den folgenden Termin angemeldet. Er findet nicht statt.",
		"Votre inscription au tirage au sort comprenait la date ci-dessous, qui n’aura pas lieu.",
	},
	"entry_mail_other_dates": {
		"Your entry keeps its other dates.", "Die übrigen Termine Ihrer Anmeldung bleiben bestehen.",
		"Les autres dates de votre inscription sont maintenues.",
	},
	"entry_mail_no_dates": {
		"Your entry has no other date. It can be changed only while the ballot is open.",
		"Ihre Anmeldung hat keinen weiteren Termin. Sie lässt sich nur bis zum Anmeldeschluss ändern.",
		"Votre inscription ne comporte aucune autre date. Elle n’est modifiable que jusqu’à la clôture.",
	},
}
