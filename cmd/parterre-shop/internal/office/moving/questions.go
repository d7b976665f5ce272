package moving

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
)

// Choices has what staff say about a file.
type Choices struct {
	Columns []movefile.Meaning
	Answers map[string]string // by the keys of the questions
	// KeptMails has the emails that are real, although many names share them.
	KeptMails []string
}

// Question asks for something that a file does not say by itself.
type Question struct {
	Key, Text string
	Options   []Option
	proposed  string // "" = staff must choose
}

// Option is an answer to a question.
type Option struct {
	Value string
	Label i18n.Label
}

// The keys of questions, and the answers that are not those of a [movefile.Layout].
const (
	askDays, askAmounts, askPrices = "days", "amounts", "prices"
	unsaid, inCents, perRow, valid = "unsaid", "cents", "row", "valid"
	askCodes, random               = "codes", "random"
)

// maxStatuses is how many different values a column of statuses may have.
const maxStatuses = 40

var (
	dayOptions = []Option{
		{unsaid, i18n.Label("Not known")},
		{movefile.DayFirst, "The first of February"},
		{movefile.MonthFirst, "The second of January"},
	}
	amountOptions = []Option{
		{unsaid, "With a point or a comma: 25.50 or 25,50"},
		{".", "With a point: 1,250.50"},
		{",", "With a comma: 1.250,50"},
		{inCents, "In cents: 2550"},
	}
	codeOptions = []Option{
		{unsaid, "Numbered, or not known"},
		{random, "Random: they also count online"},
	}
	priceOptions  = []Option{{"ticket", "One ticket"}, {perRow, "All tickets of its row"}}
	statusOptions = []Option{{valid, "Valid: import them"}, {"void", "Not valid: leave them out"}}
)

func askStatus(status string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.ToLower(status))))
}

func (c *Choices) layout() *movefile.Layout {
	l := &movefile.Layout{Meanings: c.Columns, InCents: c.Answers[askAmounts] == inCents}
	if c.Answers[askDays] != unsaid {
		l.DayOrder = c.Answers[askDays]
	}
	if c.Answers[askAmounts] != unsaid && !l.InCents {
		l.Decimal = c.Answers[askAmounts]
	}
	return l
}

// hasStatus reports whether a row's status was read. A row whose cells are shifted has none.
func (c *Choices) hasStatus(row *movefile.Row) bool {
	return slices.Contains(c.Columns, movefile.Status) && (row.Status != "" || row.Err == nil)
}

// isVoid reports whether staff have said that a row's status is not valid.
func (c *Choices) isVoid(row *movefile.Row) bool {
	return c.hasStatus(row) && c.Answers[askStatus(row.Status)] != valid
}

// propose gives a new draft the columns and the formats that its file suggests.
func (d *Draft) propose(l movefile.Layout) {
	d.Choices = Choices{Columns: l.Meanings}
	d.Choices.Answers = map[string]string{askDays: cmp.Or(l.DayOrder, unsaid), askAmounts: cmp.Or(l.Decimal, unsaid)}
	d.Choices.Answers[askCodes] = unsaid
	if l.InCents {
		d.Choices.Answers[askAmounts] = inCents
	}
}

// ask begins a round with the questions that some rows raise, and reports whether the draft's choices answer them all.
func (d *Draft) ask(file *movefile.Table, rows iter.Seq[*movefile.Row]) (isAnswered bool, err error) {
	d.Round++
	d.enter(Choosing)

	statuses, hasQuantities := d.Choices.survey(rows)
	// Partial result: a new draft is stored in spite of too many statuses, and needs the other questions.
	d.Questions, err = d.askAboutStatuses(statuses)
	add := func(key string, text i18n.Label, options []Option) {
		d.Questions = append(d.Questions, Question{Key: key, Text: d.say(text), Options: options})
	}
	if hasQuantities {
		add(askPrices, "A price is for", priceOptions)
	}
	if d.Kind == movefile.Cards {
		add(askCodes, "The codes of the gift cards are", codeOptions)
	}
	if d.Kind != movefile.Customers {
		add(askAmounts, "Amounts are written", amountOptions)
	}
	if file.HasDates(*d.Choices.layout()) {
		add(askDays, "A date such as 01/02/2027 is", dayOptions)
	}

	isAnswered = true
	for _, q := range d.Questions {
		if d.Choices.Answers[q.Key] == "" {
			d.Choices.Answers[q.Key] = q.proposed
			isAnswered = false
		}
	}
	return isAnswered, err
}

// survey returns the first different statuses of some rows, and reports whether a row has several tickets.
func (c *Choices) survey(rows iter.Seq[*movefile.Row]) (statuses []string, hasQuantities bool) {
	if l := c.layout(); !l.Has(movefile.Status) && !l.Has(movefile.Quantity) {
		return nil, false
	}
	seen := map[string]bool{}
	for row := range rows {
		hasQuantities = hasQuantities || row.Quantity > 1
		if key := askStatus(row.Status); c.hasStatus(row) && !seen[key] && len(statuses) <= maxStatuses {
			seen[key] = true
			statuses = append(statuses, row.Status)
		}
	}
	return statuses, hasQuantities
}

func (d *Draft) askAboutStatuses(statuses []string) (all []Question, _ error) {
	for _, status := range statuses {
		q := Question{Key: askStatus(status), Options: statusOptions}
		if len(all) == maxStatuses {
			return nil, i18n.NewText("The column of the status has more than %s different values. Choose another column.",
				maxStatuses).At("")
		}
		q.Text = d.say(i18n.NewText("Rows with the status “%s”", shorten(status)))
		if status == "" {
			q.Text = d.say(i18n.NewText("Rows without a status"))
		} else if isValid, isKnown := movefile.IsValidStatus(status); isKnown {
			q.proposed = statusOptions[store.Bit(!isValid)].Value
		} else if movefile.IsReservedStatus(status) && d.Choices.layout().Has(movefile.ReservedUntil) {
			q.proposed = valid
		}
		all = append(all, q)
	}
	return all, nil
}
