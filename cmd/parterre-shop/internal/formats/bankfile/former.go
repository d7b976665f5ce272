package bankfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// This file has the rules by which version 0.3.0 read CSV. Its stored rows are named by what it read, so the rules must
// never change.

var formerHeadings = []struct {
	meaning Meaning
	*regexp.Regexp
}{
	{OfDay, regexp.MustCompile(`^((booking|posting|transaction|entry|completed) )?date( completed)?$|^booked( at| on)?$|` +
		`^(buchungs)?(datum|tag)$|^buchung$|^date (de |d')?(comptabilisation|comptable|op[ée]ration|transaction)$`)},
	{OfValueDay, regexp.MustCompile(`^value( date)?$|^valuta|^wertstellung|^(date (de )?)?valeur$|^abschlussdatum$`)},
	{OfCredit, regexp.MustCompile(`^(credit( amount)?|paid in|money in|gutschrift|haben|eingang|crédit)$`)},
	{OfAmount, regexp.MustCompile(`^((transaction |credit/debit )?amount|betrag|umsatz|montant)$`)},
	{OfDirection, regexp.MustCompile(
		`^(credit ?/ ?debit|debit ?/ ?credit|soll ?/ ?haben|s/h|sens|crédit ?/ ?débit|débit ?/ ?crédit)( indicator)?$`)},
	{OfCurrency, regexp.MustCompile(`^(currency|ccy|w(ä|ae)hrung|whg|devise|monnaie)$`)},
	{OfPayer, regexp.MustCompile(`^(name|payer|counterparty|nom|donneur d'ordre)$|auftraggeber|zahlungspflichtige|` +
		`^name zahlungsbeteiligter$`)},
	{OfState, regexp.MustCompile(`^(status|state|info|statut|état)$`)},
	{OfNothing, regexp.MustCompile(`balance|saldo|solde|auftragskonto|` +
		`^(debit|débit|belastung|lastschrift|soll|paid out|money out|ausgang)\b`)},
	{OfText, regexp.MustCompile(``)},
}

var (
	formerUnit    = regexp.MustCompile(`(?: in| en)?(?: ?\(([A-Za-z]{3}|€)\)| ([A-Z]{3}|€|euros))$`)
	formerDebit   = regexp.MustCompile(`(?i)^(d|s|db|dr|dbit|d[eé]bit|soll|belastung)$`)
	formerPending = regexp.MustCompile(`(?i)pending|vorgemerkt|en attente|declined|reverted`)
	formerNoCents = strings.NewReplacer(".-", "", ",-", "")
)

// formerLayout is the meaning that version 0.3.0 gave to a file's columns.
type formerLayout struct {
	meanings []Meaning
	currency string
}

func readFormerHeading(row []string) *formerLayout {
	l := &formerLayout{}
	for _, name := range row {
		name, named := strings.ReplaceAll(typed.Name(name), "’", "'"), ""
		if m := formerUnit.FindStringSubmatch(name); m != nil && m[0] != name {
			name, named = strings.TrimSuffix(name, m[0]), strings.ToUpper(m[1]+m[2])
		}
		for _, h := range formerHeadings {
			if !h.MatchString(strings.ReplaceAll(strings.ToLower(name), "_", " ")) {
				continue
			}
			l.meanings = append(l.meanings, h.meaning)
			if named != "" && h.meaning.isMoney() {
				l.currency = strings.NewReplacer("€", "EUR", "EUROS", "EUR").Replace(named)
			}
			break
		}
	}
	return l
}

// read returns the transfer that version 0.3.0 made of a line; nil = it made none.
func (l *formerLayout) read(r *Record) *Transfer {
	cell := func(m Meaning) string { return r.cell(slices.Index(l.meanings, m)) }
	sum := cell(OfAmount)
	if slices.Contains(l.meanings, OfCredit) {
		sum = cell(OfCredit)
	}
	if sum == "" || strings.ContainsAny(formerNoCents.Replace(sum), "-−(") ||
		formerDebit.MatchString(cell(OfDirection)) || formerPending.MatchString(cell(OfState)) {
		return nil
	}
	t := &Transfer{Currency: strings.ToUpper(cmp.Or(cell(OfCurrency), l.currency)), Format: "csv"}
	day, hasDay := terms.ReadDay(cmp.Or(cell(OfDay), cell(OfValueDay)), DayFirst)
	f, _ := readFigure(sum)
	t.Amount, _ = f.minor(t.Currency, ".")
	if !hasDay || t.Amount <= 0 {
		return nil
	}
	var texts []string
	for column, text := range r.Cells {
		if column >= len(l.meanings) || l.meanings[column] == OfText {
			texts = append(texts, text)
		}
	}
	t.Day, t.Payer, t.Text = day, joined(cell(OfPayer)), joined(texts...)
	return t
}
