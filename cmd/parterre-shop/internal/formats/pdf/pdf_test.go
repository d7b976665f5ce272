package pdf

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-text/typesetting/font/opentype"
	"golang.org/x/image/font/gofont/gomono"
)

var plain = Style{Size: 14, Left: 20, Width: 170, LineHeight: 7}

// fontFor makes a font file that draws the characters of some ranges, with the glyphs of Go Mono.
func fontFor(t *testing.T, ranges ...[2]rune) []byte {
	t.Helper()
	loader, err := opentype.NewLoader(bytes.NewReader(gomono.TTF))
	if err != nil {
		t.Fatal(err)
	}
	const firstGlyph = 36
	// A table cmap with one map, of format 12.
	words := []uint32{1, 3<<16 | 10, 12, 12 << 16, uint32(16 + 12*len(ranges)), 0, uint32(len(ranges))}
	for _, r := range ranges {
		words = append(words, uint32(r[0]), uint32(r[1]), firstGlyph)
	}
	var all []opentype.Table
	for _, tag := range loader.Tables() {
		content, err := loader.RawTable(tag)
		if tag == opentype.MustNewTag("cmap") {
			content, err = binary.Append(nil, binary.BigEndian, words)
		}
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, opentype.Table{Tag: tag, Content: content})
	}
	return opentype.WriteTTF(all)
}

// ownFonts returns an organiser's folder with Hebrew, Vietnamese and some Chinese, and with files that are no fonts.
func ownFonts(t *testing.T) *Fonts {
	t.Helper()
	folder, hebrew := t.TempDir(), fontFor(t, [2]rune{'א', 'ת'})
	for name, content := range map[string][]byte{
		"Hebrew.TTF": hebrew, "._Hebrew.ttf": {0, 5, 22, 7}, "cut.ttf": hebrew[:300], "OFL.txt": []byte("a licence"),
		"vietnamese.otf": fontFor(t, [2]rune{' ', 'ž'}, [2]rune{'Ạ', 'ỹ'}),
		"han.ttf":        fontFor(t, [2]rune{'一', '一' + 400}),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	fonts, err := FontsIn(folder)
	if err != nil {
		t.Fatal(err)
	}
	return fonts
}

// seen returns the lines of a text as they stand from left to right, with □ for a box.
func seen(fonts *Fonts, text string, style Style) string {
	var lines []string
	for _, l := range (&typesetter{fonts: fonts}).lines(text, style) {
		var out []rune
		for _, g := range l.glyphs {
			out = append(out, []rune(g.text)[0])
			if g.id == 0 {
				out[len(out)-1] = '□'
			}
		}
		lines = append(lines, string(out))
	}
	return strings.Join(lines, "\n")
}

func TestTextStandsInTheOrderOfItsScript(t *testing.T) {
	fonts := ownFonts(t)
	for text, want := range map[string]string{
		"Così fan tutte":           "Così fan tutte",
		"Balko\u0301n\r\n\r\nB\tC": "Balkón\n\nB C",
		"אבג":                      "גבא",
		"Seat אב-12-5":             "Seat 12-5-בא",
		"Seat אב 12, left":         "Seat 12 בא, left",
		"אב 12 Gala גד":            "דג Gala 12 בא",
		"🎄 Gala":                   "Gala",
		"Gala ประ":                 "Gala □□□",
	} {
		if got := seen(fonts, text, plain); got != want {
			t.Errorf("%q stands as %q, want %q", text, got, want)
		}
	}
}

func TestLongTextIsBrokenIntoLines(t *testing.T) {
	narrow := plain
	narrow.Width = 20
	if got := seen(ownFonts(t), "אבג דהו זחט", narrow); got != "גבא\nוהד\nטחז" && got != "והד גבא\nטחז" {
		t.Errorf("the first word is not in the first line: %q", got)
	}
	got := seen(nil, strings.Repeat("m", 20), narrow)
	if strings.Count(got, "m") != 20 || !strings.Contains(got, "\n") {
		t.Errorf("a long word stands as %q", got)
	}
}

func TestAWordIsOfOneFont(t *testing.T) {
	lines := (&typesetter{fonts: ownFonts(t)}).lines("Đêm nhạc", plain)
	for _, g := range lines[0].glyphs {
		if g.font != lines[0].glyphs[0].font || g.font == builtIn(false).load() {
			t.Errorf("%q is of a second font, or of Go's font, which lacks ạ", g.text)
		}
	}
}

func TestMissingCharactersAreNamedOnce(t *testing.T) {
	texts := []string{"B♭ · אב\u200d\u00a0\n", "nha\u0323c ♭ 🎄\ufe0f"}
	if got := string((*Fonts)(nil).Missing(texts...)); got != "♭אבạ🎄" {
		t.Errorf("without fonts: %q", got)
	}
	if got := string(ownFonts(t).Missing(texts...)); got != "♭🎄" {
		t.Errorf("with fonts: %q", got)
	}
}

func TestAFolderWithoutFontsIsRefused(t *testing.T) {
	for _, folder := range []string{t.TempDir(), filepath.Join(t.TempDir(), "none")} {
		if _, err := FontsIn(folder); err == nil || !strings.Contains(err.Error(), folder) {
			t.Errorf("%s: %v", folder, err)
		}
	}
}

func TestOnlyTheGlyphsThatAreUsedAreInTheFile(t *testing.T) {
	fonts := ownFonts(t)
	file := func(text string) (*Document, []byte) {
		d := New(fonts, 20, About{})
		d.AddPage()
		d.Write(text, plain)
		return d, d.Bytes()
	}
	d, small := file("אבא aba")
	if len(d.glyphs.all) > 6 || len(small) > 4<<10 {
		t.Errorf("%d glyphs in %d bytes", len(d.glyphs.all), len(small))
	}
	if _, again := file("אבא aba"); !slices.Equal(small, again) {
		t.Error("the same text gave other bytes")
	}
	var many []rune
	for r := range rune(glyphsPerFont + 1) {
		many = append(many, '一'+r)
	}
	if _, large := file(string(many)); bytes.Count(large, []byte("/Type3")) != 2 {
		t.Error("more glyphs than one font has codes are not in two fonts")
	}
}

func FuzzAnyTextIsWritten(f *testing.F) {
	for _, text := range []string{
		"", " ", "\xf0", "\u0301", "\u200d", "a\u0085b", "א \u202e1", "١٢ a", "\u2003a\u3000b", "\ufeff",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d := New(nil, 20, About{})
		d.AddPage()
		d.Write(text, plain)
		if !bytes.HasSuffix(d.Bytes(), []byte("%%EOF\n")) {
			t.Error("the file has no end")
		}
	})
}
