package stripe

import "testing"

func TestALanguageThatStripeLacksIsLeftToTheBrowser(t *testing.T) {
	for language, want := range map[string]string{"de": "de", "pt-BR": "pt-BR", "rm": "auto", "": "auto"} {
		if got := localeOf(language); got != want {
			t.Errorf("%q: %q, want %q", language, got, want)
		}
	}
}
