package i18n

// peopleTexts are for the mails that sign staff in: package staffaccounts.
var peopleTexts = table{
	"staff_invitation_subject": {"Your invitation: %s", "Ihre Einladung: %s", "Votre invitation : %s"},
	"staff_invitation": {
		"%s invites you to work with its ticket shop. You need no password.",
		"%s lädt Sie ein, im Ticketshop mitzuarbeiten. Sie brauchen kein Passwort.",
		"%s vous invite à travailler dans sa billetterie. Aucun mot de passe n’est nécessaire.",
	},
	"staff_invitation_note": {
		"The link works once, within 7 days. Later, sign in with your email address here:",
		"Der Link gilt einmal, innerhalb von 7 Tagen. Später melden Sie sich hier mit Ihrer E-Mail-Adresse an:",
		"Le lien ne sert qu’une fois, dans les 7 jours. Ensuite, connectez-vous ici avec votre adresse e-mail :",
	},
	"staff_invitation_today": {
		"Open the link now: it works once, while its sender is signed in. Later, sign in with your email address here:",
		"Öffnen Sie den Link gleich: Er gilt einmal, solange die einladende Person angemeldet ist. Später melden Sie " +
			"sich hier mit Ihrer E-Mail-Adresse an:",
		"Ouvrez le lien maintenant : il ne sert qu’une fois, tant que la personne qui vous invite est connectée. " +
			"Ensuite, connectez-vous ici avec votre adresse e-mail :",
	},
	"staff_sign_in_subject": {"Sign in: %s", "Anmelden: %s", "Connexion : %s"},
	"staff_sign_in": {
		"Open this link, or type the code on the page where you asked for it. Either works once, within 15 minutes.",
		"Öffnen Sie diesen Link, oder geben Sie den Code dort ein, wo Sie ihn angefordert haben. Das geht einmal, " +
			"innerhalb von 15 Minuten.",
		"Ouvrez ce lien, ou saisissez le code sur la page où vous l’avez demandé. Ils ne servent qu’une fois, dans " +
			"les 15 minutes.",
	},
	"staff_sign_in_button": {"Sign in", "Anmelden", "Se connecter"},
	"staff_sign_in_code":   {"Your code", "Ihr Code", "Votre code"},
	"staff_sign_in_note": {
		"Give the link and the code to nobody. If you did not ask for them, ignore this email.",
		"Geben Sie Link und Code niemandem weiter. Falls Sie sie nicht angefordert haben, ignorieren Sie diese E-Mail.",
		"Ne donnez le lien et le code à personne. Si vous ne les avez pas demandés, ignorez cet e-mail.",
	},
}
