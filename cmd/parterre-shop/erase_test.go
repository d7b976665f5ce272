package main

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store/storetest"
)

func TestErasingNothingIsAnError(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "shop.keys")
	erase := func() error {
		cmd := newErase(cli.Streams{Out: io.Discard, Err: io.Discard})
		cmd.SetArgs([]string{"anna@buyer.test", "--keys", keys, "--database", storetest.Database(t)})
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		return cmd.ExecuteContext(t.Context())
	}
	if err := erase(); err == nil {
		t.Error("it erased without keys")
	}
	if _, err := os.Stat(keys); err == nil {
		t.Error("it made keys")
	}
	if _, err := store.OpenKeys(keys); err != nil {
		t.Fatal(err)
	}
	if err := erase(); err == nil {
		t.Error("it erased nobody, and said nothing")
	}
}
