package i18n

import (
	"strconv"
	"strings"
	"time"
)

// OnDay writes the day of a time in milliseconds, without the weekday.
func (w *Words) OnDay(milliseconds int64) string {
	_, day, _ := strings.Cut(w.day(w.AtHome(milliseconds), "days"), " ")
	return day
}

// AtHome returns a time in milliseconds in the shop's zone.
func (w *Words) AtHome(milliseconds int64) time.Time { return time.UnixMilli(milliseconds).In(w.zone) }

// CalendarDay works like OnDay for a day such as 2027-03-26, in any zone. It returns "" for anything else.
func (w *Words) CalendarDay(day string) string {
	at, err := time.ParseInLocation(time.DateTime, day+" 12:00:00", w.zone)
	if err != nil {
		return ""
	}
	return w.OnDay(at.UnixMilli())
}

// TaxRate writes a rate of VAT, which is counted in hundredths of a percent, as amounts are written.
func (w *Words) TaxRate(rate int) string {
	return strings.Replace(strconv.FormatFloat(float64(rate)/100, 'f', -1, 64), ".", w.T("point"), 1) + "\u00a0%"
}

// invoiceTexts are for invoices: on paper, in mails and on the buyers' pages.
var invoiceTexts = table{
	"invoice_title_invoice":  {"Invoice %d", "Rechnung %d", "Facture %d"},
	"invoice_title_credit":   {"Credit note %d", "Gutschrift %d", "Avoir %d"},
	"invoice_title_reminder": {"Reminder for invoice %d", "Erinnerung an Rechnung %d", "Rappel de la facture %d"},
	"invoice_restored":       {"%s (reconstructed)", "%s (rekonstruiert)", "%s (reconstitution)"},
	"invoice_file_invoice":   {"invoice", "rechnung", "facture"},
	"invoice_file_credit":    {"credit-note", "gutschrift", "avoir"},
	"invoice_file_reminder":  {"reminder", "erinnerung", "rappel"},
	"invoice_corrects":       {"It corrects invoice %d.", "Sie berichtigt die Rechnung %d.", "Il corrige la facture %d."},
	"invoice_vat":            {"Includes %s VAT on %s", "Darin %s MwSt. auf %s", "Dont TVA de %s sur %s"},
	"invoice_net":            {"Total without VAT", "Gesamtbetrag ohne MwSt.", "Total hors taxes"},
	"invoice_net_price":      {"net %s", "netto %s", "%s HT"},
	"invoice_vat_number":     {"VAT number: %s", "MwSt.-Nr. / USt-IdNr.: %s", "N° de TVA : %s"},
	"invoice_tax_number":     {"Tax number: %s", "Steuernummer: %s", "N° fiscal : %s"},
	"invoice_service":        {"Date of service: %s", "Leistungsdatum: %s", "Date de la prestation : %s"},
	"invoice_your_order":     {"Your order number: %s", "Ihre Bestellnummer: %s", "Votre n° de commande : %s"},
	"invoice_your_vat":       {"Your VAT number: %s", "Ihre MwSt.-Nr. / USt-IdNr.: %s", "Votre n° de TVA : %s"},
	"invoice_given_back":     {"Given back", "Zurückerstattet", "Remboursé"},
	"invoice_otherwise":      {"Settled in another way", "Anders ausgeglichen", "Réglé autrement"},
	"invoice_earlier": {
		"Earlier invoices and credit notes", "Frühere Rechnungen und Gutschriften", "Factures et avoirs précédents",
	},
	"invoice_pay": {
		"Please transfer %s by %s.", "Bitte überweisen Sie %s bis zum %s.", "Merci de virer %s d’ici au %s.",
	},
	"invoice_pay_now": {"Please transfer %s.", "Bitte überweisen Sie %s.", "Merci de virer %s."},
	"invoice_settled": {"There is nothing left to pay.", "Es ist nichts mehr zu bezahlen.", "Il ne reste rien à payer."},
	"invoice_replaced": {
		"No money moves: invoice %d has the same items and the new address.",
		"Es fliesst kein Geld: Die Rechnung %d hat dieselben Posten und die neue Adresse.",
		"Aucun montant n’est versé : la facture %d reprend les mêmes postes, avec la nouvelle adresse.",
	},
	"invoice_check": {
		"Please check the address: only the box office can correct it later.",
		"Bitte prüfen Sie die Adresse: Später kann nur die Kasse sie berichtigen.",
		"Veuillez vérifier l’adresse : seule la billetterie pourra la corriger ensuite.",
	},
	"invoice_back": {
		"You get %s back from the box office.",
		"Sie erhalten %s von der Kasse zurück.",
		"La billetterie vous rembourse %s.",
	},
	"invoice_transfer":  {"Bank transfer", "Überweisung", "Virement bancaire"},
	"invoice_payee":     {"Payee: %s", "Empfänger: %s", "Bénéficiaire : %s"},
	"invoice_iban":      {"IBAN: %s", "IBAN: %s", "IBAN : %s"},
	"invoice_reference": {"Reference: %s", "Referenz: %s", "Référence : %s"},
	"invoice_scan": {
		"Scan this code with your banking app, and the transfer is filled in for you.",
		"Scannen Sie diesen Code mit Ihrer Banking-App, und die Überweisung ist ausgefüllt.",
		"Scannez ce code avec votre application bancaire : le virement se remplit tout seul.",
	},
	"invoice_as_page":   {"As a page", "Als Seite", "En page web"},
	"invoice_as_pdf":    {"PDF file", "PDF-Datei", "Fichier PDF"},
	"invoice_as_xml":    {"E-invoice", "E-Rechnung", "Facture électronique"},
	"invoice_from":      {"From", "Von", "Émetteur"},
	"invoice_to":        {"To", "An", "Destinataire"},
	"invoice_items":     {"Items", "Posten", "Articles"},
	"invoice_item":      {"Description", "Bezeichnung", "Désignation"},
	"invoice_amount":    {"Amount", "Betrag", "Montant"},
	"einvoice_rounding": {"Rounding of VAT", "Rundung der MwSt.", "Arrondi de la TVA"},
	"einvoice_no_vat":   {"No VAT is charged.", "Es wird keine MwSt. berechnet.", "Aucune TVA n’est facturée."},
	"einvoice_outside_vat": {
		"Gift cards and donations are not subject to VAT.",
		"Gutscheine und Spenden unterliegen nicht der MwSt.",
		"Les cartes cadeaux et les dons sont hors du champ de la TVA.",
	},
	"invoice_withheld": {
		"Your booking is made. We will send the tickets as soon as your payment has arrived. If it does not arrive in " +
			"time, they go back on sale.",
		"Die Plätze gehören Ihnen. Die Tickets senden wir, sobald Ihre Zahlung eingetroffen ist. Trifft sie nicht " +
			"rechtzeitig ein, gehen die Plätze zurück in den Verkauf.",
		"Les places sont à vous. Nous vous enverrons les billets dès réception de votre paiement. S’il ne nous " +
			"parvient pas à temps, les places seront remises en vente.",
	},
	"invoice_withheld_goods": {
		"We will send your codes as soon as your payment has arrived. If it does not arrive in time, we cancel the order.",
		"Ihre Codes senden wir, sobald Ihre Zahlung eingetroffen ist. Trifft sie nicht rechtzeitig ein, stornieren wir " +
			"die Bestellung.",
		"Nous vous enverrons vos codes dès réception de votre paiement. S’il ne nous parvient pas à temps, nous " +
			"annulerons la commande.",
	},
	"invoice_lapsed": {
		"Your payment did not arrive in time, so we have cancelled your tickets and the invoice. If you have just " +
			"paid, please contact the box office.",
		"Ihre Zahlung ist nicht rechtzeitig eingetroffen, deshalb haben wir Ihre Plätze und die Rechnung storniert. " +
			"Falls Sie soeben bezahlt haben, melden Sie sich bitte bei der Kasse.",
		"Votre paiement ne nous est pas parvenu à temps : nous avons donc annulé vos places et la facture. Si vous " +
			"venez de payer, merci de contacter la billetterie.",
	},
	"invoice_terms": {
		"You get an invoice by email, and the tickets once it is paid.",
		"Sie erhalten eine Rechnung per E-Mail, und die Tickets, sobald sie bezahlt ist.",
		"Vous recevez une facture par e-mail, puis les billets une fois qu’elle est payée.",
	},
	"note_no_transfer": {
		"This order cannot be paid by bank transfer.",
		"Diese Bestellung kann nicht per Überweisung bezahlt werden.",
		"Cette commande ne peut pas être payée par virement.",
	},
	"invoice_ask":      {"I need an invoice", "Ich brauche eine Rechnung", "J’ai besoin d’une facture"},
	"invoice_make":     {"Make the invoice", "Rechnung erstellen", "Établir la facture"},
	"invoice_by_bank":  {"Pay by bank transfer", "Per Überweisung bezahlen", "Payer par virement"},
	"invoice_order":    {"Order on invoice: %s", "Zahlungspflichtig bestellen: %s", "Commander sur facture : %s"},
	"invoice_name":     {"Invoice to", "Rechnung an", "Facture au nom de"},
	"invoice_street":   {"Street and number", "Strasse und Nummer", "Rue et numéro"},
	"invoice_postcode": {"Postcode", "Postleitzahl", "Code postal"},
	"invoice_town":     {"Town", "Ort", "Localité"},
	"invoice_country":  {"Country, as CH or DE", "Land, etwa CH oder DE", "Pays, comme CH ou FR"},
	"invoice_extra":    {"Second line (optional)", "Adresszusatz (freiwillig)", "Complément d’adresse (facultatif)"},
	"invoice_ask_vat": {
		"Your VAT number (optional)", "Ihre MwSt.-Nr. / USt-IdNr. (freiwillig)", "Votre n° de TVA (facultatif)",
	},
	"invoice_ask_order": {
		"Your order number (optional)", "Ihre Bestellnummer (freiwillig)", "Votre n° de commande (facultatif)",
	},
	"invoice_needs": {
		"The invoice needs a valid entry at “%s”.",
		"Die Rechnung braucht eine gültige Angabe bei „%s“.",
		"La facture demande une indication valable sous « %s ».",
	},
	"invoice_too_long": {
		"“%s” may have %d characters.", "„%s“ darf %d Zeichen haben.", "« %s » peut compter %d caractères.",
	},
	"note_address": {
		"The invoice needs a name, a postcode, a town, and the two letters of a country.",
		"Für die Rechnung braucht es Name, Postleitzahl, Ort und die zwei Buchstaben eines Landes.",
		"La facture demande un nom, un code postal, une localité et les deux lettres d’un pays.",
	},
	"note_unpaid": {
		"Tickets can be passed on once the invoice is paid.",
		"Tickets können weitergegeben werden, sobald die Rechnung bezahlt ist.",
		"Les billets peuvent être transmis une fois la facture payée.",
	},
	"paid_credit": {
		"Paid with an earlier order", "Mit einer früheren Bestellung bezahlt", "Payé avec une commande précédente",
	},
	"mail_invoice": {"%s: %s", "%s: %s", "%s : %s"},
	"mail_invoice_attached": {
		"%s for %s is attached.", "Im Anhang finden Sie die %s über %s.", "Vous trouverez en pièce jointe : %s, %s.",
	},
	"mail_invoice_reminder": {
		"Your invoice is due soon, and not all of it has reached us yet. If you have just paid, thank you: there is " +
			"nothing more to do.",
		"Ihre Rechnung wird bald fällig, und der Betrag ist noch nicht vollständig bei uns eingetroffen. Falls Sie " +
			"soeben bezahlt haben: Danke, dann ist nichts mehr zu tun.",
		"Votre facture arrive bientôt à échéance, et nous n’en avons pas encore reçu la totalité. Si vous venez de " +
			"payer, merci : vous n’avez plus rien à faire.",
	},
	"mail_invoice_moved": {
		"The date of the performance has changed, so your invoice is due on another day.",
		"Das Datum der Vorstellung hat sich geändert, deshalb wird Ihre Rechnung an einem anderen Tag fällig.",
		"La date de la représentation a changé : votre facture a donc une nouvelle échéance.",
	},
	"mail_invoice_button": {"See your order", "Bestellung ansehen", "Voir votre commande"},

	// The guidelines for the QR-bill prescribe these words.
	"bill_separate":   {"Separate before paying in", "Vor der Einzahlung abzutrennen", "A détacher avant le versement"},
	"bill_receipt":    {"Receipt", "Empfangsschein", "Récépissé"},
	"bill_payment":    {"Payment part", "Zahlteil", "Section paiement"},
	"bill_account":    {"Account / Payable to", "Konto / Zahlbar an", "Compte / Payable à"},
	"bill_reference":  {"Reference", "Referenz", "Référence"},
	"bill_payer":      {"Payable by", "Zahlbar durch", "Payable par"},
	"bill_currency":   {"Currency", "Währung", "Monnaie"},
	"bill_amount":     {"Amount", "Betrag", "Montant"},
	"bill_acceptance": {"Acceptance point", "Annahmestelle", "Point de dépôt"},
}
