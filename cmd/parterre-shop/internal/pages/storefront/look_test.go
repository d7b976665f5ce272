package storefront

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestALogoMayBeAPictureAndPaperSaysWhichItCannotPrint(t *testing.T) {
	look, err := ReadLook("", "../../demo/demodata/art/cosi.png", "")
	if err != nil || look.Printed == nil || !strings.Contains(string(look.Logo), `href="data:image/png;base64,iVBOR`) {
		t.Errorf("%.200s: %v", look.Logo, err)
	}
	logo := filepath.Join(t.TempDir(), "logo")
	for content, isTaken := range map[string]bool{
		`<svg viewBox="0 0 9 9"><text>A</text></svg>`: true, "%PDF-1.5": false, "\x89PNG\r\n\x1a\n": false,
	} {
		if err := os.WriteFile(logo, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if look, err := ReadLook("", logo, ""); err == nil != isTaken || look.Printed != nil || look.NotPrinted == nil {
			t.Errorf("%q: %v, %v", content, err, look.NotPrinted)
		}
	}
}

func TestLook(t *testing.T) {
	logo := filepath.Join(t.TempDir(), "logo.svg")
	if err := os.WriteFile(logo, []byte("<svg>mine</svg>"), 0o600); err != nil {
		t.Fatal(err)
	}
	look, err := ReadLook("#7c2d12", logo, "")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Name: `The "City"`, Look: look}
	for name, want := range map[string]string{
		"shop.css": "--accent: #7c2d12", "icon.svg": "mine", "shop.webmanifest": `"name": "The \"City\""`,
	} {
		file, err := staticFiles.ReadFile("static/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(s.dress(name, file)); !strings.Contains(got, want) || strings.Contains(got, plainColour) {
			t.Errorf("%s: %s", name, got)
		}
	}
	if _, err := ReadLook("", "", logo); err == nil || err.Error() != "--typeface: it is no WOFF2 file" {
		t.Error(err)
	}
	for _, wrong := range []string{"red", "#ffcc00", "#14532d;}"} {
		if _, err := ReadLook(wrong, "", ""); err == nil || !strings.HasPrefix(err.Error(), "--colour: ") {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}
