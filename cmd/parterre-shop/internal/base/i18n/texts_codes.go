package i18n

// codeTexts are for codes and gift cards.
var codeTexts = table{
	"code_label":  {"Code or gift card", "Code oder Gutschein", "Code ou carte cadeau"},
	"code_use":    {"Redeem", "Einlösen", "Utiliser"},
	"code_line":   {"Code %s", "Code %s", "Code %s"},
	"code_places": {"for %d of %d tickets", "für %d von %d Plätzen", "pour %d des %d places"},
	"code_remove": {"Remove the code %s", "Code %s entfernen", "Retirer le code %s"},
	"code_off": {
		"%s off each ticket. The cart takes it off.",
		"%s Rabatt auf jeden Platz. Der Warenkorb zieht ihn ab.",
		"%s de réduction par place, déduits dans le panier.",
	},
	"code_opens": {
		"This page shows the prices and seats for your code.",
		"Diese Seite zeigt die Preise und Plätze für Ihren Code.",
		"Cette page affiche les tarifs et les places de votre code.",
	},
	"code_per_buyer": {
		"Tickets with this code for each buyer: %d, earlier orders included. Further tickets cost the full price.",
		"Plätze mit diesem Code pro Person: %d, frühere Bestellungen eingerechnet. Weitere Plätze kosten den vollen Preis.",
		"Places avec ce code par personne : %d, commandes précédentes comprises. Les autres sont au plein tarif.",
	},
	"code_only": {
		"These tickets are sold with a code only.",
		"Diese Tickets gibt es nur mit einem Code.",
		"Ces billets ne sont vendus qu’avec un code.",
	},
	"note_code_kept": {
		"Your code is saved, and counts for your next order.",
		"Ihr Code ist gespeichert und gilt für Ihre nächste Bestellung.",
		"Votre code est enregistré et s’appliquera à votre prochaine commande.",
	},
	"note_code_unknown": {
		"We do not know this code. Please check how it is spelled.",
		"Diesen Code kennen wir nicht. Bitte prüfen Sie die Schreibweise.",
		"Ce code nous est inconnu. Veuillez vérifier votre saisie.",
	},
	"note_code_slow": {
		"Too many wrong codes were tried. Please wait a minute, and then try again.",
		"Es wurden zu viele falsche Codes eingegeben. Bitte versuchen Sie es in einer Minute noch einmal.",
		"Trop de codes erronés ont été saisis. Veuillez réessayer dans une minute.",
	},
	"note_code_ended":   {"This code is no longer valid.", "Dieser Code gilt nicht mehr.", "Ce code n’est plus valable."},
	"note_code_early":   {"This code is not valid yet.", "Dieser Code gilt noch nicht.", "Ce code n’est pas encore valable."},
	"note_code_used_up": {"This code is used up.", "Dieser Code ist aufgebraucht.", "Ce code est épuisé."},
	"note_code_elsewhere": {
		"This code is not valid for these tickets.",
		"Dieser Code gilt nicht für diese Tickets.",
		"Ce code n’est pas valable pour ces billets.",
	},
	"note_code_needed": {
		"These tickets need their code, and an order can have one code only.",
		"Diese Plätze brauchen ihren Code, und pro Bestellung gilt nur ein Code.",
		"Ces places nécessitent leur code, et une commande ne peut en avoir qu’un.",
	},
	"why_code_needed": {
		"These tickets need a valid code or a membership.",
		"Für diese Tickets braucht es einen gültigen Code oder eine Mitgliedschaft.",
		"Ces billets nécessitent un code valable ou une adhésion.",
	},
	"why_code_used_up": {
		"Your code is used up, or has uses left for fewer tickets than you chose.",
		"Ihr Code ist aufgebraucht oder reicht nicht mehr für so viele Plätze.",
		"Votre code est épuisé, ou ne suffit plus pour autant de places.",
	},
	"why_code_kept": {
		"Your old tickets were used, returned or passed on meanwhile, so their code cannot move to new ones.",
		"Die alten Tickets wurden inzwischen benutzt, zurück- oder weitergegeben. Ihr Code gilt nicht für neue Plätze.",
		"Vos anciens billets ont été utilisés, rendus ou transmis entre-temps : leur code ne passe pas à d’autres places.",
	},
	"why_code_per_buyer": {
		"Your code is for fewer tickets for each buyer, earlier orders included.",
		"Ihr Code gilt pro Person für weniger Plätze, frühere Bestellungen eingerechnet.",
		"Votre code vaut pour moins de places par personne, commandes précédentes comprises.",
	},

	"gift_line":    {"Gift card %s", "Gutschein %s", "Carte cadeau %s"},
	"gift_left":    {"Left to pay", "Noch zu bezahlen", "Reste à payer"},
	"gift_pay":     {"Pay with the gift card", "Mit Gutschein bezahlen", "Payer avec la carte cadeau"},
	"gift_remove":  {"Remove the gift card %s", "Gutschein %s entfernen", "Retirer la carte cadeau %s"},
	"gift_balance": {"Balance: %s", "Guthaben: %s", "Solde : %s"},
	"gift_mail":    {"Your gift card", "Ihr Gutschein", "Votre carte cadeau"},
	"gift_code":    {"Code", "Code", "Code"},
	"gift_leave":   {"Choose again", "Neu wählen", "Choisir à nouveau"},
	"gift_hint": {
		"Type the code %s into the cart, or show it at the box office.",
		"Geben Sie den Code %s im Warenkorb ein, oder zeigen Sie ihn an der Kasse.",
		"Saisissez le code %s dans le panier, ou présentez-le au guichet.",
	},
	"gift_redeem": {
		"Choose your tickets at %s and enter this code in the cart, or show it at the box office. Any balance stays on " +
			"the card.",
		"Wählen Sie Ihre Tickets auf %s und geben Sie diesen Code im Warenkorb ein, oder zeigen Sie ihn an der Kasse. " +
			"Ein Restbetrag bleibt auf dem Gutschein.",
		"Choisissez vos billets sur %s et saisissez ce code dans le panier, ou présentez-le au guichet. Le solde reste " +
			"sur la carte.",
	},
	"gift_attached": {
		"The gift card is also attached, ready to print and give away.",
		"Im Anhang finden Sie den Gutschein zum Ausdrucken und Verschenken.",
		"La carte cadeau est en pièce jointe, prête à imprimer et à offrir.",
	},
	"gift_withheld": {
		"We will send the gift card as soon as your payment has arrived. If it does not arrive in time, we cancel the " +
			"order.",
		"Den Gutschein senden wir, sobald Ihre Zahlung eingetroffen ist. Trifft sie nicht rechtzeitig ein, stornieren " +
			"wir die Bestellung.",
		"Nous vous enverrons la carte cadeau dès réception de votre paiement. S’il ne nous parvient pas à temps, nous " +
			"annulerons la commande.",
	},
	"note_gift_for_gift": {
		"A gift card cannot pay for an order with a gift card in it.",
		"Eine Bestellung, die einen Gutschein enthält, lässt sich nicht mit einem Gutschein bezahlen.",
		"Une carte cadeau ne peut pas payer une commande qui contient une carte cadeau.",
	},
	"note_gift_card_kept": {
		"Your gift card is saved, and pays for your next order.",
		"Ihr Gutschein ist gespeichert und wird bei Ihrer nächsten Bestellung verrechnet.",
		"Votre carte cadeau est enregistrée et sera déduite de votre prochaine commande.",
	},
	"least_sum": {
		"The smallest online payment is %s. Please add something to your order, or contact the box office.",
		"Online sind Zahlungen erst ab %s möglich. Bitte ergänzen Sie Ihre Bestellung oder wenden Sie sich an die Kasse.",
		"Le paiement en ligne est possible à partir de %s. Veuillez compléter votre commande ou contacter la billetterie.",
	},
	"least_gift": {
		"The smallest online payment is %s, so a small balance stays on your gift card.",
		"Online sind Zahlungen erst ab %s möglich. Deshalb bleibt ein kleines Guthaben auf Ihrem Gutschein.",
		"Le paiement en ligne est possible à partir de %s. Un petit solde reste donc sur votre carte cadeau.",
	},
	"note_too_small": {
		"This sum is too small to be paid online. Your seats are still reserved.",
		"Dieser Betrag ist für eine Online-Zahlung zu klein. Ihre Plätze bleiben reserviert.",
		"Ce montant est trop faible pour un paiement en ligne. Vos places restent réservées.",
	},
	"note_gift_empty": {
		"This gift card has no balance left.",
		"Dieser Gutschein hat kein Guthaben mehr.",
		"Cette carte cadeau n’a plus de solde.",
	},
	"note_gift_used": {
		"A gift card that was used cannot be returned.",
		"Ein Gutschein, der schon eingelöst wurde, lässt sich nicht zurückgeben.",
		"Une carte cadeau déjà utilisée ne peut pas être rendue.",
	},
}
