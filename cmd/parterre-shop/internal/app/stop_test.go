package app

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
)

func TestAShopThatIsStoppedWhileItStartsHasNotFailed(t *testing.T) {
	dir := t.TempDir()
	c := &Config{
		Keys: filepath.Join(dir, "shop.keys"), Database: filepath.Join(dir, "shop.db"), Log: slog.New(slog.DiscardHandler),
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := c.Run(ctx); err != nil {
		t.Errorf("the shop ends with %v", err)
	}
}
