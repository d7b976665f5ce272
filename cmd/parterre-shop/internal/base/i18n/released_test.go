package i18n

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Each file has a line for each text of a release: its key, and the values that are put into it.
func TestOwnTextsOfAReleaseAreStillTaken(t *testing.T) {
	files, err := filepath.Glob("testdata/keys-*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no release has recorded its texts", err)
	}
	for _, file := range files {
		keys, err := os.ReadFile(file)
		dir := t.TempDir()
		if err == nil {
			err = os.Mkdir(filepath.Join(dir, "de"), 0o700)
		}
		for line := range strings.Lines(string(keys)) {
			if err == nil {
				err = os.WriteFile(filepath.Join(dir, "de", strings.Fields(line)[0]+".txt"), []byte(line), 0o600)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
		texts, err := Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := texts.In("de", time.UTC).T("pay", "9"); got != "pay 9" {
			t.Error(got)
		}
	}
}

func TestPhoneNumbersAndMailAddressesOfTheContactAreLinks(t *testing.T) {
	w := Texts{"en": {"contact": "Quay 4\n\n+41 (0)44 555 01 00\ntickets@theatre.example\n12:00 - 18:00"}}.In("en", time.UTC)
	var links []string
	for _, line := range w.Contact() {
		links = append(links, line.Link)
	}
	if got := strings.Join(links, ","); got != ",tel:+41445550100,mailto:tickets@theatre.example," {
		t.Error(got)
	}
}
