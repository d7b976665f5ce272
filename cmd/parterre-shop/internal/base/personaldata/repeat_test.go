package personaldata_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fillTwice returns a database and its backup, which share a key file. The key is that of testdata/erasure-1.json.
func fillTwice(t *testing.T) (live, backup books) {
	file := filepath.Join(t.TempDir(), "shop.keys")
	succeeds(t, os.WriteFile(file, []byte(strings.Repeat("A", 43)+"="), 0o600))
	keys, err := store.ReadKeys(file)
	succeeds(t, err)

	open := func() books {
		db, err := store.Open(t.Context(), storetest.Database(t), keys, slog.New(slog.DiscardHandler))
		succeeds(t, err)
		t.Cleanup(func() { _ = db.Close() })
		return books{db, t}.fill()
	}
	return open(), open()
}

func (b books) repeats(want int) {
	b.t.Helper()
	if lost, err := personaldata.Repeat(b.t.Context(), b.Store); err != nil || len(lost.Due) != want {
		b.t.Fatalf("%d erasures are repeated, want %d: %v", len(lost.Due), want, err)
	}
}

// keptFile returns the path of the only erasure's file.
func (b books) keptFile() string {
	b.t.Helper()
	files, err := filepath.Glob(filepath.Join(personaldata.ErasuresFolder(b.Keys), "*"))
	if err != nil || len(files) != 1 {
		b.t.Fatal(files, err)
	}
	return files[0]
}

func TestAnErasureIsRepeatedInABackupOnce(t *testing.T) {
	live, backup := fillTwice(t)
	backup.exec(`update people set mail_hash = $1 where purchase = 'OWN'`, backup.HashMail("mistyped@buyer.test"))
	backup.transfer("booked since", `{"Text":"anna@buyer.test"}`)
	for _, who := range []string{"Anna@buyer.test", "TILL", "transfers/name"} {
		succeeds(t, live.erase(who).Erasure.Keep(live.Keys))
	}
	live.repeats(0)

	backup.repeats(3)
	backup.has(`select purchase from people`, "GIVER")
	backup.has(`select subscriber from subscribers`, "ben")
	backup.has(`select given from consents`, "2")
	backup.has(`select transfer from transfers where about is not null`, "other")

	backup.buyer("AGAIN", "", "Anna", "anna@buyer.test")
	backup.repeats(0)
	backup.has(`select purchase from people`, "AGAIN GIVER")
}

func TestAnErasureIsNotRepeatedForAPersonWhoCameAfterTheRestore(t *testing.T) {
	live, backup := fillTwice(t)
	live.buyer("NEW", "", "Dora", "dora@buyer.test")
	succeeds(t, live.erase("dora@buyer.test").Erasure.Keep(live.Keys))

	backup.repeats(1)
	backup.buyer("AGAIN", "", "Dora", "dora@buyer.test")
	backup.repeats(0)
}

// The file may also have been out of reach at the restore, as on another machine.
func TestAnErasureInACopyIsNotRepeatedInADatabaseThatHasSoldSince(t *testing.T) {
	live, copied := fillTwice(t)
	e := copied.erase("anna@buyer.test").Erasure
	succeeds(t, e.Keep(copied.Keys))
	live.buyer("AGAIN", "", "Anna", "anna@buyer.test")
	live.exec(`update purchases set created = $1 where purchase = 'AGAIN'`, e.AtMillis+1)

	lost, err := personaldata.Repeat(t.Context(), live.Store)
	succeeds(t, err)
	live.has(`select purchase from people`, "AGAIN GIFT GIVER OWN TILL")
	if len(lost.Overtaken) != 1 || lost.Overtaken[0] != live.keptFile() {
		t.Errorf("the operator learns of %q", lost.Overtaken)
	}
}

func TestAnUnreadableFolderOfErasuresIsNamedWithARemedy(t *testing.T) {
	b, _ := fillTwice(t)
	succeeds(t, os.MkdirAll(filepath.Join(personaldata.ErasuresFolder(b.Keys), "no-file.json"), 0o700))
	if _, err := personaldata.Repeat(t.Context(), b.Store); err == nil || !strings.Contains(err.Error(), "chown") {
		t.Errorf("got %v", err)
	}
}

func TestAnErasuresFileNamesNobodyAndExpires(t *testing.T) {
	b, _ := fillTwice(t)
	succeeds(t, b.erase("anna@buyer.test").Erasure.Keep(b.Keys))
	succeeds(t, personaldata.Expire(t.Context(), b.Store, time.Now().AddDate(0, 11, 0)))
	file := b.keptFile()
	text, err := os.ReadFile(file)
	succeeds(t, err)
	if bytes.Contains(text, []byte("buyer.test")) || bytes.Contains(text, []byte("Müller")) {
		t.Error("the file names the person")
	}

	succeeds(t, personaldata.Expire(t.Context(), b.Store, time.Now().AddDate(0, 13, 0)))
	if _, err := os.Stat(file); err == nil {
		t.Error("the file stays")
	}
}

func TestTheFirstVersionOfAnErasuresFileIsReadAndADamagedOneIsNamed(t *testing.T) {
	b, _ := fillTwice(t)
	succeeds(t, os.CopyFS(personaldata.ErasuresFolder(b.Keys), os.DirFS("testdata")))
	b.repeats(1)
	b.has(`select purchase from people`, "GIVER TILL")

	succeeds(t, os.Truncate(b.keptFile(), 10))
	if _, err := personaldata.Repeat(t.Context(), b.Store); err == nil || !strings.Contains(err.Error(), b.keptFile()) {
		t.Errorf("got %v", err)
	}
}
