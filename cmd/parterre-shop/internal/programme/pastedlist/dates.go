package pastedlist

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

var (
	errNoDay     = i18n.NewText("has no day with its year, such as 5.3.2027 19:30 or 5 March 2027, 7:30 pm")
	errTwoDays   = i18n.NewText("has several days: write each day in a line of its own")
	errTwoTimes  = i18n.NewText("has two times: write only when it begins")
	errUnclear   = i18n.NewText("has more than a day and a time: write it like 5.3.2027 19:30")
	errWeekday   = i18n.NewText("names a day of the week that this date does not have")
	errYearFirst = i18n.NewText("could mean two days: write the year with four digits")
	errPast      = i18n.NewText("is in the past")
	errHalfDay   = i18n.NewText("could mean morning or evening: write the time like 07:30 or 19:30")
	errMidnight  = i18n.NewText("may be a day without a time: leave the time out, or write 0:00 for midnight")
	errOwnTime   = i18n.NewText("does not say when it begins: write its time, or delete the line")
)

// The names of months and days in English, German and French. Weeks begin on Sunday, as in package time.
var (
	months = [...]string{
		`jan(?:uary?|v|vier)?|jän(?:ner)?`, `feb(?:r|ruary?)?|f[ée]v(?:r|rier)?`, `mar(?:ch|s)?|m(?:ä|ae)rz?|mrz`,
		`apr(?:il)?|avr(?:il)?`, `ma[iy]`, `jun[ei]?|juin`, `jul[iy]?|juil(?:l|let)?`, `aug(?:ust)?|ao[uû]t`,
		`sep(?:t|tember|tembre)?`, `o[ck]t(?:ober|obre)?`, `nov(?:ember|embre)?`, `d[ée][cz](?:ember|embre)?`,
	}
	weekdays = [...]string{
		"su sun sunday so son sonntag di dim dimanche", "mo mon monday montag lu lun lundi",
		"tu tue tues tuesday di die dienstag ma mar mardi", "we wed wednesday mi mit mittwoch me mer mercredi",
		"th thu thur thurs thursday do don donnerstag je jeu jeudi", "fr fri friday fre freitag ve ven vendredi",
		"sa sat saturday sam samstag sonnabend samedi",
	}
	anyMonth = `(?:` + strings.Join(months[:], "|") + `)`
	month    = regexp.MustCompile(`^(?:(` + strings.Join(months[:], ")|(") + `))$`)
)

// A row's day and time are replaced by these marks, so that the rest can be judged.
const dayMark, timeMark = "\x01", "\x02"

const notBeginning = `(?:doors?|einlass|türöffnung|portes|ends?|ende|fin|until|bis|\pL*dauer|duration|durée|` +
	`einführung|introduction|ap[ée]ro|treffpunkt|\pL*kasse|box office|\pL*verkauf\pL*|sales?|vente)`

// These patterns read small letters.
var (
	year = regexp.MustCompile(`\b20\d\d\b`)
	// day matches a day with its year. Behind a month's name, a number up to 24 is an hour, and not a year.
	day = regexp.MustCompile(`\b(?:\d{4}(?:-\d\d?-|/\d\d?/|\.\d\d?\.)\d\d?(?:t|\b)|\d\d?\. ?\d\d?\. ?\d{4}\b|` +
		`\d\d?(?:\.\d\d?\.|/\d\d?/|-\d\d?-)(?:\d{4}|\d\d)\b|` +
		`(?:\d\d?(?:\.|st|nd|rd|th|er)?[\s-]*(?:of )?` + anyMonth + `|` + anyMonth + `\.?\s+\d\d?(?:st|nd|rd|th)?)` +
		`[.,]*[\s-]+['’]?(?:\d{4}|2[5-9]|[3-9]\d)\b)`)
	dayPart = regexp.MustCompile(`\d+|` + anyMonth + `(?:\PL|$)`)
	// partOfDay matches what may be a day that lacks its year.
	partOfDay = regexp.MustCompile(`\b\d\d?(?:[./-]\d|\pL*\.? ?` + anyMonth + `\b)|\b` + anyMonth + `\.? \d\d?\b`)
	// clock matches hour, minute, second, am or pm, and an offset.
	clock = regexp.MustCompile(`\b(\d\d?)(?:(?:[:.]| ?(?:h|uhr|heures?) ?)(\d\d)(:\d\d(?:\.\d+)?(?: ?-[01]\d(?::?\d\d)?)?)?` +
		`(?:\s?([ap])\.? ?m\b\.?| ?(?:h|hrs|uhr)\b)?|\s?([ap])\.? ?m\b\.?| ?(?:h|uhr|heures?)\b)` +
		`( ?(?:z|utc|gmt)\b| ?\+\d\d(?::?\d\d)?(?: [a-z]{2,3}t\b)?)?`)
	// isoOffset matches a time of ISO 8601 without seconds, whose offset would look like a second time.
	isoOffset = regexp.MustCompile(`(\dt\d\d:\d\d)(-\d\d)`)
	yearAndT  = regexp.MustCompile(`(\d{4})t(\d)`)
	shortPM   = regexp.MustCompile(`\d:\d\d[ap]\b`)
	season    = regexp.MustCompile(`(?:season|saison|spiel\pL+|programme?) \d\d[/-]\d\d\s*$`)
	money     = regexp.MustCompile(`(?:chf|eur|usd|gbp|[€$£]) ?\d[\d.,]*|\b\d+(?:[.,]\d\d)? ?(?:chf|eur|euros?|€)`)

	numbering = regexp.MustCompile(`^\s*[(#]?\d{1,3}(?:[.):]\s|\t)`)
	// numbered matches a number that has a cell of its own, or a name, as "Abo 3".
	numbered = regexp.MustCompile(`\t[\pL ]*\d+[\pL ]*\t|\pL{3}\.? ?\d{1,3}(?:\s|$)`)
	// doubtful matches what makes several dates of a row, or none.
	doubtful = regexp.MustCompile(`\b(?:and|und|et|or|oder|ou|to|until|bis|au) \d|\d\.? ?(?:[-–&+/,]|\pL{2,5}) ?` + dayMark +
		`|daily|weekly|täglich|wöchentlich|(?:every|jede[nr])\b|tous les (?:jours|soirs|\pL*di)|` +
		`\b(?:ab|seit|from|dès(?: le)?|au(?:ss|ß)er|except|sauf(?: le)?|not(?: on)?|nicht(?: am)?) ` +
		`(?:(?:\pL{2,3}|\pL+(?:day|tag|di))[.,]* )?` + dayMark + `|(?:verkauf|\bsales?|\bvente)[\pL :]*` + dayMark +
		`|\pL\.?[-–](?:sa|so|sat|sun|sam|dim)[., ]*` + dayMark)
	cancelled = regexp.MustCompile(`(?i)cancel|abgesagt|entfällt|fällt aus|annul|relâche|spielfrei|postponed|verschoben|` +
		`reporté|gestrichen|storniert|ruhetag|~~|no performance|keine vorstellung|` +
		`(?:closed|geschlossen|fermé|(?:^|\t)(?:dark|frei))(?:$|[\t)])`)
	// otherClock matches a time whose own cell says that it is not the beginning.
	otherClock = regexp.MustCompile(`\b` + notBeginning + `[ :]*(?:(?:opens?|at|ab|um|ca\.|dès|à) )*` +
		timeMark + `|` + timeMark + `[ (]*` + notBeginning + `(?:$|[\t)])`)
	// late matches words that a time before noon, or a missing time, would contradict.
	late = regexp.MustCompile(`\b(?:abends|nachm\pL*|nachts|mittags?|mitternacht|evening|afternoon|noon|midnight|soir|` +
		`midi|minuit|[ap]\.?m|halb|viertel|\pL+ (?:uhr|heures|o.clock))\b`)
	// notUsual matches what speaks against the usual time: a time of day, a ditto, or a cell that is too narrow.
	notUsual = regexp.MustCompile(`\b(?:matin|morning|vormittag|morgens|ditt?o\b|idem\b|tb[acd]\b)|##|["“”„〃]`)
	zoneName = regexp.MustCompile(timeMark + `[\s(]*((?:[cewmp][esd]s?t|[abij][sd]t|ae[sd]t|[ecp]t|mes?z|hec))\b`)
	between  = regexp.MustCompile(`[,;]\s*(?:\pL+\.?,?\s*)?$`)
	filler   = regexp.MustCompile(`^(?:at|on|um|am|den|à|a|le|ab|uhr)$`)

	dayLabel = regexp.MustCompile(`^(?:(?:start|event|show) ?)?(?:\pL*datum|dates?|termine?|tag|day|jour|wann|when|` +
		`quand|\pL*zeit|time|heure|horaire|beginn|begins?|starts?|anfang|début)(?: |$)`)
	// otherTime matches the labels of columns whose figures say nothing about the beginning.
	otherTime = regexp.MustCompile(`(?:^| )(?:end(?:e|s|zeit|datum)?|fin|bis|until|einlass\pL*|doors?|portes|ouverture|` +
		`\pL*dauer|länge|length|run(?:ning)? ?time|finish|schluss|\pL*kasse|eintritt|plätze|seats|places|capacity|` +
		`duration|durée|sales?|\pL*verkauf\pL*|vente|preis|price|prix|tarif|nr|no|n|id|tite?le?|titre|stück|saal|hall|salle|` +
		`kosten|costs?|fee|treffpunkt|aufbau|get in|türöffnung|einführung|introduction|` +
		`bemerkung(?:en)?|notes?|remar(?:k|que)s?)(?: |$)|^to$`)
	// bothTimes matches the label of a column that has the beginning and another time.
	bothTimes = regexp.MustCompile(`^(?:(?:\pL*zeit|time|heures?|horaires?|de) )*(?:beginn?|start|anfang|début|von|from) ` +
		`(?:\pL+ )?(?:ende?|fin|bis|until|einlass|doors?)$|^(?:einlass|doors?|portes) (?:\pL+ )?(?:beginn|start|début)$`)
)

var ofDates = content{
	isValue: func(cell string) bool {
		cell = strings.ToLower(cell)
		at := day.FindStringIndex(cell)
		return at != nil && (at[0] == 0 || clock.MatchString(cell[at[1]:]) || len(weekdaysOf(cell[:at[0]])) > 0)
	},
	isHeading: func(labels []string) bool {
		hasDay := day.MatchString(strings.ReplaceAll(strings.Join(labels, "\t"), " ", "-"))
		return !hasDay && slices.ContainsFunc(labels, func(label string) bool {
			return dayLabel.MatchString(label) && (len(labels) > 1 || strings.Count(label, " ") < 2)
		})
	},
}

// Dates returns the beginnings in a list. They are in the zone of usual, and a day without a time takes its time.
func Dates(text string, usual time.Time, limit int) (*List[time.Time], error) {
	t, err := readTable(text, limit, ofDates)
	if err != nil {
		return nil, err
	}
	lines := t.dateLines()
	r := &dateReader{table: t, usual: usual}
	for _, line := range lines {
		for _, found := range day.FindAllString(line.text, -1) {
			r.learnOrder(found)
		}
		r.hasTimes = r.hasTimes || clock.MatchString(day.ReplaceAllString(line.text, dayMark))
	}
	for _, above := range append(t.titles, t.heading) {
		text := day.ReplaceAllString(strings.ToLower(above.text), dayMark)
		r.hasTimeAbove = r.hasTimeAbove || !above.isNote() && clock.MatchString(text)
	}
	var dates []time.Time
	for _, line := range lines {
		hasFigures := partOfDay.MatchString(season.ReplaceAllString(line.text, "")) || clock.MatchString(line.text)
		if !hasFigures && !day.MatchString(line.text) && strings.ContainsFunc(line.text, unicode.IsLetter) &&
			(len(dates) == 0 && t.heading.cells == nil || line.isTitle() || isMonth(line.text)) {
			t.leaveOut(line.shown)
			continue
		}
		at, err := r.read(line)
		if err == nil && at.Before(time.Now()) {
			err = errPast
		}
		if err != nil {
			return nil, refuse(line.shown, err)
		}
		dates = append(dates, at.In(usual.Location()))
		if len(dates) > limit {
			return nil, ErrTooLong
		}
	}
	return listOf(t, dates), nil
}

func isMonth(text string) bool {
	return month.MatchString(strings.Trim(year.ReplaceAllString(text, ""), "\t :"))
}

// dateLine is a row, or a part of the only row, that should have one date.
type dateLine struct {
	row
	text, shown string // text has small letters, and tabs between the cells that count
}

func (t *table) dateLines() (lines []dateLine) {
	var isOther [maxColumns]bool
	for column, label := range t.labels {
		isOther[column] = otherTime.MatchString(label) && !bothTimes.MatchString(label)
	}
	for _, r := range t.rows {
		var cells []string
		for column, cell := range r.cells {
			if column >= maxColumns || !isOther[column] || cancelled.MatchString(cell) {
				plain := strings.ToLower(norm.NFKC.String(typed.Unquote(cell)))
				cells = append(cells, strings.ReplaceAll(plain, "\u2010", "-")) // a word processor's hyphen
			} else if strings.ContainsFunc(cell, unicode.IsLetter) || clock.MatchString(cell) {
				t.leaveOut(cell)
			}
		}
		lines = append(lines, dateLine{r, yearAndT.ReplaceAllString(strings.Join(cells, "\t"), "$1 $2"), r.text})
	}
	if len(lines) != 1 || t.labels != nil || t.separator == '\t' && len(t.rows[0].filled()) > 1 {
		return lines
	}
	// One line may have all dates, with commas between them. A time behind the last may be meant for all, or not.
	text, from := strings.ReplaceAll(lines[0].text, "\t", ", "), 0
	var parts []dateLine
	days, withTime := day.FindAllStringIndex(text, -1), 0
	for i, at := range days {
		to := len(text)
		if i+1 < len(days) {
			comma := between.FindStringIndex(text[at[1]:days[i+1][0]])
			if comma == nil {
				return lines
			}
			to = at[1] + comma[0]
		}
		if clock.MatchString(text[at[1]:to]) {
			withTime++
		}
		part := strings.Trim(text[from:to], ",; ")
		parts, from = append(parts, dateLine{text: part, shown: part}), to
	}
	if len(parts) < 2 || withTime != 0 && withTime != len(parts) {
		return lines
	}
	return parts
}

// dateReader reads the rows of one list.
type dateReader struct {
	*table
	usual                      time.Time
	hasDayFirst, hasMonthFirst bool // some day with slashes or hyphens can be read only that way
	hasTimes, hasTimeAbove     bool // in some row; in a title or the heading
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // a name is 0
	return n
}

func (r *dateReader) learnOrder(text string) {
	if p := dayPart.FindAllString(text, -1); len(p) == 3 && len(p[0]) <= 2 && number(p[0])*number(p[1]) > 0 &&
		strings.ContainsAny(text, "/-") {
		r.hasDayFirst = r.hasDayFirst || number(p[0]) > len(months)
		r.hasMonthFirst = r.hasMonthFirst || number(p[1]) > len(months)
	}
}

// plainDay returns a day as package typed reads it.
func (r *dateReader) plainDay(text string) (string, error) {
	p := dayPart.FindAllString(text, -1)
	if len(p) != 3 {
		return "", errNoDay
	}
	if len(p[0]) == 4 && number(p[0]) > 0 {
		return strings.Join(p, "-"), nil
	}
	isShort := len(p[2]) == 2
	if isShort {
		p[2] = "20" + p[2]
	}
	for i := range 2 {
		if names := month.FindStringSubmatch(strings.TrimRight(p[i], ".,- \t")); names != nil {
			return fmt.Sprintf("%s-%d-%s", p[2], slices.Index(names[1:], names[0])+1, p[1-i]), nil
		}
	}
	switch {
	case isShort && strings.Contains(text, "-") && 2000+number(p[0]) >= time.Now().Year():
		return "", errYearFirst
	case strings.Contains(text, "."), r.hasDayFirst && !r.hasMonthFirst:
		return strings.Join(p, "."), nil
	case r.hasMonthFirst && !r.hasDayFirst:
		return p[1] + "." + p[0] + "." + p[2], nil
	}
	return strings.Join(p, "/"), nil
}

// read returns the one beginning in a line.
func (r *dateReader) read(of dateLine) (time.Time, error) {
	line := shortPM.ReplaceAllString(isoOffset.ReplaceAllString(of.text, "$1:00$2"), "${0}m")
	days := day.FindAllString(line, 2)
	if len(days) != 1 {
		return time.Time{}, []error{errNoDay, nil, errTwoDays}[len(days)]
	}
	date, err := r.plainDay(days[0])
	if err != nil {
		return time.Time{}, err
	}
	rest := money.ReplaceAllString(day.ReplaceAllString(line, dayMark), "")
	times, at := clock.FindAllStringSubmatch(rest, 2), r.usual.Format("15:04")
	if len(times) > 1 {
		return time.Time{}, errTwoTimes
	}
	rest = numbering.ReplaceAllStringFunc(clock.ReplaceAllString(rest, timeMark), func(mark string) string {
		if doubtful.MatchString(rest) {
			return mark
		}
		return ""
	})
	figuresLeft := rest
	if len(times) == 1 {
		p := times[0]
		at = fmt.Sprintf("%s:%02d%s", p[1], number(p[2]), p[3])
		if p[4]+p[5] != "" {
			at += " " + p[4] + p[5] + "m"
		}
		at += p[6]
		if p[6] == "" && zoneName.MatchString(rest) {
			at += " zone" // package typed says why letters do not do
		}
		figuresLeft = numbered.ReplaceAllString(strings.ReplaceAll(rest+"\t", "\t", "\t\t"), "")
	}
	begins, err := typed.OneTime(date+" "+at, r.usual.Location())
	switch {
	case err != nil:
		return time.Time{}, err
	case strings.ContainsFunc(figuresLeft, unicode.IsDigit), doubtful.MatchString(rest), partOfDay.MatchString(rest),
		cancelled.MatchString(rest), otherClock.MatchString(rest),
		late.MatchString(rest) && (len(times) == 0 || begins.Hour() < 12):
		return time.Time{}, errUnclear
	case len(times) == 0 && r.lacksTime(rest):
		return time.Time{}, errOwnTime
	case len(times) == 0 || times[0][4]+times[0][5] != "":
	case len(times[0][1]) == 1 && times[0][1] != "0":
		r.doubtAbout(row{text: of.shown}, errHalfDay)
	case times[0][1]+times[0][2] == "0000": // spreadsheets add that to a day
		r.doubtAbout(row{text: of.shown}, errMidnight)
	}
	return begins.Time, r.readRemarks(of.shown, rest, begins.Weekday())
}

// lacksTime reports whether a day without a time may mean another time than the usual one, or no performance at all.
func (r *dateReader) lacksTime(rest string) bool {
	isRemark := func(word string) bool { return weekdaysOf(word) == nil }
	return r.hasTimeAbove || notUsual.MatchString(rest) || r.hasTimes && slices.ContainsFunc(wordsOf(rest), isRemark)
}

// readRemarks checks the days of the week beside a day and its time, and leaves other words out.
func (r *dateReader) readRemarks(shown, rest string, is time.Weekday) error {
	before, _, _ := strings.Cut(rest, dayMark)
	named, small := [][]time.Weekday{weekdaysOf(before)}, strings.ToLower(shown)
	isEnd := func(letter rune) bool { return strings.ContainsRune("\t,;()"+dayMark+timeMark, letter) }
	for remark := range strings.FieldsFuncSeq(rest, isEnd) {
		switch all := wordsOf(remark); {
		case len(all) == 1 && weekdaysOf(remark) != nil:
			named = append(named, weekdaysOf(remark))
		case len(all) > 0:
			remark = strings.Trim(remark, " -–•*")
			if at := strings.Index(small, remark); at >= 0 && len(small) == len(shown) {
				remark = shown[at:][:len(remark)] // with its capitals
			}
			r.leaveOut(remark)
		}
	}
	if slices.ContainsFunc(named, func(days []time.Weekday) bool { return days != nil && !slices.Contains(days, is) }) {
		return errWeekday
	}
	return nil
}

func wordsOf(text string) []string {
	return slices.DeleteFunc(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) }), filler.MatchString)
}

// weekdaysOf returns the days that the last word of a text may name: Di is Dienstag or dimanche.
func weekdaysOf(text string) (days []time.Weekday) {
	all := wordsOf(text)
	for i, names := range weekdays {
		if len(all) > 0 && strings.Contains(" "+names+" ", " "+all[len(all)-1]+" ") {
			days = append(days, time.Weekday(i))
		}
	}
	return days
}
