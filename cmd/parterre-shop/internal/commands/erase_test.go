package commands

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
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

func TestErasingStopsWhileMoneyIsOwed(t *testing.T) {
	s := e2e.Open(t)
	e2e.NewBuyer(t).Buy(s, "anna", "1")
	db := s.OpenBooks(t)
	s.Mail(t, "anna@buyer.test", "Your ticket")
	erase := []string{"erase", "anna@buyer.test", "--keys", s.Keys, "--database", s.Database}

	e2e.Succeeds(t, db.ExecTx(`update purchases set outstanding = 100`))
	commandSays(t, cli.ExitFailure, "has yet to pay for order", erase...)
	e2e.Succeeds(t, db.ExecTx(`update purchases set outstanding = 0, owed = 100`))
	commandSays(t, cli.ExitFailure, "is to get money back for order", erase...)
	commandSays(t, cli.ExitOK, "erased from 1 purchases", append(erase, "--even-if-owed")...)
}

func TestErasingSaysThatARestoreUndoesItIfItCannotBeNoted(t *testing.T) {
	s := stopAfterASale(t)
	e2e.Succeeds(t, os.WriteFile(s.Keys+".erasures", nil, 0o600)) // no folder can be made
	commandSays(t, cli.ExitOK, "erase again after a restore",
		"erase", "anna@buyer.test", "--keys", s.Keys, "--database", s.Database)
}

// eraseAndRestore erases the shop's only buyer, and then gives the commands a backup that has her.
func eraseAndRestore(t *testing.T) *stoppedShop {
	s, backup := stopAfterASale(t), filepath.Join(t.TempDir(), "backup")
	commandSays(t, cli.ExitOK, "wrote and checked", "backup", backup, "--database", s.Database)
	commandSays(t, cli.ExitOK, "the shop repeats the erasure",
		"erase", "anna@buyer.test", "--keys", s.Keys, "--database", s.Database)

	s.Database = restoreBackup(t, backup)
	db, err := store.Open(t.Context(), s.Database, s.db.Keys, s.Log)
	e2e.Succeeds(t, err)
	t.Cleanup(func() { _ = db.Close() })
	s.db = db
	return s
}

func (s *stoppedShop) hasBuyers(want int64) {
	s.t.Helper()
	if got := e2e.NumberOf(s.t, s.db, `select count(*) from people`); got != want {
		s.t.Errorf("the database has %d buyers, want %d", got, want)
	}
}

func TestRecoverRepeatsTheErasuresThatABackupLacks(t *testing.T) {
	s := eraseAndRestore(t)
	s.recovers("", "that --yes repeats: 1")
	s.refuses(confirmRecovery, notCurrent)
	s.hasBuyers(1)

	s.recovers("--yes", ".erasures: 1")
	s.hasBuyers(0)
	s.recovers("--yes", ".erasures: 0", "an earlier start of the shop")
}

func TestRecoverSaysThatTheFolderOfErasuresIsMissing(t *testing.T) {
	s := eraseAndRestore(t)
	e2e.Succeeds(t, os.RemoveAll(personaldata.ErasuresFolder(s.db.Keys)))

	s.recovers("", ".erasures is missing", "before you say --yes")
	s.recovers("--yes", ".erasures is missing", "nobody was ever erased", "notes were lost")
	s.hasBuyers(1)
}

// The check of the carts can restore purchases, which would keep the next run from repeating the erasure.
func TestRecoverEndsSignInsButChecksNoCartsIfAnErasureFails(t *testing.T) {
	if storetest.OnPostgres() {
		t.Skip("the trigger is written for SQLite, on which make test runs it")
	}
	s := eraseAndRestore(t)
	e2e.Succeeds(t, s.db.ExecTx(`create trigger refuse before insert on erasures begin select raise(abort, 'full'); end`))

	said, hasSucceeded := s.runRecover("--yes")
	e2e.HasAll(t, "recover", said, nothingToRecover, "Erased people may be back", "All staff and scanners are signed out")
	if hasSucceeded || strings.Contains(said, "payments are checked") {
		t.Errorf("recover goes on: %s", said)
	}
}

func TestRecoverNamesAnErasureThatItDoesNotRepeat(t *testing.T) {
	s := eraseAndRestore(t)
	e2e.Succeeds(t, s.db.ExecTx(`update purchases set created = created + 3600000`))

	s.recovers(confirmRecovery, personaldata.OvertakenAdvice)
	s.recovers("--yes", personaldata.OvertakenAdvice)
	s.hasBuyers(1)
}

// Nothing else shows that such a database is a backup, so nobody is told to run recover.
func TestAShopRepeatsLostErasuresWhenItStarts(t *testing.T) {
	s := eraseAndRestore(t)
	ctx, stop := context.WithTimeout(t.Context(), e2e.Patience)
	defer stop()
	c := &app.Config{
		Listener: e2e.Listen(t), URL: s.Shop, Endpoints: []string{s.endpoint}, Log: slog.New(slog.DiscardHandler),
		Database: s.Database, Keys: s.Keys, Provider: s.Provider, MailServer: s.MailServer, From: s.From, Zone: s.Zone,
		Core: s.Core, Pauses: s.Pauses, Beside: func(context.Context, *app.Editions) { stop() },
	}

	e2e.Succeeds(t, c.Run(ctx))
	s.hasBuyers(0)
}

func TestErasingSaysThatInvoicesKeepTheName(t *testing.T) {
	var said strings.Builder
	printErased(&said, &personaldata.Erased{Invoices: 1})
	e2e.HasAll(t, "erase", said.String(), "invoices that keep the name and the postal address")
}
