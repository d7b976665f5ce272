package i18n

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// legal are the texts that only an organiser can write. Each has a page of its own.
var legal = []string{"terms", "privacy", "imprint"}

// advice are pages of the same kind that no law asks for.
var advice = []string{"access", "directions"}

// Load puts an organiser's own texts in place of the program's. dir has a directory for each language, as de, in which
// the file pay.txt has the text "pay"; "" = there are none. A text that exists in only one language is used for all
// languages.
func Load(dir string) (Texts, error) {
	own := builtIn.texts()
	found := 0
	for lang, texts := range own {
		if dir == "" {
			break
		}

		files, err := filepath.Glob(filepath.Join(dir, lang, "[^.~]*.txt")) // not ._terms.txt, which macOS adds
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			err = errors.Join(err, load(texts, file))
		}
		if err != nil {
			return nil, err
		}
		found += len(files)
	}
	if dir != "" && found == 0 {
		return nil, fmt.Errorf("--texts: %s has no texts, such as %s", dir, filepath.Join(dir, "de", "terms.txt"))
	}

	spread(own)
	return own, nil
}

// Filled returns a copy in which other texts stand in place of the empty ones, as those of files do.
func (t Texts) Filled(others Texts) Texts {
	filled := Texts{}
	for lang := range t {
		filled[lang] = maps.Clone(t[lang])
		for key, text := range others[lang] {
			filled[lang][key] = cmp.Or(t[lang][key], Tidy(text))
		}
	}
	spread(filled)
	return filled
}

// Tidy returns a long text without the spaces around it and at the ends of its lines.
func Tidy(text string) string { return strings.TrimSpace(lineEnds.ReplaceAllString(text, "")) }

// lineEnds matches the spaces at the ends of lines. They are invisible, and a line with nothing else ends a paragraph.
var lineEnds = regexp.MustCompile(`(?m)[\t\p{Zs}]+$`)

// retired are the keys of a release that no page shows any more. An organiser's directory may still have them.
var retired = []string{"cart_leave", "gift_cart"}

func load(texts map[string]string, file string) error {
	content, err := typed.ReadFile(file)
	if err != nil {
		return err
	}
	key := strings.TrimSuffix(filepath.Base(file), ".txt")
	text := Tidy(string(content))
	was, known := texts[key]
	isName := strings.HasPrefix(key, "type_") || strings.HasPrefix(key, hallPrefix)
	switch {
	case slices.Contains(retired, key):
		return nil
	case !known && !isName:
		return fmt.Errorf("%s: there is no text %q", file, key)
	case !isName && !IsOwn(key) && !slices.Equal(values.FindAllString(text, -1), values.FindAllString(was, -1)):
		return fmt.Errorf("%s: it must have the same %%s in the same order as %q", file, was)
	}
	texts[key] = text
	return nil
}

const hallPrefix = "hall_"

// Address returns a hall's address, or "" if the organiser has not set it.
func (w *Words) Address(hall string) string { return w.texts[hallPrefix+hall] }

// values stand in a text where something is put into it.
var values = regexp.MustCompile(`%.?`)

// spread copies each text to the languages that lack it.
func spread(texts Texts) {
	for _, from := range Languages {
		for key, text := range texts[from] {
			for _, to := range Languages {
				texts[to][key] = cmp.Or(texts[to][key], text)
			}
		}
	}
}

// Own returns the names of the legal texts that the organiser has written.
func (w *Words) Own() []string { return w.written(legal) }

// Advice returns the names of the other pages that the organiser has written.
func (w *Words) Advice() []string { return w.written(advice) }

// IsOwn reports whether only an organiser can write a text.
func IsOwn(key string) bool {
	return key == "contact" || slices.Contains(legal, key) || slices.Contains(advice, key)
}

func (w *Words) written(among []string) (names []string) {
	for _, name := range among {
		if w.texts[name] != "" {
			names = append(names, name)
		}
	}
	return names
}

// Paragraph is a part of a long text.
type Paragraph struct {
	Text      string
	IsHeading bool // its line began with #
}

// Paragraphs splits a long text at its empty lines.
func (w *Words) Paragraphs(key string) []Paragraph { return Split(w.texts[key]) }

// Split splits a text at its empty lines.
func Split(long string) (all []Paragraph) {
	for text := range strings.SplitSeq(strings.ReplaceAll(long, "\r\n", "\n"), "\n\n") {
		for text = strings.TrimSpace(text); strings.HasPrefix(text, "#"); { // a heading ends with its line
			heading, rest, _ := strings.Cut(text, "\n")
			all, text = append(all, Paragraph{strings.TrimLeft(heading, "# \u00a0"), true}), strings.TrimSpace(rest)
		}
		if text != "" {
			all = append(all, Paragraph{text, false})
		}
	}
	return all
}

// Seller returns the seller, with address and VAT number: the first paragraph of the imprint that is no heading.
func (w *Words) Seller() string { return w.FirstParagraph("imprint") }

// FirstParagraph returns the first paragraph of a long text that is no heading.
func (w *Words) FirstParagraph(key string) string {
	for _, p := range w.Paragraphs(key) {
		if !p.IsHeading {
			return p.Text
		}
	}
	return ""
}
