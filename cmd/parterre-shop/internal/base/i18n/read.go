package i18n

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/language"
)

const (
	englishFile = "languages/en.txt"
	// commonSection counts where several of the staff's sections have the same English. Otherwise the last one does.
	commonSection = "common"
)

// mustReadLanguages reads files that are part of the program.
func mustReadLanguages(files fs.FS) languageList {
	list, err := readLanguages(files)
	if err != nil {
		panic(err)
	}
	return list
}

// readLanguages reads the folder languages.
func readLanguages(files fs.FS) (languageList, error) {
	english, err := readLanguage(files, englishFile, nil)
	if err != nil {
		return nil, err
	}
	names, err := fs.Glob(files, "languages/[^.~]*.txt") // not ._de.txt, which macOS adds
	if err != nil {
		return nil, err
	}
	list := languageList{english}
	for _, name := range names {
		if name == englishFile {
			continue
		}
		l, err := readLanguage(files, name, english)
		if err != nil {
			return nil, err
		}
		list = append(list, l)
	}
	return list, nil
}

// readLanguage reads one file, and checks its keys against those of English; nil = it is the English file.
func readLanguage(files fs.FS, file string, english *Language) (*Language, error) {
	code := strings.TrimSuffix(path.Base(file), ".txt")
	tag, err := language.Parse(code)
	if err != nil || tag.String() != code {
		return nil, fmt.Errorf("%s: name the file with its language's code, as it.txt or pt-BR.txt", file)
	}
	content, err := fs.ReadFile(files, file)
	if err != nil {
		return nil, err
	}
	entries, err := readEntries(file, content)
	if err != nil {
		return nil, err
	}
	l := &Language{
		Code: code, Staff: make(map[string]string, len(entries)), StaffSections: map[string]map[string]string{},
		tag: tag, settings: map[string]string{}, customers: map[string]string{},
	}
	spaces := unbrokenSpaces(entries)
	for _, e := range entries {
		texts := l.textsFor(e)
		if _, isTaken := texts[e.key]; isTaken {
			return nil, fmt.Errorf("%s:%d: %q has a text already", file, e.line, e.key)
		}
		e.text = unescape(spaces.Replace(e.text))
		texts[e.key] = e.text
		if err := e.check(cmp.Or(english, l)); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, e.line, err)
		}
		if e.kind == forStaff && e.text != "" {
			l.Staff[e.key] = cmp.Or(l.StaffSections[commonSection][e.key], e.text)
		}
	}
	for _, texts := range l.StaffSections {
		maps.DeleteFunc(texts, func(_, text string) bool { return text == "" })
	}
	if l.Name() == "" {
		return nil, fmt.Errorf("%s: [language] needs a line such as name = Italiano", file)
	}
	return l, nil
}

// textsFor returns the map that an entry belongs in.
func (l *Language) textsFor(e entry) map[string]string {
	switch e.kind {
	case forLanguage:
		return l.settings
	case forCustomers:
		return l.customers
	}
	if l.StaffSections[e.section] == nil {
		l.StaffSections[e.section] = map[string]string{}
	}
	return l.StaffSections[e.section]
}

// unbrokenSpaces returns what keeps a file's spaced_marks on the line of their word.
func unbrokenSpaces(entries []entry) *strings.Replacer {
	var pairs []string
	for _, e := range entries {
		if e.kind != forLanguage || e.key != "spaced_marks" {
			continue
		}
		for mark := range strings.FieldsSeq(e.text) {
			if isOpeningQuote := unicode.Is(unicode.Pi, []rune(mark)[0]); isOpeningQuote {
				pairs = append(pairs, mark+" ", mark+"\u00a0")
			} else {
				pairs = append(pairs, " "+mark, "\u00a0"+mark)
			}
		}
	}
	return strings.NewReplacer(pairs...)
}

// listLengths says how many names the texts have that are lists.
var listLengths = map[string]int{"days": 7, "weekdays": 7, "months": 12}

// check refuses a key that English lacks, and a text that dates or sums cannot be made of.
func (e entry) check(english *Language) error {
	switch e.kind {
	case forLanguage:
		return e.checkSetting(english)
	case forCustomers:
		if _, isKnown := english.customers[e.key]; !isKnown {
			return fmt.Errorf("%s has no text %q", englishFile, e.key)
		}
		if length, isList := listLengths[e.key]; isList && e.text != "" && len(strings.Fields(e.text)) != length {
			return fmt.Errorf("%s needs %d names, with spaces between them", e.key, length)
		}
	}
	return nil
}

var (
	ofCurrency = regexp.MustCompile(`^(money|money_point)_[A-Z]{3}$`)
	// neededMarks are the marks that a setting must have. {HH} may stand for {H}.
	neededMarks = map[string]string{
		"money": "{amount} {currency}", "time": "{H} {mm}", "full_hour": "{H}", "staff_day": "{day} {month}",
	}
)

func (e entry) checkSetting(english *Language) error {
	key := ofCurrency.ReplaceAllString(e.key, "$1")
	if _, isKnown := english.settings[key]; !isKnown && !strings.HasPrefix(key, "name_of_") {
		return fmt.Errorf("%s has no %q in [language]", englishFile, e.key)
	}
	if strings.Contains(e.text, "#") {
		return fmt.Errorf("the comment behind %s needs a line of its own", e.key)
	}
	for mark := range strings.FieldsSeq(neededMarks[key]) {
		if e.text != "" && !strings.Contains(strings.ReplaceAll(e.text, "{HH}", "{H}"), mark) {
			return fmt.Errorf("%s needs %s", e.key, mark)
		}
	}
	if key == "plurals" {
		for name := range strings.FieldsSeq(e.text) {
			if _, isKnown := pluralForms[name]; !isKnown {
				return fmt.Errorf("%q is none of zero, one, two, few, many and other", name)
			}
		}
	}
	return nil
}
