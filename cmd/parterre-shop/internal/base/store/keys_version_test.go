package store

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAKeyFileNamesItsVersion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.keys")
	keys, err := OpenKeys(t.Context(), path, path+".db", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	secrets, named := strings.CutPrefix(string(text), "parterre-shop-keys-1\n")
	if !named {
		t.Fatal("a new file does not begin with its version")
	}

	unnumbered := newKeys(t, secrets)
	name, err := unnumbered.Unseal(keys.Seal("Anna", "name", "1"), "name", "1")
	if err != nil || name != "Anna" || unnumbered.Shop() != keys.Shop() {
		t.Errorf("the file without its version has other keys: %q, %v", name, err)
	}

	if _, err := ParseKeys([]byte("parterre-shop-keys-2\n" + secrets)); err == nil || !strings.Contains(err.Error(), "newer") {
		t.Errorf("a file of a later version: %v", err)
	}
}
