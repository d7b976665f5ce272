package bank

import (
	"regexp"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

var plainLetters = strings.NewReplacer("ä", "a", "ö", "o", "ü", "u", "ae", "a", "oe", "o", "ue", "u",
	"é", "e", "è", "e", "à", "a", "’", "'", "_", " ", " / ", "/", "°", "o", ":", "")

// plain returns a text as the patterns of this file expect it: in small letters, without accents, and with a, o and u
// for both spellings of the umlauts. So "value" is "valu".
func plain(text string) string {
	return plainLetters.Replace(strings.Join(strings.Fields(strings.ToLower(typed.Name(text))), " "))
}

// oneOf returns a pattern for a whole text.
func oneOf(choices string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + choices + `)$`) }

// These meanings of headings need a look at the column's values.
const (
	ofKind       Meaning = "kind"        // a text of the bank's, which may be all that tells a debit
	ofAnyAccount Meaning = "any account" // the statement's, or the payer's
)

// headings match the names that banks give to columns in English, German, French and Italian. Of two columns for one
// day, account or name, the one that is higher in this list counts.
var headings = []struct {
	meaning Meaning
	*regexp.Regexp
}{
	{OfDay, oneOf(`(booking|posting|entry|completed) ?date|date completed|booked( at| on)?|buchung(s?(datum|tag))?|` +
		`gebucht am|date (de )?(comptabilisation|comptable)|data (di )?(registrazione|contabilizzazione|contabile)`)},
	{OfDay, oneOf(`date|datum|data`)},
	{OfDay, oneOf(`(transaction|execution) date|date (de |d'|de l')?(operation|transaction)|` +
		`(auftrags|erfassungs)datum|tag`)},
	{OfValueDay, oneOf(`valu( ?date)?|valuta( ?dat(e|um))?|wert(stellung(sdatum| \(valuta\))?)?|` +
		`(date (de )?)?valeur|data (di |della )?valuta`)},
	{OfCredit, oneOf(`credit( ?amount)?|(paid|money) in|deposits?|gutschrift(en|sbetrag)?|haben|(zahlungs)?eingang|` +
		`montant credite|(importo di )?accredit(o|i|amento)`)},
	{OfDebit, oneOf(`debit( ?amount)?|(paid|money) out|withdrawals?|belastung(en|sbetrag)?|lastschrift|soll|` +
		`(zahlungs)?ausgang|montant debite|(importo di )?addebit[oi]|debito`)},
	{OfAmount, oneOf(`(transaction |credit/debit )?amount|(transaktions|buchungs)?betrag|umsatz|` +
		`montant( de la transaction| de l'operation)?|importo( della transazione)?`)},
	{OfDetail, oneOf(`betrag (detail|einzelzahlung)|einzelbetrag|detail(betrag)?|individual amount|sous-montant|` +
		`importo singolo`)},
	{OfDirection, oneOf(`(credit/debit|debit/credit)( indicator)?|soll[/-]haben(-kennzeichen)?|s/h|[cd]/[cdk]|cr/dr|` +
		`dr/cr|sens|direction|belastung/gutschrift|gutschrift/belastung|addebito/accredito`)},
	{OfState, oneOf(`(buchungs|booking |transaction )?status|state|info|statut|etat|stato`)},
	{OfCurrency, oneOf(`(currency|ccy|(konto|buchungs)?wahrung|whr?g|devise|monnaie|monn|divisa|moneta|mon)\.?`)},
	{OfAccount, oneOf(`iban (auftrag(s|geber)konto|kontoinhaber)`)},
	{OfAccount, oneOf(`auftragskonto|eigenes konto|own account`)},
	{ofAnyAccount, oneOf(`iban`)},
	{ofAnyAccount, oneOf(`konto(nummer|-nr\.)?(/iban)?|iban/kontonummer|account( number| no\.)?|(numero de )?compte|` +
		`conto( no\.)?|auftraggeberkonto`)},
	{OfBalance, oneOf(`(running )?balance|saldo( nach buchung)?|kontostand|solde`)},
	{OfName, oneOf(`transa[ck]tions?[ -]?(no\.?|nr\.|id)|no de transaction|n\. di transazione|zkb-referenz|bankreferenz`)},
	{OfReference, oneOf(`(payment |creditor )?reference|(zahlungs)?referenz|referenznummer|numero d[ei] r[ei]fer\w+`)},
	{OfPayer, oneOf(`name|payer|payee|counterparty|partner name|nom|donneur d'ordre|` +
		`name (zahlungsbeteiligter|des partners)|` +
		`(name )?((begunstigter|empfanger)/)?(auftraggeber|zahlungspflichtige(r|\*r))(/(begunstigter|empfanger))?`)},
	{ofKind, oneOf(`(transaction |activity )?type|type (of transaction|de transaction|d'ordre)|typ|art|vorgang|` +
		`(umsatz|auftrags|buchungs|bewegungs|transaktions)(art|typ)|tipo( di (ordine|movimento))?|[ck]ategor(y|ie|ia)`)},
	{OfText, oneOf(`(booking ?|notification |buchungs|avisierungs|umsatz)?text|(verwendungs|zahlungs)zweck|` +
		`(description|beschreibung|descrizione) ?\d?|details|dettaglio|libelle|texte( de notification| comptable)?|label|` +
		`testo( d(i |')\w+)?|mitteilung(/referenz)?|message|communication|comunicazione|memo|subject|purpose|motif|` +
		`bezeichnung|bemerkung|notiz|notes?|footnotes|fussnoten|notes de bas de page|note a pie di pagina|tags|` +
		`(kunden|mandats|sammler)referenz( \(end-to-end\))?|(glaubiger|mandats?|creditor)[ -]id|zusatzinfos \w+|` +
		`(zahlungs|abweichender )?empfanger(\*in)?|(iban|bic.*) zahlungsbeteiligter|bic( \(swift-code\))?|blz(/bic)?|` +
		`adresse auftraggeber/begunstigter|konto/bank|auftragsnummer|numero di ordine`)},
	{OfNothing, oneOf(`(bezeichnung|bic|bankname|bankleitzahl) auftrag(s|geber)konto|valutasaldo|buchungszeitpunkt|` +
		`abschluss(datum|zeit)?|(trade|valuation) date|(trade )?time|uhrzeit|heure de transaction|` +
		`(data|ora) dell'operazione|bewertungsdatum|datum (von|bis)|date (from|to)|auszugsnummer|kontoinhaber`)},
}

// unitInHeading matches the currency at the end of a heading such as "Gutschrift in CHF" or "Betrag (€)".
var unitInHeading = regexp.MustCompile(`(?i: in| en)?(?: ?[(\[](?:in )?([^()\[\]]{1,5})[)\]]|[ _](\S{1,5}))$`)

// readHeading returns the place of a heading in [headings] or -1, and the currency that it names.
func readHeading(name string) (rank int, code string) {
	name = typed.Name(name)
	if m := unitInHeading.FindStringSubmatch(name); m != nil {
		if named, is := currencyOf(m[1] + m[2]); is {
			name, code = strings.TrimSuffix(name, m[0]), named
		}
	}
	name = plain(name)
	for rank, h := range headings {
		if h.MatchString(name) {
			return rank, code
		}
	}
	return -1, code
}

var (
	creditWords = oneOf(`\+|[chk]|cr|crdt|credit|haben|gutschrift|(zahlungs)?eingang|accredito|in|incoming`)
	debitWords  = oneOf(`-|[ds]|db|dr|dbit|debit|soll|belastung|lastschrift|(zahlungs)?ausgang|addebito|out|outgoing`)
	bookedWords = oneOf(`book|booked|posted|completed|settled|executed|(umsatz )?(ge|ver)bucht|ausgefuhrt|abgeschlossen|` +
		`(comptabilise|execute|termine)e?|contabilizzato|eseguito`)
	pendingWords = oneOf(`pdng|pending|processing|not booked|(umsatz )?vorgemerkt|ausstehend|pendent|provisorisch|` +
		`offen|reserviert|reserved|in bearbeitung|(noch )?nicht gebucht|en attente|en cours|in attesa|in sospeso`)
	otherWords = oneOf(`declined|reverted|reversed|rejected|failed|cancell?ed|abgelehnt|storniert|fehlgeschlagen|` +
		`(refuse|rejete|annule)e?|rifiutato|annullato`)
)

// directionOf and stateOf return the sense of a value that banks agree on; "" = it has none.
func directionOf(value string) Sense {
	switch value = plain(value); {
	case creditWords.MatchString(value):
		return MeansCredit
	case debitWords.MatchString(value):
		return MeansDebit
	}
	return ""
}

func stateOf(value string) Sense {
	switch value = plain(value); {
	case bookedWords.MatchString(value):
		return MeansBooked
	case pendingWords.MatchString(value):
		return MeansPending
	case otherWords.MatchString(value):
		return MeansOther
	}
	return ""
}

// These match the beginnings of the bank's own texts, as they are written.
var (
	reversalText = regexp.MustCompile(`(?i)^(sepa[ -]|gutschrift |/)?(storno(buchung)?|stornierung|retoure|` +
		`r(ü|ue?)ck(buchung|leitung|lastschrift|(ü|ue?)berweisung|belastung)|reversal|returned|rtrn|extourne|` +
		`contre-?passation|rejet)\b`)
	sumText = regexp.MustCompile(`(?i)^(sepa[ -])?(sammel-?(gutschrift|buchung|eingang)|sammler\b|` +
		`(gutschriften|credits|crédits|accrediti) \(\d+\)|(collective|batch) credit|cr[ée]dit (group|collectif)|` +
		`accredito collettivo)`)
)

// These match words anywhere in a text, as they are written.
var (
	pendingText = regexp.MustCompile(`(?i)\b(vorgemerkt|vormerk|pending\b|en attente|provisorisch|in sospeso|` +
		`nicht (ge|ver)bucht|not (yet )?booked|non (comptabilis|contabilizzat))`)
	debitText = regexp.MustCompile(`(?i)\b(belastung|(basis|folge)?lastschrift|d[ée]bit|addebito|zahlungsausgang|` +
		`outgoing|withdrawal|vir(ement)? [ée]mis)\b`)
)

// titleEnd matches a count or a day behind a title.
const titleEnd = `( \(\d+\)|( [a-z]{2,5}){1,2} [\d./-]{6,10})?`

// These match the plain words of lines that are no payments.
var (
	openingLabel = oneOf(`(anfangs|eroffnungs|start)saldo|alter (kontostand|saldo)|saldovortrag|letzter kontostand|` +
		`(opening|starting|previous) balance|solde (initial|precedent|d'ouverture)|ancien solde|saldo iniziale`)
	closingLabel = oneOf(`(schluss|end)saldo|neur (kontostand|saldo)|(closing|ending|new) balance|` +
		`solde (final|de cloture)|nouveau solde|saldo finale`)
	totalLabel = oneOf(`(umsatz|gesamt)?(total[e]?|summe)( (spalte|of column|de la colonne|della colonna))?|totaux`)
	countLabel = regexp.MustCompile(`^(anzahl (der )?(transaktionen|buchungen|umsatze)|numbers? of transactions|` +
		`nombre de transactions|numero di transazioni)`)
	balanceLabel = regexp.MustCompile(`^(\w+ )?(\w*saldo|kontostand|balance|solde|\w*limite?|verfugbar\w*)\b|` +
		`^(summe|total)( de[rs])? (gutschriften|belastungen|\w*gange|soll|haben|credits?|debits?)$`)
	currencyLabel = oneOf(`(konto|account )?(wahrung|currency|curr\.|whg\.?)|(devise|monnaie)( du compte)?|moneta|divisa`)
	accountLabel  = regexp.MustCompile(`^(iban|(giro|privat|geschafts|firmen)?konto(-?n(umme)?r\.?)?(/iban)?|` +
		`account( number| no\.?)?|((numero|no) de )?compte|(numero di )?conto( no\.)?) ?$`)
	aboutAccount   = oneOf(`konto|account|compte|conto|bezeichnung \w+konto`)
	accountInTitle = regexp.MustCompile(`(konto|account|compte)(?: [a-z]+)?[ -](?:n[a-z]+\.? ?)?(\d{7,})\b`)
	pendingTitle   = oneOf(`((vorgemerkte|ausstehende|pendente|(noch )?nicht gebuchte|offene) \w+|vormerkungen|` +
		`(pending|reserved|upcoming)( \w+)?|\w+ (vorgemerkt|en attente|en cours|a venir|in sospeso))` + titleEnd)
	// laterTitle has the words that mean pending in a title, but not in a payer's text.
	laterTitle = regexp.MustCompile(`\b(ausstehend|reserv(ier|ation|ed)|geplant|zukunftig|avisiert|erwartet|` +
		`nicht ausgefuhrt|scheduled|upcoming|a venir)`)
	// denial matches a note that says what a file lacks.
	denial     = regexp.MustCompile(`\b(keine|ohne|no|without|excl\w*|aucune?|sans|nessun\w?|senza)\b|\.$`)
	debitTitle = oneOf(`((nur|only) )?(belastungen|lastschriften|(zahlungs)?ausgange|ausgaben|debits|outgoing( \w+)?|` +
		`addebiti)`)
	bookedTitle = oneOf(`(((ge|ver)buchte|booked|posted|completed) \w+|umsatze( gebucht)?|buchungen|` +
		`\w+ comptabilisee?s)` + titleEnd)
)
