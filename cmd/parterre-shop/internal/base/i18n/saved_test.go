package i18n

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestTextsAreReadAsWindowsAndMacsSaveThem(t *testing.T) {
	for _, saved := range []string{
		"\ufeff# AGB\r\n\r\nFür 1 €\r\n", "#\xa0AGB \r\n \r\nF\xfcr 1 \x80",
		"# AGB\r\rFür 1 €",
	} {
		dir := t.TempDir()
		err := os.Mkdir(filepath.Join(dir, "de"), 0o700)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, "de", "terms.txt"), []byte(saved), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		texts, err := Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		got := texts.In("de", time.UTC).Paragraphs("terms")
		if !slices.Equal(got, []Paragraph{{"AGB", true}, {"Für 1 €", false}}) {
			t.Errorf("%q is read as %+v", saved, got)
		}
	}
}
