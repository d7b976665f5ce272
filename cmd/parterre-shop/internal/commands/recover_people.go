package commands

import (
	"context"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
)

// endSignIns ends the links, passkeys and sessions that a backup may have brought back. The cluster knows nothing of
// them, so this is needed even if it agrees with the database.
func (c *recovering) endSignIns(ctx context.Context, db *store.Store) error {
	count, err := (&staffaccounts.People{Store: db}).Count(ctx)
	if err != nil {
		return err
	}
	if count == 0 {
		return nil
	}
	fmt.Fprintln(c.out, "Check Settings, People: a restore undoes changes there.")
	switch {
	case c.isCurrent:
	case c.isConfirmed:
		fmt.Fprintln(c.out, "People must sign in by email again, and add their passkeys again.")
		return staffaccounts.EndAll(ctx, db)
	default:
		fmt.Fprintln(c.out, "A backup has used links and removed passkeys. --yes ends all links, passkeys and sessions.")
	}
	return nil
}
