//go:build paper || en16931

package einvoice_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

func save(t *testing.T, dir, name string, file []byte) string {
	t.Helper()
	path := filepath.Join(dir, strings.ReplaceAll(name, " ", "_")+".xml")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// fitSchema checks that a schema takes all papers, and refuses one with a planted fault. It returns their folder.
func fitSchema(t *testing.T, schema string, papers map[string]*ticket.Invoice) (dir string) {
	t.Helper()
	lint := func(files ...string) (string, error) {
		args := append([]string{"--nonet", "--noout", "--quiet", "--schema", schema}, files...)
		out, err := exec.CommandContext(t.Context(), "xmllint", args...).CombinedOutput()
		return string(out), err
	}
	dir = t.TempDir()
	var files []string
	for name, i := range papers {
		files = append(files, save(t, dir, name, i.XML()))
	}
	if out, err := lint(files...); err != nil {
		t.Fatalf("xmllint, of libxml2-utils: %v: %.3000s", err, out)
	}
	faulty := strings.Replace(string(papers["sale"].XML()), ">108.50<", ">108,50<", 1)
	if out, err := lint(save(t, t.TempDir(), "faulty", []byte(faulty))); err == nil || !strings.Contains(out, "108,50") {
		t.Errorf("a sum with a comma passes: %s", out)
	}
	return dir
}
