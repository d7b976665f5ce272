package chart

import (
	"maps"
	"regexp"
	"slices"

	"github.com/parterre/parterre/actors/seatmap"
)

// Translations are a name in other languages, by language tag: "de", "fr-CH".
type Translations map[string]string

// MaxLanguages bounds the translations of one name.
const MaxLanguages = 32

var languageTag = regexp.MustCompile(`^[a-z]{2,3}(-[A-Za-z0-9]{2,8}){0,3}$`)

// translated reports whether any name of the document has translations.
func (d *Document) translated() bool {
	return slices.ContainsFunc(d.Categories, func(c Category) bool { return len(c.Translations) > 0 }) ||
		slices.ContainsFunc(d.Sections, func(s Section) bool { return len(s.Translations) > 0 }) ||
		slices.ContainsFunc(d.Areas, func(a Area) bool { return len(a.Translations) > 0 }) ||
		slices.ContainsFunc(d.Floors, func(f Floor) bool { return len(f.Translations) > 0 })
}

// translations reads an object of texts. It keeps one more than MaxLanguages at most, which validation refuses.
func (r *reader) translations(to *Translations) {
	if !r.beginObject() {
		return
	}
	*to = Translations{}
	for outer := len(r.path); r.in.PeekKind() == '"'; r.path = r.path[:outer] {
		t, _ := r.in.ReadToken()
		language, name := t.String(), ""
		r.path = append(append(r.path, '.'), cut(language)...)
		if _, twice := (*to)[language]; twice {
			r.problem("stands twice")
		}
		if r.in.PeekKind() == 'n' {
			r.skip()
			continue
		}
		r.value(&name, "")
		if len(*to) <= MaxLanguages {
			(*to)[language] = name
		}
	}
	_, _ = r.in.ReadToken()
}

func (c *checker) translations(all Translations) {
	if len(all) > MaxLanguages {
		c.add("translations", "has more than %d languages", MaxLanguages)
		return
	}
	for _, language := range slices.Sorted(maps.Keys(all)) {
		switch field := "translations." + cut(language); {
		case !languageTag.MatchString(language):
			c.add(field, "is no language tag, such as de or fr-CH")
		case all[language] == "":
			c.add(field, "is empty: leave the language out")
		default:
			c.name(field, all[language], seatmap.MaxNameChars)
		}
	}
}
