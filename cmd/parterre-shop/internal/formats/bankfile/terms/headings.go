package terms

import (
	"regexp"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// Headings match the names that banks give to columns in English, German, French and Italian. Of two columns for one
// day, account or name, the one that is higher in this list counts.
var Headings = []struct {
	Meaning string // as package bankfile stores it
	*regexp.Regexp
}{
	{"day", OneOf(`(booking|posting|entry|completed) ?date|date completed|booked( at| on)?|buchung(s?(datum|tag))?|` +
		`gebucht am|date (de )?(comptabilisation|comptable)|data (di )?(registrazione|contabilizzazione|contabile)`)},
	{"day", OneOf(`date|datum|data`)},
	{"day", OneOf(`(transaction|execution) date|date (de |d'|de l')?(operation|transaction)|` +
		`(auftrags|erfassungs)datum|tag`)},
	{"value-day", OneOf(`valu( ?date)?|valuta( ?dat(e|um))?|wert(stellung(sdatum| \(valuta\))?)?|` +
		`(date (de )?)?valeur|data (di |della )?valuta`)},
	{"credit", OneOf(`credit( ?amount)?|(paid|money) in|deposits?|gutschrift(en|sbetrag)?|haben|(zahlungs)?eingang|` +
		`montant credite|(importo di )?accredit(o|i|amento)`)},
	{"debit", OneOf(`debit( ?amount)?|(paid|money) out|withdrawals?|belastung(en|sbetrag)?|lastschrift|soll|` +
		`(zahlungs)?ausgang|montant debite|(importo di )?addebit[oi]|debito`)},
	{"amount", OneOf(`(transaction |credit/debit )?amount|(transaktions|buchungs)?betrag|umsatz|` +
		`montant( de la transaction| de l'operation)?|importo( della transazione)?`)},
	{"detail", OneOf(`betrag (detail|einzelzahlung)|einzelbetrag|detail(betrag)?|individual amount|sous-montant|` +
		`importo singolo`)},
	{"direction", OneOf(`(credit/debit|debit/credit)( indicator)?|soll[/-]haben(-kennzeichen)?|s/h|[cd]/[cdk]|cr/dr|` +
		`dr/cr|sens|direction|belastung/gutschrift|gutschrift/belastung|addebito/accredito`)},
	{"state", OneOf(`(buchungs|booking |transaction )?status|state|info|statut|etat|stato`)},
	{"currency", OneOf(`(currency|ccy|(konto|buchungs)?wahrung|whr?g|devise|monnaie|monn|divisa|moneta|mon)\.?`)},
	{"account", OneOf(`iban (auftrag(s|geber)konto|kontoinhaber)`)},
	{"account", OneOf(`auftragskonto|eigenes konto|own account`)},
	{"any account", OneOf(`iban`)},
	{"any account", OneOf(`konto(nummer|-nr\.)?(/iban)?|iban/kontonummer|account( number| no\.)?|(numero de )?compte|` +
		`conto( no\.)?|auftraggeberkonto`)},
	{"balance", OneOf(`(running )?balance|saldo( nach buchung)?|kontostand|solde`)},
	{"name", OneOf(`transa[ck]tions?[ -]?(no\.?|nr\.|id)|no de transaction|n\. di transazione|` +
		`zkb-referenz|bankreferenz`)},
	{"reference", OneOf(`(payment |creditor )?reference|(zahlungs)?referenz|referenznummer|numero d[ei] r[ei]fer\w+`)},
	{"payer", OneOf(`name|payer|payee|counterparty|partner name|nom|donneur d'ordre|` +
		`name (zahlungsbeteiligter|des partners)|` +
		`(name )?((begunstigter|empfanger)/)?(auftraggeber|zahlungspflichtige(r|\*r))(/(begunstigter|empfanger))?`)},
	{"kind", OneOf(`(transaction |activity )?type|type (of transaction|de transaction|d'ordre)|typ|art|vorgang|` +
		`(umsatz|auftrags|buchungs|bewegungs|transaktions)(art|typ)|tipo( di (ordine|movimento))?|[ck]ategor(y|ie|ia)|` +
		`gekennzeichneter umsatz|lastschrift ursprungsbetrag|auslagenersatz rucklastschrift|fremde gebuhren|` +
		`anzahl der (auftrage|schecks)`)},
	{"text", OneOf(`(booking ?|notification |buchungs|avisierungs|umsatz)?text|(verwendungs|zahlungs)zweck|` +
		`(description|beschreibung|descrizione) ?\d?|details|dettaglio|libelle|texte( de notification| comptable)?|label|` +
		`testo( d(i |')(avviso|notifica|registrazione|contabilizzazione))?|` +
		`mitteilung(/referenz)?|message|communication|comunicazione|memo|subject|purpose|motif|` +
		`bezeichnung|bemerkung|notiz|notes?|footnotes|fussnoten|notes de bas de page|note a pie di pagina|tags|` +
		`(kunden|mandats|sammler)referenz( \(end-to-end\))?|(glaubiger|mandats?|creditor)[ -]id|zusatzinfos buchung|` +
		`(zahlungs|abweichender )?empfanger(\*in)?|(iban|bic( \(swift-code\))?) zahlungsbeteiligter|` +
		`bic( \(swift-code\))?|blz(/bic)?|` +
		`adresse auftraggeber/begunstigter|konto/bank|auftragsnummer|numero di ordine`)},
	{"nothing", OneOf(`(bezeichnung|bic|bankname|bankleitzahl) auftrag(s|geber)konto|valutasaldo|buchungszeitpunkt|` +
		`abschluss(datum|zeit)?|(trade|valuation) date|(trade )?time|uhrzeit|heure de transaction|` +
		`(data|ora) dell'operazione|bewertungsdatum|datum (von|bis)|date (from|to)|auszugsnummer|kontoinhaber`)},
}

// unitInHeading matches the currency at the end of a heading such as "Gutschrift in CHF" or "Betrag (€)".
var unitInHeading = regexp.MustCompile(`(?i: in| en)?(?: ?[(\[](?:in )?([^()\[\]]{1,5})[)\]]|[ _](\S{1,5}))$`)

// ReadHeading returns the place of a heading in [Headings] or -1, and the currency that it names.
func ReadHeading(name string) (rank int, code string) {
	name = typed.Name(name)
	if m := unitInHeading.FindStringSubmatch(name); m != nil {
		if named, is := CurrencyOf(m[1] + m[2]); is {
			name, code = strings.TrimSuffix(name, m[0]), named
		}
	}
	name = Plain(name)
	for rank, h := range Headings {
		if h.MatchString(name) {
			return rank, code
		}
	}
	return -1, code
}
