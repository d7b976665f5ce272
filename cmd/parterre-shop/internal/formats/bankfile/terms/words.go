package terms

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

var plainLetters = strings.NewReplacer("ä", "a", "ö", "o", "ü", "u", "ae", "a", "oe", "o", "ue", "u",
	"é", "e", "è", "e", "à", "a", "’", "'", "_", " ", " / ", "/", "°", "o", ":", "")

// Plain returns a text as the patterns of this file expect it: in small letters, without accents, and with a, o and u
// for both spellings of the umlauts. So "value" is "valu".
func Plain(text string) string {
	return plainLetters.Replace(strings.Join(strings.Fields(strings.ToLower(typed.Name(text))), " "))
}

// OneOf returns a pattern for a whole text.
func OneOf(choices string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + choices + `)$`) }

// These match the plain values of directions and states.
var (
	CreditWords = OneOf(`\+|[chk]|cr|crdt|credit|haben|gutschrift|(zahlungs)?eingang|accredito|in|incoming`)
	DebitWords  = OneOf(`-|[ds]|db|dr|dbit|debit|soll|belastung|lastschrift|(zahlungs)?ausgang|addebito|out|outgoing`)
	BookedWords = OneOf(`book|booked|posted|completed|settled|executed|(umsatz )?(ge|ver)bucht|` +
		`ausgefuhrt|abgeschlossen|` +
		`(comptabilise|execute|termine)e?|contabilizzato|eseguito`)
	PendingWords = OneOf(`pdng|pending|processing|not booked|(umsatz )?vorgemerkt|ausstehend|pendent|provisorisch|` +
		`offen|reserviert|reserved|in bearbeitung|(noch )?nicht gebucht|en attente|en cours|in attesa|in sospeso`)
	OtherWords = OneOf(`declined|reverted|reversed|rejected|failed|cancell?ed|abgelehnt|storniert|fehlgeschlagen|` +
		`(refuse|rejete|annule)e?|rifiutato|annullato`)
)

// These match the beginnings of the bank's own texts, as they are written.
var (
	ReversalText = regexp.MustCompile(`(?i)^(sepa[ -]|gutschrift |/)?(storno(buchung)?|stornierung|retoure|` +
		`r(ü|ue?)ck(buchung|leitung|lastschrift|(ü|ue?)berweisung|belastung)|reversal|returned|rtrn|extourne|` +
		`contre-?passation|rejet)\b`)
	SumText = regexp.MustCompile(`(?i)^(sepa[ -])?(sammel-?(gutschrift|buchung|eingang)|sammler\b|` +
		`(gutschriften|credits|crédits|accrediti) \(\d+\)|(collective|batch) credit|cr[ée]dit (group|collectif)|` +
		`accredito collettivo)`)
)

// PendingText matches words anywhere in a free text, as they are written.
var PendingText = regexp.MustCompile(`(?i)\b(vorgemerkt|vormerk|pending\b|en attente|provisorisch|in sospeso|` +
	`nicht (ge|ver)bucht|not (yet )?booked|non (comptabilis|contabilizzat))`)

// UnclearedText matches a bank's remark that it has credited money which it has yet to collect, as for a cheque.
var UnclearedText = regexp.MustCompile(`(?i)\b(eingang vorbehalten|sauf bonne fin|salvo buon fine|uncleared)\b`)

// These match the plain words that need no question. A missing word costs staff one answer, and a wrong one may cost
// money: add none that can deny, delay or turn a payment, or name a currency.
var (
	// CreditKind matches the kinds of a row whose direction is known.
	CreditKind = OneOf(`(sepa[ -]?|echtzeit-?)?((uberweisungs|daurauftrags)?gutschr(ift|\.)( uberweisung)?|` +
		`uberweisung|credit( transfer)?)|(zahlungs)?eingang|(bar)?einzahlung|(bank |incoming )?transfer|deposit|` +
		`virement( sepa)?( reçu)?|versement|accredito|bonifico|versamento`)
	neutralWord = OneOf(`iban|(giro|privat|geschafts|firmen|vereins)?konto(nummer|auszug|stand|korrent|wahrung)?|giro|` +
		`nr|auszug|umsatze|umsatzanzeige|buchungen|buchungsart|transaktionen|anzahl|zeitraum|datum|stand|erstellt|` +
		`(anfangs|eroffnungs|start|schluss|end)?saldo|saldovortrag|alter|neur|letzter|(umsatz|gesamt)?(total|summe)|` +
		`spalte|wahrung|betrage|bewertet|bezeichnung|kreditlimit|alle|vo[nm]|bis|um|uhr|per|fur|der|diesem|in|` +
		`account|numbers?|statement|transactions?|history|period|date|opening|closing|balance|currency|amounts|valud|` +
		`description|disclaimer|all|from|to|until|of|for|this|` +
		`compte|courant|numero|releve|nombre|periode|debut|fin|solde|initial|final|monnaie|devise|evaluation|tous|` +
		`categorie|de|du|au|jusqu|en|dans|cette|` +
		`conto|estratto|transazioni|periodo|data|iniziale|finale|totale|valuta|valutazione|moneta|tutti|di|dal|al|qusto`)
	// neutralPhrase matches words that are neutral only beside each other.
	neutralPhrase = regexp.MustCompile(`\bno(\.? \d{5}| de compte\b)|\b(account|conto) no\b|\dt\d|\dz\b|\dh\d|` +
		`\d(st|nd|rd|th|er)\b|\b(mo|di|mi|do|fr|sa|so)\.?,? \d\d?\.\d\d?\.|` +
		`^(gebuchte umsatze|umsatze gebucht|(booked|posted) transactions)\b|` +
		`^(summe|total)( de[rs])? (gutschriften|belastungen|soll|haben|credits?|debits?)\b`)
	calendarWord = OneOf(`jan(uary?|vier)?|feb(ruary?|braio)?|mar(ch|zo?|s)?|apr(ile?)?|ma[iy]|ju[nl][eiy]?|aug(ust)?|` +
		`sept?|o[ck]t(ober|obre)?|nov|de[cz]|(sept|sett|nov|de[cz]|dic)emb(er|re)|fevrier|avril|juin|juillet|août|` +
		`gennaio|maggio|giugno|luglio|agosto|ottobre|ces?t|mes?z|utc|gmt|[ap]m|` +
		`janner|feber|mrz|janv|fevr?|avr|juil|aout|gen|mag|giu|lug|ago|set|ott|dic|` +
		`(mon|diens|donners|frei|sams|sonn)tag|mittwoch|(mon|tus|wednes|thurs|fri|satur|sun)day|mon|tu|wed|thu|fri|sat|` +
		`sun|(lun|mar|mercre|jeu|vendre|same)di|dimanche|(lune|marte|mercole|giove|vener)d[iì]|sabato|domenica`)
)

// titleEnd matches a count or a day behind a title.
const titleEnd = `( \(\d+\)|( [a-z]{2,5}){1,2} [\d./-]{6,10})?`

// These match the plain words of lines that are no payments.
var (
	OpeningLabel = OneOf(`(anfangs|eroffnungs|start)saldo|alter (kontostand|saldo)|saldovortrag|letzter kontostand|` +
		`(opening|starting|previous) balance|solde (initial|precedent|d'ouverture)|ancien solde|saldo iniziale`)
	ClosingLabel = OneOf(`(schluss|end)saldo|neur (kontostand|saldo)|(closing|ending|new) balance|` +
		`solde (final|de cloture)|nouveau solde|saldo finale`)
	TotalLabel = OneOf(`(umsatz|gesamt)?(total[e]?|summe)( (spalte|of column|de la colonne|della colonna))?|totaux`)
	CountLabel = regexp.MustCompile(`^(anzahl (der )?(transaktionen|buchungen|umsatze)|numbers? of transactions|` +
		`nombre de transactions|numero di transazioni)`)
	BalanceLabel = regexp.MustCompile(`^(\w+ )?(\w*saldo|kontostand|balance|solde|\w*limite?|verfugbar\w*)\b|` +
		`^(summe|total)( de[rs])? (gutschriften|belastungen|\w*gange|soll|haben|credits?|debits?)$`)
	CurrencyLabel = OneOf(`(konto|account )?(wahrung|currency|curr\.|whg\.?)|(devise|monnaie)( du compte)?|moneta|divisa`)
	AccountLabel  = regexp.MustCompile(`^(iban|(giro|privat|geschafts|firmen)?konto(-?n(umme)?r\.?)?(/iban)?|` +
		`account( number| no\.?)?|((numero|no) de )?compte|(numero di )?conto( no\.)?) ?$`)
	AboutAccount = OneOf(`konto|account|compte|conto|bezeichnung \w+konto`)
	AboutNames   = OneOf(`(bic|bankname) \w+konto|kontoinhaber|auszugsnummer`)
	AboutPeople  = regexp.MustCompile(`name\b|\b(naam|nom|nome|nombre|navn|namn)\b|(sender|payer|payee|party|partner|` +
		`recipient|auftraggeber|empfanger|inhaber|ordinante|beneficia\w+|ad+resse?|mail)$`)
	AccountInTitle = regexp.MustCompile(`(konto|account|compte)(?: [a-z]+)?[ -](?:n[a-z]+\.? ?)?(\d{7,})\b`)
	PendingTitle   = OneOf(`((vorgemerkte|ausstehende|pendente|(noch )?nicht gebuchte|offene) \w+|vormerkungen|` +
		`(pending|reserved|upcoming)( \w+)?|\w+ (vorgemerkt|en attente|en cours|a venir|in sospeso))` + titleEnd)
	BookedTitle = OneOf(`(((ge|ver)buchte|booked|posted|completed) \w+|umsatze( gebucht)?|buchungen|` +
		`\w+ comptabilisee?s)` + titleEnd)
)

// OnlyZeros matches a text whose numbers are all 0.
var OnlyZeros = OneOf(`\D*0[^1-9]*`)

// WordOrSign matches a word, or the sign of a currency.
var WordOrSign = regexp.MustCompile(`[\pL\pM]+|\p{Sc}`)

// Gist returns the words of a text without its dates. It returns "" if all are neutral, or name the given currency.
func Gist(text, currency string) string {
	text = Plain(strings.ReplaceAll(strings.ReplaceAll(text, ":", " "), "Schweizer Franken", "CHF"))
	all := WordOrSign.FindAllString(neutralPhrase.ReplaceAllString(text, " "), -1)
	all = slices.DeleteFunc(all, calendarWord.MatchString)
	for _, word := range all {
		if code, is := CurrencyOf(word); (!is || code != currency) && !neutralWord.MatchString(word) {
			return strings.Join(all, " ")
		}
	}
	return ""
}
