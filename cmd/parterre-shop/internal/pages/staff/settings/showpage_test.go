package settings

import (
	"testing"
)

func TestPastedTextsAreStoredPlainly(t *testing.T) {
	const want = "Café\nNoir\n\n# Cast\n\nAll"
	for _, text := range []string{
		"\ufeffCafe\u0301 \r\nNoir\r\n \r\n\r\n# Cast\r\nAll\r\n", "Café\vNoir\u2029# Cast\rAll\x00",
	} {
		if got := plainText(text, true); got != want {
			t.Errorf("%q is stored as %q", text, got)
		}
	}
	if got := plainText(" Two\r\n\r\nlines\t", false); got != "Two lines" {
		t.Errorf("%q", got)
	}
}
