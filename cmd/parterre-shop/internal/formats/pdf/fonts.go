package pdf

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"log"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/font/opentype/tables"
	"github.com/go-text/typesetting/fontscan"
	"github.com/go-text/typesetting/language"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/text/unicode/norm"
)

// Fonts are the fonts that documents may use besides Go's own; nil = none. Many documents may share them at once.
type Fonts struct {
	shelves   []func() *shelf // in the order in which they are tried
	idleFaces sync.Pool       // of documents that have ended
	shared    sharedLines
}

// FontsIn returns the fonts of a folder and the folders in it; "" = none. It refuses a folder without any.
func FontsIn(folder string) (*Fonts, error) {
	if folder == "" {
		return &Fonts{}, nil
	}
	if _, err := os.ReadDir(folder); err != nil {
		return nil, err
	}
	own := readShelf(folder)
	if len(own.regular) == 0 {
		return nil, fmt.Errorf("%s has no upright font with outlines in a .ttf, .otf, .ttc or .woff file", folder)
	}
	return &Fonts{shelves: []func() *shelf{func() *shelf { return own }}}, nil
}

// AndSystem returns these fonts, and after them the ones that are installed on this machine.
func (f *Fonts) AndSystem() *Fonts {
	return &Fonts{shelves: append(slices.Clone(f.shelves), installed)}
}

var installed = sync.OnceValue(func() *shelf {
	folders, _ := fontscan.DefaultFontDirectories(log.New(io.Discard, "", 0)) // a machine may have none
	return readShelf(folders...)
})

// Missing returns the characters of texts that no font has, each once.
func (f *Fonts) Missing(texts ...string) (missing []rune) {
	seen := map[rune]bool{}
	for _, text := range texts {
		for _, r := range norm.NFC.String(text) {
			if !seen[r] && f.lacks(r) {
				missing = append(missing, r)
			}
			seen[r] = true
		}
	}
	return missing
}

func (f *Fonts) lacks(r rune) bool {
	return !isBlank(r) && f.find(language.LookupScript(r), false, r) == nil
}

// find returns the best font that has all these characters of a script; nil = there is none.
func (f *Fonts) find(script language.Script, bold bool, all ...rune) *source {
	if own := builtIn(bold); own.has(all...) {
		return own
	}
	if f == nil {
		return nil
	}
	for _, shelf := range f.shelves {
		if found := shelf().find(script, bold, all); found != nil {
			return found
		}
	}
	return nil
}

// source is a font. Only its list of characters is in memory until a document needs it.
type source struct {
	font.Description
	characters font.Cmap
	counts     map[language.Script]int // of its characters
	load       func() *font.Font       // returns nil if the file is damaged
}

func (s *source) has(all ...rune) bool {
	return !slices.ContainsFunc(all, func(r rune) bool {
		id, found := s.characters.Lookup(r)
		return !found || id == 0
	})
}

var goRegular, goBold = compiledIn(goregular.TTF), compiledIn(gobold.TTF)

func builtIn(bold bool) *source {
	if bold {
		return goBold()
	}
	return goRegular()
}

func compiledIn(file []byte) func() *source {
	return sync.OnceValue(func() *source {
		face, err := font.ParseTTF(bytes.NewReader(file))
		if err != nil {
			panic(err) // it is part of the program
		}
		return &source{characters: face.Cmap, load: func() *font.Font { return face.Font }}
	})
}

// shelf is the fonts of some folders, the best first.
type shelf struct {
	regular, bold []*source
	most          map[language.Script]int // characters that one font has
}

// find returns the first font that has all characters. A font that is made for their script comes before one that has a
// few of its letters, and may not know how they join.
func (s *shelf) find(script language.Script, bold bool, all []rune) *source {
	sources, least := s.regular, s.most[script]/2
	if bold {
		sources = s.bold
	}
	if !script.Strong() {
		least = 0
	}
	for _, least := range []int{least, 0} {
		for _, candidate := range sources {
			if candidate.counts[script] >= least && candidate.has(all...) && candidate.load() != nil {
				return candidate
			}
		}
	}
	return nil
}

func readShelf(folders ...string) *shelf {
	s, seen := &shelf{most: map[language.Script]int{}}, map[string]bool{}
	for _, folder := range folders {
		// The separator has a folder read that is a symbolic link. Files and folders that cannot be read have no fonts.
		_ = filepath.WalkDir(folder+string(filepath.Separator), func(path string, _ fs.DirEntry, _ error) error {
			kind := strings.ToLower(filepath.Ext(path))
			if !seen[path] && slices.Contains([]string{".ttf", ".otf", ".ttc", ".otc", ".woff"}, kind) {
				seen[path], s.regular = true, append(s.regular, sourcesIn(path)...)
			}
			return nil
		})
	}
	for _, found := range s.regular {
		for script, n := range found.counts {
			s.most[script] = max(s.most[script], n)
		}
	}
	s.bold = slices.Clone(s.regular)
	sortFor(font.WeightNormal, s.regular)
	sortFor(font.WeightBold, s.bold)
	return s
}

// sortFor puts fonts first that look like Go's own: without serifs, and of the wanted weight. Of one family the plain
// member has the shortest name.
func sortFor(weight font.Weight, sources []*source) {
	kind := func(s *source) int {
		return slices.IndexFunc([]string{"Noto Sans", "Sans", ""}, func(word string) bool {
			return strings.Contains(s.Family, word)
		})
	}
	distance := func(s *source) float64 { return math.Abs(float64(s.Aspect.Weight - weight)) }
	slices.SortStableFunc(sources, func(a, b *source) int {
		return cmp.Or(kind(a)-kind(b), cmp.Compare(distance(a), distance(b)), len(a.Family)-len(b.Family))
	})
}

// withFile calls use with the fonts of a file. A damaged file has none, even if the library panics at it.
func withFile(path string, use func([]*opentype.Loader)) {
	defer func() { _ = recover() }()
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer func() { _ = file.Close() }()
	if loaders, err := opentype.NewLoaders(file); err == nil {
		use(loaders)
	}
}

// sourcesIn returns the upright fonts of a file that have outlines. Fonts of coloured emoji have none, or empty ones.
func sourcesIn(path string) (sources []*source) {
	withFile(path, func(loaders []*opentype.Loader) {
		for i, loader := range loaders {
			has := func(table string) bool { return loader.HasTable(opentype.MustNewTag(table)) }
			if !has("glyf") && !has("CFF ") && !has("CFF2") || has("COLR") || has("sbix") || has("CBDT") {
				continue
			}
			s := describe(loader)
			if s == nil || s.Aspect.Style == font.StyleItalic || strings.Contains(s.Family, "LastResort") {
				continue // macOS's font of last resort has a box for every character
			}
			s.load = sync.OnceValue(func() (loaded *font.Font) {
				withFile(path, func(loaders []*opentype.Loader) { loaded, _ = font.NewFont(loaders[i]) })
				return loaded
			})
			sources = append(sources, s)
		}
	})
	return sources
}

// describe reads the name and the characters of a font; nil = they are damaged.
func describe(loader *opentype.Loader) *source {
	s := &source{counts: map[language.Script]int{}}
	s.Description, _ = font.Describe(loader, nil)
	raw, _ := loader.RawTable(opentype.MustNewTag("cmap")) // an empty table is refused below
	table, _, err := tables.ParseCmap(raw)
	if err == nil {
		s.characters, _, err = font.ProcessCmap(table, tables.FPNone)
	}
	if err != nil {
		return nil
	}
	for all := s.characters.Iter(); all.Next(); {
		r, _ := all.Char()
		s.counts[language.LookupScript(r)]++
	}
	return s
}
