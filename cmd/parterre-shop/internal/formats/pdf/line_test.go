package pdf

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func TestALatinLineIsWhatTheShaperMakes(t *testing.T) {
	random, alphabet := rand.New(rand.NewPCG(1, 2)), slices.Sorted(maps.Keys(regularAlphabet()))
	texts := []string{"fi ffl AV To 1/2", "(12) – 3 × CHF\u00a01’000.50"}
	for n := range 3000 {
		text := make([]rune, 1+random.IntN(90))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
			if random.IntN(10) < n%4 {
				text[i] = rune("   -1"[random.IntN(5)])
			}
		}
		texts = append(texts, string(text))
	}
	setter, compared := &typesetter{fonts: ownFonts(t)}, 0
	for i, text := range texts {
		style := Style{Size: 10, Width: 60 - float64(i%50), Bold: i%2 == 1}
		got, letters := setter.setLatin(text, style), []rune(setter.printable(text))
		if got == nil {
			continue
		}
		compared++
		if want := setter.wrap(letters, levelsOf(letters, false), false, style); !reflect.DeepEqual(got, want) {
			t.Fatalf("%q differs in the style %+v: %d lines, want %d", text, style, len(got), len(want))
		}
	}
	if compared < len(texts)/3 {
		t.Errorf("only %d texts were set from the alphabet", compared)
	}
}

func TestAStringEndsWhereAGlyphWouldBeOutOfPlace(t *testing.T) {
	p := pen{size: 10}
	p.show(1, em/2, 0, 0)
	p.show(2, em/2, 5.02, 0)
	p.show(3, em/2, 10.04, 0) // the drift adds up
	p.show(4, 0, 15.04, 2)    // an accent
	p.show(glyphsPerFont, em, 15.04, 2)
	p.write("ET")
	const want = "1 0 0 1 0.00 0.00 Tm <0102> Tj\n1 0 0 1 10.04 0.00 Tm <03> Tj\n1 0 0 1 15.04 2.00 Tm <04> Tj\n" +
		"/F1 10 Tf\n1 0 0 1 15.04 2.00 Tm <00> Tj\nET"
	if string(p.out) != want {
		t.Errorf("%s", p.out)
	}
}
