package install

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

func TestAnEmptiedDatabaseGetsABackupWithPurchases(t *testing.T) {
	ctx, dir, log := t.Context(), t.TempDir(), slog.New(slog.DiscardHandler)
	r := &Restore{}
	r.Database, r.Keys = filepath.Join(dir, "shop.db"), filepath.Join(dir, "shop.keys")
	keys, err := store.OpenKeys(ctx, r.Keys, r.Database, log)
	if err != nil {
		t.Fatal(err)
	}
	db, err := store.Open(ctx, r.Database, keys, log)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	from, good := store.Source{Database: r.Database}, filepath.Join(dir, "2020-03-01T030000Z")
	err = errors.Join(
		db.ExecTx(`insert into purchases (purchase, step, created, event, request) values ('p', 'done', 1, 'e', '')`),
		store.Backup(ctx, from, good),
		os.Chtimes(good, time.Time{}, time.Now().Add(-time.Hour)),
		db.ExecTx(`delete from purchases`),
		store.Backup(ctx, from, filepath.Join(dir, "hourly")),
		r.chooseBackup(ctx, dir),
	)
	if err != nil || r.Backup != good {
		t.Errorf("it takes %s: %v", r.Backup, err)
	}
}

func TestARestorePassesTheRecoverysFlagsOn(t *testing.T) {
	const given = "--next-invoice=7,R-9 --give-up-events=a,b --new-payment-account"
	r, flags := &Restore{}, pflag.NewFlagSet("", pflag.ContinueOnError)
	r.Recovery.Define(flags, "")
	if err := flags.Parse(strings.Fields(given)); err != nil || strings.Join(r.Recovery.Flags(), " ") != given {
		t.Errorf("it passes %q on: %v", r.Recovery.Flags(), err)
	}
}

func TestAnArchiveSetByHandExpectsNoCopies(t *testing.T) {
	if expectsCopies("s3://b", false) || expectsCopies("none", true) {
		t.Error("the operator's own choice causes a warning")
	}
	if !expectsCopies("s3://b", true) || !expectsCopies("", false) {
		t.Error("missing copies cause no warning")
	}
}

func TestASetupStopsUnlessItKnowsThatNoRestoreIsUnfinished(t *testing.T) {
	dir := t.TempDir()
	whole := server.ShopFiles{Database: filepath.Join(dir, "whole.db")}
	marked := server.ShopFiles{Database: filepath.Join(dir, "marked.db")}
	if err := os.WriteFile(marked.Database+unfinishedSuffix, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, noShop := server.ReadSettings(filepath.Join(dir, "shop.yaml"))
	_, unreadable := server.ReadVariables(dir) // not even root can read a directory as a file

	for name, c := range map[string]struct {
		files server.ShopFiles
		err   error
		stops bool
	}{
		"no shop":              {err: noShop},
		"no restore":           {files: whole},
		"unfinished restore":   {files: marked, stops: true},
		"unreadable variables": {files: whole, err: unreadable, stops: true},
	} {
		err := checkNoRestoreMark(func() (server.ShopFiles, error) { return c.files, c.err })
		if (err != nil) != c.stops {
			t.Errorf("%s: %v", name, err)
		}
	}
}
