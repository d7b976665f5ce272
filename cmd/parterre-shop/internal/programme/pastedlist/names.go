package pastedlist

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/actors/typed"
)

// These errors say why a list of names has two meanings.
var (
	ErrTitleOrName = errors.New("pasted: the line may be a title or a name")
	ErrOneOrMany   = errors.New("pasted: the line may have one name or several")
)

// part says what a column has to do with names.
type part int

const (
	unknown part = iota
	other        // nothing, as a number or an address
	first
	middle
	last
	whole  // "Name", which is the rest of the name if another column has a part
	person // "Participant", which has the names only if no other column has them
)

// The words of labels.
var (
	firstWord  = regexp.MustCompile(`^(?:first|given|vorn?|(?:first|given|fore|vor|ruf)name[ns]?|pr[ée]noms?|voornaam)$`)
	middleWord = regexp.MustCompile(`^(?:middle(?:name)?|zweitname|zweiter|deuxième)$`)
	lastWord   = regexp.MustCompile(`^(?:last|family|famille|(?:last|family|sur|nach|familien|zu)name[ns]?|cognome|achternaam)$`)
	nameWord   = regexp.MustCompile(`^(?:(?:full|teilnehmer|schüler|gast)?name[ns]?|nom[es]?|naam)$`)
	personWord = regexp.MustCompile(`^(?:teilnehme\pL+|(?:schüler|besucher)(?:s|in|innen)?|gast|gäste|wer|who|` +
		`kind(?:e[rs])?|person(?:en|s|nes?)?|people|mitglied(?:er)?|child(?:ren)?|(?:participante?|attendee|guest|` +
		`pupil|student|visitor|member|membre|[ée]l[èe]ve|invitée?|enfant|spectateur|holder)s?)$`)
	fillWord = regexp.MustCompile(`^(?:of|the|and|full|ticket|list|der|des|und|in|innen|voller|vollständiger|` +
		`your|on|ihr|dein|votre|de|du|la|et|complet|usuel|liste)$`)
	otherLabel = regexp.MustCompile(`^(?:n[or]?|id|pos|number|numm?[ée]ro?|klasse|classe?|groupe?|gruppe|alter|[aâ]ge|` +
		`ort|town|city|ville|seat|sitz|platz|place|row|reihe|rang|anrede|tite?le?|civilité|notes?|bemerkung(?:en)?|` +
		`remar(?:k|que)s?|comments?|courriel)$|mail|phone|telefon|add?ress|birth|geburt|naissance|allerg`)
)

func partOf(label string) part {
	has := map[part]bool{}
	for i, word := range strings.Fields(label) {
		switch {
		case firstWord.MatchString(word):
			has[first] = true
		case middleWord.MatchString(word):
			has[middle] = true
		case lastWord.MatchString(word):
			has[last] = true
		case nameWord.MatchString(word):
			has[whole] = true
		case personWord.MatchString(word):
			has[person] = true
		case fillWord.MatchString(word), len(word) == 1 && i > 0 && isWords(word): // "Nom de l’élève"
		case otherLabel.MatchString(label):
			return other
		default:
			return unknown
		}
	}
	if has[first] && (has[last] || has[whole] && !strings.Contains(label, " name")) || label == "vorname name" {
		return whole // "Vor- und Nachname", "Nom et prénom"
	}
	for _, p := range []part{middle, first, last, whole, person} {
		if has[p] {
			return p
		}
	}
	return unknown
}

var ofNames = content{
	isValue: func(string) bool { return false },
	// A word such as Gast, Last or Student may also be a surname or a ticket's type. It counts if it leads its row, or
	// is not the only label.
	isHeading: func(labels []string) bool {
		leads, count := true, 0
		for _, label := range labels {
			p := partOf(label)
			if p > other {
				count++
				if leads || count > 1 || strings.Contains(label, "name") || strings.Contains(label, "nom") {
					return true
				}
			}
			leads = leads && (p == other || label == "")
		}
		return false
	},
}

// Names returns the names in a list for some tickets. A line such as "?" before the last name gives "".
func Names(text string, tickets int) (*List[string], error) {
	t, err := readTable(text, tickets, ofNames)
	if err == nil && t.mayBeGuest() {
		doubt := t.doubt
		if t, err = readTable(text, tickets, content{isHeading: namesNames, isValue: ofNames.isValue}); err == nil {
			t.doubt = doubt
		}
	}
	if err != nil {
		return nil, err
	}

	end := len(t.rows) // a last line such as "Group leader" announces nothing
	for end > 0 && t.rows[end-1].isTitle() && !strings.HasSuffix(t.rows[end-1].filled()[0], ":") {
		end--
	}
	t.rows = append(slices.DeleteFunc(t.rows[:end], func(r row) bool {
		if r.isTitle() {
			t.leaveOut(r.text)
		}
		return r.isTitle()
	}), t.rows[end:]...)

	var names []string
	if t.labels != nil {
		names, err = t.namesByHeading()
	} else {
		names, err = t.namesByLook(tickets)
	}
	if err != nil {
		return nil, err
	}

	if len(names) == len(t.rows) {
		t.doubtSeveral(names)
		t.doubtStrays(names)
	}
	t.doubtRemarks(names)
	for len(names) > 0 && names[len(names)-1] == "" {
		names = names[:len(names)-1]
	}
	return listOf(t, names), nil
}

// namesNames reports whether a heading has a label such as "Name", which cannot stand for a person.
func namesNames(labels []string) bool {
	return ofNames.isHeading(labels) &&
		slices.ContainsFunc(labels, func(label string) bool { return partOf(label) > other && partOf(label) != person })
}

// mayBeGuest reports whether a heading such as "Guest" may stand for a person whose name is not known yet.
func (t *table) mayBeGuest() bool {
	if !slices.ContainsFunc(labelsOf(t.heading), func(label string) bool { return partOf(label) == person }) {
		return false
	}
	isRepeated := func(r row) bool { return r.cells[0] == t.heading.cells[0] }
	if len(t.rows) == 0 && len(t.titles) > 0 || partOf(labelsOf(t.heading)[0]) == person &&
		slices.ContainsFunc(slices.Concat(t.titles, t.rows), isRepeated) {
		return true
	}
	at := slices.IndexFunc(t.titles, func(r row) bool { return !r.isTitle() && isWords(r.text) })
	if at < 0 || t.labels != nil {
		return false
	}
	if !namesNames(labelsOf(t.titles[len(t.titles)-1])) {
		t.doubtAbout(t.titles[at], ErrTitleOrName) // a teacher may stand above "Pupils"
	}
	return true
}

// namesByHeading returns the names in the columns that the heading gives to names.
func (t *table) namesByHeading() (names []string, err error) {
	of := map[part][]int{}
	for column, label := range t.labels {
		of[partOf(label)] = append(of[partOf(label)], column)
	}
	hasNames := func(column int) bool {
		return slices.ContainsFunc(t.rows, func(r row) bool { return isWords(r.cell(column)) })
	}
	hasWholeNames := func(column int) bool {
		return slices.ContainsFunc(t.rows, func(r row) bool { return strings.Contains(r.cell(column), " ") })
	}
	// lacksRest reports whether a column has only single words, and a column with an unknown label may have the rest.
	lacksRest := func(column int) bool { return slices.ContainsFunc(of[unknown], hasNames) && !hasWholeNames(column) }
	if len(of[whole]) > 0 && slices.ContainsFunc(of[person], hasWholeNames) { // a parent may stand beside "Child"
		t.doubtAbout(t.heading, ErrColumns)
	}
	isHalf := len(of[first])+len(of[last]) == 1
	switch {
	case len(of[first])+len(of[last])+len(of[whole])+len(of[person]) == 0:
		return nil, refuse(t.heading.text, ErrColumns)
	case len(of[first])+len(of[last])+len(of[whole]) == 0:
		of[first] = of[person][:1]
		if lacksRest(of[first][0]) {
			return nil, refuse(t.heading.text, ErrColumns) // the heading may be Ms Gast's row
		}
	case len(of[first]) == 0 && len(of[whole]) > 0:
		of[first] = of[whole]
		if !isHalf && lacksRest(of[first][0]) {
			t.doubtAbout(t.heading, ErrColumns)
		}
	case len(of[last]) == 0 && len(of[whole]) > 0:
		of[last] = of[whole]
	case isHalf && slices.ContainsFunc(of[unknown], hasNames):
		t.doubtAbout(t.heading, ErrColumns)
	}
	if len(of[first]) > 1 || len(of[last]) > 1 {
		return nil, refuse(t.heading.text, ErrColumns)
	}
	columns := slices.Concat(of[first], of[middle], of[last])
	for _, r := range t.rows {
		var parts []string
		for _, column := range columns {
			if name := nameIn(r.cell(column)); name != "" {
				parts = append(parts, name)
			}
		}
		if len(parts) == 2 && strings.HasSuffix(parts[0], " "+parts[1]) { // the whole name stands beside the surname
			parts = parts[:1]
		} else if len(parts) == 2 && strings.HasPrefix(parts[1], parts[0]+" ") {
			parts = parts[1:]
		}
		names = append(names, strings.Join(parts, " "))
	}
	return names, nil
}

// namesByLook returns the names of a list without known columns. It leaves out cells with digits or an address.
func (t *table) namesByLook(tickets int) (names []string, err error) {
	if len(t.rows) == 1 {
		names, err = t.namesInLine(t.rows[0], tickets)
		if err != nil {
			return names, err
		}
		if names != nil {
			return names, nil
		}
	}
	if t.heading.cells == nil {
		t.dropTitle()
	}
	if len(t.titles) > 0 && t.heading.cells != nil { // a table in a document may arrive with a line for each cell
		if above := partOf(labelsOf(t.titles[len(t.titles)-1])[0]); above == first || above == last ||
			above == whole && partOf(labelsOf(t.heading)[0]) == first {
			t.doubtAbout(t.heading, ErrColumns)
		}
	}
	lead, split := 0, row{} // by how many the rows with a whole name lead, and a row that has another text
	for _, r := range t.rows {
		var parts []string
		for _, cell := range r.cells {
			if name := nameIn(cell); isWords(name) || name != "" && len(r.filled()) == 1 {
				parts = append(parts, name)
			} else {
				name = strings.TrimSpace(aside.ReplaceAllString(name, ""))
				if isWords(name) { // "Muster (10)"
					parts = append(parts, name)
				}
			}
		}
		if len(parts) > 2 {
			t.doubtAbout(r, ErrColumns)
		}
		if len(parts) > 0 && strings.Contains(parts[0], " ") {
			lead++
		} else if len(parts) > 0 {
			lead--
		}
		if len(parts) == 2 && split.cells == nil {
			split = r
		}
		names = append(names, strings.Join(parts, " "))
	}
	if lead > 0 && split.cells != nil {
		t.doubtAbout(split, ErrColumns)
	}
	return names, nil
}

// dropTitle leaves out the rows above a numbered list, and doubts any other first row that is unlike all the others.
func (t *table) dropTitle() {
	isListed := func(r row) bool { return bullet.MatchString(strings.Join(r.filled(), " ") + " ") }
	all := func(rows []row, fits func(row) bool) bool {
		return len(rows) > 1 && !slices.ContainsFunc(rows, func(r row) bool { return !fits(r) })
	}
	if top := slices.IndexFunc(t.rows, isListed); top > 0 && top <= 2 && all(t.rows[top:], isListed) {
		if above := t.rows[top-1]; len(above.cells) == 1 && isWords(above.cells[0]) && strings.Contains(above.cells[0], " ") {
			t.doubtAbout(above, ErrTitleOrName)
			return
		}
		for _, r := range t.rows[:top] {
			t.leaveOut(r.text)
		}
		t.rows = t.rows[top:]
	}
	if len(t.rows) == 0 {
		return
	}
	nameOf := func(r row) string { return nameIn(strings.Join(r.filled(), ", ")) }
	top, below := t.rows[0], t.rows[1:]
	for _, isUsual := range []func(row) bool{
		func(r row) bool { return strings.Contains(nameOf(r), " ") },
		func(r row) bool { return isWords(nameOf(r)) },
		func(r row) bool { return len(r.filled()) > 1 },
		func(r row) bool { return strings.ContainsAny(r.text, figures) },
		func(r row) bool { return !strings.Contains(r.text, "*") },
		func(r row) bool { return !titleWord.MatchString(r.text) },
	} {
		if nameOf(top) != "" && !isUsual(top) && all(below, isUsual) {
			t.doubtAbout(top, ErrTitleOrName)
		}
	}
}

var (
	and         = regexp.MustCompile(`,? (?:and|und|et|&) `)
	afterPerson = regexp.MustCompile(`>[\s,;]*`)
	// titleWord matches a word that a title may have, and a name has not.
	titleWord = regexp.MustCompile(`(?i)\b(?:(?:vor|nach|sur)?name[ns]?|noms?|teilnehm\pL+|gäste|` +
		`(?:guest|participant|attendee|invité)s)\b`)
	// joined matches what stands between two names of a line, other than a comma.
	joined = regexp.MustCompile(` (?:and|und|et|[&+/•·]|\d+[.)]) \pL`)
	// spaced matches whole names that only a wide gap parts.
	spaced = regexp.MustCompile(`\pL \pL+(?: {3,}| *\n *)\pL+ \pL`)
	// remarked matches what a name has not: a remark, a label, a class, a sentence, a symbol or a damaged letter.
	remarked = regexp.MustCompile(`[:!?()\[\]<>~\p{So}\p{No}]| [-–—] |\pL{2} .*\pL{2}.*\d|\d.* .*\pL \pL|` +
		`\pL{4}\.$|(?:\p{Lu}\S* .*){5}\p{Lu}|(?: \p{Ll}{3,}){3} `)
	// chat matches the beginning of a line with which an email or a message begins or ends.
	chat = regexp.MustCompile(`(?i)^(?:hi|hoi|hey|dear|liebe[rs]?|salut|[lv]g|mfg|gru(?:ss|ß)|danke|merci|` +
		`get outlook) `)
	// moreBullets matches the marks of nested, quoted and lettered lists.
	moreBullets = regexp.MustCompile(`^(?:(?:\d{1,4}(?:\.\)|/)|(?:[a-z]|[ivx]{2,4})[.)]|[A-Z]\)|[o+§]) |` +
		bullet.String()[1:] + `){0,4}`)
	// noName matches a formula without a result, a tick box, and a bullet in a cell of its own.
	noName = regexp.MustCompile(`^(?:#[A-Z/]+[!?]?|TRUE|FALSE|WAHR|FALSCH|VRAI|[xo]|[a-z][.)]|[IVX]{2,4}\.)$`)
	// around matches a ticket's number before a name, and a phone number or a birthday behind it.
	around = regexp.MustCompile(`(?i)^(?:ticket|karte|billet|seat|platz|place|person|guest|gast|name) \d+(?::| [-–]) |` +
		`(?: [-–])? [+(]*\d[\d ./()-]{7,}$`)
)

// namesInLine returns the names of a list that has only one line, or nil if that line is for one person.
func (t *table) namesInLine(r row, tickets int) (names []string, err error) {
	parts := r.filled()
	isSure := strings.Count(r.text, ">") > 1 && strings.Count(r.text, ">") == strings.Count(r.text, "@")
	if isSure {
		parts = afterPerson.Split(r.text, -1)
	} else if len(parts) == 1 && r.cells[0] == typed.Trim(r.text) { // else it is in quotation marks
		parts = strings.Split(and.ReplaceAllString(parts[0], ","), ",")
	}
	long, commas := 0, 0
	for _, text := range parts {
		if name := nameIn(strings.Join(strings.Fields(text), " ")); isWords(name) || isSure && name != "" {
			names = append(names, name)
			long, commas = long+min(1, strings.Count(name, " ")), commas+strings.Count(name, ",")
		} else if !isSure && typed.Trim(text) != "" && len(names) < 3 {
			return nil, nil // it is a row of a table
		} else if typed.Trim(text) != "" {
			names = append(names, "")
		}
	}
	switch {
	case isSure, len(names) > 1 && commas == len(names), len(names) > 2 && (long == len(names) || len(names) == tickets):
		return names, nil
	case len(names) > 3:
		return nil, refuse(r.text, ErrOneOrMany) // "Muster, Anna, Meier, Ben"
	case len(names) == 3, len(names) == 2 && (long == 2 || and.MatchString(r.text)):
		t.doubtAbout(r, ErrOneOrMany) // "von Arx, Anna Lena"
	}
	return nil, nil
}

// doubtSeveral doubts a name that may be several. One comma parts nothing if some name is like "Muster, Anna".
func (t *table) doubtSeveral(names []string) {
	isUsual := slices.ContainsFunc(names, func(name string) bool {
		before, after, has := strings.Cut(name, ", ")
		return has && (!strings.Contains(before, " ") || !strings.Contains(after, " "))
	})
	for i, name := range names {
		if strings.Count(name, ",") > 1 || !isUsual && strings.Contains(name, ", ") || joined.MatchString(name) ||
			strings.Count(name, " ") > 2 && t.rows[i].matches(spaced) {
			t.doubtAbout(t.rows[i], ErrOneOrMany)
		}
	}
}

// doubtStrays doubts the lines of a list without a heading that may be subheadings or parts of a message: a single word
// or small letters among whole names, and a greeting.
func (t *table) doubtStrays(names []string) {
	if t.heading.cells != nil {
		return
	}
	isStray := func(name string) bool {
		isSmall := name == strings.ToLower(name) && name != strings.ToUpper(name)
		return isSmall || !strings.Contains(name, " ")
	}
	usual := len(slices.DeleteFunc(slices.Clone(names), isStray))
	for i, name := range names {
		isOdd := name != "" && isStray(name) && usual > 1 && 2*usual >= len(names)
		if isOdd && partOf(strings.ToLower(name)) != person || chat.MatchString(name) {
			t.doubtAbout(t.rows[i], ErrTitleOrName)
		}
	}
}

// doubtRemarks doubts a name that has more than a name. It would be printed on a ticket.
func (t *table) doubtRemarks(names []string) {
	for _, name := range names {
		if t.doubt == nil && remarked.MatchString(shorten(name)) {
			t.doubt = refuse(name, ErrColumns)
		}
	}
}

const figures = "@0123456789"

func isWords(text string) bool {
	return strings.ContainsFunc(text, unicode.IsLetter) && !strings.ContainsAny(text, figures)
}

var address = regexp.MustCompile(`(?: [-–])? ?[<(\[]?[^\s<(\[,]*@[^\s,]*`)

// nameIn returns the name in a cell, without its bullet, its address, and figures behind a comma; "" = there is none.
func nameIn(cell string) string {
	if noName.MatchString(cell) {
		return ""
	}
	if strings.Contains(cell, " ") {
		cell = strings.TrimPrefix(cell, "@") // a chat mentions people like that
	}
	if strings.Contains(cell, "@") {
		cell = address.ReplaceAllString(recipients.ReplaceAllString(cell, ""), "")
	}
	cell = around.ReplaceAllString(cell, "")
	if label, rest, has := strings.Cut(cell, ": "); has && len(label) <= maxLabel &&
		partOf(strings.ToLower(label)) >= whole {
		cell = rest
	}
	parts := strings.Split(typed.Unquote(cell[len(moreBullets.FindString(cell)):]), ",")
	if slices.ContainsFunc(parts, isWords) {
		parts = slices.DeleteFunc(parts, func(part string) bool { return !isWords(part) })
	}
	if name := strings.Trim(strings.Join(parts, ","), " ,;*"); strings.ContainsFunc(name, unicode.IsLetter) {
		return name
	}
	return ""
}
