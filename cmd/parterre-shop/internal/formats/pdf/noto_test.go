//go:build fonts

package pdf

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
)

// samples are in scripts that Debian's fonts-noto-core and fonts-noto-cjk cover.
var samples = []string{
	"Sonate in B♭ · 音楽会 · Đêm nhạc", "王小明", "東京のコンサート", "서울 음악회", "حفلة موسيقية", "קונצרט חגיגי",
	"คอนเสิร์ตน้ำใจ", "हिन्दी संगीत कार्यक्रम", "বাংলা সঙ্গীত", "தமிழ் இசை", "კონცერტი", "Համերգ", "Қазақ әні",
	"Azərbaycan",
	"Ọ̀ṣun Yorùbá", "GROẞE ₹ ₺ Hawaiʻi Île‑de‑France", "ሙዚቃ", "ភ្នំពេញ", "Seat א-12-5", "Seat صف 3, (left)",
}

func system(t *testing.T) *Fonts {
	t.Helper()
	fonts := new(Fonts).AndSystem()
	if missing := fonts.Missing(samples...); len(missing) > 0 {
		t.Fatalf("no font has %q (Debian: apt install fonts-noto-core fonts-noto-cjk)", string(missing))
	}
	return fonts
}

func TestFontsOfTheSystemShapeTheirScripts(t *testing.T) {
	setter := &typesetter{fonts: system(t)}
	names := func(text string) string {
		var all []string
		for _, g := range setter.lines(text, plain)[0].glyphs {
			all = append(all, g.font.GlyphName(g.id))
		}
		return strings.Join(all, " ")
	}
	if got := strings.Fields(names("ههه")); len(got) != 3 || got[0] == got[1] || got[1] == got[2] || got[0] == got[2] {
		t.Errorf("an Arabic letter has one form at the beginning, the middle and the end: %q", got)
	}
	if got := names("कि"); !strings.HasSuffix(got, " "+names("क")) {
		t.Errorf("the vowel i of Hindi does not stand before its consonant: %q", got)
	}
	if got := names("क्ष"); len(strings.Fields(got)) != 1 {
		t.Errorf("the consonants of Hindi are not joined: %q", got)
	}
	if got := names("นำ"); len(strings.Fields(got)) != 3 {
		t.Errorf("the vowel am of Thai is not in two parts: %q", got)
	}
}

func TestFontsOfTheSystemGiveASmallFileThatPopplerReads(t *testing.T) {
	fonts := system(t)
	d := New(fonts, 20, About{})
	for _, bold := range []bool{false, true} {
		d.AddPage()
		for _, text := range samples {
			style := Style{Size: 24, Bold: bold, Left: 20, Width: 170, LineHeight: 12}
			d.Write(text, style)
			if strings.Contains(seen(fonts, text, style), "□") {
				t.Errorf("%q has boxes", text)
			}
		}
	}
	file := d.Bytes()
	if folder := os.Getenv("SHOTS"); folder != "" {
		if err := os.WriteFile(filepath.Join(folder, "scripts.pdf"), file, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if len(file) > 200<<10 {
		t.Errorf("the file has %d bytes", len(file))
	}
	var complaints bytes.Buffer
	read := exec.Command("pdftotext", "-", "-")
	read.Stdin, read.Stderr = bytes.NewReader(file), &complaints
	out, err := read.Output()
	if err != nil || complaints.Len() > 0 {
		t.Fatalf("pdftotext (Debian: apt install poppler-utils): %v %s", err, &complaints)
	}
	text := strings.Join(strings.Fields(string(out)), "")
	for _, sample := range samples[:len(samples)-2] { // readers order mixed directions in ways of their own
		if !strings.Contains(text, strings.ReplaceAll(norm.NFC.String(sample), " ", "")) {
			t.Errorf("%q cannot be copied from:\n%s", sample, out)
		}
	}
}
