package shows

import "testing"

func TestPaperIsReadAsPeopleTypeIt(t *testing.T) {
	for text, want := range map[string]Paper{
		" ": "", "a4": A4, "82x150": "82 x 150", "139,7 mm × 50.8 mm": "139.7 x 50.8", "50 by 80": "50 x 80",
	} {
		if got, isValid := ParsePaper(text); got != want || !isValid {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
	for _, text := range []string{"A5", "82", "49 x 150", "79 x 79", "82 x 301", "8.2 x 15 cm", "82 x 150 x 2", ". x 90"} {
		if got, isValid := ParsePaper(text); isValid {
			t.Errorf("%q is taken for %q", text, got)
		}
	}
}
