package i18n

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAnOrganisersOwnTexts(t *testing.T) {
	dir := t.TempDir()
	if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), "--texts") {
		t.Errorf("a directory without texts: %v", err)
	}
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("de/imprint.txt", "# Impressum\n\nTheater AG\nGasse 1\n\n100 % Kunst\r\n")
	write("de/type_patron.txt", "Gönner")
	write("de/hall_Old Barn.txt", "Dorfplatz 1, 8001 Zürich")
	write("en/pay.txt", "Give us %s\n")
	for _, litter := range []string{"._imprint.txt", "~$print.txt", ".~lock.imprint.txt#", ".DS_Store", "imprint.txt.bak"} {
		write("de/"+litter, "\x00\x05")
	}
	texts, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	french := texts.In("fr", time.UTC)
	if got := french.Seller(); got != "Theater AG\nGasse 1" {
		t.Errorf("%q sells", got)
	}
	if got := french.Paragraphs("imprint"); len(got) != 3 || !got[0].IsHeading || got[0].Text != "Impressum" {
		t.Errorf("%+v", got)
	}
	if got := french.Own(); len(got) != 1 || got[0] != "imprint" {
		t.Error(got)
	}
	if got := french.Address("Old Barn"); got != "Dorfplatz 1, 8001 Zürich" {
		t.Errorf("the hall is at %q", got)
	}
	got := french.Type("patron") + ", " + texts.In("en", time.UTC).T("pay", "5") + ", " + french.T("pay", "5")
	if got != "Gönner, Give us 5, Payer 5" {
		t.Error(got)
	}
	for name, text := range map[string]string{"en/pay.txt": "Pay", "en/pya.txt": "Pay %s"} {
		write(name, text)
		if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}
