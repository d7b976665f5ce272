package install

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/osuser"
)

// Restore replaces the SQLite database of this server's shop by a backup, and recovers the later orders from the node.
type Restore struct {
	Backup   string // "" = the newest local backup, if the database is damaged, missing or emptied
	Recovery server.Recovery
	Out      io.Writer

	server.ShopFiles
	owner osuser.User
}

// The files beside the database that tell a repeated restore where to go on.
const (
	// unfinishedSuffix marks a file that exists from the first change until the shop has started.
	unfinishedSuffix = ".restoring"
	// stagedSuffix marks the checked backup, until it becomes the database.
	stagedSuffix = ".backup"
)

// RestoreByHand is the remedy for a lost database that Restore cannot replace.
const RestoreByHand = `follow "Without the package, or with PostgreSQL" on the manual's page "Back up the shop"`

// Run restores the database, or finishes that, and starts the shop.
func (r *Restore) Run(ctx context.Context) error {
	end, err := server.Begin(RestoreByHand)
	if err != nil {
		return server.Unchanged(err)
	}
	defer end()
	if err := r.prepare(ctx); err != nil {
		return server.Unchanged(err)
	}
	if err := r.carryOut(ctx); err != nil {
		return fmt.Errorf("%w\nThe restore is unfinished: run the same command again", err)
	}
	if err := server.Systemctl(ctx, "start", "parterre-shop-backup.service"); err != nil {
		return fmt.Errorf("the shop is restored and started, but its new backup has failed: %w", err)
	}
	fmt.Fprintln(r.Out, "The shop is started, and has a new backup.")
	fmt.Fprintln(r.Out, server.SignInAdvice())
	return nil
}

// prepare puts a checked backup beside the database, unless an unfinished restore has done that.
func (r *Restore) prepare(ctx context.Context) (err error) {
	if err := server.CheckNoRestore(); err != nil {
		return err
	}
	if r.ShopFiles, err = server.FindShopFiles(); err != nil {
		return fmt.Errorf("%w\nOn a new server, run: sudo parterre setup --restore ADDRESS", err)
	}
	if r.Database == "" {
		return errors.New("the shop uses PostgreSQL: " + RestoreByHand)
	}
	r.owner = Owner(r.Database, r.Keys)
	if r.Backup == "" && r.isUnderWay(ctx) {
		return nil
	}
	if r.Backup == "" {
		if err := r.owner.Do(func() error { return r.chooseBackup(ctx, filepath.Dir(server.NightlyDatabase)) }); err != nil {
			return err
		}
	}
	if err := r.stage(ctx); err != nil {
		return fmt.Errorf("%s cannot be restored: %w\nTo take another backup, name its file. The nightly backups are in %s",
			r.Backup, err, filepath.Dir(server.NightlyDatabase))
	}
	return nil
}

// checkNoDatabaseRestore returns an error if a restore of the database is unfinished, which keeps the shop stopped.
func checkNoDatabaseRestore() error { return checkNoRestoreMark(server.FindShopFiles) }

// checkNoRestoreMark looks for the mark of an unfinished restore beside the database that find returns.
func checkNoRestoreMark(find func() (server.ShopFiles, error)) error {
	files, err := find()
	if errors.Is(err, fs.ErrNotExist) { // a server without the shop's settings has no such restore
		return nil
	}
	if err != nil {
		return err
	}

	if files.Database != "" && server.Exists(files.Database+unfinishedSuffix) {
		return errors.New("a restore of the database is unfinished: first run `sudo parterre-shop restore`")
	}
	return nil
}

// isUnderWay reports whether an earlier run has left a whole backup, beside the database or in its place.
func (r *Restore) isUnderWay(ctx context.Context) bool {
	return server.Exists(r.Database+unfinishedSuffix) &&
		(server.Exists(r.Database+stagedSuffix) || r.verifyDatabase(ctx) == nil)
}

func (r *Restore) verifyDatabase(ctx context.Context) error {
	return r.owner.Do(func() error { return r.verify(ctx, r.Database) })
}

// localBackup is a nightly or hourly backup.
type localBackup struct {
	file string
	at   time.Time
}

// bestBackup returns the newest backup in a directory that may have purchases, or else the newest.
func bestBackup(ctx context.Context, dir string) localBackup {
	nightly, _ := filepath.Glob(filepath.Join(dir, "2???-??-??T??????Z")) // the pattern is well-formed
	var all []localBackup
	for _, file := range append(nightly, server.NightlyDatabase, server.HourlyDatabase) {
		file = filepath.Join(dir, filepath.Base(file))
		if info, err := os.Stat(file); err == nil {
			all = append(all, localBackup{file, info.ModTime()})
		}
	}
	if len(all) == 0 {
		return localBackup{}
	}

	slices.SortStableFunc(all, func(a, b localBackup) int { return b.at.Compare(a.at) })
	for _, backup := range all {
		has, err := store.HasPurchases(ctx, backup.file)
		if err != nil {
			return backup // stage reports the error
		}
		if has {
			return backup
		}
	}
	return all[0]
}

// chooseBackup takes the best backup in a directory. It refuses to replace a whole database, which has later names.
func (r *Restore) chooseBackup(ctx context.Context, dir string) error {
	best := bestBackup(ctx, dir)
	r.Backup = best.file
	if r.Backup == "" {
		return fmt.Errorf(`%s has no backup of the shop: name a backup's file, or see "Recover the shop" in the manual`,
			server.Backups)
	}
	err := r.verify(ctx, r.Database)
	if err == nil {
		err = store.CheckNotEmptied(ctx, store.Source{Database: r.Database}, []string{r.Backup})
	}
	if err == nil {
		return fmt.Errorf("the database is not damaged. If the shop has stopped, check the disk, and run "+
			"`sudo systemctl start parterre-shop`.\nTo replace the database all the same, and lose the names since %s, run:\n"+
			"  sudo parterre-shop restore %s", best.at.Format("2006-01-02 15:04 MST"), r.Backup)
	}
	if store.IsDamage(err) || errors.Is(err, store.ErrUnused) || errors.Is(err, store.ErrEmptied) {
		return nil
	}
	return err
}

func (r *Restore) verify(ctx context.Context, file string) error {
	keys, err := store.ReadKeys(r.Keys)
	if err != nil {
		return fmt.Errorf("%w: put the shop's key file back first", err)
	}
	return store.Verify(ctx, file, keys)
}

// stage copies the backup beside the database, and checks the copy.
func (r *Restore) stage(ctx context.Context) error {
	backup, err := os.Open(r.Backup)
	if err != nil {
		return err
	}
	defer backup.Close()
	return r.owner.Do(func() error {
		unchecked := r.Database + ".unchecked"
		defer func() { _ = os.Remove(unchecked) }()
		if err := server.WriteFrom(unchecked, backup, r.owner, 0o600); err != nil {
			return err
		}
		if err := r.verify(ctx, unchecked); err != nil {
			return err
		}
		return os.Rename(unchecked, r.Database+stagedSuffix)
	})
}

func (r *Restore) carryOut(ctx context.Context) error {
	// Also after a reboot, no shop may sell from a backup that is not recovered.
	if err := server.Systemctl(ctx, "disable", "--now", server.ShopUnit); err != nil {
		return err
	}
	if err := r.owner.Do(r.replaceDatabase); err != nil {
		return err
	}
	// The backup is checked against the shop's keys, and may be older than the first event.
	if err := r.Recovery.Run(ctx, r.Out, "--without-backup"); err != nil {
		return err
	}
	if err := server.Start(ctx, server.ShopUnit); err != nil {
		return err
	}
	return os.Remove(r.Database + unfinishedSuffix)
}

// replaceDatabase moves the database away, with the files that SQLite would apply to the backup.
func (r *Restore) replaceDatabase() error {
	const note = "Run parterre-shop restore again: it deletes this file.\n"
	err := server.Write(r.Database+unfinishedSuffix, note, r.owner, 0o600)
	if err != nil {
		return err
	}
	if !server.Exists(r.Database + stagedSuffix) {
		return nil
	}
	old, err := os.MkdirTemp(filepath.Dir(r.Database), "old.")
	if err != nil {
		return err
	}
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		err := os.Rename(r.Database+suffix, filepath.Join(old, filepath.Base(r.Database)+suffix))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	fmt.Fprintf(r.Out, "The former database is in %s. Delete it once all is well.\n", old)
	return os.Rename(r.Database+stagedSuffix, r.Database)
}
