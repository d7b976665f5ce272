package sale

import (
	"slices"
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
			want := fitsWholly
			switch text[0] {
			case '~':
				want = fitsPartly
			case '!':
				want = fitsNot
			}
			if got := fitOfName(name, wordsOf(text)); got != want {
				t.Errorf("%q fits %q with %d, want %d", text, name, got, want)
			}
		}
	}
}

func TestPlacesAreFoundAsPeopleSayThem(t *testing.T) {
	for _, c := range []struct {
		place, text string
		want        fit
	}{
		{"A-1-5", "a 1 5", fitsWholly},
		{"A-1-5", "A1/05", fitsWholly},
		{"A-1-5", "A, row 1, seat 5", fitsWholly},
		{"SC-F-6", "scf6", fitsWholly},
		{"SC-F-6", "Reihe F Platz 6", fitsPartly},
		{"A-1-5", "A-1", fitsPartly},
		{"A-1-15", "A-11-5", fitsNot},
		{"A-1-50", "A-1-5", fitsNot},
		{"A-1-5", "-", fitsNot},
	} {
		if got := fitOfPlace(c.place, placeParts(c.text)); got != c.want {
			t.Errorf("%q fits %s with %d, want %d", c.text, c.place, got, c.want)
		}
	}
}

func TestTheNumberOnAReceiptIsFoundWithDigitsForItsLetters(t *testing.T) {
	const number = "OILB2QFP3DQ5SEEJ6GRZQWSLEV"
	if got := purchaseNumbers("0118 2qfp3 dq5se ej6gr zqwslev"); !slices.Contains(got, number) {
		t.Error(got)
	}
}
