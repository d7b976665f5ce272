package pdf

import (
	"slices"
	"strings"
	"unicode"

	"github.com/go-text/typesetting/di"
	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/harfbuzz"
	"github.com/go-text/typesetting/language"
	"github.com/go-text/typesetting/segmenter"
	"github.com/go-text/typesetting/shaping"
	"golang.org/x/image/math/fixed"
	"golang.org/x/text/unicode/norm"
)

// Style is how a text looks, and where it stands between the page's sides.
type Style struct {
	Size        float64 // of letters, in points
	Bold        bool
	Left, Width float64
	LineHeight  float64
	// AtRight ends each line at the right. Paragraphs in scripts that run from right to left always do.
	AtRight bool
}

// Write writes a text at Y, and moves Y below it. A line that does not fit on the page begins another one.
func (d *Document) Write(text string, style Style) {
	d.writeLines(d.setter.lines(text, style), style)
}

// WriteParts writes texts one after the other as one paragraph from left to right. Each text keeps its own direction
// and does not mix with its neighbours.
func (d *Document) WriteParts(parts []string, style Style) {
	d.writeLines(d.setter.join(parts, style), style)
}

// join returns the lines of a paragraph that is made of parts.
func (t *typesetter) join(parts []string, style Style) []line {
	if latin := t.setLatin(strings.Join(parts, ""), style); latin != nil {
		return latin
	}
	var text []rune
	var levels []int
	for _, part := range parts {
		if own := []rune(strings.ReplaceAll(t.printable(part), "\n", " ")); len(own) > 0 {
			text, levels = append(text, own...), append(levels, levelsOf(own, isRightToLeft(own))...)
		}
	}
	if len(text) == 0 {
		return nil
	}
	return t.wrap(text, levels, false, style)
}

func (d *Document) writeLines(lines []line, style Style) {
	for _, l := range lines {
		d.MakeRoom(style.LineHeight)
		d.draw(l, d.Y, style)
		d.Y += style.LineHeight
	}
}

// WriteAt writes a text from a height of this page on, also into the margin. Y stays where it is.
func (d *Document) WriteAt(y float64, text string, style Style) {
	for i, l := range d.setter.lines(text, style) {
		d.draw(l, y+float64(i)*style.LineHeight, style)
	}
}

// typesetter makes lines of texts. Its buffers have buyers' names, so it ends with its document.
type typesetter struct {
	fonts     *Fonts
	faces     faces // nil until a text needs one
	segmenter shaping.Segmenter
	words     segmenter.Segmenter
	shaper    shaping.HarfbuzzShaper
	wrapper   shaping.LineWrapper
	known     map[textKey][]line // tickets repeat most texts
	public    map[string]publicText

	// Of the paragraph that is being set:
	bold      bool
	preferred map[language.Script]*source // has all its letters of a script, so that no word is of two fonts
	script    language.Script             // of the run that is being split
}

// faces have the tables and caches of fonts, and no text. They are large, and are for one goroutine at a time.
type faces map[*font.Font]*font.Face

func (t *typesetter) faceOf(f *font.Font) *font.Face {
	if t.faces == nil && t.fonts != nil {
		t.faces, _ = t.fonts.idleFaces.Get().(faces)
	}
	if t.faces == nil {
		t.faces = faces{}
	}
	if t.faces[f] == nil {
		t.faces[f] = font.NewFace(f)
	}
	return t.faces[f]
}

// end leaves the faces to another document.
func (t *typesetter) end() {
	if t.faces != nil && t.fonts != nil {
		t.fonts.idleFaces.Put(t.faces)
	}
}

// textKey has all that decides on the lines of a text.
type textKey struct {
	text        string
	size, width float64
	bold        bool
}

func keyOf(text string, style Style) textKey {
	return textKey{text, style.Size, style.Width, style.Bold}
}

// maxKnown is how many texts a typesetter keeps the lines of.
const maxKnown = 256

// lines returns the lines of a text. The caller must not change them.
func (t *typesetter) lines(text string, style Style) []line {
	if text == "" {
		return nil
	}
	if public, isPublic := t.public[text]; isPublic && t.fonts != nil {
		return t.fonts.shared.of(public, style, t)
	}
	key := keyOf(text, style)
	lines, isKnown := t.known[key]
	if !isKnown {
		if t.known == nil || len(t.known) == maxKnown {
			t.known = map[textKey][]line{}
		}
		lines = t.set(text, style)
		t.known[key] = lines
	}
	return lines
}

// set breaks a text into paragraphs, and these into lines.
func (t *typesetter) set(text string, style Style) (lines []line) {
	text = strings.TrimSpace(t.printable(text))
	if text == "" {
		return nil
	}
	for paragraph := range strings.SplitSeq(text, "\n") {
		paragraph = strings.TrimSpace(paragraph)
		if paragraph == "" {
			lines = append(lines, line{})
			continue
		}
		if latin := t.setLatin(paragraph, style); latin != nil {
			lines = append(lines, latin...)
			continue
		}
		letters := []rune(paragraph)
		fromRight := isRightToLeft(letters)
		lines = append(lines, t.wrap(letters, levelsOf(letters, fromRight), fromRight, style)...)
	}
	return lines
}

// printable returns a text in one Unicode form, without control characters and without symbols that no font has.
func (t *typesetter) printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case ' ' <= r && r <= '~':
			return r
		case r == '\n' || r == '\u2028' || r == '\u2029':
			return '\n'
		case r == '\t':
			return ' '
		case unicode.In(r, unicode.Cc, unicode.Bidi_Control), unicode.In(r, unicode.So, unicode.Sk) && t.fonts.lacks(r):
			return -1
		}
		return r
	}, norm.NFC.String(text))
}

// wrap shapes a paragraph, and breaks it into lines.
func (t *typesetter) wrap(text []rune, levels []int, fromRight bool, style Style) (lines []line) {
	t.prefer(text, style.Bold)
	var shaped []shaping.Output
	in := shaping.Input{Text: text, Size: fixed.I(em), Language: languageOf(text)}
	for ; in.RunStart < len(text); in.RunStart = in.RunEnd {
		for in.RunEnd < len(text) && levels[in.RunEnd] == levels[in.RunStart] {
			in.RunEnd++
		}
		in.Direction = di.DirectionLTR
		if levels[in.RunStart] == rightToLeft {
			in.Direction = di.DirectionRTL
		}
		for _, run := range t.segmenter.Split(in, t) {
			shaped = append(shaped, t.shaper.ShapeNoExtents(run))
		}
	}
	config := shaping.WrapConfig{DisableTrailingWhitespaceTrim: true}
	wrapped, _ := t.wrapper.WrapParagraph(config, style.room(), text, shaping.NewSliceIterator(shaped))
	for _, runs := range wrapped {
		runs = withoutBlanks(runs, text)
		reorder(runs, levels)
		lines = append(lines, lineOf(text, runs, fromRight))
	}
	return lines
}

// withoutBlanks returns a copy of a line without the spaces at its end.
func withoutBlanks(runs []shaping.Output, text []rune) []shaping.Output {
	runs = slices.Clone(runs)
	last := runs[len(runs)-1].Runes
	end := last.Offset + last.Count
	for end > 0 && unicode.IsSpace(text[end-1]) {
		end--
	}
	for i := range runs {
		runs[i].Glyphs = slices.DeleteFunc(slices.Clone(runs[i].Glyphs), func(g shaping.Glyph) bool {
			return g.TextIndex() >= end
		})
	}
	return runs
}

// languageOf returns the language whose forms Chinese characters take in a paragraph; "" = the usual ones.
func languageOf(text []rune) language.Language {
	for _, r := range text {
		switch language.LookupScript(r) {
		case language.Hiragana, language.Katakana:
			return "ja"
		case language.Hangul:
			return "ko"
		}
	}
	return ""
}

// prefer chooses a font for each script of a paragraph.
func (t *typesetter) prefer(text []rune, bold bool) {
	letters, script := map[language.Script][]rune{}, language.Common
	for _, r := range text {
		if own := language.LookupScript(r); own != language.Inherited { // an accent is of its letter's script
			script = own
		}
		if script != language.Common && !isBlank(r) {
			letters[script] = append(letters[script], r)
		}
	}
	t.bold, t.preferred = bold, map[language.Script]*source{}
	for script, all := range letters {
		t.preferred[script] = t.fonts.find(script, bold, all...)
	}
}

// isBlank reports whether a character needs no glyph.
func isBlank(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || harfbuzz.IsDefaultIgnorable(r)
}

// SetScript implements [shaping.FontmapScript].
func (t *typesetter) SetScript(script language.Script) { t.script = script }

// ResolveFace returns the font for a character. It implements [shaping.FontmapScript].
func (t *typesetter) ResolveFace(r rune) *font.Face {
	s := t.preferred[t.script]
	if s == nil || !s.has(r) {
		s = t.fonts.find(language.LookupScript(r), t.bold, r)
	}
	if s == nil {
		s = builtIn(t.bold) // it draws a box
	}
	return t.faceOf(s.load())
}
