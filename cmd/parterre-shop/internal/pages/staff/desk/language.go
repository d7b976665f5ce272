package desk

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// The staff's pages and messages are written in English. The files in texts have German and French for each English
// text: a line of English, a line that begins with "de: ", and a line that begins with "fr: ". Lines that begin with #
// are comments. In a text, %s stands for the next value, and %[2]s for the second.
//
// A text that is stored, or that files have, must not change. A line that begins with "en: " gives it other words on
// English pages.
//
//go:embed texts/*.txt
var textFiles embed.FS

// translations has the texts of one language, by their English.
type translations map[string]string

// dictionary has the translations of one language.
type dictionary struct {
	all    translations
	byFile map[string]translations // a page's own file counts first for its template
}

// commonTexts is the file that counts where several files have the same English.
const commonTexts = "common"

var (
	dictionaries = map[string]func() *dictionary{
		"en": sync.OnceValue(func() *dictionary { return readDictionary("en") }),
		"de": sync.OnceValue(func() *dictionary { return readDictionary("de") }),
		"fr": sync.OnceValue(func() *dictionary { return readDictionary("fr") }),
	}
	// frenchSpaces keeps punctuation on the line of its word.
	frenchSpaces = strings.NewReplacer(" :", "\u00a0:", " ?", "\u00a0?", " !", "\u00a0!", " ;", "\u00a0;",
		"« ", "«\u00a0", " »", "\u00a0»")
)

func readDictionary(lang string) *dictionary {
	d := &dictionary{all: translations{}, byFile: map[string]translations{}}
	for _, name := range must(fs.Glob(textFiles, "texts/*.txt")) {
		own := readTranslations(string(must(textFiles.ReadFile(name))), lang)
		d.byFile[strings.TrimSuffix(path.Base(name), ".txt")] = own
		maps.Copy(d.all, own)
	}
	maps.Copy(d.all, d.byFile[commonTexts])
	return d
}

func readTranslations(file, lang string) translations {
	found, english := translations{}, ""
	for line := range strings.Lines(file) {
		line = strings.TrimSpace(line)
		switch of, text, _ := strings.Cut(line, ": "); {
		case line == "" || line[0] == '#':
		case !slices.Contains(i18n.Languages, of):
			english = line
		case of == lang && lang == "fr":
			found[english] = frenchSpaces.Replace(text)
		case of == lang:
			found[english] = text
		}
	}
	return found
}

// must returns what was read from the files that are part of the program.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// T returns an English text in the user's language, with values in place of %s. The text must be the shop's own.
func (v *Visit) T(english string, values ...any) string {
	return v.Translate(i18n.NewText(i18n.Label(english), values...))
}

// Translate returns a label, a text or an error in the user's language. Any other value stays as it is.
func (v *Visit) Translate(value any) string { return Translate(v.Lang, value) }

// Translate works like [Visit.Translate] for one of [i18n.Languages].
func Translate(language string, value any) string {
	return i18n.Translate(value, func(english string) string {
		return cmp.Or(dictionaries[language]().all[english], english)
	})
}

// Count returns a number of things in words. The text of a thing is its singular and its plural, as "ticket|tickets".
// A plural with s may be left out here.
func (v *Visit) Count(n any, thing string) string {
	one, many, _ := strings.Cut(v.T(bothNumbers(thing)), "|")
	number := fmt.Sprint(n)
	if number == "1" || number == "0" && v.Lang == "fr" {
		return number + " " + one
	}
	return number + " " + many
}

func bothNumbers(thing string) string {
	if strings.Contains(thing, "|") {
		return thing
	}
	return thing + "|" + thing + "s"
}

// ShortDay returns a day and its month, with the year unless the day is within the next months.
func (v *Visit) ShortDay(at *time.Time) string {
	day := strconv.Itoa(v.Day(at))
	if v.Lang == "de" {
		day += "."
	}
	day += " " + v.Month(at)
	if ahead := time.Until(*at); ahead < -24*time.Hour || ahead > 300*24*time.Hour {
		day += at.Format(" 2006")
	}
	return day
}
