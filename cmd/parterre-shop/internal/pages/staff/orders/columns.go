package orders

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

const columnsPath = bankPath + "/columns"

// choice is an option of a list in the form.
type choice struct {
	Value string
	Name  i18n.Label
}

var meaningNames = map[bankfile.Meaning]i18n.Label{
	bankfile.OfText: "Text", bankfile.OfDay: "Day of the booking", bankfile.OfValueDay: "Value day",
	bankfile.OfAmount: "Amount, with a sign or a direction", bankfile.OfCredit: "Money that arrives",
	bankfile.OfDebit: "Money that leaves", bankfile.OfDetail: "Amount of a part of the row above",
	bankfile.OfDirection: "Direction: credit or debit", bankfile.OfState: "State: booked or not", bankfile.OfCurrency: "Currency",
	bankfile.OfAccount: "Your own account", bankfile.OfPayer: "Payer", bankfile.OfReference: "Reference",
	bankfile.OfName: "The bank’s number for the payment", bankfile.OfBalance: "Account balance", bankfile.OfNothing: "Leave it out",
	bankfile.OfKind: "Kind of payment: ask about each new value",
}

var phraseSenseNames = map[bankfile.Sense]i18n.Label{
	bankfile.MeansArrived:   "The money has arrived, in the invoice’s currency",
	bankfile.MeansPending:   "Not booked yet",
	bankfile.MeansListRow:   "Something else: list such payments",
	bankfile.MeansNothing:   "No other currency, no debits, nothing pending",
	bankfile.MeansListBelow: "Something else: list the payments below it",
	bankfile.MeansListAll:   "Something else: list all payments of the file",
	bankfile.MeansMoreText:  "More text of the payment above",
	bankfile.MeansNote:      "A title or a note",
}

var (
	notChosen    = choice{"", "Not chosen"}
	senseChoices = map[bankfile.Meaning][]choice{
		bankfile.OfDirection: {
			notChosen, {string(bankfile.MeansCredit), "Money that arrives"}, {string(bankfile.MeansDebit), "Money that leaves"},
		},
		bankfile.OfState: {
			notChosen,
			{string(bankfile.MeansBooked), "Booked by the bank"},
			{string(bankfile.MeansPending), "Not booked yet"},
			{string(bankfile.MeansOther), "Declined or cancelled"},
		},
	}
	asShown      = choice{"", "As each file shows it"}
	orderChoices = []choice{
		asShown,
		{bankfile.DayFirst, "Day, month, year"},
		{bankfile.MonthFirst, "Month, day, year"},
		{bankfile.YearFirst, "Year, month, day"},
	}
	decimalChoices = []choice{asShown, {".", "Point, as in 12.50"}, {",", "Comma, as in 12,50"}}
)

// list is a list of the form.
type list struct {
	Field   string
	Name    *i18n.Text
	Chosen  string
	Choices []choice
	set     func(string)
}

// columnsPage lets staff name the columns of a file, and shows how its rows are then read.
type columnsPage struct {
	*bankimport.Draft
	*bankimport.Preview
	Fault       *i18n.Text // nil = the file has none
	Lists       []list
	Rows        []*bankimport.Line
	IsLookalike bool             // the file is shown each time
	named       bankfile.Columns // which the lists set
}

func askForColumns(v *frame.Visit, content []byte, changed ...bankimport.Layout) error {
	id, err := v.Bank.KeepDraft(content, changed...)
	if err != nil {
		return err
	}
	return v.GoTo(columnsPath + "?draft=" + id)
}

func readColumns(v *frame.Visit) (*columnsPage, error) {
	d, err := v.Bank.Draft(v.R.Context(), v.Field("draft"))
	if err != nil {
		return nil, err
	}
	if d == nil {
		return nil, frame.Refuse(http.StatusNotFound, "This file is not kept any more. Choose it again under Bank import.")
	}
	saved, err := v.Bank.Layouts(v.R.Context())
	if err != nil {
		return nil, err
	}
	p := &columnsPage{Draft: d, Preview: d.Preview(saved)}
	if p.Wrong != nil {
		p.Fault = faultOfFile(p.Wrong)
	}
	if p.Unsure != nil {
		p.addLists()
	}
	return p, nil
}

// addLists adds a list for each column, for each value of a direction or a state, for days, amounts and phrases.
func (p *columnsPage) addLists() {
	p.named = p.Unsure.Guess
	named := &p.named
	named.Meanings = slices.Clone(named.Meanings)
	var meanings []choice
	for _, m := range bankfile.Meanings {
		meanings = append(meanings, choice{string(m), meaningNames[m]})
	}
	for i, c := range p.Unsure.Columns {
		name := i18n.NewText("Column %s", i+1)
		if c.Heading != "" {
			name = i18n.NewText("Column %s: %s", i+1, c.Heading)
		}
		p.Lists = append(p.Lists, list{
			fmt.Sprint("column", i), name, string(named.Meanings[i]), meanings,
			func(chosen string) { named.Meanings[i] = bankfile.Meaning(chosen) },
		})
	}
	named.Directions = p.addSenses(bankfile.OfDirection, named.Directions)
	p.addUnsigned()
	named.States = p.addSenses(bankfile.OfState, named.States)
	p.Lists = append(p.Lists,
		list{"order", i18n.NewText("Days are written"), named.Order, orderChoices, func(s string) { named.Order = s }},
		list{"decimal", i18n.NewText("Decimal mark"), named.Decimal, decimalChoices, func(s string) { named.Decimal = s }})
	p.addPhrases()
}

// addUnsigned adds the list in which staff say why no amount has a minus, if nothing else would show a debit.
func (p *columnsPage) addUnsigned() {
	const onlyCredits, minus = "credit", "minus"
	showsDebits := func(m bankfile.Meaning) bool { return m == bankfile.OfDirection || m == bankfile.OfCredit }
	set := func(chosen string) { p.named.HasOnlyCredits, p.named.HasMinus = chosen == onlyCredits, chosen == minus }
	amounts, chosen := slices.Index(p.named.Meanings, bankfile.OfAmount), ""
	if p.named.HasOnlyCredits {
		chosen = onlyCredits
	} else if p.named.HasMinus {
		chosen = minus
	}
	set("")
	if amounts < 0 || p.Unsure.Columns[amounts].HasMinus || slices.ContainsFunc(p.named.Meanings, showsDebits) {
		return
	}
	p.Lists = append(p.Lists, list{"unsigned", i18n.NewText("Amounts without a sign"), chosen, []choice{
		notChosen,
		{minus, "This bank always gives money that leaves a minus"},
		{onlyCredits, "The file has only money that arrives"},
	}, set})
}

// addPhrases adds a list for each text that the shop does not understand.
func (p *columnsPage) addPhrases() {
	senses := map[string]bankfile.Sense{}
	maps.Copy(senses, p.named.Phrases)
	p.named.Phrases = senses
	for _, asked := range p.Unsure.Asked {
		name := i18n.NewText("“%s” in line %s means", asked.Text, asked.Line)
		switch asked.Place {
		case bankfile.InRow:
			name = i18n.NewText("“%s” in column %s means", asked.Text, asked.Column+1)
		case bankfile.Indented:
			name = i18n.NewText("Each line like line %s, “%s”, is", asked.Line, asked.Text)
		}
		choices := []choice{notChosen}
		for _, s := range asked.Senses() {
			choices = append(choices, choice{string(s), phraseSenseNames[s]})
		}
		p.Lists = append(p.Lists,
			list{"phrase" + asked.Key, name, string(senses[asked.Key]), choices, setSense(senses, asked.Key)})
	}
}

// setSense returns the function that stores or deletes the sense of a key.
func setSense(senses map[string]bankfile.Sense, key string) func(string) {
	return func(chosen string) {
		senses[key] = bankfile.Sense(chosen)
		if chosen == "" {
			delete(senses, key)
		}
	}
}

// addSenses adds a list for each value in the column of a meaning, and returns the senses that these lists set.
func (p *columnsPage) addSenses(of bankfile.Meaning, known map[string]bankfile.Sense) map[string]bankfile.Sense {
	senses := map[string]bankfile.Sense{}
	column := slices.Index(p.named.Meanings, of)
	maps.Copy(senses, known)
	if column < 0 {
		return senses
	}
	for i, value := range p.Unsure.Columns[column].Values {
		p.Lists = append(p.Lists, list{
			fmt.Sprint(of, i), i18n.NewText("“%s” in column %s means", value, column+1), string(senses[value]),
			senseChoices[of], setSense(senses, value),
		})
	}
	return senses
}

// showColumns shows the first rows of each kind, so that a debit or a pending row is seen if the file has one.
func showColumns(v *frame.Visit, p *columnsPage) error {
	const maxOfKind, maxRows = 8, 100
	shown := map[string]int{}
	for i := 0; p.File != nil && i < len(p.File.Statements); i++ {
		s := &p.File.Statements[i]
		p.IsLookalike = p.IsLookalike || s.Lookalike != ""
		for k := range s.Rows {
			r := &s.Rows[k]
			kind := fmt.Sprint(i, r.IsDebit, r.State, r.Doubt)
			shown[kind]++
			if shown[kind] > maxOfKind || len(p.Rows) == maxRows {
				continue
			}
			row := bankimport.NewLine(s, r)
			row.Payer, row.Text = r.Payer, r.Text
			if r.State == bankfile.Booked {
				row.Reason = r.Doubt
			}
			p.Rows = append(p.Rows, row)
		}
	}
	return v.Show("bank-columns", "Name the file’s columns", p)
}

// nameColumns tries the form's meanings, or saves those whose rows staff have seen and reads the file.
func nameColumns(v *frame.Visit, p *columnsPage) error {
	switch do := v.Field("do"); {
	case do == "save" && p.File != nil:
		if err := v.Bank.SaveLayouts(p.Draft); err != nil {
			return err
		}
		return importFile(v, p.File)
	case do == "drop":
		if err := v.Bank.DropDraft(p.ID); err != nil {
			return err
		}
		return v.Done(bankPath, "The file is deleted. Nothing was read.")
	case do != "try" || p.Unsure == nil:
		return frame.ErrIncomplete
	}
	for _, l := range p.Lists {
		chosen := v.Field(l.Field)
		if !slices.ContainsFunc(l.Choices, func(c choice) bool { return c.Value == chosen }) {
			return frame.InvalidAt(l.Field, "Choose from the list.")
		}
		l.set(chosen)
	}
	if err := v.Bank.Try(p.Draft, p.Unsure, &p.named); err != nil {
		return err
	}
	return v.GoTo(columnsPath + "?draft=" + p.ID + "#rows")
}

// columnsVersion changes with the saved layouts and with those of the draft, so that staff save what they have seen.
func columnsVersion(v *frame.Visit) (string, error) {
	saved, err := v.Bank.Layouts(v.R.Context())
	if err != nil {
		return "", err
	}
	d, err := v.Bank.Draft(v.R.Context(), v.Field("draft"))
	if err != nil {
		return "", err
	}
	return frame.Digest(saved, d), nil
}

func forgetColumns(v *frame.Visit) error {
	if err := v.Bank.ForgetLayout(v.Field("layout")); err != nil {
		return err
	}
	return v.Done(bankPath, "The columns are forgotten. What was booked stays.")
}
