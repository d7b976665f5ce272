package frame

import (
	"embed"
	"html/template"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

//go:embed pages
var ownFiles embed.FS

// templates has each page of an area within the frame, by language and name. A page is parsed when it is first shown.
type templates map[[2]string]func() *template.Template

// listTemplates returns the pages of an area and of this package. All can use the templates in their files parts.html.
func listTemplates(area fs.FS) templates {
	sources := map[string]string{}
	for _, files := range []fs.FS{ownFiles, area} {
		for _, file := range must(fs.Glob(files, "pages/*.html")) {
			sources[strings.TrimSuffix(path.Base(file), ".html")] += string(must(fs.ReadFile(files, file)))
		}
	}
	all := templates{}
	for _, lang := range i18n.Languages {
		parse := func(into *template.Template, name string) *template.Template {
			return must(into.Parse(TranslatePage(lang, name, sources[name])))
		}
		frame := sync.OnceValue(func() *template.Template { return parse(parse(template.New("frame"), "frame"), "parts") })
		for name := range sources {
			all[[2]string{lang, name}] = sync.OnceValue(func() *template.Template { return parse(must(frame().Clone()), name) })
		}
	}
	return all
}

// must returns what was read from the files that are part of the program.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// TranslatePage returns the source of a page in a language. The section with the page's name counts first.
func TranslatePage(lang, name, source string) string {
	return translateSource(source, func(english string) string {
		return i18n.LanguageOf(lang).ForStaff(name, english)
	})
}

const (
	anAction = `\{\{.*?\}\}`
	aValue   = anAction + `|<code>.*?</code>`
)

var (
	// boundary finds tags and actions. All but values and emphasis end a text.
	boundary     = regexp.MustCompile(`(?s)` + aValue + `|<[a-zA-Z/!](?:` + anAction + `|[^>])*>`)
	valueMark    = regexp.MustCompile(`(?s)` + aValue)
	actionMark   = regexp.MustCompile(`(?s)` + anAction)
	controlMark  = regexp.MustCompile(`^\{\{-?\s*((if|else|end|range|with|define|block|template|break|continue)\b|/\*|\$\w*\s*:?=)`)
	emphasis     = regexp.MustCompile(`</?(strong|em)>`)
	attribute    = regexp.MustCompile(` (placeholder|aria-label|alt|title|data-say-[a-z-]+)="((?:` + anAction + `|[^"])*)"`)
	quotedString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	// forPeople matches the strings of a program that people read: they begin like a sentence.
	forPeople = regexp.MustCompile(`^(“|%[sd],? |\p{Lu}\p{Ll}|\p{Lu}+ \p{Ll})`)
	twoLetter = regexp.MustCompile(`\pL\pL`)
	notAWord  = regexp.MustCompile(`&\w+;|%s|</?(strong|em)>`)
)

// translateSource replaces the English of a template's source. A text reaches from one tag or control action to the
// next, and the values within it are written as %s. Texts also stand in attributes that people read, and in strings of
// actions that begin like a sentence.
func translateSource(source string, translate func(english string) string) string {
	source = actionMark.ReplaceAllStringFunc(source, func(a string) string {
		return quotedString.ReplaceAllStringFunc(a, func(q string) string {
			if text, err := strconv.Unquote(q); err == nil && forPeople.MatchString(text) {
				return strconv.Quote(translate(text))
			}
			return q
		})
	})
	return translateTexts(source, translate)
}

func translateTexts(source string, translate func(string) string) string {
	var out strings.Builder
	from := 0
	for _, at := range boundary.FindAllStringIndex(source, -1) {
		token := source[at[0]:at[1]]
		isValue := strings.HasPrefix(token, "<code>") || token[0] == '{' && !controlMark.MatchString(token)
		if isValue || emphasis.FindString(token) == token {
			continue
		}
		out.WriteString(translateText(source[from:at[0]], translate))
		out.WriteString(attribute.ReplaceAllStringFunc(token, func(a string) string {
			parts := attribute.FindStringSubmatch(a)
			return " " + parts[1] + `="` + translateTexts(parts[2], translate) + `"`
		}))
		from = at[1]
	}
	return out.String() + translateText(source[from:], translate)
}

// translateText translates one text. Spaces and separators around it stay as they are.
func translateText(source string, translate func(string) string) string {
	text := strings.TrimRight(strings.TrimLeft(source, " \n·.,:)"), " \n·(")
	english := strings.Join(strings.Fields(valueMark.ReplaceAllString(text, "%s")), " ")
	if !twoLetter.MatchString(notAWord.ReplaceAllString(english, " ")) {
		return source
	}
	return strings.Replace(source, text, i18n.Fill(translate(english), valueMark.FindAllString(text, -1)), 1)
}
