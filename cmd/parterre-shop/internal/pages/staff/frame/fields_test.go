package frame

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// A browser cuts "Germany" to GE, which is Georgia, and "Pence" to PEN. The server must see the word to refuse it.
func TestNoFieldCutsAWordToACode(t *testing.T) {
	short := regexp.MustCompile(`<[^<]*maxlength="\d"`)
	root, pages := shopFiles(t, ".html")
	for _, page := range pages {
		if field := short.Find(must(os.ReadFile(filepath.Join(root, page)))); field != nil {
			t.Errorf("%s: %s", page, field)
		}
	}
}
