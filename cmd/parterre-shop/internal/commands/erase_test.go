package commands

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestErasingNothingIsAnError(t *testing.T) {
	s, dir := e2e.Open(t), t.TempDir()
	e2e.NewBuyer(t).Get(s.Shop) // its keys are there once it answers
	for _, c := range [][3]string{
		{filepath.Join(dir, "mistyped.keys"), s.Database, "mistyped.keys"},
		{s.Keys, filepath.Join(dir, "mistyped.db"), "no shop has used"},
		{s.Keys, s.Database, "nothing was erased"},
	} {
		commandSays(t, cli.ExitFailure, c[2], "erase", "anna@buyer.test", "--keys", c[0], "--database", c[1])
	}
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		t.Errorf("it created %v", files)
	}
}
