package i18n

// addressTexts say what is wrong with a mail address.
var addressTexts = table{
	"mail_example": {
		"An email address such as name@example.com",
		"Eine E-Mail-Adresse wie name@example.com",
		"Une adresse e-mail comme nom@example.com",
	},
	"note_mail_domain": {
		"Please check the part of your email address after the @. It should end in something like .com.",
		"Bitte prüfen Sie den Teil Ihrer E-Mail-Adresse nach dem @. Er endet zum Beispiel auf .ch oder .de.",
		"Veuillez vérifier la partie de votre adresse e-mail après le @. Elle se termine par exemple par .ch ou .fr.",
	},
	"note_mail_letters": {
		"We can’t send to addresses with letters such as ä or é before the @. Please check yours, or use another one.",
		"An Adressen mit Buchstaben wie ä oder é vor dem @ können wir nichts senden. Bitte geben Sie eine andere an.",
		"Nous ne pouvons pas écrire aux adresses qui ont un accent avant le @. Veuillez en indiquer une autre.",
	},
}
