package i18n

import (
	"cmp"
	"embed"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
)

//go:embed languages/*.txt
var languageFiles embed.FS

// Language is what one file in the folder languages says. Callers must not change it.
type Language struct {
	Code string // the file's name, such as de
	// Staff has the translations of the staff's texts, by their English.
	Staff map[string]string
	// StaffSections has the same by section, for English that pages translate in different ways.
	StaffSections map[string]map[string]string

	tag       language.Tag
	settings  map[string]string // the section [language]
	customers map[string]string
}

var (
	builtIn = mustReadLanguages(languageFiles)
	// Languages are the codes of the supported languages. The first is English, the default.
	Languages = builtIn.codes()
	matcher   = builtIn.matcher()
	all       = builtIn.texts()
)

// languageList has English first, and then the other languages by their codes.
type languageList []*Language

func (list languageList) english() *Language { return list[0] }

func (list languageList) codes() []string {
	codes := make([]string, len(list))
	for i, l := range list {
		codes[i] = l.Code
	}
	return codes
}

func (list languageList) matcher() language.Matcher {
	var tags []language.Tag
	for _, l := range list {
		tags = append(tags, l.tag)
	}
	return language.NewMatcher(tags)
}

// texts returns a copy of the customers' texts, with English for those that a language lacks.
func (list languageList) texts() Texts {
	texts := Texts{}
	english := list.english().customers
	for _, l := range list {
		own := make(map[string]string, len(english))
		for key, text := range english {
			own[key] = cmp.Or(l.customers[key], text)
		}
		texts[l.Code] = own
	}
	return texts
}

// LanguageOf returns the language with a code, or else English.
func LanguageOf(code string) *Language {
	if i := slices.Index(Languages, code); i >= 0 {
		return builtIn[i]
	}
	return builtIn.english()
}

// Name returns what the language calls itself.
func (l *Language) Name() string { return l.settings["name"] }

// NameIn returns what another language calls this one within a sentence, or else this one's own name.
func (l *Language) NameIn(code string) string {
	return cmp.Or(LanguageOf(code).settings["name_of_"+l.Code], l.Name())
}

// Label returns the language's name for a list on the staff's pages.
func (l *Language) Label() Label { return Label(l.NameIn(builtIn.english().Code)) }

// setting returns a line of the section [language], or else that of English.
func (l *Language) setting(key string) string {
	return cmp.Or(l.settings[key], builtIn.english().settings[key])
}

// ForStaff translates one of the staff's texts. The section with the page's name counts first; "" = it is on no page.
func (l *Language) ForStaff(page, english string) string {
	for _, from := range []*Language{l, builtIn.english()} {
		if text := cmp.Or(from.StaffSections[page][english], from.Staff[english]); text != "" {
			return text
		}
	}
	return english
}

var pluralForms = map[string]plural.Form{
	"zero": plural.Zero, "one": plural.One, "two": plural.Two, "few": plural.Few, "many": plural.Many,
	"other": plural.Other,
}

// Plurals returns the names of the forms that a counted thing has.
func (l *Language) Plurals() []string { return strings.Fields(l.setting("plurals")) }

// Counted translates a staff's text such as "ticket|tickets", and returns the form that a number takes. All but whole
// numbers from 0 on take the last form.
func (l *Language) Counted(number, english string) string {
	if l.Staff[english] == "" {
		l = builtIn.english()
	}
	forms := strings.Split(l.ForStaff("", english), "|")
	if n, err := strconv.Atoi(number); err == nil && n >= 0 {
		wanted := plural.Cardinal.MatchPlural(l.tag, n, 0, 0, 0, 0)
		for i, name := range l.Plurals() {
			if pluralForms[name] == wanted && i < len(forms) {
				return forms[i]
			}
		}
	}
	return forms[len(forms)-1]
}

// fillForm puts values into a setting such as "{day} {month}". Each value follows its mark.
func fillForm(form string, marksAndValues ...string) string {
	for pair := range slices.Chunk(marksAndValues, 2) {
		form = strings.ReplaceAll(form, pair[0], pair[1])
	}
	return form
}
