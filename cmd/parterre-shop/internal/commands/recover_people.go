package commands

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
)

// planErasures prints the erasures that the database has lost. A due erasure shows that the database is a backup.
func (c *recovering) planErasures(ctx context.Context, db *store.Store) error {
	lost, err := personaldata.LostErasures(ctx, db)
	if err != nil {
		return err
	}

	// The plan says this, since a run with --yes may restore purchases, after which no run repeats an erasure.
	if !c.isCurrent && lacksErasures(db) {
		remedy := "put the folder back before you say --yes, or run parterre-shop erase for each of them"
		if c.isConfirmed {
			remedy = "run parterre-shop erase for each of them"
		}
		fmt.Fprintf(c.out, "No erasure is repeated, since the folder %s is missing.\n"+
			"Either nobody was ever erased, or the notes were lost or never written here. In that case, erased people\n"+
			"may be back: %s.\n", personaldata.ErasuresFolder(db.Keys), remedy)
	}
	for _, file := range lost.Overtaken {
		fmt.Fprintf(c.out, "%s: %s.\n", file, personaldata.OvertakenAdvice)
	}
	if len(lost.Due) == 0 {
		return nil
	}

	fmt.Fprintf(c.out, "Erasures that the database has lost, and that --yes repeats: %d\n", len(lost.Due))
	if c.isCurrent {
		return errors.New(notCurrent)
	}
	return nil
}

// repeatErasures erases the people whom a backup has brought back, if the operator has said --yes.
func (c *recovering) repeatErasures(ctx context.Context, db *store.Store) error {
	if !c.isConfirmed || c.isCurrent {
		return nil
	}

	lost, err := personaldata.Repeat(ctx, db)
	if err != nil {
		return fmt.Errorf("%w. Erased people may be back: run the same command again", err)
	}

	if lacksErasures(db) { // the plan has said so
		return nil
	}

	fmt.Fprintf(c.out, "Erasures that this run has repeated from %s: %d\n"+
		"That number leaves out erasures that an earlier start of the shop, or an earlier run, has already repeated.\n",
		personaldata.ErasuresFolder(db.Keys), len(lost.Due))
	return nil
}

// lacksErasures reports whether the folder with the notes of erasures is missing.
func lacksErasures(db *store.Store) bool {
	_, err := os.Stat(personaldata.ErasuresFolder(db.Keys))
	return errors.Is(err, fs.ErrNotExist)
}

// endSignIns ends the links, passkeys, sessions and scanners that a backup may have brought back. The cluster knows
// nothing of them, so this is needed even if it agrees with the database.
func (c *recovering) endSignIns(ctx context.Context, db *store.Store) error {
	people, err := (&staffaccounts.People{Store: db}).Count(ctx)
	if err != nil {
		return err
	}
	if people > 0 {
		fmt.Fprintln(c.out, "Check Settings, People: a restore undoes changes there.")
	}

	if c.isCurrent {
		return nil
	}
	if !c.isConfirmed {
		fmt.Fprintln(c.out, "A backup has used links and removed passkeys. --yes ends all links, passkeys and sessions.")
		return nil
	}

	if err := staffaccounts.EndAll(ctx, db); err != nil {
		return err
	}
	fmt.Fprintln(c.out, "All staff and scanners are signed out.")
	if people > 0 {
		fmt.Fprintln(c.out, "People must sign in by email again, and add their passkeys again.")
	}
	return nil
}
