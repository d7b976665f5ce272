package staff

import (
	"embed"
	"html/template"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

var (
	//go:embed pages/*.html
	pageFiles embed.FS
	//go:embed static
	staticFiles embed.FS

	// pages has each page within the frame, by language and name. A template is parsed when it is first shown.
	pages = listPages()
)

func listPages() map[[2]string]func() *template.Template {
	all := map[[2]string]func() *template.Template{}
	for _, lang := range words.Languages {
		frame := sync.OnceValue(func() *template.Template {
			shared := template.New("frame")
			for _, name := range []string{"frame", "map", "parts", "order-money"} {
				shared = parsePage(shared, name, lang)
			}
			return shared
		})
		for _, name := range pageNames() {
			all[[2]string{lang, name}] = sync.OnceValue(func() *template.Template {
				return parsePage(must(frame().Clone()), name, lang)
			})
		}
	}
	return all
}

func pageNames() (names []string) {
	for _, file := range must(fs.Glob(pageFiles, "pages/*.html")) {
		names = append(names, strings.TrimSuffix(path.Base(file), ".html"))
	}
	return names
}

func pageSource(name string) string {
	return string(must(pageFiles.ReadFile("pages/" + name + ".html")))
}

// parsePage adds a page's file to a template, in a language.
func parsePage(into *template.Template, name, lang string) *template.Template {
	return must(into.Parse(translateSource(pageSource(name), dictionaries[lang]().of(name))))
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
	return strings.Replace(source, text, words.Fill(translate(english), valueMark.FindAllString(text, -1)), 1)
}
