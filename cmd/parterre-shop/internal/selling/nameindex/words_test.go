package nameindex

import (
	"strings"
	"testing"
)

func TestNamesAreFoundAsOthersWriteThem(t *testing.T) {
	for name, texts := range map[string]string{
		"Jürgen Groß":         "jurgen|Juergen Gross|Groß, Jürgen|GROSS|GROẞ|Ju\u0308rgen|~Jür|~j gross|!Jürgen Klein|!rgen",
		"Anna Mueller":        "Müller|!Maler",
		"Siobhán O’Brien":     "O'Brien|OBrien|o brien siobhan|Brien",
		"Sean OBrien":         "O’Brien",
		"Łukasz Đorđević":     "Lukasz|Djordjevic|Dordevic",
		"Søren Åberg-Næss":    "Soren|Soeren Aaberg|naess|aberg næss",
		"İpek Yıldız":         "ipek yildiz|YILDIZ",
		"Nguyễn Thị Hồng":     "nguyen hong",
		"Юлия Щербакова":      "Yuliya Shcherbakova|Iuliia|щербакова",
		"Νίκος Παπαδόπουλος":  "Nikos|ΝΙΚΟΣ",
		"王小明":                 "王|小明|!李",
		"Anna\u00a0\u200bLee": "lee anna",
	} {
		for text := range strings.SplitSeq(texts, "|") {
			want := FitsWholly
			switch text[0] {
			case '~':
				want = FitsPartly
			case '!':
				want = FitsNot
			}
			if got := FitOfName(name, WordsOf(text)); got != want {
				t.Errorf("%q fits %q with %d, want %d", text, name, got, want)
			}
		}
	}
}

func BenchmarkFitOfName(b *testing.B) {
	wanted := WordsOf("Maria Schmidermann")
	b.ReportAllocs()
	for b.Loop() {
		FitOfName("Markus Müllerstein", wanted)
	}
}
