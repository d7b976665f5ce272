package site

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestALogoMayBeAPictureAndPaperSaysWhichItCannotPrint(t *testing.T) {
	look, err := ReadLook("", "../../../demo/demodata/art/cosi.png", "")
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
